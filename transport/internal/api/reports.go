package api

import (
	"context"
	"io"
	"strings"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/transport/internal/boxoffice/exports"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

func (a *API) reportRoutes() []Route {
	s := a.Backend.Office.Reports()
	return []Route{
		dispatch.Define("GET", "/v1/events/{event_id}/report", access.Read, scope.Event, readEventSales,
			respondWithReport(a, s.Event, exports.Report), dispatch.AsIs).Costly(),
		dispatch.Define("GET", "/v1/events/{event_id}/attendance", access.Read, scope.Event, readAttendance,
			respondWithReport(a, s.Attendance, exports.Attendance), dispatch.AsIs).Costly(),
		dispatch.Define("GET", "/v1/venues/{venue_id}/report", access.Read, scope.Venue, readVenueSales,
			respondWithReport(a, s.Venue, exports.Report), dispatch.AsIs).Costly(),
	}
}

type reportRequest[Query any] struct {
	query Query
	exports.Format
	file string // without its extension
}

func newReportRequest[Query any](c *Request, q Query, name ...string) reportRequest[Query] {
	c.Consistency()
	file := strings.Join(strings.Fields(strings.Join(name, " ")), "-")
	return reportRequest[Query]{q, readFormat(c, response.TypeJSON, response.TypeCSV, response.TypeXLSX), file}
}

func readAttendance(c *Request) reportRequest[report.EventQuery] {
	q := report.EventQuery{EventID: c.Path("event_id"), By: report.By(c.Query().Text("by"))}
	return newReportRequest(c, q, "attendance", q.EventID, string(q.By))
}

func readEventSales(c *Request) reportRequest[report.EventQuery] {
	q := report.EventQuery{EventID: c.Path("event_id"), By: report.By(c.Query().Text("by"))}
	r := newReportRequest(c, q, "report", q.EventID, string(q.By))
	r.query.Top = readTop(c, r.Format)
	return r
}

const maxTop = 10_000

func readTop(c *Request, f exports.Format) int {
	top := c.Query().Integer("top", 1, maxTop)
	if top != 0 && f.IsSheet() {
		c.Query().Refuse("top", "is only for JSON: a file has all items")
	}
	return int(top)
}

func readVenueSales(c *Request) reportRequest[report.VenueQuery] {
	in := c.Query()
	q := report.VenueQuery{VenueID: c.Path("venue_id"), From: in.Text("from"), To: in.Text("to"), By: report.By(in.Text("by"))}
	r := newReportRequest(c, q, "report", q.VenueID, q.From, q.To, string(q.By))
	r.query.Top = readTop(c, r.Format)
	return r
}

func respondWithReport[Query, Result any](
	a *API, get func(context.Context, Query) (Result, error), write func(exports.Format, io.Writer, *Result) error,
) func(context.Context, reportRequest[Query]) (Response, error) {
	return func(ctx context.Context, r reportRequest[Query]) (Response, error) {
		result, err := get(ctx, r.query)
		if err != nil || !r.IsSheet() {
			return dispatch.OK(result), err
		}
		return a.downloadSheet(r.file, r.Format, func(w io.Writer) error { return write(r.Format, w, &result) }), nil
	}
}
