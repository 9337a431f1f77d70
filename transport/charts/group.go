package charts

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine/chart"
)

const (
	maxExamples = 3 // different texts of one kind that Group keeps
	maxPlaces   = 5 // further lines of a spreadsheet that a group names
)

// A group is a problem that stands for more like it.
type group struct {
	first  chart.Problem
	more   int
	places []string
}

// Group shortens a list of problems for people. Of those that differ only in their names, numbers and locations, it keeps the first
// three different texts, and adds to them how many more there are.
func Group(problems []chart.Problem) []chart.Problem {
	var groups []*group
	kinds := map[string][]*group{}
	for _, p := range problems {
		kind := withoutValues(p.Where + "\n" + p.Problem)
		alike := kinds[kind]
		switch i := slices.IndexFunc(alike, func(g *group) bool { return g.first.Problem == p.Problem }); {
		case i >= 0:
			alike[i].add(p.Where)
		case len(alike) == maxExamples:
			alike[maxExamples-1].add(p.Where)
		default:
			g := &group{first: p}
			groups, kinds[kind] = append(groups, g), append(alike, g)
		}
	}
	var list []chart.Problem
	for _, g := range groups {
		list = append(list, g.problem())
	}
	return list
}

func (g *group) add(where string) {
	g.more++
	isLine := strings.HasPrefix(where, "line ") || strings.HasPrefix(where, "sheet ") // paths in JSON are too long to list
	if isLine && len(g.places) <= maxPlaces && !slices.Contains(g.places, where) {
		g.places = append(g.places, where)
	}
}

func (g *group) problem() chart.Problem {
	p := g.first
	if g.more > 0 {
		p.Problem += fmt.Sprintf("; %d more like it", g.more)
	}
	if len(g.places) > maxPlaces {
		g.places[maxPlaces] = "…"
	}
	if len(g.places) > 0 {
		p.Problem += " (" + strings.Join(g.places, "; ") + ")"
	}
	return p
}

// withoutValues removes the numbers from a message, and whatever is in quotes.
func withoutValues(text string) string {
	rest := make([]byte, 0, len(text))
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '"':
			if quoted, err := strconv.QuotedPrefix(text[i:]); err == nil {
				i += len(quoted) - 1
			}
		case c != '.' && c != '-' && (c < '0' || c > '9'):
			rest = append(rest, c)
		}
	}
	return string(rest)
}
