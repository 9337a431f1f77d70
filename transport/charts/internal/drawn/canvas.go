// Package drawn converts what seats.io and pretix draw besides seats to a chart's drawings.
//
// A drawing never makes an import fail, because the seats can be sold without it. One that cannot be kept is left out,
// with a warning. An importer reads objects (seatsio.go, pretix.go), puts them on a Canvas, and calls Finish once the
// chart has its final names and ids.
package drawn

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/chart/jsonread"
)

// A Canvas collects the drawings of one document. The zero value is empty.
type Canvas struct {
	items []item
	size  chart.DrawingsSize
	lost  []loss
}

// A Frame is where a part of the document lies in the chart: its floor, and the offset of its coordinates.
type Frame struct {
	Floor string
	X, Y  float64
}

func (f Frame) place(p chart.Point) chart.Point { return chart.Point{X: p.X + f.X, Y: p.Y + f.Y} }

// An Owner is the section, row or standing area that a drawing belongs to, by its indexes in the chart. Names and ids
// may still change while the chart is built.
type Owner struct{ Section, Row, Area int }

// Drawings are painted by layer, and within a layer in the order in which they were added.
type layer uint8

const (
	backdrop layer = iota
	scenery
	outlines
	furniture
	signs
)

type item struct {
	chart.Drawing
	layer layer
	owner Owner
	path  string
}

// A loss counts what was left out for one reason. Its warning is that of the first.
type loss struct {
	reason string
	first  chart.Problem
	times  int
}

func (c *Canvas) lose(reason, path, format string, args ...any) {
	i := slices.IndexFunc(c.lost, func(l loss) bool { return l.reason == reason })
	if i < 0 {
		i = len(c.lost)
		c.lost = append(c.lost, loss{reason: reason, first: chart.Problem{Where: path, Problem: fmt.Sprintf(format, args...)}})
	}
	c.lost[i].times++
}

// add adds a drawing, unless it is invalid or the chart has too many.
func (c *Canvas) add(it item) {
	if err := it.Check(); err != nil {
		c.lose("invalid", it.path, "is not drawn: %v", err)
	} else if err := c.size.Add(&it.Drawing); err != nil {
		c.lose("limit", it.path, "is not drawn, because it %v", err)
	} else {
		c.items = append(c.items, it)
	}
}

// Finish gives the chart its drawings, and returns a warning for each kind of loss.
func (c *Canvas) Finish(to *chart.Chart) (warnings []chart.Problem) {
	floors := map[string]bool{"": true}
	for _, floor := range to.Floors() {
		floors[floor] = true
	}
	slices.SortStableFunc(c.items, func(a, b item) int { return cmp.Compare(a.layer, b.layer) })
	for _, it := range c.items {
		switch it.Role {
		case chart.RoleTable:
			it.Row = to.Sections[it.owner.Section].Rows[it.owner.Row].Name
			fallthrough
		case chart.RoleSection:
			it.Section = to.Sections[it.owner.Section].Name
		case chart.RoleArea:
			it.AreaID = to.Areas[it.owner.Area].AreaID
		}
		if !floors[it.Floor] {
			c.lose("floor", it.path, "is not drawn: floor %q has no seats and no standing areas", it.Floor)
			continue
		}
		to.Drawings = append(to.Drawings, it.Drawing)
	}
	for _, l := range c.lost {
		if l.times > 1 {
			l.first.Problem += fmt.Sprintf(" (%d times in all)", l.times)
		}
		warnings = append(warnings, l.first)
	}
	return warnings
}

// A source is where an object is in its document, and the first problem that reading it had.
type source struct {
	path string
	flaw *jsonread.Problem
}

func (s source) from() source { return s }

// readAside reads the next value into an object, without moving the reader or making the document invalid.
func readAside[T any](r *jsonread.Reader, fields []jsonread.Field[T], into *T) source {
	s := source{path: r.Where()}
	if problems := r.Aside(func() { jsonread.Object(r, fields, into) }); len(problems) > 0 {
		s.flaw = &problems[0]
	}
	return s
}

// A List is a document's list of objects that are only drawn.
type List[T any] struct {
	items  []T
	excess int // how many more there are than a chart can have
	source
}

// readList reads the next value as a List. one must read an element aside.
func readList[T any](r *jsonread.Reader, one func(*jsonread.Reader) T) List[T] {
	l := List[T]{source: source{path: r.Where()}}
	problems := r.Aside(func() {
		jsonread.List(r, func(r *jsonread.Reader, _ *struct{}) {
			if over := r.Aside(func() { r.Count("drawings", chart.MaxDrawings) }); len(over) > 0 {
				l.excess++
			} else {
				l.items = append(l.items, one(r))
			}
			r.Skip()
		})
	})
	if len(problems) > 0 {
		l.flaw = &problems[0]
	}
	r.Skip()
	return l
}

// each calls draw for the objects of a list that could be read, and notes the loss of the others.
func each[T interface{ from() source }](c *Canvas, l List[T], draw func(T)) {
	for _, o := range l.items {
		if c.readable(o.from()) {
			draw(o)
		}
	}
	c.readable(l.source)
	for range l.excess {
		c.lose("limit", l.path, "has an element that is not drawn: a chart may have %d drawings", chart.MaxDrawings)
	}
}

// readable reports whether an object was read without problems. If not, it notes the loss.
func (c *Canvas) readable(s source) bool {
	if s.flaw != nil {
		c.lose("unreadable", s.flaw.Where, "%s, so it is not drawn", s.flaw.Problem)
	}
	return s.flaw == nil
}

// number, text and point return a field that is read into what of points to.
func number[T any](name string, of func(*T) *float64) jsonread.Field[T] {
	return jsonread.May(name, func(r *jsonread.Reader, into *T) {
		if v := r.Number(); v != nil {
			*of(into) = *v
		}
	})
}

func text[T any](name string, of func(*T) *string) jsonread.Field[T] {
	return jsonread.May(name, func(r *jsonread.Reader, into *T) { *of(into) = oneLine(r.Name()) })
}

func point[T any](name string, of func(*T) *chart.Point) jsonread.Field[T] {
	return jsonread.May(name, func(r *jsonread.Reader, into *T) { jsonread.Object(r, pointFields, of(into)) })
}

var pointFields = []jsonread.Field[chart.Point]{
	number("x", func(p *chart.Point) *float64 { return &p.X }),
	number("y", func(p *chart.Point) *float64 { return &p.Y }),
}

func readPoints(r *jsonread.Reader) []chart.Point {
	return jsonread.List(r, func(r *jsonread.Reader, p *chart.Point) {
		r.Count("points in its drawings", chart.MaxPoints)
		jsonread.Object(r, pointFields, p)
	})
}
