package unclear

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// An uploaded file often has the same problem in thousands of lines. This file merges such problems, so that the user sees one
// example and the numbers of the other lines. Problems are similar if they have the same shape, which is their text without its
// values.

const (
	maxSingle = 3  // up to this many similar problems are listed one by one
	maxRanges = 50 // the most ranges of lines that a group names
)

// Groups merges the problems that differ only in their values and positions. The zero value is ready for use.
type Groups struct {
	// Examples is how many different texts of similar problems get a group each. The last group takes all further texts. 0 means 1.
	Examples int

	byShape map[string][]*group
	listed  []member // the first maxSingle of each group
}

// member is a problem that may be listed, with the group that it belongs to.
type member struct {
	Question
	of    *group
	first bool // whether it is the first problem of its group
}

// group counts similar problems, and records the lines that have them.
type group struct {
	text   string // of the first problem
	count  int
	ranges [][2]int // the lines of all problems but the first, as inclusive ranges
	cut    bool     // some lines are missing from ranges
}

// Add adds a problem.
func (g *Groups) Add(q Question) {
	to := g.groupOf(q)
	to.count++
	if to.count <= maxSingle {
		g.listed = append(g.listed, member{Question: q, of: to, first: to.count == 1})
	}

	// Record the line: extend the last range if the line continues it, or else begin a new range.
	line, ok := lineOf(q.Where)
	switch n := len(to.ranges); {
	case to.count == 1: // the first problem is listed with its own line
	case n > 0 && (to.ranges[n-1][1] == line-1 || to.ranges[n-1][1] == line):
		to.ranges[n-1][1] = line
	case ok && n < maxRanges:
		to.ranges = append(to.ranges, [2]int{line, line})
	default:
		to.cut = true
	}
}

// groupOf returns the group for a problem. Among the groups of the problem's shape, that is the group with the same text, or else a
// new group if Examples allows one, or else the last group.
func (g *Groups) groupOf(q Question) *group {
	if g.byShape == nil {
		g.byShape = map[string][]*group{}
	}

	// Dots become spaces so that a JSON path such as "rows[3].name" loses only the word with the index, and keeps "name".
	shape := withoutValues(strings.ReplaceAll(q.Where, ".", " ") + " " + q.Problem)
	similar := g.byShape[shape]
	if i := slices.IndexFunc(similar, func(to *group) bool { return to.text == q.Problem }); i >= 0 {
		return similar[i]
	}
	if len(similar) < max(g.Examples, 1) {
		similar = append(similar, &group{text: q.Problem})
		g.byShape[shape] = similar
	}
	return similar[len(similar)-1]
}

// lineOf returns the number in "line 17" or "sheet Plan, row 17".
func lineOf(where string) (line int, ok bool) {
	line, err := strconv.Atoi(where[strings.LastIndexByte(where, ' ')+1:])
	return line, err == nil && (strings.HasPrefix(where, "line ") || strings.HasPrefix(where, "sheet "))
}

// withoutValues removes what differs between similar problems: quoted cells, order references, and words with digits. A regular
// expression would be too slow, since a chart can have 100,000 problems.
func withoutValues(text string) string {
	kept := make([]byte, 0, len(text))
	for previous := ""; text != ""; text = strings.TrimLeft(text, " ,…") {
		// A quoted cell is skipped whole. Any other word ends at a space or a quote, and is kept unless it is a value.
		word, err := strconv.QuotedPrefix(text)
		if err != nil {
			word = text
			if end := strings.IndexAny(text[1:], ` "`); end >= 0 {
				word = text[:1+end]
			}
			if previous != "order" && !strings.ContainsAny(word, "0123456789") {
				kept = append(kept, word...)
			}
		}
		previous = word
		text = text[len(word):]
	}
	return string(kept)
}

// List returns the problems in their order. If more than three are similar, it lists only the first, with the lines of the others.
func (g *Groups) List() (list []Question) {
	for _, m := range g.listed {
		if m.of.count > maxSingle {
			if !m.first {
				continue
			}
			m.Problem += fmt.Sprintf("; %d more like it%s", m.of.count-1, m.of.lines())
		}
		list = append(list, m.Question)
	}
	return list
}

func (g *group) lines() string {
	if len(g.ranges) == 0 {
		return ""
	}
	var pieces []string
	for _, r := range g.ranges {
		text := strconv.Itoa(r[0])
		if r[1] > r[0] {
			text += "–" + strconv.Itoa(r[1])
		}
		pieces = append(pieces, text)
	}
	if g.cut {
		pieces = append(pieces, "…")
	}
	return ", in lines " + strings.Join(pieces, ", ")
}
