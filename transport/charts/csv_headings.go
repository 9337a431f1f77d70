package charts

import (
	"slices"
	"strings"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// Some spreadsheets of seats have no section column, and instead put a heading such as "Stalls" above each section's seats. This file
// recognizes such headings. The header, by contrast, is the one line that names the columns.

// findHeadings detects whether a table without a section column names its sections in headings. A heading is a line
// with a single cell and seats below it. The first heading may be above the header.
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
			// Skip the header and its repetitions.
		case in.isHeading(row) && !slices.ContainsFunc(row.Cells, spreadsheet.IsTotal):
			heading = spreadsheet.Row{Number: row.Number, Cells: slices.Clone(row.Cells)}
		case heading.Number > 0: // an ordinary line follows a heading, which settles the question
			const guess = true // applies unless the user has set Options.Headings
			in.underHeading = in.choose("headings", in.options.Headings, guess, sectionIn(heading))
			if !in.underHeading {
				return
			}

			// The seats before the first heading belong to the heading above the header, or else to an unnamed section.
			if aboveHeader != "" {
				in.current = aboveHeader
			}
			in.shown.firstUnnamed = aboveHeader == ""
			in.warn(heading.Number, "there is no section column: headings such as %s were used as sections", spreadsheet.Quote(sectionIn(heading)))
			return
		}
	}
}

// isHeading reports whether a line has no seat and only one cell of text. Cells in columns that Usher does not read are
// not counted.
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

// sectionIn returns the section that a heading names: Stalls for "Stalls" and for "Section: Stalls".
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
