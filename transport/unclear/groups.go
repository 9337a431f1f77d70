package unclear

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

const (
	maxSingle = 3  // so many similar problems are listed one by one
	maxRanges = 50 // of the lines that a group names
)

// Groups merges the problems of lines that differ only in their values. The zero value is ready for use.
type Groups struct {
	byShape map[string]*group
	listed  []member // the first maxSingle of each group
}

type member struct {
	Question
	of    *group
	first bool
}

type group struct {
	count  int
	ranges [][2]int // the lines after the first
	cut    bool
}

// values matches what differs between similar problems: quoted cells, orders, and words with digits.
var values = regexp.MustCompile(`\[".*"\]|"(?:[^"\\]|\\.)*"…?|\border \S+|[^\s"]*\d[^\s"]*`)

// Add adds a problem whose Where ends with the number of its line.
func (g *Groups) Add(q Question) {
	if g.byShape == nil {
		g.byShape = map[string]*group{}
	}
	shape := values.ReplaceAllString(q.Problem, "")
	to := g.byShape[shape]
	if to == nil {
		to = new(group)
		g.byShape[shape] = to
	}
	if to.count++; to.count <= maxSingle {
		g.listed = append(g.listed, member{q, to, to.count == 1})
	}
	line, err := strconv.Atoi(q.Where[strings.LastIndexByte(q.Where, ' ')+1:])
	switch n := len(to.ranges); {
	case to.count == 1:
	case n > 0 && to.ranges[n-1][1] == line-1:
		to.ranges[n-1][1] = line
	case err == nil && n < maxRanges:
		to.ranges = append(to.ranges, [2]int{line, line})
	default:
		to.cut = true
	}
}

// List returns the problems in their order. Of more than three similar ones it has only the first, which names the others' lines.
func (g *Groups) List() (list []Question) {
	for _, m := range g.listed {
		if m.of.count > maxSingle {
			if !m.first {
				continue
			}
			m.Problem += fmt.Sprintf("; %d more like it, in lines %s", m.of.count-1, m.of.lines())
		}
		list = append(list, m.Question)
	}
	return list
}

func (g *group) lines() string {
	var parts []string
	for _, r := range g.ranges {
		text := strconv.Itoa(r[0])
		if r[1] > r[0] {
			text += "–" + strconv.Itoa(r[1])
		}
		parts = append(parts, text)
	}
	if g.cut {
		parts = append(parts, "…")
	}
	return strings.Join(parts, ", ")
}
