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
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/charts"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

type chartUpload struct {
	chartID   string
	dryRun    bool
	withChart bool
	drawings  *bool // keep drawings and display names; if nil, storeChart decides
	ifSHA256  string
	eventIDs  []string
	readAs    charts.ReadAs
	*charts.Reading
}

var errFormUpload = &problem.Problem{Kind: problem.UnsupportedMedia, Detail: "the body is a form with a file in it; send the file alone, as curl -T does"}

func readChartUpload(c *Request) chartUpload {
	options := charts.Options{Format: c.Query().Text("format"), Ranges: flagIfGiven(c, "ranges"), Split: flagIfGiven(c, "split"), Headings: flagIfGiven(c, "headings")}
	options.AllowDuplicateSeats = c.Query().Flag("allow_duplicate_seats")
	upload := chartUpload{chartID: c.Path("chart_id"), dryRun: c.Query().Flag("dry_run"), withChart: c.Query().Flag("with_chart")}
	upload.drawings = flagIfGiven(c, "drawings")
	upload.ifSHA256 = c.Query().Text("if_sha256")
	upload.eventIDs = c.Query().Texts("event_id")
	switch {
	case len(upload.eventIDs) > 0 && !upload.dryRun:
		c.Query().Refuse("event_id", "needs dry_run=true: storing a chart moves no event")
	case len(upload.eventIDs) > engine.MaxPreviewedEvents || slices.Contains(upload.eventIDs, ""):
		c.Query().Refuse("event_id", fmt.Sprintf("must not be empty, and may be given at most %d times", engine.MaxPreviewedEvents))
	}
	if upload.dryRun {
		c.SkipAudit()
	}

	// Check what can be checked before the file is read.
	c.Deny(uploadInScope(c, upload))
	c.IdempotencyKey() // checked, but not used: sending the same chart again changes nothing
	contentType := request.First(c.Header.Values("Content-Type"))
	if strings.HasPrefix(contentType, "multipart/") {
		c.Reject(errFormUpload)
	}

	if data, file, ok := readUpload(c); ok {
		var err error
		options.ContentType = contentType
		options.Sheet = file.Sheet
		options.Columns = file.Columns
		upload.Reading, upload.readAs, err = charts.Inspect(c.Context(), data, options)
		c.Reject(chartError(err, data, contentType, upload.readAs))
	}
	return upload
}

func flagIfGiven(c *Request, name string) *bool {
	if !c.Query().Has(name) {
		return nil
	}
	return new(c.Query().Flag(name))
}

