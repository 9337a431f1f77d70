package cli

import (
	"cmp"
	"fmt"
	"strings"
	"text/tabwriter"
	"time"
)

// Table is a list with aligned columns.
type Table struct {
	Header string // the columns' names, separated by tabs
	Empty  string // printed instead of a table without rows
	Next   string // the cursor of the next page, if there is one
	Indent string
	// Incomplete means that the server has left out the data of a Raft group that has halted.
	Incomplete bool
	rows       []string
}

// Add appends a row. Cells may have untrusted text. An empty cell and the zero time are shown as "-".
func (tb *Table) Add(cells ...any) {
	texts := make([]string, len(cells))
	for i, cell := range cells {
		if at, ok := cell.(time.Time); ok {
			cell = Time(at)
		}
		texts[i] = cmp.Or(OnScreen(fmt.Sprint(cell)), "-")
	}
	tb.rows = append(tb.rows, strings.Join(texts, "\t"))
}

// Print writes the table to t.Out, and the cursor to t.Err.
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
	w := tabwriter.NewWriter(t.Out, 0, 0, 2, ' ', 0)
	for _, line := range append([]string{tb.Header}, tb.rows...) {
		fmt.Fprintln(w, tb.Indent+line)
	}
	_ = w.Flush() // t.Out remembers the error
}
