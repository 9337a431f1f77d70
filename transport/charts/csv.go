package charts

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/internal/jsonread"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// This file reads a seat map from a spreadsheet, line by line. The files csv_*.go hold the details. The reader does not stop at the
// first error: it collects problems, which reject the chart, and warnings, which do not, each with its line.
//
// A "line" is a row of the spreadsheet (a spreadsheet.Row), and a "row" in comments is a row of seats unless it says otherwise. A
// label is the text that names a section, a row or a seat. The col constants are the meanings that a column can have. The result is a
// draft: a chart that has not been validated yet.

// defaultSection is the section of seats for which the document names none. Seat ids leave it out.
const defaultSection = "Main"

// defaultCategory is the category of all seats in a table that does not name any.
const defaultCategory = "Standard"

// readTable reads a spreadsheet, as text or a workbook. The header is near the top, and each row below it has a seat or
// a range of seats. docs/reference/chart-files.md describes the supported layouts.
//
// Seats are in the order of the lines. The lines of a section or row need not be together. Numbers that a spreadsheet
// has sorted as text are put in order (csv_order.go). Categories are in the order of their first seats, and get their
// colours from the palette. readTable records in *as how the file was interpreted, even if it has problems.
func readTable(ctx context.Context, data []byte, o Options, as *ReadAs) (*draft, error) {
	table, err := openSheet(ctx, data, spreadsheet.Options{Sheet: o.Sheet, Columns: o.Columns})
	if err != nil {
		return nil, err
	}
	in := &sheetReader{
		table: table, options: o, chart: new(chart.Chart),
		made: map[string]int{}, numbersSeen: map[string]string{}, categories: map[string]string{}, folded: map[string]string{}, sections: map[string]int{},
		floors: sheetFloors{names: map[string]string{}}, views: map[string]chart.View{},
	}
	if in.header() {
		in.read()
	}
	*as = in.readAs()
	table.Discard() // frees the rows: the draft keeps the reader alive, for the locations in messages
	in.made = nil
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	onlyProblems := len(in.problems) > 0 && len(in.chart.Sections)+len(in.chart.Areas) == 0
	if in.stopped || onlyProblems {
		return nil, &chart.BadChart{Problems: in.problems}
	}

	// Finish the chart: sort what is out of order, remove inconsistent floors, and add the display names. A view is a picture of what
	// one sees from a seat, and shareViews stores it once for a row or section whose seats all have the same one. Then report the
	// warnings that were collected.
	in.order()
	in.settleFloors()
	shareViews(in.chart)
	in.present()
	table.Report(in.filled, in.partly, in.unexpanded, in.unplaced, in.unnamed, in.unordered, in.spelled, table.Totals, in.skipped, in.viewless, in.shown.ignored, in.floors.fromAbove)
	d := &draft{chart: in.chart, name: in.name, problems: in.problems, warnings: table.Warnings, lines: true}
	if in.at[colSeatID] < 0 {
		d.ids = idsMade
	}
	return d, nil
}

// A sheetReader builds a chart from a spreadsheet. It holds the chart so far, and the line that each element came from.
type sheetReader struct {
	table    *spreadsheet.Sheet
	options  Options
	choices  []Choice // how ambiguous cells were read, for ReadAs
	disputed []string // the headers that questions are about, such as the second for one field
	chart    *chart.Chart

	// From the header:
	at              [columns]int // the index of each column in a row; −1 if it does not exist
	sectionAt       []int        // all columns that name the section
	viewAt          int          // the column with the views; −1 if there is none
	marksAt         []markColumn
	underHeading    bool   // no column names the sections; headings do
	sectionInNumber bool   // seat numbers include the section too, such as Stalls A12
	ignored         string // the headers of unrecognized columns, for messages
	onlyAreas       bool   // the sheet has counts, and neither rows nor seat numbers
	rowInNumber     bool   // no column names the rows; seat numbers include them, such as A12

	// From the lines read so far:
	numbersSeen         map[string]string // the seats' numbers, each kept in memory only once
	categories          map[string]string // the chart's names by the cells' texts; seats share their memory
	folded              map[string]string // the chart's names by their text in lower case
	sections            map[string]int    // the index of each section in the chart
	rows                []map[string]int  // for each section, the index of each row
	rowsInterleaved     [][]bool          // for each row: lines of other rows came between its lines
	current             string            // the section of a table that has no column for it
	sectionsInterleaved bool              // lines of other sections came between the lines of one section
	section             int               // index of the last seat's section
	row                 int               // index of the last seat's row
	counts              int               // how many lines name a single seat, but have a seat count above 1
	size                tally             // the chart's size so far, for the limits
	firstLines          map[string]int    // the first line of each category; firstLineOf fills it on demand
	made                map[string]int    // the line of each seat or area, by the id that was made for it
	lines               [][][]int         // the line of each seat, by section, row and seat
	areas               []int             // the line of each area
	headings            []heading         // lines without a seat since the last line with one
	plain               [columns]string   // the last label of each column that needed no correction
	guesses             guesses           // what has been inferred from whole columns
	partlyNamed         bool              // of the columns that name the current section, one was empty
	floors              sheetFloors
	shown               displayNames
	views               map[string]chart.View // by their addresses

	// Problems, and the warnings that may apply to many lines and are reported once:
	problems   []chart.Problem
	stopped    bool                 // reading ended early, at the limit of the chart's size or of problems
	filled     spreadsheet.Repeated // empty cells that took the value above
	partly     spreadsheet.Repeated // sections without the first part of their name
	unexpanded spreadsheet.Repeated // single seats that look like several
	unplaced   spreadsheet.Repeated // ranges of seats that have a position
	unnamed    spreadsheet.Repeated // rows without a name beside rows with names
	unordered  spreadsheet.Repeated // rows whose seats have no numbers to order them by
	spelled    spreadsheet.Repeated // categories that differ in letter case
	skipped    spreadsheet.Repeated // headings and remarks
	viewless   spreadsheet.Repeated // views that were left out
}

