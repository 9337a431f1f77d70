package spreadsheet

import (
	"bytes"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode"
)

// The limits of a row of text. A longer one is not part of a table, and encoding/csv needs 40 bytes for each of its cells.
const (
	maxLine       = 1 << 20  // bytes
	maxSeparators = 32 << 10 // twice the columns of Excel
)

var longRow = fmt.Sprintf("the row has more than %d KiB or %d separators: if a quote (\") opens a cell here, it is not closed", maxLine>>10, maxSeparators)

// readText reads CSV and similar text, with quotes as in RFC 4180. A row with broken quotes gets a Flaw, and does not fail the file.
func readText(ctx context.Context, text []byte, o tableOptions) (*Table, error) {
	if len(bytes.TrimSpace(text)) == 0 {
		return nil, fileError("file", "is empty")
	}
	if !bytes.ContainsRune(text, '\n') {
		text = bytes.ReplaceAll(text, []byte("\r"), []byte("\n"))
	}
	if line, ok := overlong(text); ok {
		return nil, fileError(fmt.Sprintf("line %d", line), "is longer than %d KiB: this is not a table", maxLine>>10)
	}
	if bytes.Count(text, []byte("\n")) > maxRows {
		return nil, fileError("file", "%v", exceeds(maxRows, "lines"))
	}

	t := &Table{ctx: ctx}
	if separator, rest, found := excelSeparator(text); found {
		t.rows = separated(rest, separator, 1)
		t.findHeader(o.Header)
	} else {
		t.guessSeparator(text, o)
	}
	return t, nil
}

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
func excelSeparator(text []byte) (separator rune, rest []byte, found bool) {
	first, rest, _ := bytes.Cut(text, []byte("\n"))
	first = bytes.Trim(first, "\"\r ")
	if len(first) != len("sep=;") || !strings.EqualFold(string(first[:4]), "sep=") {
		return 0, nil, false
	}
	separator = rune(first[4])
	if separator > unicode.MaxASCII || strings.ContainsRune("\"\r\n", separator) {
		return 0, nil, false
	}
	return separator, rest, true
}

// guessSeparator chooses the separator that gives the header the most recognized columns, and in a tie the most cells. Without a
// header it chooses the most frequent separator, so that error messages quote the cells as they were meant.
func (t *Table) guessSeparator(text []byte, o tableOptions) {
	bestCount := -1
	bestNamed := 0
	head := text[:min(len(text), 4096)]
	for _, separator := range ",;\t|" {
		try := &Table{ctx: t.ctx, rows: separated(text, separator, 0)}
		named := try.findHeader(o.Header)
		count := bytes.Count(head, []byte(string(separator)))
		winsTie := named == bestNamed && len(try.Header.Cells) > len(t.Header.Cells)
		betterHeader := named > bestNamed || winsTie
		moreFrequent := bestNamed == 0 && count > bestCount
		if betterHeader || moreFrequent {
			t.rows, t.Header = try.rows, try.Header
			bestNamed = named
			bestCount = count
		}
	}
}

// separated iterates over the rows of a text. skipped is how many lines of the file precede the text.
func separated(text []byte, separator rune, skipped int) func(func(Row) bool) {
	return func(yield func(Row) bool) {
		in := &rowReader{rest: text, separator: []byte{byte(separator)}}
		r := newReader(in, separator)
		lax := newSplitter(separator)
		for {
			start := r.InputOffset()
			in.bytes = 0
			in.separators = 0
			cells, err := r.Read()
			parse, isParseErr := errors.AsType[*csv.ParseError](err)
			switch {
			case in.tooLong:
				yield(Row{Number: skipped + 1 + bytes.Count(text[:start], []byte("\n")), Flaw: longRow})
				return
			case err == nil:
				line, _ := r.FieldPos(0)

				if !yield(cleaned(line+skipped, lax.unpacked(cells))) {
					return
				}
			case isParseErr:
				if !yield(reparse(text[start:r.InputOffset()], lax, parse, skipped)) {
					return
				}
			default:
				return // the end: reading from memory has no other error
			}
		}
	}
}

// A rowReader feeds a csv.Reader, and ends the text once a row is too long. With quotes, a row can have any number of lines.
type rowReader struct {
	rest, separator   []byte
	bytes, separators int // read for the current row, give or take a buffer
	tooLong           bool
}

func (r *rowReader) Read(p []byte) (int, error) {
	r.tooLong = r.bytes > maxLine+len(p) || r.separators > maxSeparators
	if r.tooLong || len(r.rest) == 0 {
		return 0, io.EOF
	}
	n := copy(p, r.rest)
	r.rest = r.rest[n:]
	r.bytes += n
	r.separators += bytes.Count(p[:n], r.separator)
	return n, nil
}

func newReader(from io.Reader, separator rune) *csv.Reader {
	r := csv.NewReader(from)
	r.Comma = separator
	r.FieldsPerRecord = -1
	r.ReuseRecord = true
	return r
}

// reparse handles a row that encoding/csv has rejected. A quote inside an unquoted cell (Balcony "B") is unambiguous. Any other
// error may have swallowed further rows, and becomes the row's Flaw.
func reparse(text []byte, lax *splitter, err *csv.ParseError, skipped int) Row {
	if errors.Is(err.Err, csv.ErrBareQuote) && err.StartLine == err.Line {
		if cells, ok := lax.split(string(text)); ok {
			return cleaned(err.Line+skipped, cells)
		}
	}
	flaw := fmt.Sprintf("character %d: a quote (\") opens or closes a cell in the wrong place; within a cell that is in quotes it is written twice", err.Column)
	return Row{Number: err.Line + skipped, Flaw: flaw}
}

func cleaned(line int, cells []string) Row {
	cells = cells[:min(len(cells), maxColumns)]
	for i, cell := range cells {
		cells[i] = Clean(cell)
	}
	return Row{Number: line, Cells: cells}
}
