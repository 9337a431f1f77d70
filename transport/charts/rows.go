package charts

import (
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/chart"
)

// A rowCollector adds a plan's rows to a section. Many plans draw one row as several, on both sides of an aisle, and these are
// joined again. If two have a seat number in common, the second is noted as a repeat, and becomes "A (2)".
type rowCollector struct {
	rows     map[string]*lastRow
	used     rowNames
	seen     map[[2]string]bool // the row name and number of each seat, as in the document
	warnings []chart.Problem
	repeats  []chart.Problem
}

type rowCollectors []rowCollector

func (list rowCollectors) warnings() (all []chart.Problem) {
	for i := range list {
		all = append(all, list[i].warnings...)
	}
	return all
}

func (list rowCollectors) repeats() (all []chart.Problem) {
	for i := range list {
		all = append(all, list[i].repeats...)
	}
	return all
}

// lastRow is a row that may get more seats.
type lastRow struct {
	at      int
	numbers map[string]bool
}

// add returns the index of the section's row that got the seats, and records their source in o.
func (c *rowCollector) add(s *chart.Section, o *originSection, row chart.Row, from rowSource) int {
	if c.rows == nil {
		c.rows = map[string]*lastRow{}
		c.used = rowNames{}
		c.seen = map[[2]string]bool{}
	}
	c.noteRepeat(s.Name, &row, from.path)

	last := c.rows[row.Name]
	if last == nil || !last.canAppend(&s.Rows[last.at], &row) {
		last = &lastRow{at: len(s.Rows), numbers: map[string]bool{}}
		c.rows[row.Name] = last
		name := c.used.makeUnique(row.Name)
		if name != row.Name {
			problem := fmt.Sprintf("is a second row %q in section %q that repeats seat numbers of the first: tickets will name it %q", row.Name, s.Name, name)
			c.warnings = append(c.warnings, chart.Problem{Where: from.path, Problem: problem})
		}
		s.Rows = append(s.Rows, chart.Row{Name: name, Kind: row.Kind, Whole: row.Whole})
		o.rows = append(o.rows, nil)
	}

	to := &s.Rows[last.at]
	from.first = len(to.Seats)
	to.Seats = append(to.Seats, row.Seats...)
	o.rows[last.at] = append(o.rows[last.at], from)
	for i := range row.Seats {
		last.numbers[row.Seats[i].Number] = true
	}
	return last.at
}

func (c *rowCollector) noteRepeat(section string, row *chart.Row, path string) {
	repeated := slices.IndexFunc(row.Seats, func(s chart.Seat) bool { return s.Number != "" && c.seen[[2]string{row.Name, s.Number}] })
	if repeated >= 0 {
		problem := fmt.Sprintf("is a second row %q in section %q with a seat %q. %s", row.Name, section, row.Seats[repeated].Number, chart.DuplicateAdvice)
		c.repeats = append(c.repeats, chart.Problem{Where: path, Problem: problem})
	}
	for i := range row.Seats {
		c.seen[[2]string{row.Name, row.Seats[i].Number}] = true
	}
}

// canAppend reports whether piece can join row. All seats must have positions, since only those show who sits side by side.
func (l *lastRow) canAppend(row, piece *chart.Row) bool {
	if piece.Whole || row.Whole {
		return false
	}
	if row.Seats[0].X == nil {
		return false
	}
	seats := piece.Seats
	for i := range seats {
		if seats[i].X == nil || l.numbers[seats[i].Number] {
			return false
		}
	}
	return true
}

// rowNames counts the uses of each name.
type rowNames map[string]int

func (used rowNames) makeUnique(name string) string {
	used[name]++
	for used[name] > 1 {
		again := strings.TrimSpace(fmt.Sprintf("%s (%d)", name, used[name]))
		if used[again] == 0 {
			used[again]++
			return again
		}
		used[name]++
	}
	return name
}
