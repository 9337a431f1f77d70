package chart

import (
	"slices"
	"strings"

	"github.com/usherhq/usher/internal/jsonread"
)

// Decode parses Usher's JSON format, and returns a well-formed chart without validating it. Otherwise it returns a *BadChart with
// the structural errors (unknown, duplicate or missing fields, and wrong types) and whatever Validate finds in the rest. Invalid
// JSON or trailing data is one problem, with its line and column. Decode does not retain data.
func Decode(data []byte) (*Chart, error) {
	const lenient = false
	r, malformed := jsonread.New(data, lenient)
	if malformed != nil {
		return nil, bad([]Problem{Problem(*malformed)})
	}
	c := new(Chart)
	jsonread.Object(r, chartFields, c)
	c.Views = r.Texts()

	// A stopped reader has read only the beginning of the chart, which is not validated.
	structural := problemsOf(r.Problems())
	if r.Stopped() {
		return nil, bad(structural)
	}
	if len(structural) > 0 {
		return nil, bad(append(structural, c.ValidateBeyond(structural, Place.String)...))
	}
	return c, nil
}

// Categories, sections and areas are optional: a hall may have no standing room, and a festival field no seats.
var (
	chartFields = []jsonread.Field[Chart]{
		jsonread.May("name", func(r *jsonread.Reader, c *Chart) { c.Name = r.Text() }),
		jsonread.May("categories", func(r *jsonread.Reader, c *Chart) { c.Categories = jsonread.List(r, readCategory) }),
		jsonread.May("sections", func(r *jsonread.Reader, c *Chart) { c.Sections = jsonread.List(r, readSection) }),
		jsonread.May("areas", func(r *jsonread.Reader, c *Chart) { c.Areas = jsonread.List(r, readArea) }),
		jsonread.May("focal_points", func(r *jsonread.Reader, c *Chart) { c.FocalPoints = jsonread.List(r, readPoint) }),
		jsonread.May("drawings", func(r *jsonread.Reader, c *Chart) { c.Drawings = jsonread.List(r, readDrawing) }),
	}
	categoryFields = []jsonread.Field[Category]{
		jsonread.Need("name", func(r *jsonread.Reader, c *Category) { c.Name = r.Text() }),
		jsonread.May("display_name", func(r *jsonread.Reader, c *Category) { c.DisplayName = r.Text() }),
		jsonread.May("color", func(r *jsonread.Reader, c *Category) { c.Color = hexColor(r.Text()) }),
	}
	sectionFields = []jsonread.Field[Section]{
		jsonread.Need("name", func(r *jsonread.Reader, s *Section) { s.Name = r.Name() }),
		jsonread.May("display_name", func(r *jsonread.Reader, s *Section) { s.DisplayName = r.Name() }),
		jsonread.May("unnamed", func(r *jsonread.Reader, s *Section) { s.Unnamed = r.Bool() }),
		jsonread.May("floor", func(r *jsonread.Reader, s *Section) { s.Floor = r.Name() }),
		jsonread.May("view", func(r *jsonread.Reader, s *Section) { s.View = View(r.Numbered()) }),
		jsonread.May("x", func(r *jsonread.Reader, s *Section) { s.X = r.Number() }),
		jsonread.May("y", func(r *jsonread.Reader, s *Section) { s.Y = r.Number() }),
		jsonread.Need("rows", func(r *jsonread.Reader, s *Section) { s.Rows = jsonread.List(r, readRow) }),
	}
	rowFields = []jsonread.Field[Row]{
		jsonread.Need("name", func(r *jsonread.Reader, w *Row) { w.Name = r.Name() }),
		jsonread.May("kind", func(r *jsonread.Reader, w *Row) { w.Kind = readRowKind(r) }),
		jsonread.May("whole", func(r *jsonread.Reader, w *Row) { w.Whole = r.Bool() }),
		jsonread.May("view", func(r *jsonread.Reader, w *Row) { w.View = View(r.Numbered()) }),
		jsonread.Need("seats", func(r *jsonread.Reader, w *Row) { w.Seats = jsonread.List(r, readSeat) }),
	}
	seatFields = []jsonread.Field[Seat]{
		jsonread.Need("seat_id", func(r *jsonread.Reader, s *Seat) { s.SeatID = r.Text() }),
		jsonread.Need("number", func(r *jsonread.Reader, s *Seat) { s.Number = r.Name() }),
		jsonread.Need("category", func(r *jsonread.Reader, s *Seat) { s.Category = r.Shared() }),
		jsonread.May("x", func(r *jsonread.Reader, s *Seat) { s.X = r.Number() }),
		jsonread.May("y", func(r *jsonread.Reader, s *Seat) { s.Y = r.Number() }),
		jsonread.May("accessible", func(r *jsonread.Reader, s *Seat) { s.Accessible = r.Bool() }),
		jsonread.May("companion", func(r *jsonread.Reader, s *Seat) { s.Companion = r.Bool() }),
		jsonread.May("restricted_view", func(r *jsonread.Reader, s *Seat) { s.RestrictedView = r.Bool() }),
		jsonread.May("view", func(r *jsonread.Reader, s *Seat) { s.View = View(r.Numbered()) }),
	}
	areaFields = []jsonread.Field[Area]{
		jsonread.Need("area_id", func(r *jsonread.Reader, a *Area) { a.AreaID = r.Text() }),
		jsonread.Need("name", func(r *jsonread.Reader, a *Area) { a.Name = r.Text() }),
		jsonread.Need("capacity", func(r *jsonread.Reader, a *Area) { a.Capacity = r.Whole() }),
		jsonread.Need("category", func(r *jsonread.Reader, a *Area) { a.Category = r.Text() }),
		jsonread.May("units", func(r *jsonread.Reader, a *Area) { a.Units = jsonread.List(r, readUnit) }),
		jsonread.May("floor", func(r *jsonread.Reader, a *Area) { a.Floor = r.Name() }),
		jsonread.May("x", func(r *jsonread.Reader, a *Area) { a.X = r.Number() }),
		jsonread.May("y", func(r *jsonread.Reader, a *Area) { a.Y = r.Number() }),
	}
	pointFields = []jsonread.Field[Point]{
		jsonread.Need("x", func(r *jsonread.Reader, p *Point) { p.X = orZero(r.Number()) }),
		jsonread.Need("y", func(r *jsonread.Reader, p *Point) { p.Y = orZero(r.Number()) }),
	}
)

