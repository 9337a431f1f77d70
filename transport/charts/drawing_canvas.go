package charts

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/internal/jsonread"
)

// A canvas collects the drawings of one document. A drawing never makes an import fail, because the seats can be sold without it.
// The zero value is empty.
type canvas struct {
	items []canvasItem
	size  chart.DrawingsSize
	lost  []drawingLoss
}

// A drawingFrame is the floor of a part of the document, and the offset of its coordinates in the chart.
type drawingFrame struct {
	Floor string
	X, Y  float64
}

func (f drawingFrame) transform(p chart.Point) chart.Point {
	return chart.Point{X: p.X + f.X, Y: p.Y + f.Y}
}

// A drawingOwner identifies a section, row or standing area by its indexes, because names and ids may change while the chart is built.
type drawingOwner struct{ Section, Row, Area int }

// Drawings are painted by layer, and within a layer in the order in which they were added.
type layer uint8

const (
	backdropLayer layer = iota
	sceneryLayer
	outlinesLayer
	furnitureLayer
	signsLayer
)

type canvasItem struct {
	chart.Drawing
	layer layer
	owner drawingOwner
	path  string
}

type drawingLoss struct {
	reason string
	first  chart.Problem
	times  int
}

func (c *canvas) lose(reason, path, format string, args ...any) {
	i := slices.IndexFunc(c.lost, func(l drawingLoss) bool { return l.reason == reason })
	if i < 0 {
		i = len(c.lost)
		c.lost = append(c.lost, drawingLoss{reason: reason, first: chart.Problem{Where: path, Problem: fmt.Sprintf(format, args...)}})
	}
	c.lost[i].times++
}

func (c *canvas) add(it canvasItem) {
	if err := it.Check(); err != nil {
		c.lose("invalid", it.path, "is not drawn: %v", err)
	} else if err := c.size.Add(&it.Drawing); err != nil {
		c.lose("limit", it.path, "is not drawn, because it %v", err)
	} else {
		c.items = append(c.items, it)
	}
}

// Finish gives the chart its drawings once its names and ids are final, and returns a warning for each kind of loss.
func (c *canvas) Finish(to *chart.Chart) (warnings []chart.Problem) {
	floors := map[string]bool{"": true}
	for _, floor := range to.Floors() {
		floors[floor] = true
	}
	slices.SortStableFunc(c.items, func(a, b canvasItem) int { return cmp.Compare(a.layer, b.layer) })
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

// A drawingSource is an object's path in its document, and the first problem in reading it.
type drawingSource struct {
	path string
	flaw *jsonread.Problem
}

func (s drawingSource) from() drawingSource { return s }

// readAside reads the next value without moving the reader or making the document invalid.
func readAside[T any](r *jsonread.Reader, fields []jsonread.Field[T], into *T) drawingSource {
	s := drawingSource{path: r.Where()}
	if problems := r.Aside(func() { jsonread.Object(r, fields, into) }); len(problems) > 0 {
		s.flaw = &problems[0]
	}
	return s
}

type drawnList[T any] struct {
	items  []T
	excess int // how many more there are than a chart can have
	drawingSource
}

// readDrawnList consumes the next value. A malformed list does not reject the document. readElement must not advance the reader.
func readDrawnList[T any](r *jsonread.Reader, readElement func(*jsonread.Reader) T) drawnList[T] {
	l := drawnList[T]{path: r.Where()}
	problems := r.Aside(func() {
		jsonread.List(r, func(r *jsonread.Reader, _ *struct{}) {
			// Count reports a problem once the document has too many drawings. Aside catches that problem, so that the element
			// only counts as excess.
			if over := r.Aside(func() { r.Count("drawings", chart.MaxDrawings) }); len(over) > 0 {
				l.excess++
			} else {
				l.items = append(l.items, readElement(r))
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

func drawEach[T interface{ from() drawingSource }](c *canvas, l drawnList[T], draw func(T)) {
	for _, o := range l.items {
		if c.readable(o.from()) {
			draw(o)
		}
	}
	c.readable(l.drawingSource) // notes a problem with the list itself
	for range l.excess {
		c.lose("limit", l.path, "has an element that is not drawn: a chart may have %d drawings", chart.MaxDrawings)
	}
}

func (c *canvas) readable(s drawingSource) bool {
	if s.flaw != nil {
		c.lose("unreadable", s.flaw.Where, "%s, so it is not drawn", s.flaw.Problem)
	}
	return s.flaw == nil
}

func numberField[T any](name string, target func(*T) *float64) jsonread.Field[T] {
	return jsonread.May(name, func(r *jsonread.Reader, into *T) {
		if v := r.Number(); v != nil {
			*target(into) = *v
		}
	})
}

func textField[T any](name string, target func(*T) *string) jsonread.Field[T] {
	return jsonread.May(name, func(r *jsonread.Reader, into *T) { *target(into) = oneLine(r.Name()) })
}

func pointField[T any](name string, target func(*T) *chart.Point) jsonread.Field[T] {
	return jsonread.May(name, func(r *jsonread.Reader, into *T) { jsonread.Object(r, pointFields, target(into)) })
}

var pointFields = []jsonread.Field[chart.Point]{
	numberField("x", func(p *chart.Point) *float64 { return &p.X }),
	numberField("y", func(p *chart.Point) *float64 { return &p.Y }),
}

func readPoints(r *jsonread.Reader) []chart.Point {
	return jsonread.List(r, func(r *jsonread.Reader, p *chart.Point) {
		r.Count("points in its drawings", chart.MaxPoints)
		jsonread.Object(r, pointFields, p)
	})
}