// chartError converts an error of charts.Inspect, which may be nil.
func chartError(err error, data []byte, contentType string, readAs charts.ReadAs) error {
	bad, isBad := errors.AsType[*chart.BadChart](err)
	switch {
	case errors.Is(err, charts.ErrUnknownFormat) && !isBad:
		return problem.BadField("format", "must be one of "+strings.Join(charts.Formats, ", "))
	case err != nil && looksFlattenedByCurl(data, contentType):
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
	if len(readAs.Columns)+len(readAs.Sheets) > 0 {
		p.Extra["read_as"] = readAs
	}
	if file, ok := errors.AsType[*spreadsheet.UnclearError](err); ok {
		addQuestions(p, file.Questions)
	}
	return p
}

func looksFlattenedByCurl(data []byte, contentType string) bool {
	isJSON := bytes.HasPrefix(data, []byte("{"))
	return contentType == request.CurlType && !isJSON && !bytes.ContainsAny(data, "\r\n")
}

// uploadInScope allows a dry run under any id, but only for the caller's own events.
func uploadInScope(c *Request, r chartUpload) error {
	if r.dryRun {
		return scope.CheckEvents(c.Caller.Identity, r.eventIDs...)
	}
	return scope.Chart(c, r)
}

// putChart stores a chart. A dry run needs no leader, unless it names events.
func (a *API) putChart(ctx context.Context, upload chartUpload) (_ *chartReport, err error) {
	var info engine.ChartInfo
	var created bool
	if upload.drawings != nil && !*upload.drawings {
		upload.Chart = upload.Chart.Plain()
	}
	if upload.dryRun {
		info, err = engine.CheckChart(upload.chartID, upload.Chart)
	} else {
		info, created, err = a.storeChart(ctx, upload)
	}
	if err != nil {
		return nil, err
	}
	report := reportOn(info, upload.Reading)
	report.DryRun = upload.dryRun
	report.ReadAs = upload.readAs
	report.created = created
	if upload.withChart {
		report.Chart = upload.Chart.Encode()
	}
	if len(upload.eventIDs) > 0 {
		report.Moves, err = a.previewMoves(ctx, upload)
	}
	return report, err
}

// storeChart stores an upload, and reports whether that has created a chart. Earlier releases imported only plain charts, without
// drawings and display names, and the same upload must still give the same result. So by default, a chart that is already stored
// plain stays so.
func (a *API) storeChart(ctx context.Context, upload chartUpload) (engine.ChartInfo, bool, error) {
	put := func(c *chart.Chart) (engine.ChartInfo, bool, error) {
		return a.Engine.PutChart(engine.WithChartCondition(ctx, upload.ifSHA256), upload.chartID, c)
	}
	if upload.drawings != nil {
		return put(upload.Chart)
	}
	if upload.Format == "usher" {
		return put(upload.Chart)
	}
	if !upload.Chart.HasPresentation() {
		return put(upload.Chart)
	}

	plain := upload.Chart.Plain()
	plainInfo, err := engine.CheckChart(upload.chartID, plain)
	if err != nil {
		return plainInfo, false, err
	}
	stored, _, err := a.Backend.Node.FindChart(ctx, upload.chartID, "")
	if err != nil && !errors.Is(err, engine.ErrUnknownChart) {
		return engine.ChartInfo{}, false, err
	}
	if stored != plainInfo.SHA256 {
		return put(upload.Chart)
	}

	const why = "is already stored without its drawings and display names, and keeps its sha256. To add them, import it again and ask for its drawings"
	upload.Chart = plain
	upload.Warnings = slices.Insert(upload.Warnings, 0, chart.Problem{Where: "chart", Problem: why})
	return put(plain)
}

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

// chartReport is the JSON of transport.ChartReport.
type chartReport struct {
	engine.ChartInfo
	Rows     int             `json:"rows"`
	Format   string          `json:"format"`
	Warnings []chart.Problem `json:"warnings"` // never null
	Contents chart.Contents  `json:"contents"`
	DryRun   bool            `json:"dry_run,omitempty"`
	ReadAs   charts.ReadAs   `json:"read_as,omitzero"`
	Chart    json.RawMessage `json:"chart,omitempty"`
	Moves    []eventMove     `json:"moves,omitempty"`

	created bool
}

// maxListed bounds each list in a report, which could otherwise be longer than the chart. No venue has as many sections.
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

// firstListed cuts a list to maxListed entries, and never returns nil.
func firstListed[T any](list []T) []T { return response.NeverNull(list[:min(len(list), maxListed)]) }

func (a *API) previewMoves(ctx context.Context, r chartUpload) ([]eventMove, error) {
	previews, err := a.Engine.PreviewUpload(ctx, r.chartID, r.Chart, r.eventIDs)
	moves := make([]eventMove, len(previews))
	for i, p := range previews {
		taken := new(engine.SeatsUnavailableError) // stays empty for other errors
		errors.As(p.Err, &taken)
		moves[i] = eventMove{
			EventID: p.EventID, Possible: p.Err == nil, AddedSeats: p.AddedSeats, RemovedSeats: p.RemovedSeats,
			Conflicts: problem.Conflicts(firstListed(taken.Conflicts)), Areas: firstListed(taken.Areas),
			Relabeled: firstListed(p.Relabeled), Warnings: firstListed(p.Warnings), NeedsOverride: p.NeedsOverride,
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

// eventMove is what moving an event to an uploaded chart would do. Its lists are never null.
type eventMove struct {
	EventID       string                `json:"event_id"`
	Possible      bool                  `json:"possible"`
	AddedSeats    int                   `json:"added_seats"`
	RemovedSeats  int                   `json:"removed_seats"`
	Conflicts     []problem.Conflict    `json:"conflicts"`
	Areas         []engine.AreaConflict `json:"areas"`
	Relabeled     []string              `json:"relabeled"`
	Warnings      []chart.Problem       `json:"warnings"`
	NeedsOverride bool                  `json:"needs_override,omitempty"`
	Problem       *moveProblem          `json:"problem,omitempty"`
}

type moveProblem struct {
	Code   string `json:"code"`
	Detail string `json:"detail"`
}
