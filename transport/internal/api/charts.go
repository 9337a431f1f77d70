package api

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/charts"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

// This file defines the routes for charts, the seat maps of venues. An upload may be in any format that package charts can import.
// Its response is a report on the imported chart, and a dry run returns that report without storing anything. A stored chart is
// identified by the SHA-256 of its canonical bytes.

func (a *API) chartRoutes() []Route {
	remove := dispatch.WithoutResult(a.Backend.DeleteChart)
	return []Route{
		dispatch.Define("GET", "/v1/charts", access.Read, scope.None, readChartFilter, a.Backend.Charts, dispatch.OK).Costly(),
		dispatch.Define("PUT", "/v1/charts/{chart_id}", access.Make, uploadInScope, readChartUpload, a.putChart, chartReply).Long(),
		a.cached("/v1/charts/{chart_id}", a.wantChart),
		dispatch.Define("DELETE", "/v1/charts/{chart_id}", access.Make, scope.Chart, readChartDeletion, remove, dispatch.NoContent).Costly(),
		dispatch.Define("GET", "/v1/charts/{chart_id}/versions", access.Read, scope.Chart, readVersionFilter, a.Backend.ChartVersions, dispatch.OK).Costly(),
	}
}

func readChartFilter(c *Request) engine.ChartFilter {
	c.Consistency()
	f := engine.ChartFilter{Query: c.Query().TextOrEmpty("q")}
	f.After, f.Limit = c.Query().Page()
	return f
}

func readVersionFilter(c *Request) engine.ChartVersionFilter {
	c.Consistency()
	f := engine.ChartVersionFilter{ChartID: c.Path("chart_id")}
	f.After, f.Limit = c.Query().Page()
	return f
}

