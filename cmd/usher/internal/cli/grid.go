package cli

import (
	"slices"
	"strings"

	"github.com/dustin/go-humanize"
	"github.com/jedib0t/go-pretty/v6/text"
)

const (
	pageWidth    = 100 // the width of most terminals, in characters
	maxNameWidth = 40  // a longer name is truncated
	blockGap     = "     "
	fewLines     = 12 // a longer grid is split into blocks
)

// A Grid is a table of names with numbers. A long one is printed in several blocks side by side, so that a stadium's
// sections fit on one screen.
type Grid struct {
	head  []string
	Names []string
	cells [][]int
}

func NewGrid(head ...string) *Grid { return &Grid{head: head} }

// Add appends a row, with a number for each column. The name may be untrusted text.
func (g *Grid) Add(name string, numbers ...int) {
	g.Names = append(g.Names, text.Snip(OnScreen(name), maxNameWidth, "…"))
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

// inBlocks arranges lines of equal width side by side. The first line is the head of each block.
func inBlocks(lines []string) []string {
	head, rest := lines[0], lines[1:]
	blocks := 1
	if len(rest) > fewLines {
		// There is one gap fewer than there are blocks, so add a gap to the page before dividing.
		blocks = max(1, (pageWidth+len(blockGap))/(text.StringWidth(head)+len(blockGap)))
	}

	height := (len(rest) + blocks - 1) / blocks
	out := make([]string, height+1)
	for from := 0; from < len(rest); from += height {
		for i, line := range append([]string{head}, rest[from:min(from+height, len(rest))]...) {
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
