package charts

import (
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// order sorts sections, rows and seats by number where the order of the lines is an accident: if they are interleaved with
// others, or were sorted as text (1, 10, 11, 2). The chart later arranges seats that have positions.
func (in *sheetReader) order() {
	in.orderSeats()
	in.orderRows()
	names := make([]string, len(in.chart.Sections))
	for i := range names {
		names[i] = in.chart.Sections[i].Name
	}
	if newOrder := orders([]sequence{{names: names, interleaved: in.sectionsInterleaved}})[0]; newOrder != nil {
		in.chart.Sections = permuted(in.chart.Sections, newOrder)
		in.lines = permuted(in.lines, newOrder)
	}
}

func (in *sheetReader) orderRows() {
	all := make([]sequence, len(in.lines))
	for i := range all {
		rows := in.chart.Sections[i].Rows
		names := make([]string, len(rows))
		for j := range names {
			names[j] = rows[j].Name
		}
		all[i] = sequence{names: names, interleaved: slices.Contains(in.rowsInterleaved[i], true)}
	}
	for i, newOrder := range orders(all) {
		if section := &in.chart.Sections[i]; newOrder != nil {
			section.Rows = permuted(section.Rows, newOrder)
			in.lines[i] = permuted(in.lines[i], newOrder)
		}
	}
}

func (in *sheetReader) orderSeats() {
	if in.seatsAreInOrder() {
		return
	}

	// Decide for all rows together, because one row can prove that the whole column was sorted as text.
	all := in.seatSequences()
	newOrders := orders(all)

	n := 0
	for i := range in.chart.Sections {
		for j := range in.chart.Sections[i].Rows {
			row := &in.chart.Sections[i].Rows[j]
			seq := all[n]
			newOrder := newOrders[n]
			n++
			if newOrder != nil {
				row.Seats = permuted(row.Seats, newOrder)
				in.lines[i][j] = permuted(in.lines[i][j], newOrder)
			} else if seq.interleaved && !seq.fixed && !seq.allCountable() {
				in.unordered.Add(in.lines[i][j][0], fmt.Sprintf("the seats of row %s are interleaved with other rows, and have no numbers to sort by: they are kept in file order", spreadsheet.Quote(row.Name)))
			}
		}
	}
}

func (in *sheetReader) seatSequences() (all []sequence) {
	for i := range in.chart.Sections {
		for j := range in.chart.Sections[i].Rows {
			seats := in.chart.Sections[i].Rows[j].Seats
			numbers := make([]string, len(seats))
			for k := range numbers {
				numbers[k] = seats[k].Number
			}
			hasPositions := len(seats) > 0 && seats[0].X != nil
			all = append(all, sequence{names: numbers, interleaved: in.rowsInterleaved[i][j], fixed: hasPositions})
		}
	}
	return all
}

func (in *sheetReader) seatsAreInOrder() bool {
	for i := range in.chart.Sections {
		for j := range in.chart.Sections[i].Rows {
			seats := in.chart.Sections[i].Rows[j].Seats
			for k := 1; k < len(seats); k++ {
				if compareNatural(seats[k-1].Number, seats[k].Number) > 0 {
					return false
				}
			}
		}
	}
	return true
}

// A sequence names the sections, a section's rows or a row's seats.
type sequence struct {
	names       []string
	interleaved bool
	fixed       bool // positions give the order, not names
}

func (s *sequence) allCountable() bool {
	return !slices.ContainsFunc(s.names, func(name string) bool { return !countable(name) })
}

// orders returns each sequence's old indexes in their new order, or nil if the order stays.
func orders(all []sequence) [][]int {
	wholeColumn := columnWasSortedAsText(all)
	found := make([][]int, len(all))
	for i, s := range all {
		if s.fixed || slices.IsSortedFunc(s.names, compareNatural) {
			continue
		}
		if wholeColumn || s.wasSortedAsText() || s.isScattered() {
			found[i] = s.byNumber()
		}
	}
	return found
}

// columnWasSortedAsText reports whether all sequences go up by text, and one certainly was sorted so. Then even 10, 9 is an accident.
func columnWasSortedAsText(all []sequence) bool {
	proven := false
	for _, s := range all {
		if s.fixed {
			continue
		}
		if !slices.IsSortedFunc(s.names, byText) {
			return false
		}
		proven = proven || !s.monotone()
	}
	return proven
}

func (s *sequence) wasSortedAsText() bool {
	return slices.IsSortedFunc(s.names, byText) && !s.monotone()
}

// isScattered reports whether the names are spread over the file without a deliberate order.
func (s *sequence) isScattered() bool {
	if !s.interleaved || !s.allCountable() {
		return false
	}
	counts := len(s.names) > 2 && s.monotone()
	return !counts && !s.hasSides()
}

func byText(a, b string) int { return strings.Compare(strings.ToLower(a), strings.ToLower(b)) }

func (s *sequence) monotone() bool {
	return slices.IsSortedFunc(s.names, compareNatural) || slices.IsSortedFunc(s.names, func(a, b string) int { return compareNatural(b, a) })
}

// hasSides reports whether odd and even numbers are on separate sides, as in many theatres.
func (s *sequence) hasSides() bool {
	changes := 0
	before := byte(0)
	for i, name := range s.names {
		if !isDigits(name) {
			return false
		}
		parity := name[len(name)-1] % 2
		if i > 0 && parity != before {
			changes++
		}
		before = parity
	}
	return changes == 1 && len(s.names) > 3
}

func (s *sequence) byNumber() []int {
	indexes := make([]int, len(s.names))
	for i := range indexes {
		indexes[i] = i
	}
	slices.SortStableFunc(indexes, func(i, j int) int { return compareNatural(s.names[i], s.names[j]) })
	return indexes
}

func permuted[T any](old []T, indexes []int) []T {
	all := make([]T, len(old))
	for i, from := range indexes {
		all[i] = old[from]
	}
	return all
}
