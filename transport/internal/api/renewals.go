package api

import (
	"context"
	"io"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/renewal"
	"github.com/usherhq/usher/transport/internal/boxoffice/exports"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

func (a *API) renewalRoutes() []Route {
	const path = packagePath + "/renewals"
	return []Route{
		dispatch.Define("POST", path, access.Run, renewalsInScope, readRenewals, a.startRenewals, dispatch.AsIs).Costly(),
		dispatch.Define("GET", path, access.Read, scope.Event, readRenewalQuery, a.listRenewals, dispatch.AsIs).Costly(),
	}
}

func readRenewals(c *Request) renewal.Request {
	body := c.Body()
	return renewal.Request{
		EventID: c.Path("event_id"), Package: c.Path("name"), FromEventID: body.Text("from_event_id"), FromPackage: body.OptionalText("from_package"),
		Deadline: body.Text("deadline"), Channel: body.OptionalText("channel"), DryRun: readDryRun(c, body), IdempotencyKey: c.IdempotencyKey(),
	}
}

// renewalsInScope checks the two events that the request names. The engine checks the other nights of both seasons.
func renewalsInScope(c *Request, r renewal.Request) error {
	return scope.CheckEvents(c.Caller.Identity, r.EventID, r.FromEventID)
}

func (a *API) startRenewals(ctx context.Context, r renewal.Request) (Response, error) {
	report, err := a.Backend.Office.StartRenewals(ctx, r)
	if r.DryRun {
		return dispatch.OK(report), err
	}
	return accepted(report), err
}

func readRenewalQuery(c *Request) (r exportRequest[renewal.Query]) {
	q := c.Query()
	r.query = renewal.Query{EventID: c.Path("event_id"), Package: c.Path("name"), Status: renewal.Status(q.Text("status"))}
	r.Format = readFormat(c, response.TypeJSON, response.TypeCSV, response.TypeXLSX)
	if r.Readable {
		q.Refuse("readable", "is not available for renewals")
	}
	r.query.After, r.query.Limit = readPaging(c, r.Media)
	return r
}

func (a *API) listRenewals(ctx context.Context, r exportRequest[renewal.Query]) (Response, error) {
	if !r.IsSheet() {
		report, err := a.Backend.Office.Renewals(ctx, r.query)
		return dispatch.OK(report), err
	}
	open := func(w io.Writer) (exports.Writer[renewal.Item], error) { return exports.Renewals(r.Format, w) }
	return a.downloadSheet("renewals", r.Format, func(w io.Writer) error {
		return exports.Pages(w, open, func(after string) ([]renewal.Item, string, error) {
			r.query.After = after
			report, err := a.Backend.Office.Renewals(ctx, r.query)
			return report.Items, report.Next, err
		})
	}), nil
}
