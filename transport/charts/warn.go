package charts

import (
	"fmt"
	"math"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/internal/jsonread"
	"github.com/usherhq/usher/transport/unclear"
)

const maxWarnings = 100

func (d *draft) allWarnings() []chart.Problem {
	w := warner{name: d.name, list: d.warnings}
	w.categories(d.chart)
	w.sections(d.chart)
	w.floors(d.chart)
	for i := range d.chart.Sections {
		w.rows(i, &d.chart.Sections[i])
	}
	if w.unnumbered > 0 {
		w.warn(w.first, "the seat has no number, so its ticket names the row only (seats without a number: %d)", w.unnumbered)
	}
	w.positions(d.chart)
	if d.canvas == nil { // not for pretix and seats.io, whose files have no focal_points field
		w.stage(d.chart)
	}

	w.list = Group(w.list)
	if len(w.list) > maxWarnings {
		w.more = w.more + len(w.list) - maxWarnings
		w.list = w.list[:maxWarnings]
	}
	if w.more > 0 {
		w.list = append(w.list, chart.Problem{Where: d.name(chart.Place{}), Problem: fmt.Sprintf("has more warnings, not listed: %d", w.more)})
	}
	return w.list
}

type warner struct {
	list []chart.Problem
	more int // how many warnings are not in the list
	name func(chart.Place) string

	unnumbered int         // seats without a number
	first      chart.Place // the first of these
}

func (w *warner) warn(p chart.Place, format string, args ...any) {
	if len(w.list) >= jsonread.MaxProblems {
		w.more++
		return
	}
	w.list = append(w.list, chart.Problem{Where: w.name(p), Problem: fmt.Sprintf(format, args...)})
}

const maxExamples = 3

// Group shortens a list of problems for people. Problems are similar if they differ only in names, numbers and locations. From each set of
// similar problems, Group keeps the first three different texts, and says how many more there are.
func Group(problems []chart.Problem) (list []chart.Problem) {
	groups := unclear.Groups{Examples: maxExamples}
	for _, p := range problems {
		groups.Add(unclear.Question{Where: p.Where, Problem: p.Problem})
	}
	for _, q := range groups.List() {
		list = append(list, chart.Problem{Where: q.Where, Problem: q.Problem})
	}
	return list
}

// stage warns of a stage that is only drawn. It cannot become the focal point, because drawings have no effect on sales.
func (w *warner) stage(c *chart.Chart) {
	i := slices.IndexFunc(c.Drawings, func(d chart.Drawing) bool { return d.Role == chart.RoleStage })
	if i >= 0 && len(c.FocalPoints) == 0 {
		w.warn(chart.Place{Kind: chart.ADrawing, I: i}, "is a stage, but best available prefers the middle of the chart: add the stage's centre to focal_points")
	}
}

func (w *warner) categories(c *chart.Chart) {
	first := sameText{}
	for i := range c.Categories {
		p := chart.Place{Kind: chart.ACategory, I: i, Field: "name"}
		if j, ok := first.addText(c.Categories[i].Name, i); ok {
			w.warn(p, "category %q differs from %q in white space, letter case or punctuation only: they are priced separately", c.Categories[i].Name, c.Categories[j].Name)
		}
	}
}

func (w *warner) sections(c *chart.Chart) {
	first := sameText{}
	for i := range c.Sections {
		p := chart.Place{Kind: chart.ASection, I: i, Field: "name"}
		if j, ok := first.addText(c.Sections[i].Name, i); ok {
			w.warn(p, "section %q differs from %q in white space, letter case or punctuation only", c.Sections[i].Name, c.Sections[j].Name)
		}
	}
}

func (w *warner) floors(c *chart.Chart) {
	first := sameText{}
	floors := c.Floors()
	for i, name := range floors {
		if j, ok := first.addText(name, i); ok {
			w.warn(chart.Place{}, "floor %q differs from %q in white space, letter case or punctuation only: the seat map shows them separately", name, floors[j])
		}
	}
}

