package engine

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/input"
	"github.com/usherhq/usher/engine/internal/settings"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/directory"
)

// ChartInfo describes a stored chart.
type ChartInfo struct {
	ChartID    string `json:"chart_id"`
	Seats      int    `json:"seats"`
	Sections   int    `json:"sections"`
	Categories int    `json:"categories"`
	Areas      int    `json:"areas"`
	SHA256     string `json:"sha256"` // hex, of the canonical JSON
	// Private means that only unpublished events use the chart, so that it is unknown to callers who may see none of them. Only
	// Chart and FindChart set it.
	Private bool `json:"-"`
}

// PutChart validates a chart and stores it under chartID, replacing any earlier one; existing events keep their chart.
// Before that it adds a layout if the chart has none, and sorts the seats of each row by position (chart.Arrange); both
// change c. created is false if chartID already has an identical chart. The error for an invalid chart is a
// *chart.BadChart with every problem. Other errors: ErrForbidden if chartID belongs to a venue that the caller lacks,
// *quota.Error, and consensus errors.
func (e *Engine) PutChart(ctx context.Context, chartID string, c *chart.Chart) (info ChartInfo, created bool, err error) {
	if err := e.check(ctx); err != nil {
		return ChartInfo{}, false, err
	}
	canonical, sum, err := prepareChart(chartID, c)
	if err != nil {
		return info, false, err
	}
	if c.HasWhole() {
		if err := e.replicas.AwaitVersion(ctx, raftfsm.BoxOfficeVersion, "charts with tables that are sold whole"); err != nil {
			return info, false, err
		}
	}
	if len(c.Views) > 0 || len(c.Floors()) > 0 { // an older node rejects fields that it does not know, and could not sell the chart
		if err := e.replicas.AwaitVersion(ctx, raftfsm.FloorsVersion, "charts with floors or views"); err != nil {
			return info, false, err
		}
	}
	if c.HasPresentation() {
		if err := e.replicas.AwaitVersion(ctx, raftfsm.CheckoutVersion, "charts with drawings or display names"); err != nil {
			return info, false, err
		}
	}
	by, err := e.events.Scope(ctx)
	if err != nil {
		return info, false, err
	}
	created, err = e.charts.Put(ctx, &directory.NameChart{ChartID: chartID, Sum: sum, By: by}, uint32(c.Seats()), canonical)
	return chartInfo(chartID, c, sum), created, foreignChart(err)
}

// foreignChart makes the error for a chart of another venue an ErrForbidden.
func foreignChart(err error) error {
	if errors.Is(err, directory.ErrForeignChart) {
		return fmt.Errorf("%w: %s", ErrForbidden, strings.TrimPrefix(err.Error(), "usher: "))
	}
	return err
}

// ErrChartInUse means that a chart cannot be deleted, because an event is on it.
var ErrChartInUse = directory.ErrChartInUse

// ChartDeletion deletes a chart.
type ChartDeletion struct {
	ChartID string
	// OldVersions deletes only the earlier versions that no event is on, and keeps the chart.
	OldVersions bool
	// IdempotencyKey is as in EventSpec: for 24 hours a retry succeeds, and leaves a new chart with the id alone.
	IdempotencyKey string
}

// DeleteChart deletes a chart with all its versions, which frees its memory, its share of the quota and its id. Events outside
// the caller's venues do not prevent that: they keep their version. Errors: ErrUnknownChart, ErrChartInUse, ErrForbidden if the
// chart is of a venue that the caller lacks, *InvalidError, and consensus errors.
func (e *Engine) DeleteChart(ctx context.Context, r ChartDeletion) error {
	if err := e.checkReady(ctx, input.CheckID("chart_id", r.ChartID), input.CheckOptionalText("Idempotency-Key", r.IdempotencyKey)); err != nil {
		return err
	}
	return foreignChart(e.events.DeleteChart(ctx, r.ChartID, r.OldVersions, idempotencyKey(ctx, "delete chart", r.IdempotencyKey)))
}

// CheckChart does what PutChart does except for storing the chart, and needs no engine. It returns the same
// info, and the same error for a chart that can never be stored. It changes c as PutChart does.
func CheckChart(chartID string, c *chart.Chart) (ChartInfo, error) {
	_, sum, err := prepareChart(chartID, c)
	if err != nil {
		return ChartInfo{}, err
	}
	return chartInfo(chartID, c, sum), nil
}

