package api

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/charts"
	"github.com/usherhq/usher/transport/internal/answer"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

func (a *API) chartRoutes() []Route {
	routes := []Route{
		long(handle("PUT", "/v1/charts/{chart_id}", a.putChart)).needs(access.Make),
		a.keep("/v1/charts/{chart_id}", a.wantChart),
	}
	if own, can := backend.As[chartMover](a.engine.Engine, a.limits.Core); can {
		e := reachableMover{own, a.engine}
		routes = append(routes, define("POST", "/v1/events/{event_id}/chart", readChartChange, e.ChangeChart, movedEvent).needs(access.Make))
	}
	return routes
}

const (
	maxChart     = 32 << 20        // bytes of a body
	chartTimeout = 2 * time.Minute // for the body to arrive
)

// chartReport is the JSON of transport.ChartReport: what Usher understood of a chart, whether it was stored or only
// checked.
type chartReport struct {
	engine.ChartInfo
	Rows     int             `json:"rows"`
	Format   string          `json:"format"`
	Warnings []chart.Problem `json:"warnings"` // never null
	Contents chart.Contents  `json:"contents"`
	DryRun   bool            `json:"dry_run,omitempty"` // nothing was stored
}

// maxListed bounds each list in a report. No venue has as many sections. Without the bound, the report on a chart with
// a section for every seat would be longer than the chart.
const maxListed = 5_000

func reportOn(info engine.ChartInfo, read *charts.Reading) *chartReport {
	r := &chartReport{ChartInfo: info, Format: read.Format, Warnings: read.Warnings, Contents: read.Chart.Contents()}
	if r.Warnings == nil {
		r.Warnings = []chart.Problem{}
	}
	r.Rows = r.Contents.Rows
	r.Warnings = r.Warnings[:min(len(r.Warnings), maxListed)]
	all := &r.Contents
	all.Sections = all.Sections[:min(len(all.Sections), maxListed)]
	all.Categories = all.Categories[:min(len(all.Categories), maxListed)]
	all.Areas = all.Areas[:min(len(all.Areas), maxListed)]
	return r
}

// putChart stores a chart. It answers 201, or 200 if the same chart is stored already. With ?dry_run=true it only
// reports what it would store, which works without a leader.
func (a *API) putChart(w http.ResponseWriter, r *http.Request) error {
	q := request.ReadQuery(r)
	format, dry := q.Text("format"), q.Flag("dry_run")
	if err := q.Done(); err != nil {
		return err
	}
	if _, err := request.IdempotencyKey(r.Header); err != nil { // checked, but not used: sending the same chart again changes nothing
		return err
	}
	select {
	case a.uploads <- struct{}{}:
		defer func() { <-a.uploads }()
	default:
		return &problem.Problem{Kind: problem.Overloaded, Detail: "too many charts are being read; try again later"}
	}
	read, err := readChart(w, r, format)
	if err != nil {
		return err
	}
	id, status := r.PathValue("chart_id"), http.StatusOK
	if dry {
		info, err := engine.CheckChart(id, read.Chart)
		if err != nil {
			return err
		}
		report := reportOn(info, read)
		report.DryRun = true
		return answer.JSON(w, status, report)
	}
	number, err := beginAudit(a.access, r, "")
	if err != nil {
		return err
	}
	info, created, err := a.engine.PutChart(r.Context(), id, read.Chart)
	if err != nil {
		a.access.End(number, problem.Of(err).Status, "")
		return err
	}
	if created {
		status = http.StatusCreated
		w.Header().Set("Location", "/v1/charts/"+info.ChartID)
	}
	a.access.End(number, status, w.Header().Get("Location"))
	w.Header().Set("ETag", `"`+info.SHA256+`"`)
	return answer.JSON(w, status, reportOn(info, read))
}

// chartTypes are the content types that clients send with a chart. Windows gives CSV files Excel's type. The chart's
// format is found from its bytes.
var chartTypes = []string{
	"application/json", "text/csv", "text/tab-separated-values", "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet", "application/vnd.ms-excel",
	"application/vnd.oasis.opendocument.spreadsheet",
	"application/octet-stream", // from clients that do not know the type
}

// readChart reads a request's body as a chart.
func readChart(w http.ResponseWriter, r *http.Request, format string) (*charts.Reading, error) {
	if strings.HasPrefix(r.Header.Get("Content-Type"), "multipart/") {
		return nil, &problem.Problem{Kind: problem.UnsupportedMedia, Detail: "the body is a form with a file in it; send the file alone, as curl -T does"}
	}
	if _, err := request.ContentType(r, chartTypes...); err != nil {
		return nil, err
	}
	data, err := request.ReadBody(w, r, maxChart, chartTimeout)
	if err != nil {
		return nil, err
	}
	read, err := charts.Read(data, format, r.Header.Get("Content-Type"))
	if bad := (*chart.BadChart)(nil); errors.Is(err, charts.ErrUnknownFormat) && !errors.As(err, &bad) {
		return nil, problem.BadField("format", "must be one of "+strings.Join(charts.Formats, ", "))
	}
	if err != nil && r.Header.Get("Content-Type") == request.CurlType && !bytes.HasPrefix(data, []byte("{")) && !bytes.ContainsAny(data, "\r\n") {
		return nil, problem.BadField("body", "is a single line: curl -d takes the line ends out of a file, curl -T does not")
	}
	return read, err
}

// wantChart reads a request for a chart's canonical bytes or, with ?format=compact, for a form that is quicker to send. The
// ETag is the chart's sha256, whether the answer is compressed or not. Compressed and plain bytes may share it because
// ranges are not served.
func (a *API) wantChart(r *http.Request) (*answer.Wanted, error) {
	q := request.ReadQuery(r)
	sum, format := q.Text("sha256"), q.Text("format")
	if format != "" && format != "usher" && format != "compact" {
		q.Refuse("format", "must be one of usher, compact")
	}
	if err := q.Done(); err != nil {
		return nil, err
	}
	id, suffix := r.PathValue("chart_id"), ""
	want := &answer.Wanted{
		Type:    answer.TypeJSON,
		Vary:    []string{"Accept-Encoding"},
		Caching: "public, no-cache", // the id may get another chart, so caches must revalidate
		Codings: asJSON,
		Long:    true,
		Now: func(ctx context.Context) (answer.State, error) {
			info, err := a.findChart(ctx, id, sum)
			return answer.State{Name: info.SHA256}, err
		},
		Read: func(ctx context.Context) ([]byte, answer.State, error) {
			body, info, err := a.engine.Chart(ctx, id, sum)
			if err == nil && format == "compact" {
				body = charts.Compact(body)
			}
			return body, answer.State{Name: info.SHA256}, err
		},
	}
	if sum != "" {
		want.Caching = "public, max-age=31536000, immutable"
	}
	if format == "compact" {
		suffix = ".compact"
	}
	want.Name = "chart " + id + " " + sum + suffix
	want.Head = func(h http.Header, at answer.State) { h.Set("ETag", `"`+at.Name+suffix+`"`) }
	return want, nil
}

// chartFinder is an engine that can find a chart without reading all of it.
type chartFinder interface {
	FindChart(ctx context.Context, chartID, sha256 string) (engine.ChartInfo, error)
}

func (a *API) findChart(ctx context.Context, chartID, sha256 string) (engine.ChartInfo, error) {
	if e, ok := a.engine.Engine.(chartFinder); ok {
		return e.FindChart(ctx, chartID, sha256)
	}
	_, info, err := a.engine.Chart(ctx, chartID, sha256)
	return info, err
}
