package charts

import (
	"slices"
	"strings"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// findHeadings detects whether a table without a section column names its sections in headings. A heading is a line
// with a single cell and seats below it. The first heading may be above the header.
func (in *sheetReader) findHeadings() {
	in.current = defaultSection
	above := ""
	heading := spreadsheet.Row{}
	for row := range in.table.Rows() {
		switch {
		case row.Number < in.table.Header.Number: // of the lines above the header, only the last can be a heading
			above = ""
			if filledCells(row) == 1 {
				above = sectionIn(row)
			}
		case row.Number == in.table.Header.Number, slices.Equal(row.Cells, in.table.Header.Cells):
		case in.isHeading(row) && !slices.ContainsFunc(row.Cells, spreadsheet.IsTotal):
			heading = spreadsheet.Row{Number: row.Number, Cells: slices.Clone(row.Cells)}
		case heading.Number > 0: // an ordinary line follows a heading, which settles the question
			in.underHeading = in.choose("headings", in.options.Headings, true, sectionIn(heading))
			if !in.underHeading {
				return
			}
			if above != "" {
				in.current = above
			}
			in.shown.firstUnnamed = above == ""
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
	if m, known := layout.Meaning(before); found && known && (m.Field == colSection || m.Field == colFloor) && after != "" {
		return strings.TrimSpace(after)
	}
	return text
}