// A markColumn is a column that sets a flag, such as accessible, on a seat or its row.
type markColumn struct {
	at      int
	meaning column
}

// read adds the lines below the header to the chart. It stops early if the chart gets too large or has too many problems.
func (in *sheetReader) read() {
	for row := range in.table.Below() {
		// A list of seats such as 1,3,5 may have been split at its commas. A Flaw says why the line could not be split into cells.
		row = in.rejoined(row)

		// Each of the calls in the cases deals with the line if it returns true.
		switch {
		case row.Flaw != "":
			in.addProblem(row.Number, "%s", row.Flaw)
		case in.hasOtherWidth(row): // a wrong number of cells is a problem
		case in.table.Skips(row): // the sheet leaves out lines such as totals
		case in.isNoSeat(row): // a heading or a remark is noted
		case in.hasLongLabel(row): // a label that is too long is a problem
		case in.area(row): // a standing area is added to the chart
		default:
			in.line(row)
		}

		// excess describes the limit that has been exceeded, or is "" if there is none.
		excess := in.size.excess(in.chart)
		if len(in.problems) >= jsonread.MaxProblems {
			excess = fmt.Sprintf("the rest of the file was not read: it has %d problems up to here", jsonread.MaxProblems)
		}
		in.stopped = excess != ""
		if in.stopped {
			in.problems = append(in.problems, chart.Problem{Where: in.table.Location(row.Number), Problem: excess})
			return
		}
	}
	in.takeQuestions()
	in.checkNumbers()
	in.checkRows()
	for _, h := range in.headings {
		in.skipped.Add(h.line, h.text+" is below the seats and was ignored"+h.hint)
	}
}

// cell returns a cell of the row, "" if the row is too short.
func (in *sheetReader) cell(row spreadsheet.Row, c column) string { return row.Cell(in.at[c]) }

// line adds the seat, or the range of seats, that a line describes.
func (in *sheetReader) line(row spreadsheet.Row) {
	section, rowName, number := in.labelsOf(row)

	// numbers is nil if the line is a single seat.
	numbers := in.numbers(row, number)

	// Make the line's section and row current, and read what all its seats have in common.
	floor := in.floorOf(row, section)
	in.enterSection(section, floor)
	in.checkFloor(row.Number, floor)
	in.enterRow(rowName)
	seat := chart.Seat{
		SeatID:   strings.Clone(in.label(row.Number, colSeatID, in.cell(row, colSeatID))),
		Number:   in.intern(number),
		Category: in.category(row),
		View:     in.viewOf(row),
	}
	in.mark(row, &seat)
	in.noteDisplayName(row, colSectionShown, in.chart.Sections[in.section].Name)
	in.noteDisplayName(row, colCategoryShown, seat.Category)

	// Add the single seat with its coordinates, or a copy of it for each number of the range.
	if numbers == nil {
		seat.X, seat.Y = in.coordinate(row, colX), in.coordinate(row, colY)
		in.seat(row.Number, seat)
		return
	}
	ids := in.idsOf(row.Number, seat.SeatID, numbers)
	for i, n := range numbers {
		seat.SeatID = ids[i]
		seat.Number = n
		in.seat(row.Number, seat)
	}
}

