package charts

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// header reports whether the lines below the header can be understood.
func (in *sheetReader) header() bool {
	table := in.table
	if table.Header.Number == 0 {
		in.noHeader()
		return false
	}

	for c := range columns {
		in.at[c] = table.At(c)
		if isMark := c >= colAccessible; isMark {
			for _, at := range table.All(c) {
				in.marksAt = append(in.marksAt, markColumn{at: at, meaning: c})
			}
		}
	}

	// Ids such as A12 serve as seat numbers if no column gives numbers or counts.
	if id := in.at[colSeatID]; id >= 0 && !table.Has(colNumber, colCount) && namesRow(table.Columns[id].First) {
		in.at[colNumber] = id
	}
	in.onlyAreas = listsOnlyAreas(table)

	var ignored []string
	for _, c := range table.Columns {
		if c.Extra && len(ignored) < maxExamples {
			ignored = append(ignored, spreadsheet.Quote(c.Header))
		}
	}
	in.ignored = spreadsheet.ListNames(ignored)

	in.findSections()
	in.viewAt = in.findView()
	in.shown = displayNames{at: map[column]int{colSectionShown: table.At(colSectionShown), colCategoryShown: table.At(colCategoryShown)}, names: map[displayKey]string{}}
	in.takeQuestions()
	in.checkColumns()
	return len(in.problems) == 0
}

func listsOnlyAreas(t *spreadsheet.Sheet) bool {
	isFilled := func(field column) bool { return t.Has(field) && t.Columns[t.At(field)].First != "" }
	return isFilled(colCount) && !isFilled(colRow) && !isFilled(colNumber)
}

func (in *sheetReader) takeQuestions() {
	for _, q := range in.table.Questions {
		in.add(q.Where, "%s", q.Problem)
		in.disputed = append(in.disputed, q.Key)
	}
	in.table.Questions = nil
}

// findSections finds the columns that make up the section's name: floor "Balcony" and section "Left" give "Balcony Left". The
// chart gets floors only if there are both kinds of column.
func (in *sheetReader) findSections() {
	t := in.table
	in.sectionAt = locationColumns(t)
	in.floors.at = -1

	if at := t.At(colSection); at >= 0 && !slices.Contains(in.sectionAt, at) {
		in.warn(t.Header.Number, "unrecognized columns were ignored: %s", spreadsheet.Quote(t.Columns[at].Header))
	} else if at >= 0 {
		in.floors.at = t.At(colFloor)
	}

	// The first column stands for the section in messages.
	for i, at := range in.sectionAt {
		if header := t.Columns[at].Header; i == 0 {
			in.at[colSection] = at
		} else if spreadsheet.Word(header) == spreadsheet.Word(t.Columns[in.sectionAt[0]].Header) {
			in.addProblem(t.Header.Number, "column %s appears twice", spreadsheet.Quote(header))
		}
	}
}

func (in *sheetReader) checkColumns() {
	line := in.table.Header.Number
	if n := len(in.sectionAt); n > 1 {
		var names []string
		for _, i := range in.sectionAt {
			names = append(names, spreadsheet.Quote(in.table.Columns[i].Header))
		}
		in.warn(line, "columns %s all give a seat's location: they were combined into the section name", spreadsheet.ListNames(names))
	}
	if in.at[colSection] < 0 && !in.onlyAreas {
		in.findHeadings()
	}

	if kind := in.at[colKind]; kind >= 0 && in.at[colCategory] < 0 {
		in.at[colCategory] = kind
	} else if kind >= 0 {
		in.warn(line, "column %s marks accessible, companion and restricted-view seats; other types were ignored", spreadsheet.Quote(in.table.Columns[kind].Header))
	}

	switch {
	case in.onlyAreas:
		in.warn(line, "there is no row or seat column: each line is a standing area")
	case in.at[colNumber] < 0 && in.at[colCount] >= 0:
		in.noteCount(in.at[colCount])
	case in.at[colNumber] < 0:
		in.addProblem(line, "%s: say which column has the seats", missing(colNumber))
	case in.at[colRow] < 0:
		in.findRows()
	}
	if in.at[colSection] < 0 && !in.underHeading && !in.sectionInNumber && !in.onlyAreas {
		in.warn(line, "there is no section column: all seats are in %q", defaultSection)
	}
	if in.at[colCategory] < 0 {
		in.warn(line, "there is no category column: all seats are in %q", defaultCategory)
	}
	if (in.at[colX] < 0) != (in.at[colY] < 0) {
		in.addProblem(line, "columns x and y must be used together")
	}
}

func missing(c column) string {
	examples := strings.Split(columnWords[c], ", ")
	return fmt.Sprintf("column %q is missing (it may also be called %q or %q)", columnNames[c], examples[1], examples[2])
}

func (in *sheetReader) noHeader() {
	const wanted = "seats must be listed below a line that names columns such as section, row, number and category"
	if line := in.drawnHall(); line > 0 {
		in.addProblem(line, "this looks like a drawing of the hall, with a cell for each seat. Usher needs a list: a header such as section, row, number, category, then one line per seat or range of seats (1-24)")
		return
	}
	for row := range in.table.Below() {
		if row.Flaw != "" {
			in.addProblem(row.Number, "%s", row.Flaw)
		} else {
			in.addProblem(row.Number, "no header was found: %s. The first line with text is %s. Add such a line, or say what the columns are", wanted, spreadsheet.ListNames(spreadsheet.QuoteAll(row.Cells)))
		}
		return
	}
	in.addProblem(1, "has no header: %s", wanted)
}

// drawnHall returns the first line of a hall that is drawn with short cells such as x and 12, or 0. A list has a few such cells
// too, but no equal marks side by side.
func (in *sheetReader) drawnHall() (first int) {
	const minLines, minCells, wideRow = 3, 3, 6
	drawn := 0
	isGrid := false
	for row := range in.table.Below() {
		short, long := countByLength(row)
		if short < minCells || long > 1 {
			continue
		}
		if first == 0 {
			first = row.Number
		}
		isGrid = isGrid || short >= wideRow || hasEqualMarks(row)
		drawn++
		if drawn >= minLines && isGrid {
			return first
		}
	}
	return 0
}

func countByLength(row spreadsheet.Row) (short, long int) {
	const maxShortLen = 3
	for _, cell := range row.Cells {
		if n := utf8.RuneCountInString(cell); n > maxShortLen {
			long++
		} else if n > 0 {
			short++
		}
	}
	return short, long
}

func hasEqualMarks(row spreadsheet.Row) bool {
	marks := slices.DeleteFunc(slices.Clone(row.Cells), func(cell string) bool { return cell == "" || isDigits(cell) })
	return len(slices.Compact(marks)) < len(marks)
}