// chartReport is the JSON of transport.ChartReport: a summary of the imported chart, whether it was stored or only
// validated.
type chartReport struct {
	engine.ChartInfo
	Rows     int             `json:"rows"`
	Format   string          `json:"format"`
	Warnings []chart.Problem `json:"warnings"` // never null
	Contents chart.Contents  `json:"contents"`
	DryRun   bool            `json:"dry_run,omitempty"` // nothing was stored
	ReadAs   charts.ReadAs   `json:"read_as,omitzero"`
	Chart    json.RawMessage `json:"chart,omitempty"` // if the caller has asked for it
	Moves    []eventMove     `json:"moves,omitempty"` // only for a dry run that names events

	created bool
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

type chartUpload struct {
	chartID   string
	dryRun    bool
	withChart bool
	drawings  *bool // whether to keep what chart.Plain removes; if nil, storeChart decides
	ifSHA256  string
	eventIDs  []string // whose moves a dry run previews
	readAs    charts.ReadAs
	*charts.Reading
}

var errFormUpload = &problem.Problem{Kind: problem.UnsupportedMedia, Detail: "the body is a form with a file in it; send the file alone, as curl -T does"}

func readChartUpload(c *Request) chartUpload {
	// Read the options in the query.
	options := charts.Options{Format: c.Query().Text("format"), Ranges: flagIfGiven(c, "ranges"), Split: flagIfGiven(c, "split"), Headings: flagIfGiven(c, "headings")}
	r := chartUpload{chartID: c.Path("chart_id"), dryRun: c.Query().Flag("dry_run"), withChart: c.Query().Flag("with_chart")}
	r.drawings = flagIfGiven(c, "drawings")
	r.ifSHA256 = c.Query().Text("if_sha256")
	r.eventIDs = c.Query().Texts("event_id")
	switch {
	case len(r.eventIDs) > 0 && !r.dryRun:
		c.Query().Refuse("event_id", "needs dry_run=true: storing a chart moves no event")
	case len(r.eventIDs) > engine.MaxPreviewedEvents || slices.Contains(r.eventIDs, ""):
		c.Query().Refuse("event_id", fmt.Sprintf("must not be empty, and may be given at most %d times", engine.MaxPreviewedEvents))
	}
	if r.dryRun {
		c.SkipAudit()
	}

	// Check what can be checked before the file is read.
	c.Deny(uploadInScope(c, r))
	c.IdempotencyKey() // checked, but not used: sending the same chart again changes nothing
	contentType := request.First(c.Header.Values("Content-Type"))
	if strings.HasPrefix(contentType, "multipart/") {
		c.Reject(errFormUpload)
	}

	// Read the file, and convert it to a chart.
	if data, o, ok := readUpload(c); ok {
		var err error
		options.ContentType = contentType
		options.Sheet = o.Sheet
		options.Columns = o.Columns
		r.Reading, r.readAs, err = charts.Inspect(c.Context(), data, options)
		c.Reject(chartError(err, data, contentType, r.readAs))
	}
	return r
}

func flagIfGiven(c *Request, name string) *bool {
	if !c.Query().Has(name) {
		return nil
	}
	return new(c.Query().Flag(name))
}

func readChartDeletion(c *Request) engine.ChartDeletion {
	return engine.ChartDeletion{ChartID: c.Path("chart_id"), OldVersions: c.Query().Flag("old_versions"), IdempotencyKey: c.IdempotencyKey()}
}

// uploadInScope allows a dry run under any id, but only for the caller's own events.
func uploadInScope(c *Request, r chartUpload) error {
	if r.dryRun {
		return scope.CheckEvents(c.Caller.Identity, r.eventIDs...)
	}
	return scope.Chart(c, r)
}

// putChart stores a chart. A dry run only reports what would be stored, which works without a leader unless it names events.
func (a *API) putChart(ctx context.Context, r chartUpload) (_ *chartReport, err error) {
	var info engine.ChartInfo
	var created bool
	if r.drawings != nil && !*r.drawings {
		r.Chart = r.Chart.Plain()
	}
	if r.dryRun {
		info, err = engine.CheckChart(r.chartID, r.Chart)
	} else {
		info, created, err = a.storeChart(ctx, r)
	}
	if err != nil {
		return nil, err
	}
	report := reportOn(info, r.Reading)
	report.DryRun = r.dryRun
	report.ReadAs = r.readAs
	report.created = created
	if r.withChart {
		report.Chart = r.Chart.Encode()
	}
	if len(r.eventIDs) > 0 {
		report.Moves, err = a.previewMoves(ctx, r)
	}
	return report, err
}

// eventMove is what moving an event to an uploaded chart would do. Its lists are never null, and have at most maxListed entries.
type eventMove struct {
	EventID      string                `json:"event_id"`
	Possible     bool                  `json:"possible"`
	AddedSeats   int                   `json:"added_seats"`
	RemovedSeats int                   `json:"removed_seats"`
	Conflicts    []problem.Conflict    `json:"conflicts"`
	Areas        []engine.AreaConflict `json:"areas"`
	Relabeled    []string              `json:"relabeled"`
	Warnings     []chart.Problem       `json:"warnings"`
	Problem      *moveProblem          `json:"problem,omitempty"`
}

type moveProblem struct {
	Code   string `json:"code"`
	Detail string `json:"detail"`
}

// previewMoves reports, for each event that a dry run names, what moving the event to the uploaded chart would do.
func (a *API) previewMoves(ctx context.Context, r chartUpload) ([]eventMove, error) {
	preview := a.Backend.PreviewUpload
	if preview == nil {
		return nil, problem.BadField("event_id", "is not supported by this server")
	}
	previews, err := preview(ctx, r.chartID, r.Chart, r.eventIDs)
	moves := make([]eventMove, len(previews))
	for i, p := range previews {
		taken := new(engine.SeatsUnavailableError) // stays empty for other errors
		errors.As(p.Err, &taken)
		moves[i] = eventMove{
			EventID: p.EventID, Possible: p.Err == nil, AddedSeats: p.AddedSeats, RemovedSeats: p.RemovedSeats,
			Conflicts: problem.Conflicts(firstListed(taken.Conflicts)), Areas: firstListed(taken.Areas),
			Relabeled: firstListed(p.Relabeled), Warnings: firstListed(p.Warnings),
		}
		if p.Err == nil {
			continue
		}
		why := problem.Of(p.Err)
		if why.Status >= http.StatusInternalServerError {
			return nil, p.Err
		}
		moves[i].Problem = &moveProblem{why.Code, why.Detail}
	}
	return moves, err
}

func firstListed[T any](list []T) []T { return response.NeverNull(list[:min(len(list), maxListed)]) }

// storeChart stores an upload. Earlier releases imported files without drawings, and a request that they served must give the same
// result. Unless the caller asks for drawings, an imported chart therefore loses them, with a warning, if the id already has exactly
// that plain chart, or if the cluster cannot store drawings yet.
func (a *API) storeChart(ctx context.Context, r chartUpload) (engine.ChartInfo, bool, error) {
	put := func(c *chart.Chart) (engine.ChartInfo, bool, error) {
		return a.putChartIf(ctx, r.chartID, c, r.ifSHA256)
	}
	if r.drawings != nil || r.Format == "usher" || !r.Chart.HasPresentation() {
		return put(r.Chart)
	}

	// Find out whether the chart is already stored in its plain form.
	plain := r.Chart.Plain()
	plainInfo, err := engine.CheckChart(r.chartID, plain)
	if err != nil {
		return plainInfo, false, err
	}
	stored, err := a.Backend.FindChart(ctx, r.chartID, "")
	if err != nil && !errors.Is(err, engine.ErrUnknownChart) {
		return stored, false, err
	}

	// If it is not, try to store it with its drawings.
	why := "is already stored without its drawings and display names, and keeps its sha256. To add them,"
	if stored.SHA256 != plainInfo.SHA256 {
		info, created, err := put(r.Chart)
		if !errors.Is(err, engine.ErrOldNodes) || r.ifSHA256 != "" {
			return info, created, err
		}
		why = "was stored without its drawings and display names, because some nodes are not upgraded. Once they are,"
	}

	// Store the plain form, and tell the caller why.
	r.Chart = plain
	r.Warnings = slices.Insert(r.Warnings, 0, chart.Problem{Where: "chart", Problem: why + " import it again and ask for its drawings"})
	return put(plain)
}

var errConditionLost = errors.New("usher: the chart was stored without checking if_sha256, because the PutChart of Config.Engine does not pass its context on")

// putChartIf calls the PutChart of the application's engine or wrapper, with a condition unless that is empty.
func (a *API) putChartIf(ctx context.Context, chartID string, c *chart.Chart, ifSHA256 string) (engine.ChartInfo, bool, error) {
	if ifSHA256 != "" && a.Backend.ChartVersions == nil { // nothing shows that Usher's engine is behind it
		return engine.ChartInfo{}, false, problem.BadField("if_sha256", "is not supported by this server")
	}
	ctx, arrived := engine.WithChartCondition(ctx, ifSHA256)
	info, created, err := a.Engine.PutChart(ctx, chartID, c)
	if err == nil && ifSHA256 != "" && !arrived() {
		err = errConditionLost
	}
	return info, created, err
}

// chartReply responds with 201, or with 200 for a dry run or if the same chart is stored already.
func chartReply(report *chartReport) Response {
	res := dispatch.OK(report)
	if report.created {
		res = dispatch.Created("/v1/charts/"+report.ChartID, report)
	}
	if !report.DryRun {
		res.Header = http.Header{"Etag": {`"` + report.SHA256 + `"`}}
	}
	return res
}

// chartError converts an error of charts.Inspect into the problem to respond with. It returns nil if err is nil.
func chartError(err error, data []byte, contentType string, as charts.ReadAs) error {
	bad, isBad := errors.AsType[*chart.BadChart](err)
	switch {
	case errors.Is(err, charts.ErrUnknownFormat) && !isBad:
		return problem.BadField("format", "must be one of "+strings.Join(charts.Formats, ", "))
	case err != nil && contentType == request.CurlType && !bytes.HasPrefix(data, []byte("{")) && !bytes.ContainsAny(data, "\r\n"):
		return problem.BadField("body", "is a single line: curl -d strips line breaks from a file, so use curl -T")
	case !isBad:
		return err
	}
	groups := charts.Group(bad.Problems)
	p := problem.Of(&chart.BadChart{Problems: groups})
	p.Detail = bad.Error()
	if len(groups) < len(bad.Problems) {
		p.Extra["problems_total"] = len(bad.Problems)
	}
	if len(as.Columns)+len(as.Sheets) > 0 {
		p.Extra["read_as"] = as
	}
	return p
}

// wantChart reads a request for a chart's canonical bytes or, with ?format=compact, for a form that is quicker to send.
// The ETag is the chart's sha256, whether the response is compressed or not. Compressed and plain bytes may share it
// because ranges are not served.
func (a *API) wantChart(c *Request) *response.Wanted {
	q := c.Query()
	sum, format := q.Text("sha256"), q.Text("format")
	if format != "" && format != "usher" && format != "compact" {
		q.Refuse("format", "must be one of usher, compact")
	}
	id := c.Path("chart_id")
	suffix := ""
	want := &response.Wanted{
		Type:    response.TypeJSON,
		Vary:    []string{"Accept-Encoding"},
		Caching: "public, " + response.Revalidated, // the id may get another chart, so caches must revalidate
		Codings: jsonCodings,
		Long:    true,
		Now: func(ctx context.Context) (response.State, error) {
			info, err := a.Backend.FindChart(ctx, id, sum)
			return response.State{Name: info.SHA256, Private: info.Private}, err
		},
		Read: func(ctx context.Context) ([]byte, response.State, error) {
			body, info, err := a.Engine.Chart(ctx, id, sum)
			if err == nil && format == "compact" {
				body = charts.Compact(body)
			}
			return body, response.State{Name: info.SHA256, Private: info.Private}, err
		},
	}
	if sum != "" {
		want.Caching = response.Immutable
	}
	if format == "compact" {
		suffix = ".compact"
	}
	want.Name = "chart " + id + " " + sum + suffix
	want.Head = func(h http.Header, at response.State) { h.Set("ETag", `"`+at.Name+suffix+`"`) }
	return want
}
