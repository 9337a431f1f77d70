package cli

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"
)

type Table struct {
	Header string // the columns' names, separated by tabs
	Empty  string
	Next   string // the cursor of the next page, if there is one
	Indent string
	// Incomplete means that the server has left out a halted group.
	Incomplete bool
	rows       [][]string
}

// Add appends a row. Cells may have untrusted text. An empty cell and the zero time are shown as "-".
func (tb *Table) Add(cells ...any) {
	texts := make([]string, len(cells))
	for i, cell := range cells {
		if at, ok := cell.(time.Time); ok {
			cell = Time(at)
		}
		texts[i] = cmp.Or(fmt.Sprint(cell), "-")
	}
	tb.rows = append(tb.rows, texts)
}

func (tb *Table) Print(t *Term) {
	if tb.Incomplete {
		t.Notef("the list may be incomplete, because a group has halted: see usher cluster status")
	}
	if tb.Next != "" {
		t.Notef("more results: continue with --after %s", tb.Next)
	}
	if len(tb.rows) == 0 && tb.Empty != "" {
		t.Line("%s", tb.Empty)
		return
	}
	rows := append([][]string{strings.Split(tb.Header, "\t")}, tb.rows...)
	for _, line := range Columns(rows, text.AlignLeft, text.AlignLeft) {
		fmt.Fprintln(t.Out, tb.Indent+line)
	}
}

// Align returns a line for each row of a name, aligned left, and its numbers, aligned right. Cells may have untrusted text.
func Align(rows [][]string) []string { return Columns(rows, text.AlignLeft, text.AlignRight) }

// Columns returns a line for each row, with two spaces between the columns and none at the end. The first row has a cell in every
// column. Cells may have untrusted text.
func Columns(rows [][]string, first, others text.Align) []string {
	w := table.NewWriter()
	w.SetStyle(table.Style{Box: table.BoxStyle{MiddleVertical: "  "}, Options: table.Options{SeparateColumns: true}})
	w.SuppressTrailingSpaces()
	columns := []table.ColumnConfig{{Number: 1, Align: first}}
	for number := 2; number <= len(rows[0]); number++ {
		columns = append(columns, table.ColumnConfig{Number: number, Align: others})
	}
	w.SetColumnConfigs(columns)
	for _, row := range rows {
		cells := make(table.Row, len(row))
		for i, cell := range row {
			cells[i] = OnScreen(cell)
		}
		w.AppendRow(cells)
	}
	return strings.Split(w.Render(), "\n")
}
