package engine

import (
	"context"
	"encoding/hex"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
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
	// Private means that the response depends on the caller: a version that only unpublished events use is hidden from those who
	// may not see them. Only Chart sets it.
	Private bool `json:"-"`
}

// PutChart validates a chart and stores it under chartID, replacing any earlier one; existing events keep their chart.
// Before that it adds a layout if the chart has none, and sorts the seats of each row by position (chart.Arrange); both
// change c. created is false if chartID already has an identical chart. The error for an invalid chart, or for one that has
// a seat twice without c.AllowDuplicateSeats, is a *chart.BadChart. Other errors: ErrForbidden if chartID belongs to a venue that the
// caller lacks, ErrChartReplaced (see WithChartCondition), *quota.Error, and consensus errors.
func (eng *Engine) PutChart(ctx context.Context, chartID string, c *chart.Chart) (info ChartInfo, created bool, err error) {
	e := instanceOf(eng)
	if err := e.check(ctx); err != nil {
		return ChartInfo{}, false, err
	}

	// For NoChart, cmd.If stays all zeros.
	ifSHA256, _ := ctx.Value(chartConditionKey{}).(string)
	cmd := &directory.NameChart{ChartID: chartID, By: e.events.Venues(ctx), Dated: true, Conditional: ifSHA256 != ""}
	if ifSHA256 != NoChart {
		if err := input.CheckOptionalSum("if_sha256", ifSHA256); err != nil {
			return info, false, err
		}
		_, _ = hex.Decode(cmd.If[:], []byte(ifSHA256))
	}

	canonical, sum, err := prepareChart(chartID, c)
	if err != nil {
		return info, false, err
	}

	// A web page may store only a chart that the caller's venues own. The log rejects the id of another venue's chart.
	if err := e.catalog.CheckPage(ctx, chartID); err != nil {
		return info, false, err
	}
	cmd.Sum = sum
	put := func() (err error) {
		created, err = e.charts.Put(ctx, cmd, uint32(c.Seats()), canonical)
		return err
	}
	requireVersion := func() error {
		const directoryGroup = 0
		cmd.Conditional = true
		return e.replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { cmd.If, _ = d.ChartNamed(chartID) })
	}
	if cmd.Conditional {
		err = put()
	} else {
		err = txn.Swap(ctx, requireVersion, put, ErrChartReplaced)
	}
	return chartInfo(chartID, c, sum), created, catalog.ForeignChart(err)
}

// NoChart is the condition for an id that must not have a chart yet.
const NoChart = "none"

// ErrChartReplaced means that a chart's current version is not the one that PutChart was to replace.
var ErrChartReplaced = directory.ErrChartReplaced

type chartConditionKey struct{}

// WithChartCondition gives the calls of PutChart with the context a condition: the SHA-256 of the current version in hex, or NoChart,
// or empty for none. If it does not hold, the error is ErrChartReplaced, unless the chart is the current version already. The log
// decides, so of concurrent calls with one condition only one changes the chart.
func WithChartCondition(ctx context.Context, ifSHA256 string) context.Context {
	return context.WithValue(ctx, chartConditionKey{}, ifSHA256)
}

// ErrChartInUse means that a chart cannot be deleted, because an event is on it.
var ErrChartInUse = directory.ErrChartInUse

// ChartDeletion deletes a chart.
type ChartDeletion struct {
	ChartID string
	// OldVersions deletes only the earlier versions that no event is on, and keeps the chart and its draft.
	OldVersions bool
	// IdempotencyKey makes a retry succeed for 24 hours. If a new chart has been stored under the same id meanwhile, the retry does not
	// delete it.
	IdempotencyKey string
}

