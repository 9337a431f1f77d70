package charts

import (
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// This file puts the sections, rows and seats that were read from a spreadsheet into their natural order, where the order of the lines
// is an accident. The table in.lines, which holds the line number of each seat, is reordered together with the chart.

// order sorts sections, rows and seats by number where the order of the lines is not meaningful: if their lines are
// interleaved with others, or if a spreadsheet sorted numbers as text (1, 10, 11, 2). It does not sort seats with
// positions; the chart arranges these later.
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

// orderRows sorts the rows of each section, where their order is an accident.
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

// orderSeats sorts the seats of each row, where their order is an accident.
func (in *sheetReader) orderSeats() {
	if in.seatsAreInOrder() {
		return
	}

	// Decide for all rows together, because one row can prove that the whole column was sorted as text.
	all := in.seatSequences()
	newOrders := orders(all)

	// Both lists have one element for each row, in the order of the chart.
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

// seatSequences returns the seat numbers of each row of the chart.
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

// seatsAreInOrder is a quick test whether the seat numbers go up in all rows, as they do in most tables.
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

// A sequence holds the names of things that are listed side by side: the sections, a section's rows or a row's seats.
type sequence struct {
	names       []string
	interleaved bool // its lines are interleaved with others
	fixed       bool // positions give the order, not names
}

// allCountable reports whether all names have a natural order: each has a digit, or is one or two letters.
func (s *sequence) allCountable() bool {
	return !slices.ContainsFunc(s.names, func(name string) bool { return !countable(name) })
}

// orders decides which sequences to sort by number. For each sequence it returns the old indexes in their new order, or nil if the
// order stays.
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

// columnWasSortedAsText reports whether all sequences that may be sorted go up by text, and one of them was certainly sorted as text.
// Then even 10, 9 is an accident, and becomes 9, 10.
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

// wasSortedAsText reports whether the names were certainly sorted as text: they go up by text, but neither up nor down by number.
func (s *sequence) wasSortedAsText() bool {
	return slices.IsSortedFunc(s.names, byText) && !s.monotone()
}

// isScattered reports whether the names are spread over the file without a deliberate order. An order counts as deliberate if odd and
// even numbers are on separate sides, or if three or more names count up or down.
func (s *sequence) isScattered() bool {
	if !s.interleaved || !s.allCountable() {
		return false
	}
	counts := len(s.names) > 2 && s.monotone()
	return !counts && !s.hasSides()
}

func byText(a, b string) int { return strings.Compare(strings.ToLower(a), strings.ToLower(b)) }

// monotone reports whether the names go up or go down by number.
func (s *sequence) monotone() bool {
	return slices.IsSortedFunc(s.names, compareNatural) || slices.IsSortedFunc(s.names, func(a, b string) int { return compareNatural(b, a) })
}

// hasSides reports whether all odd numbers come before all even ones, or after them. Many theatres number their seats
// this way, from the middle to both sides.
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

// byNumber returns the indexes of the names, sorted in natural order: 2 before 10.
func (s *sequence) byNumber() []int {
	indexes := make([]int, len(s.names))
	for i := range indexes {
		indexes[i] = i
	}
	slices.SortStableFunc(indexes, func(i, j int) int { return compareNatural(s.names[i], s.names[j]) })
	return indexes
}

// permuted returns a copy of old in which element i is old[indexes[i]].
func permuted[T any](old []T, indexes []int) []T {
	all := make([]T, len(old))
	for i, from := range indexes {
		all[i] = old[from]
	}
	return all
}
