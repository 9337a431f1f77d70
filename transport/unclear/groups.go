package unclear

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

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

type member struct {
	Question
	of    *group
	first bool
}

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
	if to.count > 1 {
		to.addLine(q.Where)
	}
}

func (g *group) addLine(where string) {
	line, ok := lineOf(where)
	if len(g.ranges) > 0 {
		end := &g.ranges[len(g.ranges)-1][1]
		if line == *end || line == *end+1 {
			*end = line
			return
		}
	}
	if !ok || len(g.ranges) >= maxRanges {
		g.cut = true
		return
	}
	g.ranges = append(g.ranges, [2]int{line, line})
}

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
	namesLine := strings.HasPrefix(where, "line ") || strings.HasPrefix(where, "sheet ")
	return line, err == nil && namesLine
}

// withoutValues returns a problem's shape: its text without quoted cells, order references and words with digits. A regular
// expression would be too slow for a chart's 100,000 problems.
func withoutValues(text string) string {
	kept := make([]byte, 0, len(text))
	previous := ""
	for text != "" {
		word, quoted := firstWord(text)
		isValue := quoted || previous == "order" || strings.ContainsAny(word, "0123456789")
		if !isValue {
			kept = append(kept, word...)
		}
		previous = word
		text = strings.TrimLeft(text[len(word):], " ,…")
	}
	return string(kept)
}

func firstWord(text string) (word string, quoted bool) {
	if cell, err := strconv.QuotedPrefix(text); err == nil {
		return cell, true
	}
	if end := strings.IndexAny(text[1:], ` "`); end >= 0 {
		return text[:1+end], false
	}
	return text, false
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
