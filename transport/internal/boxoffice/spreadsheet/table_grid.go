package spreadsheet

import (
	"cmp"
	"math"
	"slices"

	"github.com/usherhq/usher/engine/chart"
)

// A grid holds a whole sheet in memory, because a merged cell may come before cells that it covers. All that it stores is charged
// to the budget.
type grid struct {
	cost     *budget
	runs     []run
	row      Row // the row being read; its cells are reused for the next row
	merged   []merged
	hidden   []int // as in Table
	isHidden bool  // the row being read
	clipped  bool  // there are cells to the right of maxColumns
	date1904 bool
}

// run is a sequence of equal rows with text, which is stored once. An .ods file can repeat a row many times.
type run struct {
	number int // of the first row
	rows   int
	cells  []string
	typed  []typedCell
}

// merged is a cell that is merged vertically, from row top to row bottom.
type merged struct{ column, top, bottom int }

// begin starts a row. Number 0 means the next row.
func (g *grid) begin(number int, hidden bool) error {
	if err := g.end(1); err != nil {
		return err
	}
	g.row.Number++
	if number > 0 {
		g.row.Number = min(number, math.MaxInt32)
	}
	g.isHidden = hidden
	return nil
}

// end stores the current row as a run of equal rows, unless it is empty.
func (g *grid) end(rows int) error {
	if cells := g.row.Cells; len(cells) > 0 {
		if g.isHidden {
			g.hidden = append(g.hidden, g.row.Number)
		}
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

func (g *grid) cover(m merged) error {
	if m.bottom <= m.top || m.column < 0 {
		return nil
	}
	g.merged = grow(g.merged, m)
	return g.cost.shared.take(1)
}

// finish stores the last row, and copies the text of each merged cell down into the rows that it covers. It does not copy to the
// right, so a heading that is merged across the table stays one cell.
func (g *grid) finish() error {
	if err := g.end(1); err != nil || len(g.merged) == 0 {
		return err
	}
	runOfRow := make(map[int]int, len(g.runs))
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

		for i++; i < len(g.runs) && g.runs[i].number <= merge.bottom; i++ {
			r := &g.runs[i]
			addedCells := max(1, merge.column+1-len(r.cells))
			if err := cmp.Or(g.cost.cells.take(r.rows*addedCells), g.cost.text.take(r.rows*len(text))); err != nil {
				return err
			}
			r.cells = withCell(r.cells, merge.column, text)
			r.typed = withType(r.typed, merge.column, kind)
		}
	}
	return nil
}

func (g *grid) table(name string) *Table {
	t := &Table{Sheet: name, hidden: g.hidden, Date1904: g.date1904, ctx: g.cost.ctx, rows: func(yield func(Row) bool) {
		for _, r := range g.runs {
			for i := range r.rows {
				if !yield(Row{Number: r.number + i, Cells: r.cells, typed: r.typed}) {
					return
				}
			}
		}
	}}
	if g.clipped {
		problem := "has cells to the right of column " + ColumnLetters(maxColumns-1) + ": they were not read"
		t.Warnings = append(t.Warnings, chart.Problem{Where: "sheet " + name, Problem: problem})
	}
	return t
}
