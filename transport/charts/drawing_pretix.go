package charts

import (
	"cmp"
	"math"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/internal/jsonread"
)

// A pretixShape is a drawing in a pretix plan, which pretix calls an "area" (src/pretix/static/seating/seating-plan.schema.json
// in pretix/pretix). Its position is the top left corner of a rectangle, the centre of a circle or an ellipse, and the origin of
// a polygon's points and of its text. It rotates about that position.
type pretixShape struct {
	drawingSource

	shape, fill, stroke string
	position            chart.Point
	rotation            float64
	width, height       float64 // of a rectangle
	radius              float64 // of a circle
	radii               chart.Point
	points              []chart.Point
	text, textColour    string
	textAt              chart.Point
	textSize            float64
}

func nestedField(name string, fields ...jsonread.Field[pretixShape]) jsonread.Field[pretixShape] {
	return jsonread.May(name, func(r *jsonread.Reader, a *pretixShape) { jsonread.Object(r, fields, a) })
}

var pretixShapeFields = []jsonread.Field[pretixShape]{
	textField("shape", func(a *pretixShape) *string { return &a.shape }),
	textField("color", func(a *pretixShape) *string { return &a.fill }),
	textField("border_color", func(a *pretixShape) *string { return &a.stroke }),
	pointField("position", func(a *pretixShape) *chart.Point { return &a.position }),
	numberField("rotation", func(a *pretixShape) *float64 { return &a.rotation }),
	nestedField("rectangle", numberField("width", func(a *pretixShape) *float64 { return &a.width }), numberField("height", func(a *pretixShape) *float64 { return &a.height })),
	nestedField("circle", numberField("radius", func(a *pretixShape) *float64 { return &a.radius })),
	nestedField("ellipse", pointField("radius", func(a *pretixShape) *chart.Point { return &a.radii })),
	nestedField("polygon", jsonread.May("points", func(r *jsonread.Reader, a *pretixShape) { a.points = readPoints(r) })),
	nestedField("text",
		textField("text", func(a *pretixShape) *string { return &a.text }),
		textField("color", func(a *pretixShape) *string { return &a.textColour }),
		numberField("size", func(a *pretixShape) *float64 { return &a.textSize }),
		pointField("position", func(a *pretixShape) *chart.Point { return &a.textAt }),
	),
}

type pretixShapes struct{ drawnList[*pretixShape] }

func readPretixShapes(r *jsonread.Reader) pretixShapes {
	return pretixShapes{readDrawnList(r, func(r *jsonread.Reader) *pretixShape {
		a := new(pretixShape)

		a.drawingSource = readAside(r, pretixShapeFields, a)
		return a
	})}
}

// Labelled returns the positions of the texts that match, even of shapes that cannot be drawn. It ignores rotation on purpose:
// stored charts have focal points that were computed this way, and the same plan must give the same hash again.
func (l pretixShapes) Labelled(f drawingFrame, match func(text string) bool) (points []chart.Point) {
	for _, a := range l.items {
		p := f.transform(chart.Point{X: a.position.X + a.textAt.X, Y: a.position.Y + a.textAt.Y})
		inRange := math.Abs(p.X) <= chart.MaxCoordinate && math.Abs(p.Y) <= chart.MaxCoordinate
		if a.text != "" && match(a.text) && inRange {
			points = append(points, chart.Point{X: chart.Round(p.X), Y: chart.Round(p.Y)})
		}
	}
	return points
}

// Areas adds the shapes of a zone.
func (c *canvas) Areas(l pretixShapes, f drawingFrame, isStage func(text string) bool, rows *drawnRows) {
	drawEach(c, l.drawnList, func(a *pretixShape) { c.area(a, f, isStage, rows) })
}