// prepareChart validates a chart, adds a layout, sorts its rows, and returns its canonical JSON with the
// SHA-256.
func prepareChart(chartID string, c *chart.Chart) (canonical []byte, sum [32]byte, err error) {
	if err := input.CheckID("chart_id", chartID); err != nil {
		return nil, sum, err
	}
	if c == nil {
		return nil, sum, input.Invalid("chart", "is nil")
	}
	if err := c.Validate(); err != nil {
		return nil, sum, err
	}
	c.Layout()
	c.Arrange()
	canonical = c.Encode()
	return canonical, chart.Sum(canonical), nil
}

func chartInfo(id string, c *chart.Chart, sum [32]byte) ChartInfo {
	return ChartInfo{
		ChartID: id, Seats: c.Seats(), Sections: len(c.Sections), Categories: len(c.Categories),
		Areas: len(c.Areas), SHA256: hex.EncodeToString(sum[:]),
	}
}

// Chart returns the canonical JSON of the chart that chartID names now or, with sha256 (hex), of an earlier one with
// this id. The caller may change the bytes. Errors: ErrUnknownChart, read errors.
func (e *Engine) Chart(ctx context.Context, chartID, sha256 string) (canonical []byte, info ChartInfo, err error) {
	info, sum, err := e.findChart(ctx, chartID, sha256)
	if err != nil {
		return nil, info, err
	}
	canonical, err = e.charts.Document(sum)
	return canonical, info, err
}

// FindChart is Chart without the document, which it does not read.
func (e *Engine) FindChart(ctx context.Context, chartID, sha256 string) (ChartInfo, error) {
	info, _, err := e.findChart(ctx, chartID, sha256)
	return info, err
}

func (e *Engine) findChart(ctx context.Context, chartID, sha256 string) (info ChartInfo, sum [32]byte, err error) {
	if err := e.check(ctx); err != nil {
		return info, sum, err
	}
	if chartID == "" {
		return info, sum, input.Missing("chart_id", ErrUnknownChart)
	}
	if sum, err = e.catalog.ChartSum(ctx, chartID, sha256); err != nil {
		return info, sum, err
	}
	private, err := e.catalog.CheckChart(ctx, chartID, sha256)
	if err != nil {
		return info, sum, err
	}
	x, err := e.charts.Index(sum)
	if err != nil {
		return info, sum, err
	}
	info = chartInfo(chartID, x.Chart(), sum)
	info.Private = private
	return info, sum, nil
}

// ChartFilter selects a page of charts.
type ChartFilter struct {
	Query string // part of the id or name, case-insensitive; of the name also without accents
	Limit int    // 1…1000; 0 means 100
	After string // ChartPage.Next of the previous page
}

// ListedChart is the current version of a chart.
type ListedChart struct {
	ChartInfo
	Name     string `json:"name,omitempty"`
	Standing int    `json:"standing"` // places in its areas
	Events   int    `json:"events"`   // how many of the caller's events are on any of its versions, and so prevent its deletion
}

// ChartPage is one page of charts; Next is empty on the last page.
type ChartPage struct {
	Items []ListedChart `json:"items"`
	Next  string        `json:"next,omitempty"`
}

// Charts lists the charts that the caller's venues own, by id. Errors: ErrForbidden for a caller that is limited to some events,
// *InvalidError, read errors.
func (e *Engine) Charts(ctx context.Context, f ChartFilter) (ChartPage, error) {
	if err := e.checkReady(ctx, needWholeVenues(ctx, "list charts"),
		input.PageLimit(&f.Limit), input.CheckOptionalID("after", f.After), input.CheckPrintable("q", f.Query, settings.MaxName)); err != nil {
		return ChartPage{}, err
	}
	list, err := e.catalog.OwnCharts(ctx, callerVenues(ctx), f.Query, f.After, f.Limit+1)
	if err != nil {
		return ChartPage{}, err
	}
	page := ChartPage{Items: []ListedChart{}}
	if len(list) > f.Limit {
		list, page.Next = list[:f.Limit], list[f.Limit-1].ChartID
	}
	for _, c := range list {
		info := ChartInfo{ChartID: c.ChartID, Seats: c.Seats, Sections: c.Sections, Categories: c.Categories, Areas: c.Areas, SHA256: hex.EncodeToString(c.Sum[:])}
		page.Items = append(page.Items, ListedChart{ChartInfo: info, Name: c.Name, Standing: c.Standing, Events: c.Events})
	}
	return page, nil
}
