// Package reports has the routes for the sums of sales and attendance.
package reports

import (
	"context"
	"io"
	"strings"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/transport/internal/answer"
	"github.com/usherhq/usher/transport/internal/api/parts"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/exports"
	"github.com/usherhq/usher/transport/internal/scope"
)

// Routes returns the routes; none if the engine has no reports.
func Routes(e *backend.Backend, download parts.Download) []dispatch.Route {
	service := backend.Method(e, "Reports", e.Core.Reports)
	if service == nil {
		return nil
	}
	s := service()
	return []dispatch.Route{
		dispatch.Define("GET", "/v1/events/{event_id}/report", access.Read, scope.Event, readEventSales,
			respond(s.Event, exports.Report, download), parts.AsIs).Costly(),
		dispatch.Define("GET", "/v1/events/{event_id}/attendance", access.Read, scope.Event, readAttendance,
			respond(s.Attendance, exports.Attendance, download), parts.AsIs).Costly(),
		dispatch.Define("GET", "/v1/venues/{venue_id}/report", access.Read, scope.Venue, readVenue,
			respond(s.Venue, exports.Report, download), parts.AsIs).Costly(),
	}
}

// request asks for a report in some format.
type request[Query any] struct {
	query Query
	exports.Format
	file string // its name as a sheet
}

func newRequest[Query any](c *dispatch.Request, q Query, name ...string) request[Query] {
	c.Consistency()
	file := strings.Join(strings.Fields(strings.Join(name, " ")), "-")
	return request[Query]{q, parts.ReadFormat(c, answer.TypeJSON, answer.TypeCSV, answer.TypeXLSX), file}
}

func readAttendance(c *dispatch.Request) request[report.EventQuery] {
	q := report.EventQuery{EventID: c.Path("event_id"), By: report.By(c.Query().Text("by"))}
	return newRequest(c, q, "attendance", q.EventID, string(q.By))
}

func readEventSales(c *dispatch.Request) request[report.EventQuery] {
	q := report.EventQuery{EventID: c.Path("event_id"), By: report.By(c.Query().Text("by"))}
	r := newRequest(c, q, "report", q.EventID, string(q.By))
	r.query.Top = readTop(c, r.Format)
	return r
}

const maxTop = 10_000

func readTop(c *dispatch.Request, f exports.Format) int {
	top := c.Query().Integer("top", 1, maxTop)
	if top != 0 && f.IsSheet() {
		c.Query().Refuse("top", "is only for JSON: a file has all items")
	}
	return int(top)
}

func readVenue(c *dispatch.Request) request[report.VenueQuery] {
	in := c.Query()
	q := report.VenueQuery{VenueID: c.Path("venue_id"), From: in.Text("from"), To: in.Text("to"), By: report.By(in.Text("by"))}
	r := newRequest(c, q, "report", q.VenueID, q.From, q.To, string(q.By))
	r.query.Top = readTop(c, r.Format)
	return r
}

// respond returns the call that makes a report, and responds with it in the requested format.
func respond[Query, Result any](
	get func(context.Context, Query) (Result, error), write func(exports.Format, io.Writer, *Result) error, download parts.Download,
) func(context.Context, request[Query]) (dispatch.Response, error) {
	return func(ctx context.Context, r request[Query]) (dispatch.Response, error) {
		result, err := get(ctx, r.query)
		if err != nil || !r.IsSheet() {
			return parts.OK(result), err
		}
		return download.Sheet(r.file, r.Format, func(w io.Writer) error { return write(r.Format, w, &result) }), nil
	}
}
