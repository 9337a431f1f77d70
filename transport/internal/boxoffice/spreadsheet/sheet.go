// Package spreadsheet reads the spreadsheets that people upload: charts, bookings, invitations and vouchers. Each kind of file
// has a [Layout]. Start at [Open]. Whoever writes a spreadsheet calls [EscapeFormula].
//
// What is assumed is reported as [Guessed]. What could change the import and is not understood becomes a [Question], which the
// user answers with a mapping. docs/reference/files.md#spreadsheets has the rules.
package spreadsheet

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/unclear"
)

// Options is what the user says about a file.
type Options struct {
	Sheet   string
	Columns map[string]string // by header: a field's name, Ignore or Metadata

	// Review, if set, is called for a sheet with a header, before its extra columns are examined. It may call [Sheet.Reassign]
	// and [Sheet.Keep]. Open returns its error.
	Review func(*Sheet) error
}

// A Sheet is a table whose columns have meanings. If it has no header, it has no columns.
type Sheet struct {
	*Table
	Columns   []Column
	Others    []*Sheet   // the workbook's other sheets with such a header, unless the user or the layout has chosen one
	Questions []Question // nothing may be imported if there is one
	Totals    Repeated   // the lines with totals that Skips has seen

	layout         *Layout
	columnsOf      [][]int            // the columns of each field, the most certain first
	asked          map[[2]string]bool // the option and key of each question, so that none is asked twice
	fieldHeaders   map[string]bool
	lastLineNumber int                     // the number of the last row that is not a remark; 0 until lastLine has found it
	texts          map[int]map[string]bool // the cells of each column that may have subtotals

	remarks, ragged Repeated
	refused         unclear.Groups
}

// Open reads the header of a file that [Decode] has returned. The error is a *chart.BadChart or that of ctx. When ctx ends, so do
// the sheet's rows.
func Open(ctx context.Context, data []byte, l *Layout, o Options) (*Sheet, error) {
	for _, header := range slices.Sorted(maps.Keys(o.Columns)) {
		if name := o.Columns[header]; l.target(name) == unknownField {
			problem := fmt.Sprintf("%s is not one of %s", Quote(name), strings.Join(l.Targets(), ", "))
			return nil, &chart.BadChart{Problems: []chart.Problem{{Where: "column " + Quote(header), Problem: problem}}}
		}
	}
	mapped := Keyed(o.Columns)
	t, err := readTable(ctx, data, tableOptions{
		Sheet: o.Sheet, Compare: !l.FirstSheet, Header: func(cells []string) int { return l.countNamed(cells, mapped) },
	})
	if err != nil {
		return nil, err
	}
	s := newSheet(t, l, mapped)
	if t.Header.Number > 0 {
		s.checkMapping(o.Columns)
		s.checkHiddenRows()
		if o.Review != nil {
			if err := o.Review(s); err != nil {
				return nil, err
			}
		}
		s.checkExtras()
	}
	for _, other := range t.Others {
		s.Others = append(s.Others, newSheet(other, l, mapped))
	}
	return s, ctx.Err()
}

// checkHiddenRows stops the import, since a row may be hidden to leave it out, or only by a filter that somebody has left on.
func (s *Sheet) checkHiddenRows() {
	if i := slices.IndexFunc(s.hidden, func(row int) bool { return row > s.Header.Number }); i >= 0 {
		s.Ask(s.hidden[i], noOption, noKey, "the sheet has hidden rows: show them if they count, and delete them if not")
	}
}

// Explain converts Open's *chart.BadChart, which suits only the import of charts, into an *UnclearError.
func Explain(err error) error {
	if bad, ok := errors.AsType[*chart.BadChart](err); ok && len(bad.Problems) > 0 {
		return &UnclearError{Questions: []Question{{Where: bad.Problems[0].Where, Problem: bad.Problems[0].Problem}}}
	}
	return err
}

func (s *Sheet) Warn(row int, format string, args ...any) {
	s.Warnings = append(s.Warnings, chart.Problem{Where: s.Location(row), Problem: fmt.Sprintf(format, args...)})
}

// All returns the columns that have a field, the most certain first. With Join they are in the order of the file.
func (s *Sheet) All(field int) []int { return s.columnsOf[field] }

// At returns the index of the most certain column of a field, or −1.
func (s *Sheet) At(field int) int {
	if len(s.columnsOf[field]) == 0 {
		return -1
	}
	return s.columnsOf[field][0]
}

func (s *Sheet) Has(fields ...int) bool {
	return slices.ContainsFunc(fields, func(f int) bool { return len(s.columnsOf[f]) > 0 })
}

// Text returns the first of a field's cells that has text.
func (s *Sheet) Text(row Row, field int) string {
	for _, at := range s.columnsOf[field] {
		if cell := row.Cell(at); cell != "" {
			return UnescapeFormula(cell)
		}
	}
	return ""
}

// A Repeated warning is reported once, with its first line and the number of lines.
type Repeated struct {
	Line, Count int
	Text        string
}

func (r *Repeated) Add(line int, text string) {
	r.Count++
	if r.Count == 1 {
		r.Line = line
		r.Text = text
	}
}

func (s *Sheet) Report(all ...Repeated) {
	for _, r := range all {
		if r.Count > 1 {
			r.Text += fmt.Sprintf("; %d more like it", r.Count-1)
		}
		if r.Count > 0 {
			s.Warn(r.Line, "%s", r.Text)
		}
	}
}
