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

// defaultSection is the section of seats for which the document names none. Seat ids leave it out.
const defaultSection = "Main"

const defaultCategory = "Standard"

// readTable reads a spreadsheet, as text or a workbook. It records in *as how the file was interpreted, even if it has problems.
// docs/reference/files.md#charts describes the supported layouts.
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

// A sheetReader builds a chart from a spreadsheet. A "line" is a row of the spreadsheet, a "row" is a row of seats, and a label
// is the text that names a section, row or seat. The reader collects problems, which reject the chart, and warnings. It clones
// the cells that it stores, so that the chart does not keep the file's text in memory.
type sheetReader struct {
	table    *spreadsheet.Sheet
	options  Options
	choices  []Choice // how ambiguous cells were read, for ReadAs
	disputed []string // the headers that questions are about
	chart    *chart.Chart

	// From the header:
	at              [columns]int // each field's column, or −1
	sectionAt       []int
	viewAt          int // −1 if there is none
	marksAt         []markColumn
	underHeading    bool // headings name the sections
	sectionInNumber bool // as in Stalls A12
	ignored         string
	onlyAreas       bool
	rowInNumber     bool // as in A12

	// From the lines read so far:
	numbersSeen         map[string]string
	categories          map[string]string // by the cells' text
	folded              map[string]string // the categories, by their text in lower case
	sections            map[string]int
	rows                []map[string]int
	rowsInterleaved     [][]bool // by section and row: lines of other rows came between its lines
	current             string   // the section, if no column names it
	sectionsInterleaved bool
	section             int
	row                 int
	counts              int // how many lines name a single seat, but have a seat count above 1
	size                tally
	firstLines          map[string]int // by category; filled on demand
	made                map[string]int // the line of each generated id
	lines               [][][]int      // by section, row and seat
	areas               []int
	headings            []heading       // since the last seat
	plain               [columns]string // the last label of each column that needed no correction
	guesses             guesses         // what has been inferred from whole columns
	partlyNamed         bool            // one of the current section's columns was empty
	floors              sheetFloors
	shown               displayNames
	views               map[string]chart.View // by address

	// Problems, and warnings that are reported once for many lines:
	problems   []chart.Problem
	stopped    bool                 // at the limit of size or of problems
	filled     spreadsheet.Repeated // empty cells that took the value above
	partly     spreadsheet.Repeated
	unexpanded spreadsheet.Repeated // single seats that look like several
	unplaced   spreadsheet.Repeated // ranges of seats that have a position
	unnamed    spreadsheet.Repeated
	unordered  spreadsheet.Repeated // rows whose seats have no numbers to order them by
	spelled    spreadsheet.Repeated
	skipped    spreadsheet.Repeated // headings and remarks
	viewless   spreadsheet.Repeated // views that were left out
}

type markColumn struct {
	at      int
	meaning column
}

func (in *sheetReader) read() {
	for row := range in.table.Below() {
		row = in.rejoined(row)

		// A call that returns true has dealt with the line.
		switch {
		case row.Flaw != "":
			in.addProblem(row.Number, "%s", row.Flaw)
		case in.hasOtherWidth(row):
		case in.table.Skips(row):
		case in.isNoSeat(row):
		case in.hasLongLabel(row):
		case in.area(row):
		default:
			in.line(row)
		}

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

func (in *sheetReader) cell(row spreadsheet.Row, c column) string { return row.Cell(in.at[c]) }

func (in *sheetReader) line(row spreadsheet.Row) {
	section, rowName, number := in.labelsOf(row)

	numbers := in.numbers(row, number)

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

// labelsOf returns a line's labels. Merged cells are saved to text as empty except for the first, so an empty cell takes the
// value above it.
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

// sectionOf joins the cells of all columns that name the section, and sets partlyNamed.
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

// name returns an element's location in the table, for messages. A section, row or category is located at its first seat.
func (in *sheetReader) name(element chart.Place) string {
	line := in.table.Header.Number
	field := slices.Index(columnNames[:], element.Field)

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