func (w *warner) rows(i int, s *chart.Section) {
	rows := sameText{}
	for j := range s.Rows {
		row := &s.Rows[j]
		p := chart.Place{Kind: chart.ARow, I: i, J: j, Field: "name"}
		if other, ok := rows.addText(row.Name, j); ok {
			w.warn(p, "row %q of section %q differs from %q in white space, letter case or punctuation only", row.Name, s.Name, s.Rows[other].Name)
		}
		for k := range row.Seats {
			p := chart.Place{Kind: chart.ASeat, I: i, J: j, K: k, Field: "number"}
			if row.Seats[k].Number == "" {
				w.unnumbered++
				if w.unnumbered == 1 {
					w.first = p
				}
			}
		}
	}
}

// positions warns of overlapping and stray seats. A misplaced section hides many seats, so there is one warning for each pair of
// sections.
func (w *warner) positions(c *chart.Chart) {
	finder := overlapFinder{occupied: map[string]map[chart.Point]chart.Place{}, byPair: map[[2]int]int{}}
	for i := range c.Sections {
		section := &c.Sections[i]
		for j := range section.Rows {
			finder.addRow(section.Floor, i, j, section.Rows[j].Seats)
			w.farSeats(i, j, section.Rows[j].Seats)
		}
	}
	for _, o := range finder.overlaps {
		w.overlap(c, o)
	}
}

type overlapFinder struct {
	occupied map[string]map[chart.Point]chart.Place // for each floor, the first seat at each position
	overlaps []overlap
	byPair   map[[2]int]int
}

func (f *overlapFinder) addRow(floor string, i, j int, seats []chart.Seat) {
	occupied := f.occupied[floor]
	if occupied == nil {
		occupied = map[chart.Point]chart.Place{}
		f.occupied[floor] = occupied
	}
	for k, s := range seats {
		if s.X == nil {
			continue
		}
		seat := chart.Place{Kind: chart.ASeat, I: i, J: j, K: k}
		here := chart.Point{X: *s.X, Y: *s.Y}
		if below, taken := occupied[here]; taken {
			f.count(seat, below)
		} else {
			occupied[here] = seat
		}
	}
}

func (f *overlapFinder) count(above, below chart.Place) {
	pair := [2]int{above.I, below.I}
	if _, known := f.byPair[pair]; !known {
		f.byPair[pair] = len(f.overlaps)
		f.overlaps = append(f.overlaps, overlap{above: above, below: below})
	}
	f.overlaps[f.byPair[pair]].seats++
}

// An overlap counts the hidden seats of a pair of sections. above and below are the first example.
type overlap struct {
	above, below chart.Place
	seats        int
}

func (w *warner) overlap(c *chart.Chart, o overlap) {
	above := c.Sections[o.above.I].Name
	below := c.Sections[o.below.I].Name
	switch {
	case o.seats == 1:
		w.warn(o.above, "has the same position as %s: one hides the other on the map", w.name(o.below))
	case above == below:
		w.warn(o.above, "%d seats of section %q hide others of it on the map. This one has the same position as %s", o.seats, above, w.name(o.below))
	default:
		w.warn(o.above, "section %q overlaps section %q: %d seats hide others on the map. This one has the same position as %s", above, below, o.seats, w.name(o.below))
	}
}

// farSeats warns of seats far from both neighbours, as caused by a wrong digit.
func (w *warner) farSeats(i, j int, seats []chart.Seat) {
	if len(seats) < 3 || seats[0].X == nil {
		return
	}
	gaps := make([]float64, len(seats)+1) // the distance before each seat, and after the last
	gaps[0], gaps[len(seats)] = math.Inf(1), math.Inf(1)
	for k := 1; k < len(seats); k++ {
		gaps[k] = math.Hypot(*seats[k].X-*seats[k-1].X, *seats[k].Y-*seats[k-1].Y)
	}
	usual := slices.Clone(gaps[1:len(seats)])
	slices.Sort(usual)
	far := 20 * usual[len(usual)/4] // the lower quartile, because one stray makes two wide gaps
	for k := range seats {
		if far > 0 && min(gaps[k], gaps[k+1]) > far {
			w.warn(chart.Place{Kind: chart.ASeat, I: i, J: j, K: k}, "is far from the other seats of its row, at %v, %v", *seats[k].X, *seats[k].Y)
		}
	}
}

type sameText map[string]int

// addText records a text's index, or returns that of an earlier text that looks the same.
func (t sameText) addText(text string, at int) (first int, again bool) {
	text = chart.Look(text)
	first, again = t[text]
	if !again {
		t[text] = at
	}
	return first, again
}
