package charts

import (
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// findView returns the column of views, or −1. It prefers the first to contain a URL, because remarks under "View" may appear
// next to URLs under "Photo".
func (in *sheetReader) findView() int {
	named := in.table.All(colView)
	if len(named) == 0 {
		return -1
	}
	at := named[0]
	if len(named) > 1 {
		for row := range in.table.Rows() {
			hasAddress := func(at int) bool { return row.Cell(at) != "" && chart.CheckView(row.Cell(at)) == nil }
			if i := slices.IndexFunc(named, hasAddress); i >= 0 {
				at = named[i]
				break
			}
		}
	}
	for _, other := range named {
		if other != at {
			in.warn(in.table.Header.Number, "unrecognized columns were ignored: %s", spreadsheet.Quote(in.table.Columns[other].Header))
		}
	}
	return at
}

func (in *sheetReader) viewOf(row spreadsheet.Row) chart.View {
	cell := row.Cell(in.viewAt)
	if view, known := in.views[cell]; known || cell == "" {
		return view
	}
	if err := chart.CheckView(cell); err != nil {
		in.viewless.Add(row.Number, fmt.Sprintf("view %v; it was ignored", err))
		return 0
	}
	cell = strings.Clone(cell)
	in.views[cell] = in.chart.AddView(cell)
	return in.views[cell]
}

// shareViews keeps the chart short by moving a view that all seats or rows have up to their row or section.
func shareViews(c *chart.Chart) {
	for i := range c.Sections {
		s := &c.Sections[i]
		for j := range s.Rows {
			s.Rows[j].View = takeShared(s.Rows[j].Seats, func(seat *chart.Seat) *chart.View { return &seat.View })
		}
		s.View = takeShared(s.Rows, func(row *chart.Row) *chart.View { return &row.View })
	}
}

// takeShared returns and clears the view that all elements have, or returns 0.
func takeShared[T any](elements []T, viewField func(*T) *chart.View) (shared chart.View) {
	for i := range elements {
		view := *viewField(&elements[i])
		differs := i > 0 && view != shared
		if view == 0 || differs {
			return 0
		}
		shared = view
	}
	for i := range elements {
		*viewField(&elements[i]) = 0
	}
	return shared
}