// labelsOf returns the section, row and number that a row names. When a spreadsheet is saved as text, merged cells are
// empty except for the first, so an empty cell takes the value above it.
func (in *sheetReader) labelsOf(row spreadsheet.Row) (section, rowName, number string) {
	section = in.sectionOf(row)
	rowName = in.label(row.Number, colRow, in.cell(row, colRow))
	number = in.label(row.Number, colNumber, in.cell(row, colNumber))
	if strings.IndexByte(rowName, ' ') > 0 {
		rowName = withoutLeadingWord(rowName, rowWords)
	}
	if strings.IndexByte(number, ' ') > 0 {
		number = withoutLeadingWord(number, seatWords)
	}

	// Without a row column, a number such as A12 or Stalls A12 also names the row, and perhaps the section.
	if in.rowInNumber {
		seat, ok := in.split(number)
		if !ok && number != "" {
			in.noteCell(row.Number, in.at[colNumber], "number %s does not name one row and its seats, as A12 and A1-A12 do: correct it, or add a row column", spreadsheet.Quote(number))
		}
		rowName = seat.row
		number = cmp.Or(seat.number, number)
		if seat.section != "" && len(in.sectionAt) == 0 {
			section = seat.section
		}
	}

	// Fill empty labels from the line above, if there is one.
	if len(in.lines) == 0 {
		return section, rowName, number
	}
	last := &in.chart.Sections[in.section]
	if section == "" {
		section = last.Name
		in.filled.Add(row.Number, fmt.Sprintf("the section is empty: %s was copied from the line above", spreadsheet.Quote(section)))
	}
	if above := last.Rows[in.row].Name; rowName == "" && section == last.Name && above != "" {
		rowName = above
		in.filled.Add(row.Number, fmt.Sprintf("the row is empty: %s was copied from the line above", spreadsheet.Quote(rowName)))
	}
	return section, rowName, number
}

// sectionOf returns a line's section name, which joins the cells of all columns that name the section. It records in partlyNamed
// whether one of these cells was empty.
func (in *sheetReader) sectionOf(row spreadsheet.Row) string {
	if len(in.sectionAt) == 0 {
		return in.current
	}
	section := in.label(row.Number, colSection, in.cell(row, colSection))
	for _, at := range in.sectionAt[1:] {
		if at < len(row.Cells) && row.Cells[at] != "" && row.Cells[at] != section {
			section = strings.TrimSpace(section + " " + row.Cells[at])
		}
	}
	if section != "" {
		in.partlyNamed = slices.ContainsFunc(in.sectionAt, func(at int) bool { return row.Cell(at) == "" })
		if in.floors.at < 0 && in.cell(row, colSection) == "" {
			in.partly.Add(row.Number, fmt.Sprintf("column %s is empty, so the section is only called %s (%s)", spreadsheet.Quote(in.table.Columns[in.at[colSection]].Header), spreadsheet.Quote(section), mergedCells))
		}
	}
	return section
}

func (in *sheetReader) addProblem(line int, format string, args ...any) {
	in.add(in.table.Location(line), format, args...)
}

// noteCell records a problem with the cell in column at of a line.
func (in *sheetReader) noteCell(line, at int, format string, args ...any) {
	in.add(in.table.Cell(line, at), format, args...)
}

func (in *sheetReader) add(where, format string, args ...any) {
	if len(in.problems) < jsonread.MaxProblems {
		in.problems = append(in.problems, chart.Problem{Where: where, Problem: fmt.Sprintf(format, args...)})
	}
}

func (in *sheetReader) warn(line int, format string, args ...any) {
	in.table.Warn(line, format, args...)
}

// name returns the location in the table of an element of the chart, for messages. For a seat that is its line, for a section or row
// the line of its first seat, and for the chart the header. For a category it is the line of its first seat or area. If element names a
// field, the location includes that field's column.
func (in *sheetReader) name(element chart.Place) string {
	line := in.table.Header.Number
	field := slices.Index(columnNames[:], element.Field)

	// I, J and K index the element in the chart: for a seat, they are its section, its row and the seat.
	switch element.Kind {
	case chart.ASeat:
		line = in.lines[element.I][element.J][element.K]
	case chart.ARow:
		line = in.lines[element.I][element.J][0]
		field = colRow
	case chart.ASection:
		line = in.lines[element.I][0][0]
		field = colSection
	case chart.AnArea:
		line = in.areas[element.I]
	case chart.ACategory:
		line = in.firstLineOf(in.chart.Categories[element.I].Name)
		field = colCategory
	}
	if element.Field == "" || field < 0 || in.at[field] < 0 {
		return in.table.Location(line)
	}
	return in.table.Cell(line, in.at[field])
}

// firstLineOf returns the line of a category's first seat or, if it has none, of its first area.
func (in *sheetReader) firstLineOf(category string) int {
	if in.firstLines == nil {
		in.firstLines = map[string]int{}
		add := func(category string, line int) { in.firstLines[category] = cmp.Or(in.firstLines[category], line) }
		for i, s := range in.chart.Sections {
			for j, r := range s.Rows {
				for k := range r.Seats {
					add(r.Seats[k].Category, in.lines[i][j][k])
				}
			}
		}
		for i := range in.chart.Areas {
			add(in.chart.Areas[i].Category, in.areas[i])
		}
	}
	return cmp.Or(in.firstLines[category], in.table.Header.Number)
}
