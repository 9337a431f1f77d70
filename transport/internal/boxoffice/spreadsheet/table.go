package spreadsheet

import (
	"bytes"
	"context"
	"fmt"
	"iter"
	"strconv"

	"github.com/usherhq/usher/engine/chart"
)

// maxColumns is how many columns are read. Further ones are left out, with a warning.
const maxColumns = 256

// headerRows is how many rows are searched for the header. Titles, logos and addresses may come before it.
const headerRows = 100

type tableOptions struct {
	Header func(cells []string) int // returns how many columns a row names, 0 if it is not a header
	Sheet  string                   // the sheet of a workbook to read; if empty, the first with a header
	// Compare, unless Sheet is set, selects the visible sheet whose header names the most columns.
	Compare bool
}

// A Table is one sheet. Its rows can be walked more than once.
type Table struct {
	Sheet    string          // the sheet's name; empty for text
	Header   Row             // the row that names most columns, the first of several; zero if none does
	Warnings []chart.Problem // what was uncertain in reading it
	Others   []*Table        // with tableOptions.Compare, the other sheets that have a header
	Sheets   []string
	hidden   []int // the numbers of the hidden rows that have text, ascending
	Date1904 bool  // the workbook counts days from 1904, not from 1900
	ctx      context.Context
	rows     func(yield func(Row) bool)
}

// A Row's cells have no white space around them, and single spaces within them.
type Row struct {
	Number int         // as a text editor or spreadsheet shows it, from 1
	Cells  []string    // valid only until the next row
	Flaw   string      // why the row could not be read
	typed  []typedCell // the cells that a workbook marks as numbers
}

// Cell returns the cell with this index, "" if the index is −1 or the row is too short.
func (r Row) Cell(at int) string {
	if at >= 0 && at < len(r.Cells) {
		return r.Cells[at]
	}
	return ""
}

// readTable finds the format (CSV, TSV, .xlsx or .ods) and the header. The error is a *chart.BadChart, or that of ctx. The rows
// end when ctx ends, so check ctx after walking them.
func readTable(ctx context.Context, data []byte, o tableOptions) (t *Table, err error) {
	if IsZip(data) {
		t, err = readWorkbook(data, o, newBudget(ctx))
	} else {
		t, err = readText(ctx, data, o)
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	return t, err
}

func IsZip(data []byte) bool { return bytes.HasPrefix(data, []byte("PK\x03\x04")) }

// WorkbookFormat returns "ods" for OpenDocument, which begins with its media type, and otherwise "xlsx".
func WorkbookFormat(data []byte) string {
	if bytes.Contains(data[:min(len(data), 200)], []byte("opendocument.spreadsheet")) {
		return "ods"
	}
	return "xlsx"
}

// Rows returns the rows that have any text, in order.
func (t *Table) Rows() iter.Seq[Row] {
	return func(yield func(Row) bool) {
		t.rows(func(r Row) bool {
			if t.ctx.Err() != nil {
				return false
			}
			if r.blank() {
				return true
			}
			return yield(r)
		})
	}
}

// Discard frees the rows, which for a workbook can take hundreds of megabytes. Header, Location and Cell still work.
func (t *Table) Discard() { t.rows = func(func(Row) bool) {} }

// Prepend adds a header row to a table that has none. The row's Number is −1, and Location reports it as row 1.
func (t *Table) Prepend(cells []string) {
	rows := t.rows
	t.rows = func(yield func(Row) bool) {
		if yield(Row{Number: -1, Cells: cells}) {
			rows(yield)
		}
	}
}

func (r Row) blank() bool {
	for _, cell := range r.Cells {
		if cell != "" {
			return false
		}
	}
	return r.Flaw == ""
}

// Location returns where a row is, for messages: "line 17", "sheet Plan, row 17".
func (t *Table) Location(row int) string {
	row = max(row, 1)
	if t.Sheet == "" {
		return "line " + strconv.Itoa(row)
	}
	return fmt.Sprintf("sheet %s, row %d", t.Sheet, row)
}

// Cell returns where a cell is, for messages: "sheet Plan, row 17, column C". column counts from 0.
func (t *Table) Cell(row, column int) string {
	if t.Sheet == "" {
		return t.Location(row)
	}
	return t.Location(row) + ", column " + ColumnLetters(column)
}

func ColumnLetters(column int) string {
	name := ""
	for ; column >= 0; column = column/26 - 1 {
		name = string(rune('A'+column%26)) + name
	}
	return name
}

func (t *Table) findHeader(named func([]string) int) int {
	best := 0
	seen := 0
	for row := range t.Rows() {
		if n := named(row.Cells); n > best {
			best = n
			t.Header = Row{Number: row.Number, Cells: append([]string(nil), row.Cells...)}
		}
		seen++
		if seen == headerRows {
			break
		}
	}
	return best
}

func fileError(where, format string, args ...any) error {
	return &chart.BadChart{Problems: []chart.Problem{{Where: where, Problem: fmt.Sprintf(format, args...)}}}
}
