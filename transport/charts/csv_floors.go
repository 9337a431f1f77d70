package charts

import (
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/internal/table"
)

var (
	// floorWords are those of the section's words that name the floor, too, if another column names the section. The floor stays a part of the
	// section's name, so that the ids of seats do not depend on it.
	floorWords = wordSet("floor, level, Etage, Ebene, étage, nivel, planta")
	// viewWords name the column with the address of a picture. They are not among columnWords: many tables have a column "View" with remarks,
	// which must not make a line a header, nor the table wrong.
	viewWords = wordSet("view, seat view, view from seat, view from the seat, view URL, picture, photo, image, Sicht, Ansicht, Blick, Bild, Foto, vue, vista, imagen")
)

// isOneOf reports whether a column's name, which may be in several languages, is one of these words.
func isOneOf(words map[string]bool, name string) bool {
	return slices.ContainsFunc(strings.Split(name, "/"), func(part string) bool { return words[word(part)] })
}

// findFloor finds the column that names the floor.
func (in *sheetReader) findFloor() {
	isFloor := func(at int) bool { return isOneOf(floorWords, in.table.Header.Cells[at]) }
	i := slices.IndexFunc(in.sectionAt, isFloor)
	if i >= 0 && slices.ContainsFunc(in.sectionAt, func(at int) bool { return !isFloor(at) }) {
		in.floorAt = in.sectionAt[i]
	}
}

// floorOf returns the floor of a line. An empty cell takes the value above it, as merged cells need.
func (in *sheetReader) floorOf(row table.Row) string {
	if cell := cellAt(row, in.floorAt); cell != "" && cell != in.floor {
		folded := strings.ToLower(cell)
		if in.floors[folded] == "" {
			in.floors[strings.Clone(folded)] = strings.Clone(cell)
		}
		in.floor = in.floors[folded]
	}
	if in.floor == "" && in.floorless == 0 {
		in.floorless = row.Number
	}
	return in.floor
}

// settleFloors takes the floors out of the chart again, unless there are several and all seats have one.
func (in *sheetReader) settleFloors() {
	switch {
	case len(in.chart.Floors()) < 2:
	case in.floorless > 0:
		in.warn(in.floorless, "the floor is empty, so the chart has no floors: write it into each line")
	default:
		in.warn(in.table.Header.Number, "column %s names the floors, of which the seat map shows one at a time: if it is to show all, call the column \"area\"", quote(in.table.Header.Cells[in.floorAt]))
		return
	}
	for i := range in.chart.Sections {
		in.chart.Sections[i].Floor = ""
	}
	for i := range in.chart.Areas {
		in.chart.Areas[i].Floor = ""
	}
}

// viewOf returns the view of a line's seats. A cell that is no address is left out with a warning.
func (in *sheetReader) viewOf(row table.Row) chart.View {
	cell := cellAt(row, in.viewAt)
	if view, known := in.views[cell]; known || cell == "" {
		return view
	}
	if err := chart.CheckView(cell); err != nil {
		in.viewless.add(row.Number, fmt.Sprintf("view %v; it was not read", err))
		return 0
	}
	cell = strings.Clone(cell)
	in.views[cell] = in.chart.AddView(cell)
	return in.views[cell]
}

// shareViews gives a row the view that all its seats have, and a section the one that all its rows have. That keeps the chart short.
func shareViews(c *chart.Chart) {
	for i := range c.Sections {
		s := &c.Sections[i]
		for j := range s.Rows {
			s.Rows[j].View = takeShared(s.Rows[j].Seats, func(seat *chart.Seat) *chart.View { return &seat.View })
		}
		s.View = takeShared(s.Rows, func(row *chart.Row) *chart.View { return &row.View })
	}
}

// takeShared returns the view that all parts have, and takes it from them. It returns 0 if they differ.
func takeShared[T any](parts []T, of func(*T) *chart.View) (shared chart.View) {
	for i := range parts {
		view := *of(&parts[i])
		if view == 0 || i > 0 && view != shared {
			return 0
		}
		shared = view
	}
	for i := range parts {
		*of(&parts[i]) = 0
	}
	return shared
}
