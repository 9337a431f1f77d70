package charts

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/internal/jsonread"
)

// The drawing_*.go files convert what seats.io and pretix draw besides seats to a chart's drawings. An importer reads shapes, puts
// them on a canvas, and calls Finish once the chart has its final names and ids.
//
// A drawing never makes an import fail, because the seats can be sold without it. One that cannot be kept is left out, with a warning.
//
// A drawing is a shape, text or picture on the seat map. A path, such as zones[0].areas[2], locates an object in the JSON document.

// A canvas collects the drawings of one document. The zero value is empty.
type canvas struct {
	items []canvasItem
	size  chart.DrawingsSize
	lost  []drawingLoss
}

// A drawingFrame says where a floor, zone or section of the document lies in the chart: its floor, and the offset of its coordinates.
type drawingFrame struct {
	Floor string
	X, Y  float64
}

func (f drawingFrame) transform(p chart.Point) chart.Point {
	return chart.Point{X: p.X + f.X, Y: p.Y + f.Y}
}

// A drawingOwner is the section, row or standing area that a drawing belongs to, by its indexes in the chart. Names and ids
// may still change while the chart is built.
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

// A canvasItem is a drawing with its layer, its owner, and its path in the document.
type canvasItem struct {
	chart.Drawing
	layer layer
	owner drawingOwner
	path  string
}

// A drawingLoss counts the drawings that were left out for one reason, and keeps the warning about the first of them.
type drawingLoss struct {
	reason string
	first  chart.Problem
	times  int
}

// lose counts a drawing that is left out for a reason. Only the first loss for each reason keeps its path and message.
func (c *canvas) lose(reason, path, format string, args ...any) {
	i := slices.IndexFunc(c.lost, func(l drawingLoss) bool { return l.reason == reason })
	if i < 0 {
		i = len(c.lost)
		c.lost = append(c.lost, drawingLoss{reason: reason, first: chart.Problem{Where: path, Problem: fmt.Sprintf(format, args...)}})
	}
	c.lost[i].times++
}

// add adds a drawing, unless it is invalid or the chart has too many.
func (c *canvas) add(it canvasItem) {
	if err := it.Check(); err != nil {
		c.lose("invalid", it.path, "is not drawn: %v", err)
	} else if err := c.size.Add(&it.Drawing); err != nil {
		c.lose("limit", it.path, "is not drawn, because it %v", err)
	} else {
		c.items = append(c.items, it)
	}
}

// Finish gives the chart its drawings, and returns a warning for each kind of loss.
func (c *canvas) Finish(to *chart.Chart) (warnings []chart.Problem) {
	floors := map[string]bool{"": true}
	for _, floor := range to.Floors() {
		floors[floor] = true
	}
	slices.SortStableFunc(c.items, func(a, b canvasItem) int { return cmp.Compare(a.layer, b.layer) })
	for _, it := range c.items {
		// Name the owner, now that names are final. A table belongs to a row, and so to a section too.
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

// A drawingSource is where an object is in its document, and the first problem that reading it had.
type drawingSource struct {
	path string
	flaw *jsonread.Problem
}

func (s drawingSource) from() drawingSource { return s }

// readAside reads the next value into an object, without moving the reader or making the document invalid. It uses Reader.Aside, which
// runs a function, puts the reader back where it was, and returns the function's problems instead of rejecting the document.
func readAside[T any](r *jsonread.Reader, fields []jsonread.Field[T], into *T) drawingSource {
	s := drawingSource{path: r.Where()}
	if problems := r.Aside(func() { jsonread.Object(r, fields, into) }); len(problems) > 0 {
		s.flaw = &problems[0]
	}
	return s
}

// A drawnList is a document's list of objects that are only drawn.
type drawnList[T any] struct {
	items  []T
	excess int // how many more there are than a chart can have
	drawingSource
}

// readDrawnList reads the next value as a drawnList. It reads the list inside Reader.Aside, so that a malformed list does not reject
// the document, and then steps past the list with Skip. readElement must not advance the reader, and so should use readAside.
func readDrawnList[T any](r *jsonread.Reader, readElement func(*jsonread.Reader) T) drawnList[T] {
	l := drawnList[T]{path: r.Where()}
	problems := r.Aside(func() {
		jsonread.List(r, func(r *jsonread.Reader, _ *struct{}) {
			// Count adds this element to the document's number of drawings, and reports a problem if that number exceeds the limit.
			// The inner Aside catches that problem, so that the element is only counted as excess. Neither branch moves the reader, so
			// Skip then steps past the element.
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

// drawEach calls draw for the objects of a list that could be read, and notes the loss of the others.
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

// readable reports whether an object was read without problems. If not, it notes the loss.
func (c *canvas) readable(s drawingSource) bool {
	if s.flaw != nil {
		c.lose("unreadable", s.flaw.Where, "%s, so it is not drawn", s.flaw.Problem)
	}
	return s.flaw == nil
}

// numberField, textField and pointField return an optional JSON field, whose value is stored where target points.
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
