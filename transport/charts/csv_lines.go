package charts

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// This file recognizes the lines of a spreadsheet of seats that cannot be read as seats: headings, remarks, units, and lines that are
// malformed. Each is skipped, becomes a warning, or is recorded as a problem that rejects the chart.
//
// in.at maps each meaning of a column (a col constant) to the column's index. in.headings holds the lines without a seat since the
// last seat, and in.current is the section that the latest heading has named.

// maxHeadings is how many lines without a seat are reported one by one.
const maxHeadings = 100

// A heading is a line that has text but no seat.
type heading struct {
	line int
	text string
	hint string // ends the warning that the line was not read
}

// checkRows warns of seats without a row in sections where other rows have names.
func (in *sheetReader) checkRows() {
	for i := range in.chart.Sections {
		if j, known := in.rows[i][""]; known && len(in.rows[i]) > 1 {
			in.unnamed.Add(in.lines[i][j][0], fmt.Sprintf("the row has no name, although other rows of section %s do", spreadsheet.Quote(in.chart.Sections[i].Name)))
		}
	}
}

// hasOtherWidth reports whether a line of text has more cells than the header or too few for a seat, and notes the problem.
func (in *sheetReader) hasOtherWidth(row spreadsheet.Row) bool {
	n, width := len(row.Cells), len(in.table.Header.Cells)
	isWorkbook := in.table.Sheet != ""
	if isWorkbook || n == width {
		return false
	}
	if flaw := in.table.Overflow(row); flaw != "" {
		in.addProblem(row.Number, "%s", flaw)
		return true
	}
	if n > 1 && n <= max(in.at[colNumber], in.at[colCategory]) {
		in.addProblem(row.Number, "has %d fields; the header has %d", n, width)
		return true
	}
	return false
}

// hasLongLabel reports whether a line has a name or an id that is too long to repeat for each of its seats, and notes the problem.
func (in *sheetReader) hasLongLabel(row spreadsheet.Row) bool {
	long := func(at int) bool { return len(row.Cell(at)) > maxLabel }
	labelColumns := in.at[:colX] // id, section, row, number and category
	lastSeatColumn := in.at[colLast : colLast+1]
	for _, columns := range [...][]int{labelColumns, lastSeatColumn, in.sectionAt} {
		if i := slices.IndexFunc(columns, long); i >= 0 {
			in.noteCell(row.Number, columns[i], "%s %s", spreadsheet.Quote(row.Cells[columns[i]]), longLabel)
			return true
		}
	}
	if len(in.current) > maxLabel {
		in.addProblem(row.Number, "the heading %s %s", spreadsheet.Quote(in.current), longLabel)
		return true
	}
	return false
}

// units lists the units that some tables give in a line below the header.
var units = spreadsheet.WordSet("m, cm, mm, ft, px, pt, eur, usd, gbp, chf, text, number")

// hasContent reports whether a cell has more than a unit or dashes.
func hasContent(cell string) bool {
	w := spreadsheet.Word(cell)
	return w != "" && !units[w]
}

// numberOf returns a line's seat number. It returns "" for a heading or remark, which may be in that column if it is the first.
func (in *sheetReader) numberOf(row spreadsheet.Row) string {
	cell := in.cell(row, colNumber)

	// The cell can be a heading only if it has at least four bytes, is in the first column, and is alone in its line. If the user has
	// set Options.Split to false, any text in this column is a seat's label.
	if len(cell) < 4 || isFalse(in.options.Split) {
		return cell
	}
	aloneInFirstColumn := in.at[colNumber] <= 0 && filledCells(row) <= 1
	if !aloneInFirstColumn {
		return cell
	}

	// The text is a heading or remark if it is a word for a section followed by a name, has no digit, or has a colon as in "Note: 2
	// aisles".
	word, _, _ := strings.Cut(cell, " ")
	m, _ := layout.Meaning(word)
	isSectionWord := m.Field == colSection || m.Field == colFloor
	namesSection := isSectionWord && strings.Count(cell, " ") == 1 // Block 2
	if namesSection || !strings.ContainsFunc(cell, unicode.IsDigit) || strings.Contains(cell, ": ") {
		return ""
	}
	return cell
}

// isFalse reports whether the user has turned an option off. A nil option is left to a guess.
func isFalse(option *bool) bool { return option != nil && !*option }

// rejoined restores a list of seats such as 1,3,5 in a table with one column, which the CSV reader has split at its commas.
func (in *sheetReader) rejoined(row spreadsheet.Row) spreadsheet.Row {
	if len(in.table.Columns) == 1 && len(row.Cells) > 1 {
		if list := strings.Join(row.Cells, ","); in.isRanges(list) {
			row.Cells = []string{list}
		}
	}
	return row
}

// isNoSeat reports whether a line has text but no seat: a heading, a remark or units. If the sheet names its sections in headings
// (in.underHeading), a heading becomes the current section. Other such lines are remembered until the next seat, where underHeadings
// decides whether they can be skipped.
func (in *sheetReader) isNoSeat(row spreadsheet.Row) bool {
	id := in.cell(row, colSeatID)
	number := in.numberOf(row)
	category := in.cell(row, colCategory)

	// A line with a category is always a seat or an area. So is one with a count, if no seats exist that it could be the sum of.
	if category != "" || in.onlyAreas && in.cell(row, colCount) != "" {
		in.underHeadings(row)
		return false
	}

	// Skip a line of units or dashes. A line without a seat number is a heading or a remark, unless it has an id and further cells.
	filled := spreadsheet.QuoteAll(row.Cells)
	isSeatByID := id != "" && len(filled) != 1
	switch {
	case !slices.ContainsFunc(row.Cells, hasContent):
		return true
	case number == "" && !isSeatByID:
		if in.underHeading && in.isHeading(row) {
			in.current = sectionIn(row)
		} else if len(in.headings) < maxHeadings {
			h := heading{line: row.Number, text: spreadsheet.ListNames(filled)}
			if in.cell(row, colCount) != "" && in.cell(row, colRow) == "" { // standing room, or a total that must not be sold
				h.hint = ". If it is standing room, give it a category"
			}
			in.headings = append(in.headings, h)
		}
		return true
	}
	in.underHeadings(row)
	return false
}

// underHeadings handles the headings directly above a seat. If the seat names its section itself, they can be skipped.
// Otherwise they are a problem.
func (in *sheetReader) underHeadings(row spreadsheet.Row) {
	for _, h := range in.headings {
		if in.cell(row, colSection) != "" || isFalse(in.options.Headings) {
			in.skipped.Add(h.line, h.text+" is not a seat and was ignored"+h.hint)
		} else {
			in.addProblem(h.line, "%s is not a seat. If it is the section of the seats below, write it into a column \"section\" in each line", h.text)
		}
	}
	in.headings = in.headings[:0]
}