// area adds one shape and its text. If the shape is a table, area also marks its row.
func (c *canvas) area(source *pretixShape, frame drawingFrame, isStage func(string) bool, rows *drawnRows) {
	const defaultSize = 16 // by the schema
	pivot := frame.transform(source.position)
	label := caption(source.text, rotated(pivot, source.textAt, source.rotation), cmp.Or(source.textSize, defaultSize), source.rotation)
	label.TextColor = c.paint(source.path, source.textColour).hex

	item := canvasItem{layer: sceneryLayer, path: source.path}
	switch source.shape {
	case "rectangle":
		centre := rotated(pivot, chart.Point{X: source.width / 2, Y: source.height / 2}, source.rotation)
		item.Drawing = boxed(chart.DrawRect, centre, math.Abs(source.width), math.Abs(source.height), source.rotation)
	case "circle":
		item.Drawing = boxed(chart.DrawEllipse, pivot, 2*source.radius, 2*source.radius, source.rotation)
	case "ellipse":
		item.Drawing = boxed(chart.DrawEllipse, pivot, 2*source.radii.X, 2*source.radii.Y, source.rotation)
	case "polygon":
		item.Kind = chart.DrawPolygon
		for _, p := range source.points {
			item.Points = append(item.Points, rotated(pivot, p, source.rotation))
		}
		if len(item.Points) == 2 { // a polygon with two points is a line
			source.fill = "none"
		}
	case "text", "":
		c.shape(item, paint{}, paint{}, label)
		return
	default:
		c.lose("type", source.path, "is not drawn: Usher does not know the shape %.40q", source.shape)
		return
	}

	if isStage(source.text) {
		item.Role = chart.RoleStage
	} else if owner, row := rows.around(&item.Drawing); row != nil {
		item.Role = chart.RoleTable
		item.owner = owner
		row.Kind = chart.RowTable
		if source.text == row.Name { // the seat map already labels a table with its row's name
			label.Text = ""
		}
	}
	c.shape(item, c.paint(source.path, source.fill), c.paint(source.path, source.stroke), label)
}

// drawnRows finds the rows of a chart that stand around a shape. pretix has no tables: people draw a shape, and the chairs as a row.
type drawnRows struct {
	chart *chart.Chart
	at    map[[2]int]drawingOwner // by the grid cell of the row's middle
}

const (
	maxChairs  = 60
	chairReach = 30 // from the edge of a table to the middle of a chair. pretix draws seats with a radius of 10
)

func gridCell(p chart.Point) [2]int {
	return [2]int{int(math.Floor(p.X / chairReach)), int(math.Floor(p.Y / chairReach))}
}

// newDrawnRows indexes a chart, which must have all its seats.
func newDrawnRows(c *chart.Chart) *drawnRows {
	rows := &drawnRows{c, map[[2]int]drawingOwner{}}
	for i := range c.Sections {
		for j, row := range c.Sections[i].Rows {
			if n := len(row.Seats); n >= 2 && n <= maxChairs && row.Seats[0].X != nil {
				rows.at[gridCell(boundsOf(positions(row.Seats)).centre())] = drawingOwner{Section: i, Row: j}
			}
		}
	}
	return rows
}

// around returns the row whose seats stand around a rect or an ellipse, or nil.
func (r *drawnRows) around(d *chart.Drawing) (drawingOwner, *chart.Row) {
	if d.X == nil {
		return drawingOwner{}, nil
	}
	middle := gridCell(chart.Point{X: *d.X, Y: *d.Y})
	for k := range 9 {
		if o, found := r.at[[2]int{middle[0] + k%3 - 1, middle[1] + k/3 - 1}]; found {
			if row := &r.chart.Sections[o.Section].Rows[o.Row]; surround(positions(row.Seats), d) {
				return o, row
			}
		}
	}
	return drawingOwner{}, nil
}

// surround reports whether all seats are at the edge of a shape, and some face each other across it.
func surround(seats []chart.Point, d *chart.Drawing) bool {
	const overlap = 5 // a seat that is further inside stands on the shape
	var left, right, above, below bool
	for _, seat := range seats {
		p := rotated(chart.Point{}, minus(seat, chart.Point{X: *d.X, Y: *d.Y}), -d.Rotation)
		// The coordinates x and y are ±1 at the edges.
		x := p.X / (d.Width / 2)
		y := p.Y / (d.Height / 2)

		gap := max(math.Abs(p.X)-d.Width/2, math.Abs(p.Y)-d.Height/2)
		if d.Kind == chart.DrawEllipse {
			gap = length(p) * (1 - 1/math.Hypot(x, y))
		}
		if !(-overlap <= gap && gap <= chairReach) { // also if it is NaN
			return false
		}

		if math.Abs(x) > math.Abs(y) {
			left = left || x < 0
			right = right || x > 0
		} else {
			above = above || y < 0
			below = below || y > 0
		}
	}
	faceSideways := left && right
	faceUpAndDown := above && below
	return faceSideways || faceUpAndDown
}
