package charts

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

type seatLabel struct {
	section, row string // the section may be empty
	number       string // may be a range or a list
}

// The groups of seatForms are the fields of a seatLabel.
var seatForms = []*regexp.Regexp{
	regexp.MustCompile(`(?i)^(?:(.+?)[ ,/_-]+)??(?:row|reihe|rang|fila|r) ?(\d{1,3}|\pL{1,2})[ ,/_-]*(?:seats?|platz|sitz|place|asiento|s|c) ?(\d.*)$`), // Row 3, Seat 12; R3S12
	regexp.MustCompile(`^()(\pL{1,2}|\p{Lu}{3})[ ./_:-]?(\d.*)$`),                                                                                       // A12
	regexp.MustCompile(`^()(\d{1,3})[ -]?(\p{Lu})$`),                                                                                                    // 12A
	regexp.MustCompile(`^()(\d{1,3})[/_:](\d{1,4})$`),                                                                                                   // 3/12
	regexp.MustCompile(`^(\pL[\pL ]{2,}|\d+)[ /_-](\p{Lu}{1,2})[ /_-]?(\d{1,4})$`),                                                                      // Stalls A12
}

// oneNumber matches the number of a single seat: 12, 12a or C.
var oneNumber = regexp.MustCompile(`^(\d{1,4}\pL?|\p{Lu})$`)

func splitSeat(cell string) (seatLabel, bool) {
	if len(cell) > maxLabel {
		return seatLabel{}, false
	}
	for _, form := range seatForms {
		m := form.FindStringSubmatch(cell)
		if m == nil {
			continue
		}
		seat := seatLabel{m[1], m[2], m[3]}
		if oneNumber.MatchString(seat.number) {
			return seat, true
		}

		// A range such as A1-A12 repeats the row's name.
		if !isDigits(seat.row) {
			seat.number = rowAgain.ReplaceAllStringFunc(seat.number, func(found string) string {
				if last := len(found) - 1; strings.TrimRight(found[:last], " -") == seat.row {
					return found[last:]
				}
				return found
			})
		}
		if isNumbers(seat.number) {
			return seat, true
		}
	}
	return seatLabel{}, false
}

var rowAgain = regexp.MustCompile(`\pL+[ -]?\d`)

func namesRow(cell string) bool {
	_, ok := splitSeat(cell)
	return ok
}

// split is like splitSeat, but also reads 3-12 as row 3, seat 12, if such cells are not ranges in this sheet.
func (in *sheetReader) split(cell string) (seatLabel, bool) {
	if row, number, _ := strings.Cut(cell, "-"); isDigits(row) && isDigits(number) && !in.expandsRanges() {
		return seatLabel{row: row, number: number}, true
	}
	return splitSeat(withoutLeadingWord(cell, seatWords))
}

// findRows decides whether seat numbers include the row, as A12 does. It accepts seats without rows only if their numbers are
// plain and unique. Otherwise the row column has probably not been recognized.
func (in *sheetReader) findRows() {
	all := 0
	withRow := 0
	example := ""
	other := ""
	for row := range in.table.Below() {
		cell := in.numberOf(row)
		if cell == "" || cell == in.table.Header.Cell(in.at[colNumber]) || spreadsheet.IsTotal(cell) {
			continue
		}
		all++
		if seat, ok := in.split(cell); ok {
			in.sectionInNumber = in.sectionInNumber || seat.section != ""
			withRow++
			example = cmp.Or(example, cell)
		} else if !hasOnlySeatNumbers(cell) {
			other = cmp.Or(other, cell)
		}
	}

	if example != "" || other != "" {
		in.rowInNumber = in.choose("split", in.options.Split, other != "" || 2*withRow >= all, cmp.Or(example, other))
	}
	in.sectionInNumber = in.sectionInNumber && in.rowInNumber

	if !in.rowInNumber {
		in.checkWithoutRows(all)
	} else if withRow == 0 {
		in.addProblem(in.table.Header.Number, "%s, and seats such as %s do not name their row as A12 does", missing(colRow), spreadsheet.Quote(other))
	}
}

// checkWithoutRows rejects numbers that repeat within a section. all counts the cells with a seat.
func (in *sheetReader) checkWithoutRows(all int) {
	line := in.table.Header.Number

	// countDistinct cannot tell apart sections that headings name.
	checksRepeats := in.options.Split == nil && !in.underHeading
	if checksRepeats && countDistinct(in.table, in.at[colNumber], in.sectionAt...) < all {
		in.addProblem(line, "%s, and seat numbers repeat: say which column has the rows", missing(colRow))
		return
	}
	in.warn(line, "there is no row column: each section is one row without a name")
}

func hasOnlySeatNumbers(cell string) bool {
	_, whole := withoutZeroDecimals(cell)
	return whole || isNumbers(withoutLeadingWord(cell, seatWords))
}