func readCategory(r *jsonread.Reader, c *Category) { jsonread.Object(r, categoryFields, c) }
func readSection(r *jsonread.Reader, s *Section)   { jsonread.Object(r, sectionFields, s) }
func readRow(r *jsonread.Reader, w *Row)           { jsonread.Object(r, rowFields, w) }
func readSeat(r *jsonread.Reader, s *Seat)         { jsonread.Object(r, seatFields, s) }
func readArea(r *jsonread.Reader, a *Area)         { jsonread.Object(r, areaFields, a) }
func readUnit(r *jsonread.Reader, name *string)    { *name = r.Name() }
func readPoint(r *jsonread.Reader, p *Point)       { jsonread.Object(r, pointFields, p) }

func readRowKind(r *jsonread.Reader) RowKind {
	name := r.Shared()
	i := slices.Index(rowKinds, name)
	if i < 0 {
		r.Note(quoteShort(name) + " is not a kind of row: use table, booth or box, or omit it")
		return RowOrdinary
	}
	return RowKind(i)
}

func orZero(v *float64) float64 {
	if v == nil {
		return 0
	}
	return *v
}

func problemsOf(noted []jsonread.Problem) []Problem {
	problems := make([]Problem, len(noted))
	for i, p := range noted {
		problems[i] = Problem(p)
	}
	return problems
}

// ValidateBeyond validates a chart whose parsing has found the problems in structural. It omits problems at or inside their
// locations, and those that merely follow from them. name must describe locations as structural does.
func (c *Chart) ValidateBeyond(structural []Problem, name func(Place) string) []Problem {
	reported := map[string]bool{}
	categoriesRead := true
	for _, p := range structural {
		reported[p.Where] = true
		categoriesRead = categoriesRead && !strings.HasPrefix(p.Where, "categories")
	}
	if reported["chart"] { // every other location is inside it
		return nil
	}

	// A problem of the whole chart, such as having no seats, may follow from any structural problem.
	wholeChart := name(Place{})
	return slices.DeleteFunc(c.check(name, categoriesRead), func(p Problem) bool {
		mayBeConsequence := len(structural) > 0 && p.Where == wholeChart
		return mayBeConsequence || inside(p.Where, reported)
	})
}

func inside(path string, named map[string]bool) bool {
	for path != "" {
		if named[path] {
			return true
		}
		path = path[:max(0, strings.LastIndexAny(path, ".["))]
	}
	return false
}
