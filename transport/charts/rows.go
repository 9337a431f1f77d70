package charts

import (
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/chart"
)

// A rowCollector adds the rows of a third-party plan to a section of the chart. Many plans draw one row as several,
// left and right of an aisle, all called "A". These become one row again, as on tickets; the positions show where its
// aisles are. If two of them have a seat number in common, the second one is noted as a repeat, and becomes
// "A (2)".
type rowCollector struct {
	rows     map[string]*lastRow // the last row of each name
	used     rowNames
	seen     map[[2]string]bool // the row name and number of each seat, as in the document
	warnings []chart.Problem
	repeats  []chart.Problem
}

// rowCollectors holds one rowCollector for each section of a chart.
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
	at      int             // the row's index in its section
	numbers map[string]bool // of its seats
}

// add adds a row's seats to the row of the section that they belong to, or as a new row. It returns that row's index. For
// messages, it also records in o that the seats came from the row of the document that from describes.
func (c *rowCollector) add(s *chart.Section, o *originSection, row chart.Row, from rowSource) int {
	if c.rows == nil {
		c.rows = map[string]*lastRow{}
		c.used = rowNames{}
		c.seen = map[[2]string]bool{}
	}
	c.noteRepeat(s.Name, &row, from.path)

	// Start a new row, unless the seats can join the last row of this name.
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

	// Append the seats, and record where in the document they came from.
	to := &s.Rows[last.at]
	from.first = len(to.Seats)
	to.Seats = append(to.Seats, row.Seats...)
	o.rows[last.at] = append(o.rows[last.at], from)
	for i := range row.Seats {
		last.numbers[row.Seats[i].Number] = true
	}
	return last.at
}

// noteRepeat records a problem if a row has a seat that an earlier row of its name has too.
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

// canAppend reports whether the seats of piece can be appended to row, the chart's row that l describes. A row that is sold whole is
// never joined. All seats must have positions, which show who sits side by side, and no number may occur twice.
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

// rowNames makes the names of a section's rows unique. It counts how often each name has been used.
type rowNames map[string]int

// makeUnique returns name if it is new. Otherwise it adds the next number that gives an unused name: "A (2)", "A (3)" and so on.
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
