package table

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"strings"
)

// maxLine is the longest line of text, in bytes. A longer one is not a table, and would take much memory as one.
const maxLine = 1 << 20

// readText reads a table of lines with separators. Quotes are as in RFC 4180. Lines may end in LF, CR LF or CR.
func readText(data []byte, o Options) (*Table, error) {
	text, warnings, err := UTF8(data, o.Charset)
	if err != nil {
		return nil, err
	}
	if !bytes.ContainsRune(text, '\n') {
		text = bytes.ReplaceAll(text, []byte("\r"), []byte("\n"))
	}
	if line, ok := overlong(text); ok {
		return nil, checkRefused(fmt.Sprintf("line %d", line), "is longer than %d KiB: this is not a table", maxLine>>10)
	}
	t := &Table{Warnings: warnings}
	if separator, rest, said := excelSeparator(text); said {
		t.rows = separated(rest, separator, 1)
		t.findHeader(o.Header)
	} else {
		t.guessSeparator(text, o)
	}
	return t, nil
}

// overlong returns the first line of more than maxLine bytes.
func overlong(text []byte) (line int, found bool) {
	for line = 1; len(text) > maxLine; line++ {
		end := bytes.IndexByte(text[:maxLine+1], '\n')
		if end < 0 {
			return line, true
		}
		text = text[end+1:]
	}
	return 0, false
}

// excelSeparator reads the line "sep=;", which tells Excel the separator.
func excelSeparator(text []byte) (separator rune, rest []byte, said bool) {
	first, rest, _ := bytes.Cut(text, []byte("\n"))
	first = bytes.Trim(first, "\"\r ")
	if len(first) != len("sep=;") || !strings.EqualFold(string(first[:4]), "sep=") || strings.ContainsRune("\"\r\n", rune(first[4])) || first[4] >= 0x80 {
		return 0, nil, false
	}
	return rune(first[4]), rest, true
}

// guessSeparator chooses the separator with which a row names most columns. If no row names any, it chooses the most
// frequent separator, so that problems quote the cells as they were meant.
func (t *Table) guessSeparator(text []byte, o Options) {
	most, best := -1, 0
	head := text[:min(len(text), 4096)]
	for _, separator := range ",;\t|" {
		try := &Table{rows: separated(text, separator, 0)}
		named, count := try.findHeader(o.Header), bytes.Count(head, []byte(string(separator)))
		if named > best || best == 0 && count > most {
			t.rows, t.Header = try.rows, try.Header
			best, most = named, count
		}
	}
}

// separated returns the rows of a text whose first line has the number skipped+1. Only one row at a time is in memory.
func separated(text []byte, separator rune, skipped int) func(func(Row) bool) {
	return func(yield func(Row) bool) {
		r := newReader(text, separator, false)
		for {
			start := r.InputOffset()
			cells, err := r.Read()
			var parse *csv.ParseError
			switch {
			case err == nil:
				line, _ := r.FieldPos(0)
				if !yield(cleaned(line+skipped, unpacked(cells, separator))) {
					return
				}
			case errors.As(err, &parse):
				if !yield(reparse(text[start:r.InputOffset()], separator, parse, skipped)) {
					return
				}
			default:
				return // the end: reading from memory has no other error
			}
		}
	}
}

func newReader(text []byte, separator rune, lazy bool) *csv.Reader {
	r := csv.NewReader(bytes.NewReader(text))
	r.Comma, r.LazyQuotes, r.FieldsPerRecord, r.ReuseRecord = separator, lazy, -1, true
	return r
}

// reparse rereads a row that has a quote inside a cell that does not begin with one (Balcony "B"). Here the meaning is
// certain. Any other error with quotes may have swallowed further rows, and becomes the row's Flaw.
func reparse(text []byte, separator rune, err *csv.ParseError, skipped int) Row {
	if errors.Is(err.Err, csv.ErrBareQuote) && err.StartLine == err.Line {
		if cells, again := newReader(text, separator, true).Read(); again == nil {
			return cleaned(err.Line+skipped, cells)
		}
	}
	flaw := fmt.Sprintf("character %d: a quote (\") opens or closes a cell in the wrong place; within a cell that is in quotes it is written twice", err.Column)
	return Row{Number: err.Line + skipped, Flaw: flaw}
}

func cleaned(line int, cells []string) Row {
	cells = cells[:min(len(cells), MaxColumns)]
	for i, cell := range cells {
		cells[i] = Clean(cell)
	}
	return Row{Number: line, Cells: cells}
}
