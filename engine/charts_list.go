package engine

import (
	"context"
	"encoding/hex"
	"time"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/settings"
)

// This file lists charts, which are the seat maps of venues, and the versions of a chart. A version is identified by the SHA-256
// of its canonical JSON. Both lists fetch one item more than the page holds, to learn whether another page follows.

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
