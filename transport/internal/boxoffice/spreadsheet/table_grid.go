package spreadsheet

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/usherhq/usher/engine/chart"
)

// The readers of .xlsx and .ods files fill a grid row by row: begin starts a row, put sets its cells, and cover records merged
// cells. finish then resolves the merged cells, and table returns the result. Everything stored is counted against the workbook's
// budget, which bounds the memory that an upload can take.

// A grid is a whole sheet of a workbook in memory. That is necessary because a merged cell may come before cells that
// it covers.
type grid struct {
	cost     *budget
	runs     []run
	row      Row // the row being read; its cells are reused for the next row
	merged   []merged
	hidden   int  // number of hidden rows
	clipped  bool // there are cells to the right of maxColumns
	date1904 bool
}

// run is a sequence of equal rows with text, which is stored once. An .ods file can repeat a row many times.
type run struct {
	number int // of the first row
	rows   int // how many equal rows there are
	cells  []string
	typed  []typedCell // the cells that are numbers
}

// merged is a cell that is merged vertically, from row top to row bottom.
type merged struct{ column, top, bottom int }

// begin starts a row. If number is 0, the row's number is one more than the last one's.
func (g *grid) begin(number int, hidden bool) error {
	if err := g.end(1); err != nil {
		return err
	}
	g.row.Number++
	if number > 0 {
		g.row.Number = min(number, math.MaxInt32)
	}
	if hidden {
		g.hidden++
	}
	return nil
}

// end stores the current row as a run of the given number of equal rows. An empty row is neither stored nor charged to the budget.
func (g *grid) end(rows int) error {
	if cells := g.row.Cells; len(cells) > 0 {
		textBytes := 0
		for _, cell := range cells {
			textBytes += len(cell)
		}

		// put has already charged the text of one row, so only the repetitions are charged here.
		if err := cmp.Or(g.cost.rows.take(rows), g.cost.cells.take(rows*len(cells)), g.cost.text.take((rows-1)*textBytes)); err != nil {
			return err
		}
		g.runs = grow(g.runs, run{g.row.Number, rows, slices.Clone(cells), g.row.typed})
	}
	g.row = Row{Number: g.row.Number + rows - 1, Cells: g.row.Cells[:0]}
	return nil
}

// put writes a cell's text and type into the current row, and charges the text to the budget.
func (g *grid) put(column int, text string, t CellType) error {
	switch {
	case text == "" || column < 0:
	case column >= maxColumns:
		g.clipped = true
	default:
		if column >= len(g.row.Cells) || g.row.Cells[column] == "" { // so that a row has no more types than cells
			g.row.typed = withType(g.row.typed, column, t)
		}
		g.row.Cells = withCell(g.row.Cells, column, text)
	}
	return g.cost.text.take(len(text))
}

func withCell(cells []string, column int, text string) []string {
	cells = append(cells, make([]string, max(0, column+1-len(cells)))...)
	cells[column] = text
	return cells
}

// cover records a cell that is merged over several rows. It ignores any other cell.
func (g *grid) cover(m merged) error {
	if m.bottom <= m.top || m.column < 0 {
		return nil
	}
	g.merged = grow(g.merged, m)
	return g.cost.shared.take(1)
}

// finish stores the last row, and resolves merged cells. A file has the text of a merged cell only in its top left cell. finish copies
// that text down into each covered row, so that every row is complete. It does not copy text to the right, so a heading that is merged
// across the table stays one cell.
func (g *grid) finish() error {
	if err := g.end(1); err != nil || len(g.merged) == 0 {
		return err
	}
	runOfRow := make(map[int]int, len(g.runs)) // index in g.runs, by row number
	for i, r := range g.runs {
		runOfRow[r.number] = i
	}
	for _, merge := range g.merged {
		i, known := runOfRow[merge.top]
		if !known || merge.column >= len(g.runs[i].cells) {
			continue // an empty cell
		}
		text := g.runs[i].cells[merge.column]
		kind := Row{typed: g.runs[i].typed}.Type(merge.column)

		// Copy the top cell into each following run that the merged cell covers.
		for i++; i < len(g.runs) && g.runs[i].number <= merge.bottom; i++ {
			r := &g.runs[i]
			addedCells := max(1, merge.column+1-len(r.cells)) // a short row is extended up to the column
			if err := cmp.Or(g.cost.cells.take(r.rows*addedCells), g.cost.text.take(r.rows*len(text))); err != nil {
				return err
			}
			r.cells = withCell(r.cells, merge.column, text)
			r.typed = withType(r.typed, merge.column, kind)
		}
	}
	return nil
}

// table returns the grid as a Table with the name of its sheet.
func (g *grid) table(name string) *Table {
	t := &Table{Sheet: name, Date1904: g.date1904, ctx: g.cost.ctx, rows: func(yield func(Row) bool) {
		for _, r := range g.runs {
			for i := range r.rows {
				if !yield(Row{Number: r.number + i, Cells: r.cells, typed: r.typed}) {
					return
				}
			}
		}
	}}
	warn := func(problem string) {
		t.Warnings = append(t.Warnings, chart.Problem{Where: "sheet " + name, Problem: problem})
	}
	if g.hidden > 0 {
		warn(fmt.Sprintf("has hidden rows, which were read like the others (%d)", g.hidden))
	}
	if g.clipped {
		warn("has cells to the right of column " + ColumnLetters(maxColumns-1) + ": they were not read")
	}
	return t
}
