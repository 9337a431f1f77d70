package cli

import (
	"slices"
	"strings"

	"github.com/dustin/go-humanize"
	"github.com/mattn/go-runewidth"
)

const (
	pageWidth   = 100 // the width of most terminals, in characters
	maxNameWide = 40
	columnGap   = "  "
	blockGap    = "     "
	fewLines    = 12 // a longer grid is split into blocks
)

// A Grid is a table of names with numbers. A long one is printed in several blocks side by side, so that a stadium's
// sections fit on one screen.
type Grid struct {
	head  []string // the headings: first of the names, then of each column of numbers
	Names []string
	cells [][]int
}

func NewGrid(head ...string) *Grid { return &Grid{head: head} }

func (g *Grid) Add(name string, numbers ...int) {
	g.Names = append(g.Names, runewidth.Truncate(OnScreen(name), maxNameWide, "…"))
	g.cells = append(g.cells, numbers)
}

// Lines returns the grid as text, without the columns that have only zeros.
func (g *Grid) Lines() []string {
	rows := make([][]string, len(g.Names)+1)
	rows[0] = []string{g.head[0]}
	for i, name := range g.Names {
		rows[i+1] = []string{name}
	}
	for col, head := range g.head[1:] {
		if !slices.ContainsFunc(g.cells, func(numbers []int) bool { return numbers[col] != 0 }) {
			continue
		}
		rows[0] = append(rows[0], head)
		for i, numbers := range g.cells {
			rows[i+1] = append(rows[i+1], humanize.Comma(int64(numbers[col])))
		}
	}
	return inBlocks(Align(rows))
}

// Align pads cells to the width of their column and joins them. Names are aligned left, numbers right.
func Align(rows [][]string) []string {
	wide := make([]int, len(rows[0]))
	for _, row := range rows {
		for i, cell := range row {
			wide[i] = max(wide[i], runewidth.StringWidth(cell))
		}
	}
	out := make([]string, len(rows))
	for k, row := range rows {
		padded := []string{runewidth.FillRight(row[0], wide[0])}
		for i, cell := range row[1:] {
			padded = append(padded, runewidth.FillLeft(cell, wide[i+1]))
		}
		out[k] = strings.Join(padded, columnGap)
	}
	return out
}

// inBlocks arranges lines of equal width in as many blocks as fit side by side. The first line is the head of each block.
func inBlocks(lines []string) []string {
	head, rest := lines[0], lines[1:]
	blocks := 1
	if len(rest) > fewLines {
		blocks = max(1, (pageWidth+len(blockGap))/(runewidth.StringWidth(head)+len(blockGap)))
	}
	high := (len(rest) + blocks - 1) / blocks
	out := make([]string, high+1)
	for from := 0; from < len(rest); from += high {
		for i, line := range append([]string{head}, rest[from:min(from+high, len(rest))]...) {
			if from > 0 {
				out[i] += blockGap
			}
			out[i] += line
		}
	}
	for i := range out {
		out[i] = strings.TrimRight(out[i], " ")
	}
	return out
}
