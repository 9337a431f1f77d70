package charts

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// Some spreadsheets of seats have no row column, and name the row in the seat's cell: "A12" or "Row 3, Seat 12". This file decides
// whether a sheet does so, and splits such cells.

// A seatLabel is a cell that names more than the seat's number.
type seatLabel struct {
	section, row string // the section may be empty
	number       string // may be a range or a list
}

// seatForms match such cells. Their groups are the fields of a seatLabel.
var seatForms = []*regexp.Regexp{
	regexp.MustCompile(`(?i)^(?:(.+?)[ ,/_-]+)??(?:row|reihe|rang|fila|r) ?(\d{1,3}|\pL{1,2})[ ,/_-]*(?:seats?|platz|sitz|place|asiento|s|c) ?(\d.*)$`), // Row 3, Seat 12; R3S12
	regexp.MustCompile(`^()(\pL{1,2}|\p{Lu}{3})[ ./_:-]?(\d.*)$`),                                                                                       // A12
	regexp.MustCompile(`^()(\d{1,3})[ -]?(\p{Lu})$`),                                                                                                    // 12A
	regexp.MustCompile(`^()(\d{1,3})[/_:](\d{1,4})$`),                                                                                                   // 3/12
	regexp.MustCompile(`^(\pL[\pL ]{2,}|\d+)[ /_-](\p{Lu}{1,2})[ /_-]?(\d{1,4})$`),                                                                      // Stalls A12
}

// oneNumber matches the number of a single seat: 12, 12a or C.
var oneNumber = regexp.MustCompile(`^(\d{1,4}\pL?|\p{Lu})$`)

// splitSeat splits a cell by the first of seatForms that fits. It returns false if none does.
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

		// A range such as A1-A12 repeats the row's name. Remove the repetition, which leaves 1-12.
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

// rowAgain matches letters, which may be a row's name, and the first digit after them.
var rowAgain = regexp.MustCompile(`\pL+[ -]?\d`)

// namesRow reports whether a cell names a row as well as a seat.
func namesRow(cell string) bool {
	_, ok := splitSeat(cell)
	return ok
}

// split splits a cell into its row and seat. Besides seatForms, it reads 3-12 as row 3, seat 12, if such cells are not ranges in this
// sheet.
func (in *sheetReader) split(cell string) (seatLabel, bool) {
	if row, number, _ := strings.Cut(cell, "-"); isDigits(row) && isDigits(number) && !in.expandsRanges() {
		return seatLabel{row: row, number: number}, true
	}
	return splitSeat(withoutLeadingWord(cell, seatWords))
}

// findRows decides, for a table without a row column, whether seat numbers include the row, as A12 does. It accepts seats without
// rows only if their numbers are plain and unique. Otherwise the row column has probably not been recognized.
func (in *sheetReader) findRows() {
	all := 0      // cells with a seat
	withRow := 0  // cells that also name a row
	example := "" // the first cell that names a row
	other := ""   // the first cell that neither names a row nor is a plain number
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

	// Split the cells if at least half of them name a row, or if a cell has an unknown form. The user's option overrides the guess.
	if example != "" || other != "" {
		in.rowInNumber = in.choose("split", in.options.Split, other != "" || 2*withRow >= all, cmp.Or(example, other))
	}
	in.sectionInNumber = in.sectionInNumber && in.rowInNumber

	// Check the result. Cells that should name a row but never do are a problem.
	if !in.rowInNumber {
		in.checkWithoutRows(all)
	} else if withRow == 0 {
		in.addProblem(in.table.Header.Number, "%s, and seats such as %s do not name their row as A12 does", missing(colRow), spreadsheet.Quote(other))
	}
}

// checkWithoutRows accepts seats without rows, with a warning, unless their numbers repeat within a section. all is the number of cells
// with a seat.
func (in *sheetReader) checkWithoutRows(all int) {
	line := in.table.Header.Number

	// Repeats are not checked here if the user has turned splitting off, or if headings name the sections, which countDistinct cannot
	// tell apart.
	checksRepeats := in.options.Split == nil && !in.underHeading
	if checksRepeats && countDistinct(in.table, in.at[colNumber], in.sectionAt...) < all {
		in.addProblem(line, "%s, and seat numbers repeat: say which column has the rows", missing(colRow))
		return
	}
	in.warn(line, "there is no row column: each section is one row without a name")
}

// hasOnlySeatNumbers reports whether a cell has only seat numbers, as 12, 12.0, 1-12 and "Seat 12" do.
func hasOnlySeatNumbers(cell string) bool {
	_, whole := withoutZeroDecimals(cell)
	return whole || isNumbers(withoutLeadingWord(cell, seatWords))
}
