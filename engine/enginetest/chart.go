package enginetest

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/chart"
)

// Layout describes a rectangular chart for [Chart].
type Layout struct {
	Seats      int
	PerRow     int // seats in a row; 0 means 10
	PerSection int // seats in a section, a multiple of PerRow; 0 means that all are in one section
	Areas      []chart.Area

	// Seat, if not nil, changes each seat, for example its id or category. i counts the chart's seats from 0.
	Seat func(i int, s *chart.Seat)
}

// Chart builds a chart named Hall, with rows A to Z, AA and so on, and seats and so on in the category "seated". The
// sections are "stalls" or, with PerSection, S0, S1 and so on. Categories are listed in order of first use.
func Chart(l Layout) *chart.Chart {
	c := &chart.Chart{Name: "Hall", Areas: slices.Clone(l.Areas)}
	addCategory := func(category string) {
		if !slices.ContainsFunc(c.Categories, func(x chart.Category) bool { return x.Name == category }) {
			c.Categories = append(c.Categories, chart.Category{Name: category})
		}
	}
	perRow := cmp.Or(l.PerRow, 10)
	for i := range l.Seats {
		if l.PerSection > 0 && i%l.PerSection == 0 {
			c.Sections = append(c.Sections, chart.Section{Name: fmt.Sprint("S", i/l.PerSection)})
		} else if i == 0 {
			c.Sections = []chart.Section{{Name: "stalls"}}
		}
		section := &c.Sections[len(c.Sections)-1]
		if i%perRow == 0 {
			section.Rows = append(section.Rows, chart.Row{Name: rowName(i / perRow)})
		}

		row := &section.Rows[len(section.Rows)-1]
		number := fmt.Sprint(i%perRow + 1)
		seat := chart.Seat{SeatID: row.Name + "-" + number, Number: number, Category: "seated"}
		if l.Seat != nil {
			l.Seat(i, &seat)
		}
		row.Seats = append(row.Seats, seat)
		addCategory(seat.Category)
	}
	for _, a := range l.Areas {
		addCategory(a.Category)
	}
	return c
}

func rowName(n int) string {
	letter := string(rune('A' + n%26))
	if n < 26 {
		return letter
	}
	return rowName(n/26-1) + letter
}
