package chart

import "github.com/usherhq/usher/internal/jsonread"

// A failure of LongColor is ignored here, because it leaves the invalid colour for validation to report.
var drawingFields = []jsonread.Field[Drawing]{
	jsonread.Need("kind", func(r *jsonread.Reader, d *Drawing) { d.Kind = DrawingKind(r.Shared()) }),
	jsonread.May("role", func(r *jsonread.Reader, d *Drawing) { d.Role = Role(r.Text()) }),
	jsonread.May("floor", func(r *jsonread.Reader, d *Drawing) { d.Floor = r.Name() }),
	jsonread.May("section", func(r *jsonread.Reader, d *Drawing) { d.Section = r.Name() }),
	jsonread.May("row", func(r *jsonread.Reader, d *Drawing) { d.Row = r.Name() }),
	jsonread.May("area_id", func(r *jsonread.Reader, d *Drawing) { d.AreaID = r.Text() }),
	jsonread.May("x", func(r *jsonread.Reader, d *Drawing) { d.X = r.Number() }),
	jsonread.May("y", func(r *jsonread.Reader, d *Drawing) { d.Y = r.Number() }),
	jsonread.May("width", func(r *jsonread.Reader, d *Drawing) { d.Width = orZero(r.Number()) }),
	jsonread.May("height", func(r *jsonread.Reader, d *Drawing) { d.Height = orZero(r.Number()) }),
	jsonread.May("rotation", func(r *jsonread.Reader, d *Drawing) { d.Rotation = orZero(r.Number()) }),
	jsonread.May("corner_radius", func(r *jsonread.Reader, d *Drawing) { d.CornerRadius = orZero(r.Number()) }),
	jsonread.May("points", func(r *jsonread.Reader, d *Drawing) { d.Points = jsonread.List(r, readCorner) }),
	jsonread.May("fill", func(r *jsonread.Reader, d *Drawing) { d.Fill, _ = LongColor(r.Text()) }),
	jsonread.May("stroke", func(r *jsonread.Reader, d *Drawing) { d.Stroke, _ = LongColor(r.Text()) }),
	jsonread.May("stroke_width", func(r *jsonread.Reader, d *Drawing) { d.StrokeWidth = orZero(r.Number()) }),
	jsonread.May("opacity", func(r *jsonread.Reader, d *Drawing) { d.Opacity = r.Number() }),
	jsonread.May("text", func(r *jsonread.Reader, d *Drawing) { d.Text = r.Name() }),
	jsonread.May("text_size", func(r *jsonread.Reader, d *Drawing) { d.TextSize = orZero(r.Number()) }),
	jsonread.May("text_color", func(r *jsonread.Reader, d *Drawing) { d.TextColor, _ = LongColor(r.Text()) }),
	jsonread.May("icon", func(r *jsonread.Reader, d *Drawing) { d.Icon = r.Text() }),
	jsonread.May("url", func(r *jsonread.Reader, d *Drawing) { d.URL = r.Text() }),
}

func readDrawing(r *jsonread.Reader, d *Drawing) {
	r.Count("drawings", MaxDrawings)
	jsonread.Object(r, drawingFields, d)
}

func readCorner(r *jsonread.Reader, p *Point) {
	r.Count("points in its drawings", MaxPoints)
	readPoint(r, p)
}

// MarshalJSON returns the drawing exactly as Chart.Encode writes it.
func (d Drawing) MarshalJSON() ([]byte, error) {
	e := encoder("{")
	e.drawing(&d)
	e.close('}')
	return e, nil
}

func (e *encoder) drawing(d *Drawing) {
	e.text("kind", string(d.Kind))
	e.optional("role", string(d.Role))
	e.optional("floor", d.Floor)
	e.optional("section", d.Section)
	e.optional("row", d.Row)
	e.optional("area_id", d.AreaID)
	e.coordinate("x", d.X)
	e.coordinate("y", d.Y)
	e.nonZero("width", d.Width)
	e.nonZero("height", d.Height)
	e.nonZero("rotation", d.Rotation)
	e.nonZero("corner_radius", d.CornerRadius)
	e.points("points", d.Points)
	e.optional("fill", d.Fill)
	e.optional("stroke", d.Stroke)
	e.nonZero("stroke_width", d.StrokeWidth)
	if d.Opacity != nil && Round(*d.Opacity) != 1 {
		e.coordinate("opacity", d.Opacity)
	}
	e.optional("text", d.Text)
	e.nonZero("text_size", d.TextSize)
	e.optional("text_color", d.TextColor)
	e.optional("icon", d.Icon)
	e.optional("url", d.URL)
}

func (e *encoder) nonZero(key string, v float64) {
	if Round(v) != 0 {
		e.coordinate(key, &v)
	}
}