// DeleteChart deletes a chart with all its versions and its draft, which frees its memory, its share of the quota and its id. Events
// outside the caller's venues do not prevent that: they keep their version. Errors: ErrUnknownChart, ErrChartInUse, ErrForbidden if the
// chart is of a venue that the caller lacks or has a draft that the caller may not delete, *InvalidError, and consensus errors.
func (eng *Engine) DeleteChart(ctx context.Context, r ChartDeletion) error {
	e := instanceOf(eng)
	if err := e.checkReady(ctx, input.CheckID("chart_id", r.ChartID), input.CheckOptionalText("Idempotency-Key", r.IdempotencyKey)); err != nil {
		return err
	}
	key := idempotencyKey(ctx, "delete chart", r.IdempotencyKey)
	return txn.Once(ctx, e.replicas, key, r, func(ctx context.Context) error {
		return catalog.ForeignChart(e.events.DeleteChart(ctx, r.ChartID, r.OldVersions, key))
	})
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

func prepareChart(chartID string, c *chart.Chart) (canonical []byte, sum [32]byte, err error) {
	if err := arrangeChart(chartID, c); err != nil {
		return nil, sum, err
	}
	canonical = c.Encode()
	return canonical, chart.Sum(canonical), nil
}

func arrangeChart(chartID string, c *chart.Chart) error {
	if err := input.CheckID("chart_id", chartID); err != nil {
		return err
	}
	if c == nil {
		return input.Invalid("chart", "is nil")
	}
	if err := c.Validate(); err != nil {
		return err
	}
	if err := c.CheckDuplicates(chart.Place.String); err != nil {
		return err
	}
	c.Layout()
	c.Arrange()
	return nil
}

func chartInfo(id string, c *chart.Chart, sum [32]byte) ChartInfo {
	return ChartInfo{
		ChartID: id, Seats: c.Seats(), Sections: len(c.Sections), Categories: len(c.Categories),
		Areas: len(c.Areas), SHA256: hex.EncodeToString(sum[:]),
	}
}

// Chart returns the canonical JSON of the chart that chartID names now or, with sha256 (hex), of an earlier one with this id. If the
// current version is used only by unpublished events that the caller may not see, Chart returns the newest version that the caller may
// see. The caller may change the bytes.
// Errors: ErrUnknownChart, read errors.
func (eng *Engine) Chart(ctx context.Context, chartID, sha256 string) (canonical []byte, info ChartInfo, err error) {
	e := instanceOf(eng)
	info, sum, err := e.findChart(ctx, chartID, sha256)
	if err != nil {
		return nil, info, err
	}
	canonical, err = e.charts.Document(sum)
	return canonical, info, err
}

func (e *instance) findChart(ctx context.Context, chartID, sha256 string) (info ChartInfo, sum [32]byte, err error) {
	if err := e.check(ctx); err != nil {
		return info, sum, err
	}
	if chartID == "" {
		return info, sum, input.Missing("chart_id", ErrUnknownChart)
	}
	sum, private, err := e.catalog.VisibleChart(ctx, chartID, sha256)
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
func (eng *Engine) Charts(ctx context.Context, f ChartFilter) (ChartPage, error) {
	e := instanceOf(eng)
	if err := e.checkReady(ctx, needWholeVenues(ctx, "list charts"),
		input.PageLimit(&f.Limit), input.CheckOptionalID("after", f.After), input.CheckPrintable("q", f.Query, settings.MaxName)); err != nil {
		return ChartPage{}, err
	}
	list, err := e.catalog.OwnCharts(ctx, f.Query, f.After, f.Limit+1)
	if err != nil {
		return ChartPage{}, err
	}
	page := ChartPage{Items: []ListedChart{}}
	if len(list) > f.Limit {
		page.Next = list[f.Limit-1].ChartID
		list = list[:f.Limit]
	}
	for _, c := range list {
		info := ChartInfo{ChartID: c.ChartID, Seats: c.Seats, Sections: c.Sections, Categories: c.Categories, Areas: c.Areas, SHA256: hex.EncodeToString(c.Sum[:])}
		page.Items = append(page.Items, ListedChart{ChartInfo: info, Name: c.Name, Standing: c.Standing, Events: c.Events})
	}
	return page, nil
}

// ChartVersionFilter selects a page of a chart's versions.
type ChartVersionFilter struct {
	ChartID string
	Limit   int    // 1…1000; 0 means 100
	After   string // ChartVersionPage.Next of the previous page
}

// ChartVersion is a chart that an id stands for, or has stood for.
type ChartVersion struct {
	SHA256   string     `json:"sha256"`
	Name     string     `json:"name"`
	Seats    int        `json:"seats"`
	Standing int        `json:"standing"` // places in its areas
	Current  bool       `json:"current"`
	StoredAt *time.Time `json:"stored_at,omitempty"` // nil if it was stored before cluster version 16
	Events   int        `json:"events"`              // how many of the caller's events are on it
}

// ChartVersionPage is one page of versions; Next is empty on the last page.
type ChartVersionPage struct {
	Items []ChartVersion `json:"items"`
	Next  string         `json:"next,omitempty"`
}

// ChartVersions lists the versions of a chart, the newest first. One that was stored several times is listed once, at its latest
// position. Errors: ErrUnknownChart, ErrForbidden unless the caller's venues own the chart, *InvalidError, read errors.
func (eng *Engine) ChartVersions(ctx context.Context, f ChartVersionFilter) (ChartVersionPage, error) {
	e := instanceOf(eng)
	if err := e.checkReady(ctx, input.CheckID("chart_id", f.ChartID), input.PageLimit(&f.Limit)); err != nil {
		return ChartVersionPage{}, err
	}
	list, err := e.catalog.ChartVersions(ctx, f.ChartID, f.After, f.Limit+1)
	if err != nil {
		return ChartVersionPage{}, err
	}
	page := ChartVersionPage{Items: []ChartVersion{}}
	if len(list) > f.Limit {
		page.Next = hex.EncodeToString(list[f.Limit-1].Sum[:])
		list = list[:f.Limit]
	}
	for _, v := range list {
		page.Items = append(page.Items, ChartVersion{
			SHA256: hex.EncodeToString(v.Sum[:]), Name: v.Name, Seats: v.Seats, Standing: v.Standing, Current: v.Current,
			StoredAt: localtime.Optional(v.StoredAt), Events: v.Events,
		})
	}
	return page, nil
}
