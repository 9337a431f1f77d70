package table

import (
	"strings"

	"github.com/usherhq/usher/engine/chart"
)

// unpack splits rows that have all their columns in one cell, separators included, if that gives the sheet a header. A
// CSV looks like this when it is opened in a country with another separator, and may be saved like this.
func (t *Table) unpack(named func([]string) int) {
	packed := t.rows
	for _, separator := range ",;|" {
		try := &Table{rows: func(yield func(Row) bool) {
			packed(func(r Row) bool { return yield(cleaned(r.Number, unpacked(r.Cells, separator))) })
		}}
		if try.findHeader(named) == 0 {
			continue
		}
		t.rows, t.Header = try.rows, try.Header
		t.Warnings = append(t.Warnings, chart.Problem{Where: t.Place(t.Header.Number), Problem: "all columns were in the first one: they were split at \"" + string(separator) + "\""})
		return
	}
}

// unpacked splits a row that is a single cell with separators.
func unpacked(cells []string, separator rune) []string {
	if len(cells) != 1 || !strings.ContainsRune(cells[0], separator) {
		return cells
	}
	if inner, err := newReader([]byte(cells[0]), separator, true).Read(); err == nil {
		return inner
	}
	return cells
}
