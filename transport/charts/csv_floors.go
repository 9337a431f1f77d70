package charts

import (
	"fmt"
	"strings"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

type sheetFloors struct {
	at        int                  // the column; −1 if there is none
	names     map[string]string    // by their text in lower case
	current   string               // the floor of the previous line
	fromAbove spreadsheet.Repeated // lines whose section lacks the floor in its name
	dropped   spreadsheet.Repeated // lines that keep the chart from having floors
}

// floorOf returns a line's floor. An empty cell takes the value above it, as merged cells need.
func (in *sheetReader) floorOf(row spreadsheet.Row, section string) string {
	floors := &in.floors
	if floors.at < 0 {
		return ""
	}
	switch cell := row.Cell(floors.at); {
	case cell != "":
		if whole, ok := withoutZeroDecimals(cell); ok {
			cell = whole
		}
		folded := strings.ToLower(cell)
		if floors.names[folded] == "" {
			floors.names[strings.Clone(folded)] = strings.Clone(cell)
		}
		floors.current = floors.names[folded]
	case floors.current == "":
		floors.dropped.Add(row.Number, "the floor is empty, so the chart has no floors: write it into each line")
	case in.partlyNamed: // the floor's cell normally goes into the section's name, which now lacks it
		floors.fromAbove.Add(row.Number, fmt.Sprintf("the floor is empty: %s was copied from the line above, but is not part of the name of section %s. Write it into each line (%s)",
			spreadsheet.Quote(floors.current), spreadsheet.Quote(section), mergedCells))
	}
	return floors.current
}

func (in *sheetReader) checkFloor(line int, floor string) {
	if s := &in.chart.Sections[in.section]; s.Floor != floor && s.Floor != "" {
		in.floors.dropped.Add(line, fmt.Sprintf("section %s is on two floors, so the chart has no floors: write the floor into each line (%s)", spreadsheet.Quote(s.Name), mergedCells))
	}
}

// settleFloors removes the floors again, unless there are several and each section is on exactly one.
func (in *sheetReader) settleFloors() {
	switch f := &in.floors; {
	case len(f.names) < 2:
	case f.dropped.Count > 0:
		in.warn(f.dropped.Line, "%s", f.dropped.Text)
	default:
		in.warn(in.table.Header.Number, "column %s names the floors, and the seat map shows one floor at a time. To show all at once, have it read as a section", spreadsheet.Quote(in.table.Columns[f.at].Header))
		return
	}
	for i := range in.chart.Sections {
		in.chart.Sections[i].Floor = ""
	}
	for i := range in.chart.Areas {
		in.chart.Areas[i].Floor = ""
	}
}
