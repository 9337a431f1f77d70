package api

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/till"
	"github.com/usherhq/usher/transport/internal/boxoffice/exports"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

const defaultTillLimit, maxLimit = 100, 1000

type tills struct {
	*till.Service
	api *API
}

// tillRoutes needs no scope checks, because the service reads only the caller's events.
func (a *API) tillRoutes() []Route {
	t := tills{till.New(a.Backend.Office.Reports(), a.Backend.Keys), a}
	return []Route{
		dispatch.Define("GET", "/v1/till/report", access.Read, scope.None, readTillReport, t.report, dispatch.AsIs).Costly(),
		dispatch.Define("GET", "/v1/till/closings", access.Read, scope.None, readTillClosings, t.closings, dispatch.AsIs).Costly(),
		// A closing is itself an entry of the audit log.
		dispatch.Define("POST", "/v1/till/closings", access.Run, scope.None, readTillClose, t.Close, tillClosed).Costly().Unaudited().Remembered(),
	}
}

type tillQuery struct {
	till.Span
	exports.Format
	limit   int  // 0 means all
	entries bool // a sheet has a row for each payment and payout, instead of totals
}

func readTillQuery(c *Request) tillQuery {
	q := tillQuery{Format: readFormat(c, response.TypeJSON, response.TypeCSV, response.TypeXLSX), limit: int(c.Query().Integer("limit", 1, maxLimit))}
	q.Seller = c.Query().Text("seller")
	if q.limit == 0 && !q.IsSheet() {
		q.limit = defaultTillLimit
	}
	return q
}

func readTillReport(c *Request) tillQuery {
	q := readTillQuery(c)
	in := c.Query()
	q.From = parseTime(in.Refuse, "from", in.Text("from"))
	q.To = parseTime(in.Refuse, "to", in.Text("to"))
	q.entries = in.Flag("entries")
	return q
}

func readTillClosings(c *Request) tillQuery {
	q := readTillQuery(c)
	q.To = parseTime(c.Query().Refuse, "until", c.Query().Text("until"))
	return q
}

func readTillClose(c *Request) till.CloseRequest {
	body := c.Body()
	r := till.CloseRequest{Reason: c.Reason()}
	r.Seller = body.OptionalText("seller")
	r.From = parseTime(body.Refuse, "from", body.OptionalText("from"))
	r.To = parseTime(body.Refuse, "to", body.Text("to"))
	if !body.TakeEmptyList("counts") {
		r.Counts = request.Objects(body, "counts", func(o *request.Fields) till.Count {
			return till.Count{
				Method: o.Text("method"), Currency: o.Text("currency"),
				Float: o.OptionalInteger("float", 0, request.MaxExact), Counted: o.Integer("counted", -request.MaxExact, request.MaxExact),
			}
		})
	}
	c.IdempotencyKey() // checked, but not used: the end of the span identifies a closing
	return r
}

func parseTime(refuse func(field, problem string), field, text string) time.Time {
	at, err := time.Parse(time.RFC3339, text)
	if err != nil && text != "" {
		refuse(field, "must be a time such as 2030-05-01T10:00:00Z")
	}
	return at
}

func tillClosed(c till.Closing) Response { return dispatch.Created("", c) }

func (t tills) report(ctx context.Context, q tillQuery) (Response, error) {
	// The limit applies to entries, which a sheet of totals does not need.
	limit := cmp.Or(q.limit, math.MaxInt)
	if q.IsSheet() && !q.entries {
		limit = 0
	}
	r, err := t.ReportUpTo(ctx, q.Span, limit)
	if err != nil || !q.IsSheet() {
		return dispatch.OK(r), err
	}
	return t.reportSheet(ctx, q, &r)
}

func (t tills) closings(ctx context.Context, q tillQuery) (Response, error) {
	all, err := t.Closings(ctx, q.Seller)
	endsTooLate := func(c till.Closing) bool { return !q.To.IsZero() && c.To.After(q.To) }
	all = slices.DeleteFunc(all, endsTooLate)
	if q.limit > 0 && len(all) > q.limit {
		all = all[:q.limit]
	}
	if err != nil || !q.IsSheet() {
		return dispatch.Items(all), err
	}
	return t.closingsSheet(ctx, q, all)
}
