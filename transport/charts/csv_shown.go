package charts

import (
	"fmt"
	"strings"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

type displayNames struct {
	at           map[column]int // of colSectionShown and colCategoryShown; −1 if there is no such column
	names        map[displayKey]string
	ignored      spreadsheet.Repeated // lines that contradict an earlier one
	firstUnnamed bool                 // there are seats above the first heading
}

type displayKey struct {
	column column
	name   string
}

func (in *sheetReader) noteDisplayName(row spreadsheet.Row, c column, name string) {
	cell := row.Cell(in.shown.at[c])
	if cell == "" {
		return
	}
	key := displayKey{c, name}
	if first, known := in.shown.names[key]; !known {
		in.shown.names[key] = strings.Clone(cell)
	} else if cell != first {
		in.shown.ignored.Add(row.Number, fmt.Sprintf("display name %s was ignored: %s is already shown as %s", spreadsheet.Quote(cell), spreadsheet.Quote(name), spreadsheet.Quote(first)))
	}
}

// tableWords are the headers of a row column whose rows are tables with chairs.
var tableWords = spreadsheet.WordSet("table, Tisch, mesa")

func (in *sheetReader) present() {
	header := spreadsheet.Word(in.table.Header.Cell(in.at[colRow]))
	tables := tableWords[header] || tableWords[compounds[header].noun]
	for i := range in.chart.Categories {
		c := &in.chart.Categories[i]
		c.DisplayName = in.shown.names[displayKey{colCategoryShown, c.Name}]
	}
	for i := range in.chart.Sections {
		s := &in.chart.Sections[i]
		s.DisplayName = in.shown.names[displayKey{colSectionShown, s.Name}]

		// The seats above the first heading form a section with a made-up name, which buyers should not see.
		isAboveHeadings := i == 0 && in.shown.firstUnnamed && s.Name == defaultSection
		s.Unnamed = isAboveHeadings && s.DisplayName == ""
		for j := range s.Rows {
			if tables {
				s.Rows[j].Kind = chart.RowTable
			}
		}
	}
}
