package charts

import (
	"slices"
	"strings"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// findHeadings detects whether a table without a section column has a heading, a single cell such as "Stalls", above each
// section's seats. The first heading may be above the header.
func (in *sheetReader) findHeadings() {
	in.current = defaultSection
	aboveHeader := ""
	heading := spreadsheet.Row{}
	for row := range in.table.Rows() {
		switch {
		case row.Number < in.table.Header.Number: // of the lines above the header, only the last can be a heading
			aboveHeader = ""
			if filledCells(row) == 1 {
				aboveHeader = sectionIn(row)
			}
		case row.Number == in.table.Header.Number, slices.Equal(row.Cells, in.table.Header.Cells):
		case in.isHeading(row) && !slices.ContainsFunc(row.Cells, spreadsheet.IsTotal):
			heading = spreadsheet.Row{Number: row.Number, Cells: slices.Clone(row.Cells)}
		case heading.Number > 0:
			const guess = true
			in.underHeading = in.choose("headings", in.options.Headings, guess, sectionIn(heading))
			if !in.underHeading {
				return
			}

			if aboveHeader != "" {
				in.current = aboveHeader
			}
			in.shown.firstUnnamed = aboveHeader == ""
			in.warn(heading.Number, "there is no section column: headings such as %s were used as sections", spreadsheet.Quote(sectionIn(heading)))
			return
		}
	}
}

// isHeading reports whether a line has no seat and only one cell of text. Columns that Usher does not read do not count.
func (in *sheetReader) isHeading(row spreadsheet.Row) bool {
	if in.numberOf(row) != "" || in.cell(row, colCategory) != "" {
		return false
	}
	n := 0
	for c := range columns {
		if in.cell(row, c) != "" {
			n++
		}
	}
	return n == 1 || filledCells(row) == 1
}

func filledCells(row spreadsheet.Row) int {
	n := 0
	for _, cell := range row.Cells {
		if cell != "" {
			n++
		}
	}
	return n
}

// sectionIn returns Stalls for the headings "Stalls" and "Section: Stalls".
func sectionIn(row spreadsheet.Row) string {
	i := slices.IndexFunc(row.Cells, func(cell string) bool { return cell != "" })
	text := strings.Clone(row.Cells[i])
	before, after, found := strings.Cut(text, ":")
	if !found || after == "" {
		return text
	}
	m, known := layout.Meaning(before)
	namesSection := m.Field == colSection || m.Field == colFloor
	if known && namesSection {
		return strings.TrimSpace(after)
	}
	return text
}
