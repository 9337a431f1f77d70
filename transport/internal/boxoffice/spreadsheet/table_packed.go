package spreadsheet

import (
	"bufio"
	"encoding/csv"
	"strings"

	"github.com/usherhq/usher/engine/chart"
)

// unpack handles a sheet whose rows have all their columns in one cell. That happens when a CSV file is opened in a country with
// another separator, and saved as a workbook.
func (t *Table) unpack(named func([]string) int) {
	packed := t.rows
	for _, separator := range ",;|" {
		candidate := &Table{ctx: t.ctx, rows: func(yield func(Row) bool) {
			rowSplitter := newSplitter(separator)
			packed(func(r Row) bool { return yield(cleaned(r.Number, rowSplitter.unpacked(r.Cells))) })
		}}
		if candidate.findHeader(named) == 0 {
			continue
		}
		t.rows, t.Header = candidate.rows, candidate.Header
		t.Warnings = append(t.Warnings, chart.Problem{Where: t.Location(t.Header.Number), Problem: "all columns were in the first one: they were split at \"" + string(separator) + "\""})
		return
	}
}

// A splitter splits single rows, and accepts quotes anywhere. It is reused, because a csv.Reader has a buffer of 4 KiB.
type splitter struct {
	text   strings.Reader
	buffer *bufio.Reader
	csv    *csv.Reader
}

func newSplitter(separator rune) *splitter {
	s := new(splitter)
	s.buffer = bufio.NewReader(&s.text)
	s.csv = newReader(s.buffer, separator) // csv.NewReader reuses a bufio.Reader, so resetting s.buffer resets its input
	s.csv.LazyQuotes = true
	return s
}

// split returns the cells of a row, which are valid until the next call.
func (s *splitter) split(row string) ([]string, bool) {
	if strings.Count(row, string(s.csv.Comma)) > maxSeparators {
		return nil, false
	}
	s.text.Reset(row)
	s.buffer.Reset(&s.text)
	cells, err := s.csv.Read()
	return cells, err == nil
}

func (s *splitter) unpacked(cells []string) []string {
	if len(cells) == 1 && strings.ContainsRune(cells[0], s.csv.Comma) {
		if inner, ok := s.split(cells[0]); ok {
			return inner
		}
	}
	return cells
}
