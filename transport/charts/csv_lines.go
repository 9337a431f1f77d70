package charts

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// maxHeadings is how many lines without a seat are reported one by one.
const maxHeadings = 100

type heading struct {
	line int
	text string
	hint string // ends the warning that the line was not read
}

func (in *sheetReader) checkRows() {
	for i := range in.chart.Sections {
		if j, known := in.rows[i][""]; known && len(in.rows[i]) > 1 {
			in.unnamed.Add(in.lines[i][j][0], fmt.Sprintf("the row has no name, although other rows of section %s do", spreadsheet.Quote(in.chart.Sections[i].Name)))
		}
	}
}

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

// hasLongLabel rejects a name or id that is too long to repeat for each of the line's seats.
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

// units are what some tables give in a line below the header.
var units = spreadsheet.WordSet("m, cm, mm, ft, px, pt, eur, usd, gbp, chf, text, number")

func hasContent(cell string) bool {
	w := spreadsheet.Word(cell)
	return w != "" && !units[w]
}

// numberOf returns a line's seat number, or "" if the cell is a heading or remark.
func (in *sheetReader) numberOf(row spreadsheet.Row) string {
	cell := in.cell(row, colNumber)

	if len(cell) < 4 || isFalse(in.options.Split) {
		return cell
	}
	aloneInFirstColumn := in.at[colNumber] <= 0 && filledCells(row) <= 1
	if !aloneInFirstColumn {
		return cell
	}

	word, _, _ := strings.Cut(cell, " ")
	m, _ := layout.Meaning(word)
	isSectionWord := m.Field == colSection || m.Field == colFloor
	namesSection := isSectionWord && strings.Count(cell, " ") == 1 // Block 2
	if namesSection || !strings.ContainsFunc(cell, unicode.IsDigit) || strings.Contains(cell, ": ") {
		return ""
	}
	return cell
}

func isFalse(option *bool) bool { return option != nil && !*option }

// rejoined restores a list such as 1,3,5 that the CSV reader has split in a table with one column.
func (in *sheetReader) rejoined(row spreadsheet.Row) spreadsheet.Row {
	if len(in.table.Columns) == 1 && len(row.Cells) > 1 {
		if list := strings.Join(row.Cells, ","); in.isRanges(list) {
			row.Cells = []string{list}
		}
	}
	return row
}

// isNoSeat reports whether a line is a heading, a remark or units. A heading may become the current section. Other headings and
// remarks wait in in.headings for the next seat.
func (in *sheetReader) isNoSeat(row spreadsheet.Row) bool {
	id := in.cell(row, colSeatID)
	number := in.numberOf(row)
	category := in.cell(row, colCategory)

	// A line with a category is always a seat or an area. So is one with a count, if no seats exist that it could be the sum of.
	if category != "" || in.onlyAreas && in.cell(row, colCount) != "" {
		in.underHeadings(row)
		return false
	}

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

// underHeadings skips the headings directly above a seat that names its own section. Otherwise they are a problem.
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
