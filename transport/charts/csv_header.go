package charts

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/usherhq/usher/transport/internal/table"
)

// header finds the meaning of each column. It reports whether the rows below can be understood.
func (in *sheetReader) header() bool {
	h := in.table.Header
	if h.Number == 0 {
		in.noHeader()
		return false
	}
	for i := range in.at {
		in.at[i] = -1
	}
	in.width = len(h.Cells)
	filled := in.filledColumns()
	in.viewAt = in.findView(filled)
	var unread []string
	var weak, empty []int
	for i, cell := range h.Cells {
		m, known := meaningOf(cell)
		switch {
		case !filled[i]:
			empty = append(empty, i)
		case known && m.weak:
			weak = append(weak, i)
		case known:
			in.setMeaning(m.column, i)
		case cell != "" && i != in.viewAt:
			unread = append(unread, quote(cell))
		}
	}
	for _, i := range weak {
		if m, _ := meaningOf(h.Cells[i]); in.at[m.column] < 0 {
			in.setMeaning(m.column, i)
		} else {
			unread = append(unread, quote(h.Cells[i]))
		}
	}
	for _, i := range empty { // a list of standing room may leave these columns empty; empty columns of other kinds are ignored
		switch m, _ := meaningOf(h.Cells[i]); m.column {
		case colRow, colNumber, colX, colY:
			if in.at[m.column] < 0 {
				in.setMeaning(m.column, i)
			}
		}
	}
	if len(unread) > 0 {
		in.warn(h.Number, "unrecognized columns were ignored: %s", table.List(unread))
	}
	in.floors.at = in.findFloor()
	in.checkColumns()
	return len(in.problems) == 0
}

// filledColumns reports which columns have any text below the header. Empty columns must not hide others with the same
// meaning.
func (in *sheetReader) filledColumns() []bool {
	filled := make([]bool, in.width)
	left := in.width
	for row := range in.table.Rows() {
		if row.Number <= in.table.Header.Number {
			continue
		}
		for i, cell := range row.Cells[:min(len(row.Cells), in.width)] {
			if cell != "" && !filled[i] {
				filled[i] = true
				left--
			}
		}
		if left == 0 {
			break
		}
	}
	if left == in.width { // there are no seats, so problems are about the header's columns
		for i := range filled {
			filled[i] = true
		}
	}
	return filled
}

// setMeaning gives column i of the table the meaning c. Several columns may name the section or mark the seats. For any other
// meaning that occurs twice, the column with Usher's own name counts.
func (in *sheetReader) setMeaning(c column, i int) {
	cells := in.table.Header.Cells
	before := in.at[c]
	switch {
	case c == colSection:
		in.sectionAt = append(in.sectionAt, i)
	case c >= colAccessible:
		in.marksAt = append(in.marksAt, markColumn{at: i, meaning: c})
	}
	switch {
	case before < 0:
		in.at[c] = i
	case word(cells[before]) == word(cells[i]) && c < colAccessible:
		in.addProblem(in.table.Header.Number, "column %s appears twice", quote(cells[i]))
	case c == colSection || c >= colAccessible:
	case cells[before] == columnNames[c] || cells[i] == columnNames[c]:
		if cells[i] == columnNames[c] {
			in.at[c] = i
			before, i = i, before
		}
		in.warn(in.table.Header.Number, "column %s was ignored: it duplicates %s", quote(cells[i]), quote(cells[before]))
	default:
		in.addProblem(in.table.Header.Number, "columns %s and %s both give the %s of a seat: remove one", quote(cells[before]), quote(cells[i]), columnNames[c])
	}
}

// checkColumns reports missing columns.
func (in *sheetReader) checkColumns() {
	line := in.table.Header.Number
	if n := len(in.sectionAt); n > 1 {
		var names []string
		for _, i := range in.sectionAt {
			names = append(names, quote(in.table.Header.Cells[i]))
		}
		in.warn(line, "columns %s all give a seat's location: they were combined into the section name", table.List(names))
	}
	if in.at[colSection] < 0 {
		in.findHeadings()
	}
	if kind := in.at[colKind]; kind >= 0 && in.at[colCategory] < 0 {
		in.at[colCategory] = kind
	} else if kind >= 0 {
		in.warn(line, "column %s marks accessible, companion and restricted-view seats; other types were ignored", quote(in.table.Header.Cells[kind]))
	}
	if in.at[colRow] < 0 && in.at[colNumber] >= 0 {
		in.rowInNumber = in.numbersHaveRows()
	}
	for _, c := range []column{colRow, colNumber} {
		switch {
		case in.at[c] >= 0, c == colRow && in.rowInNumber:
		case c == colNumber && in.at[colCount] >= 0:
			in.noteCount(in.at[colCount])
		default:
			examples := strings.Split(columnWords[c], ", ")
			in.addProblem(line, "column %q is missing; it may also be called %q or %q", columnNames[c], examples[1], examples[2])
		}
	}
	if in.at[colCategory] < 0 {
		in.warn(line, "there is no category column: all seats are in %q", onlyCategory)
	}
	if (in.at[colX] < 0) != (in.at[colY] < 0) {
		in.addProblem(line, "columns x and y must be used together")
	}
}

func (in *sheetReader) noHeader() {
	const wanted = "seats must be listed below a line that names columns such as section, row, number and category"
	if line := in.drawnHall(); line > 0 {
		in.addProblem(line, "this looks like a drawing of the hall, with a cell for each seat. Usher needs a list: a header such as section, row, number, category, then one line per seat or range of seats (1-24)")
		return
	}
	for row := range in.table.Rows() {
		if row.Flaw != "" {
			in.addProblem(row.Number, "%s", row.Flaw)
		} else {
			in.addProblem(row.Number, "no header was found: %s. The first line with text is %s", wanted, table.List(quoteAll(row.Cells)))
		}
		return
	}
	in.addProblem(1, "has no header: %s", wanted)
}

// drawnHall returns the first line of a hall that is drawn in the sheet, as several lines of many short cells such as x
// and 12. It returns 0 if there is no such drawing.
func (in *sheetReader) drawnHall() (first int) {
	const lines, cells, letters = 3, 3, 3
	drawn := 0
	for row := range in.table.Rows() {
		short, long := 0, 0
		for _, cell := range row.Cells {
			if n := utf8.RuneCountInString(cell); n > letters {
				long++
			} else if n > 0 {
				short++
			}
		}
		if short < cells || long > 1 {
			continue
		}
		if first == 0 {
			first = row.Number
		}
		if drawn++; drawn == lines {
			return first
		}
	}
	return 0
}

func quoteAll(cells []string) []string {
	var all []string
	for _, cell := range cells {
		if cell != "" {
			all = append(all, quote(cell))
		}
	}
	return all
}

// quote returns a cell in quotes, cut to a length that fits into a message.
func quote(cell string) string {
	if r := []rune(cell[:min(len(cell), 400)]); len(r) > 60 {
		return fmt.Sprintf("%q…", string(r[:60]))
	}
	return fmt.Sprintf("%q", cell)
}
