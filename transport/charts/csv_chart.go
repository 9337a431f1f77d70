package charts

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// mergedCells is the usual cause of an empty cell.
const mergedCells = "merged cells are empty in CSV, but not in .xlsx"

func (in *sheetReader) seat(line int, seat chart.Seat) {
	section := &in.chart.Sections[in.section]
	row := &section.Rows[in.row]

	if in.at[colSeatID] < 0 {
		name := section.Name
		if in.at[colSection] < 0 && !in.underHeading && !in.sectionInNumber {
			name = ""
		}
		seat.SeatID = in.makeID(line, name, row.Name, seat.Number)
	}
	in.size.seat(&seat)
	row.Seats = append(row.Seats, seat)
	in.lines[in.section][in.row] = append(in.lines[in.section][in.row], line)
}

func (in *sheetReader) makeID(line int, labels ...string) string {
	id := seatID(labels...)
	if before, twice := in.made[id]; twice {
		cause := "one of them has a wrong section, row or number"
		if in.partlyNamed {
			cause += ". If a part of the section's name is missing, write it into each line (" + mergedCells + ")"
		} else if in.ignored != "" {
			cause += ". If a column that was ignored (" + in.ignored + ") tells them apart, have it read as the section"
		}
		in.addProblem(line, "duplicates seat %s at %s: %s", spreadsheet.Quote(id), in.table.Location(before), cause)
		return fmt.Sprintf("%s-%d", id, line) // lets the rest of the table be checked
	}
	in.made[id] = line
	return id
}

// area adds a standing area, or returns false if the line is something else.
func (in *sheetReader) area(row spreadsheet.Row) bool {
	isArea := in.onlyAreas || in.cell(row, colCount) != ""
	if !isArea || in.cell(row, colRow) != "" || in.cell(row, colNumber) != "" {
		return false
	}
	count, err := row.Whole(in.at[colCount])
	if err != nil {
		in.noteCell(row.Number, in.at[colCount], "the capacity of a standing area: %v", err)
	}
	name := in.sectionOf(row)
	if in.onlyAreas && len(in.sectionAt) == 0 {
		name = cmp.Or(in.cell(row, colSeatID), in.cell(row, colCategory))
	}
	if in.onlyAreas && name == "" {
		in.addProblem(row.Number, "the standing area has no name. If the line is a total, remove it")
		return true
	}
	name = strings.Clone(name)
	area := chart.Area{AreaID: strings.Clone(in.cell(row, colSeatID)), Name: name, Capacity: count, Category: in.category(row), Floor: in.floorOf(row, name)}
	in.noteDisplayName(row, colCategoryShown, area.Category)
	if row.Cell(in.viewAt) != "" {
		in.viewless.Add(row.Number, "a standing area cannot have a view; it was ignored")
	}
	if in.at[colSeatID] < 0 {
		area.AreaID = in.makeID(row.Number, name)
	}
	area.X, area.Y = in.coordinate(row, colX), in.coordinate(row, colY)
	in.chart.Areas = append(in.chart.Areas, area)
	in.areas = append(in.areas, row.Number)
	return true
}

// intern shares the memory of equal seat numbers. Even a stadium has few different ones.
func (in *sheetReader) intern(number string) string {
	same, known := in.numbersSeen[number]
	if !known {
		same = strings.Clone(number)
		in.numbersSeen[same] = same
	}
	return same
}

func (in *sheetReader) enterSection(name, floor string) {
	if len(in.lines) > 0 && in.chart.Sections[in.section].Name == name {
		return
	}
	at, known := in.sections[name]
	if !known {
		name = strings.Clone(name)
		at = len(in.chart.Sections)
		in.sections[name] = at
		in.chart.Sections = append(in.chart.Sections, chart.Section{Name: name, Floor: floor})
		in.lines = append(in.lines, nil)
		in.rows = append(in.rows, map[string]int{})
		in.rowsInterleaved = append(in.rowsInterleaved, nil)
	}
	in.sectionsInterleaved = in.sectionsInterleaved || known
	in.section = at
	in.row = -1
}

func (in *sheetReader) enterRow(name string) {
	section := &in.chart.Sections[in.section]
	if in.row >= 0 && section.Rows[in.row].Name == name {
		return
	}
	if at, known := in.rows[in.section][name]; known {
		in.row = at
		in.rowsInterleaved[in.section][at] = true
		return
	}

	capacity := 0
	if n := len(section.Rows); n > 0 {
		capacity = min(len(section.Rows[n-1].Seats), maxRange)
	}
	name = strings.Clone(name)
	in.size.row(section.Name, name)
	in.row = len(section.Rows)
	in.rows[in.section][name] = in.row
	section.Rows = append(section.Rows, chart.Row{Name: name, Seats: make([]chart.Seat, 0, capacity)})
	in.lines[in.section] = append(in.lines[in.section], make([]int, 0, capacity))
	in.rowsInterleaved[in.section] = append(in.rowsInterleaved[in.section], false)
}

// category returns the line's category, and adds it if it is new. Letter case is ignored.
func (in *sheetReader) category(row spreadsheet.Row) string {
	cell := in.cell(row, colCategory)
	line := row.Number
	if in.at[colCategory] < 0 {
		cell = defaultCategory
	} else if cell == "" {
		in.noteCell(line, in.at[colCategory], "the category is empty: write it into each line (%s), and leave out seats that are never sold", mergedCells)
		cell = "?" // avoids a second problem for the same seat
	}
	if known, ok := in.categories[cell]; ok {
		return known
	}

	cell = strings.Clone(cell)
	name, ok := in.folded[strings.ToLower(cell)]
	if !ok {
		name = cell
		in.folded[strings.ToLower(cell)] = name
		in.chart.Categories = append(in.chart.Categories, chart.Category{Name: name, Color: colorOf(len(in.chart.Categories))})
	} else {
		in.spelled.Add(line, fmt.Sprintf("category %s was treated as %s: they differ in letter case only", spreadsheet.Quote(cell), spreadsheet.Quote(name)))
	}
	in.categories[cell] = name
	return name
}
