package charts

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/internal/jsonread"
)

// A seatsioShape is the appearance of any object in a seats.io chart. seats.io publishes no schema. The fields are those of its
// sample charts, and those that its designer writes.
type seatsioShape struct {
	drawingSource

	kind                     string // "rectangle", "circle", "polygon"; of a table "round", "rectangular"
	centre                   chart.Point
	width, height            float64
	radiusX, radiusY         float64
	rotation, corner         float64
	points                   []chart.Point
	cutoffAngle              float64 // corners of at least this many degrees are drawn as curves; 0: none
	fill, stroke             string
	strokeWidth, opacity     float64
	foreground, hidden       bool
	label, labelColour, icon string
	size                     float64 // of the label or icon
	labelOffset              chart.Point
	zone                     string
	url                      string
	origin                   chart.Point // of a background picture: its top left corner before it is scaled about its centre
	scale                    float64     // of a picture, in percent
}

var seatsioShapeFields = []jsonread.Field[seatsioShape]{
	textField("type", func(o *seatsioShape) *string { return &o.kind }),
	pointField("center", func(o *seatsioShape) *chart.Point { return &o.centre }),
	numberField("width", func(o *seatsioShape) *float64 { return &o.width }),
	numberField("height", func(o *seatsioShape) *float64 { return &o.height }),
	numberField("radius", func(o *seatsioShape) *float64 { return &o.radiusX }),
	numberField("radius1", func(o *seatsioShape) *float64 { return &o.radiusX }),
	numberField("radius2", func(o *seatsioShape) *float64 { return &o.radiusY }),
	numberField("rotationAngle", func(o *seatsioShape) *float64 { return &o.rotation }),
	numberField("cornerRadius", func(o *seatsioShape) *float64 { return &o.corner }),
	jsonread.May("points", func(r *jsonread.Reader, o *seatsioShape) { o.points = readPoints(r) }),
	numberField("cutoffAngle", func(o *seatsioShape) *float64 { return &o.cutoffAngle }),
	textField("fillColor", func(o *seatsioShape) *string { return &o.fill }),
	textField("strokeColor", func(o *seatsioShape) *string { return &o.stroke }),
	numberField("strokeWidth", func(o *seatsioShape) *float64 { return &o.strokeWidth }),
	numberField("opacity", func(o *seatsioShape) *float64 { return &o.opacity }),
	jsonread.May("foreground", func(r *jsonread.Reader, o *seatsioShape) { o.foreground = r.Bool() }),
	textField("label", func(o *seatsioShape) *string { return &o.label }),
	numberField("labelSize", func(o *seatsioShape) *float64 { return &o.size }),
	numberField("labelHorizontalOffset", func(o *seatsioShape) *float64 { return &o.labelOffset.X }),
	numberField("labelVerticalOffset", func(o *seatsioShape) *float64 { return &o.labelOffset.Y }),
	textField("icon", func(o *seatsioShape) *string { return &o.icon }),
	textField("zone", func(o *seatsioShape) *string { return &o.zone }),
	textField("content", func(o *seatsioShape) *string { return &o.icon }),
	numberField("size", func(o *seatsioShape) *float64 { return &o.size }),
	numberField("scale", func(o *seatsioShape) *float64 { return &o.scale }),
}

var textFields = []jsonread.Field[seatsioShape]{
	textField("text", func(o *seatsioShape) *string { return &o.label }),
	numberField("centerX", func(o *seatsioShape) *float64 { return &o.centre.X }),
	numberField("centerY", func(o *seatsioShape) *float64 { return &o.centre.Y }),
	numberField("rotationAngle", func(o *seatsioShape) *float64 { return &o.rotation }),
	numberField("fontSize", func(o *seatsioShape) *float64 { return &o.size }),
	textField("textColor", func(o *seatsioShape) *string { return &o.labelColour }),
}

var backgroundFields = []jsonread.Field[seatsioShape]{
	jsonread.May("backgroundImageUrl", func(r *jsonread.Reader, o *seatsioShape) { o.url = r.Text() }),
	numberField("backgroundImageWidth", func(o *seatsioShape) *float64 { return &o.width }),
	numberField("backgroundImageHeight", func(o *seatsioShape) *float64 { return &o.height }),
	numberField("backgroundImageZoom", func(o *seatsioShape) *float64 { return &o.scale }),
	numberField("opacity", func(o *seatsioShape) *float64 { return &o.opacity }),
	pointField("origin", func(o *seatsioShape) *chart.Point { return &o.origin }),
	jsonread.May("showOnRenderedCharts", func(r *jsonread.Reader, o *seatsioShape) { o.hidden = !r.Bool() }),
}

// readSeatsioShape returns the next object's appearance, without moving the reader.
func readSeatsioShape(r *jsonread.Reader) *seatsioShape { return shapeReader(seatsioShapeFields)(r) }

// shapeReader returns a function that only looks ahead, so that the caller can read the same object again for its seats.
func shapeReader(fields []jsonread.Field[seatsioShape]) func(*jsonread.Reader) *seatsioShape {
	return func(r *jsonread.Reader) *seatsioShape {
		o := new(seatsioShape)
		o.drawingSource = readAside(r, fields, o)
		return o
	}
}

type sceneryObjects struct {
	shapes, texts, icons, images drawnList[*seatsioShape]
	background                   *seatsioShape
}

func sceneryFields[T any](scenery func(*T) *sceneryObjects) []jsonread.Field[T] {
	return []jsonread.Field[T]{
		jsonread.May("shapes", func(r *jsonread.Reader, t *T) { scenery(t).shapes = readDrawnList(r, readSeatsioShape) }),
		jsonread.May("texts", func(r *jsonread.Reader, t *T) { scenery(t).texts = readDrawnList(r, shapeReader(textFields)) }),
		jsonread.May("icons", func(r *jsonread.Reader, t *T) { scenery(t).icons = readDrawnList(r, readSeatsioShape) }),
		jsonread.May("imageObjects", func(r *jsonread.Reader, t *T) { scenery(t).images = readDrawnList(r, readSeatsioShape) }),
		jsonread.May("backgroundImage", func(r *jsonread.Reader, t *T) {
			scenery(t).background = shapeReader(backgroundFields)(r)
			r.Skip()
		}),
	}
}

func (c *canvas) Scenery(s *sceneryObjects, f drawingFrame) {
	if o := s.background; o != nil && !o.hidden && c.readable(o.drawingSource) {
		o.centre = chart.Point{X: o.origin.X + o.width/2, Y: o.origin.Y + o.height/2}
		c.picture(o, f)
	}
	drawEach(c, s.images, func(o *seatsioShape) { c.picture(o, f) })
	drawEach(c, s.shapes, func(o *seatsioShape) { c.labelledShape(o, f) })
	drawEach(c, s.icons, func(o *seatsioShape) {
		c.icon(o, boxed(chart.DrawIcon, f.transform(o.centre), o.size, o.size, o.rotation), f, o.fill)
	})
	drawEach(c, s.texts, func(o *seatsioShape) {
		if d := caption(o.label, f.transform(o.centre), o.size, o.rotation); d.Text != "" {
			d.Floor = f.Floor
			d.TextColor = c.paint(o.path, o.labelColour).hex
			c.add(canvasItem{Drawing: d, layer: signsLayer, path: o.path})
		}
	})
}

// picture adds a picture whose URL is in the file. Most have only a key for seats.io's servers, and get a warning instead.
func (c *canvas) picture(object *seatsioShape, frame drawingFrame) {
	scale := cmp.Or(object.scale, 100) / 100
	d := boxed(chart.DrawImage, frame.transform(object.centre), object.width*scale, object.height*scale, object.rotation)
	d.Floor = frame.Floor
	d.Opacity = object.alpha()
	d.URL = object.url
	if object.url != "" {
		c.add(canvasItem{Drawing: d, layer: backdropLayer, path: object.path})
		return
	}
	d.URL = "https://…"
	example, _ := d.MarshalJSON() // it never fails
	c.lose("picture", object.path, "is not drawn: the picture is on seats.io's servers, not in the file. To show your copy, add this to the drawings of the chart in Usher's own JSON: %s", example)
}

// alpha returns the object's opacity, which seats.io writes as a fraction or in percent. It is nil if the object is opaque.
func (o *seatsioShape) alpha() *float64 {
	a := o.opacity
	if a > 1 {
		a /= 100
	}
	if a <= 0 || a >= 1 {
		return nil
	}
	return new(max(a, 0.01))
}

func (o *seatsioShape) kindOrGuess() string {
	switch {
	case o.kind != "":
		return o.kind
	case o.width != 0:
		return "rectangle"
	case len(o.points) > 0:
		return "polygon"
	}
	return ""
}

func (c *canvas) form(object *seatsioShape, frame drawingFrame) (d chart.Drawing, ok bool) {
	if !c.readable(object.drawingSource) {
		return d, false
	}
	switch object.kindOrGuess() {
	case "circle", "round":
		d = boxed(chart.DrawEllipse, frame.transform(object.centre), 2*object.radiusX, 2*cmp.Or(object.radiusY, object.radiusX), object.rotation)
	case "rectangle", "rectangular":
		d = boxed(chart.DrawRect, frame.transform(object.centre), object.width, object.height, object.rotation)
		d.CornerRadius = min(object.corner, object.width/2, object.height/2)
	case "polygon":
		d.Kind = chart.DrawPolygon
		for _, p := range rounded(object.points, cmp.Or(object.cutoffAngle, 180)) {
			d.Points = append(d.Points, frame.transform(p))
		}
	case "":
		return d, false
	default:
		c.lose("type", object.path, "is not drawn: Usher does not know the type %.40q", object.kind)
		return d, false
	}
	d.Floor = frame.Floor
	return d, true
}

func (c *canvas) labelledShape(object *seatsioShape, frame drawingFrame) {
	object.kind = cmp.Or(object.kind, "rectangle")
	d, ok := c.form(object, frame)
	if !ok {
		return
	}
	it := canvasItem{Drawing: d, layer: sceneryLayer, path: object.path}
	if object.foreground {
		it.layer = signsLayer
	}
	size := cmp.Or(object.size, 16)
	stroke := paint{}
	if object.strokeWidth > 0 {
		stroke = c.paint(object.path, object.stroke)
		it.StrokeWidth = object.strokeWidth
	}

	middle := boundsOf(outline(&d)).centre()
	labelAt := chart.Point{X: middle.X + object.labelOffset.X, Y: middle.Y + object.labelOffset.Y}
	iconAt := labelAt
	hasIcon := object.icon != "" && object.icon != "stage"
	if object.icon == "stage" {
		it.Role = chart.RoleStage
	} else if hasIcon && object.label != "" {
		iconAt, labelAt = rotated(iconAt, chart.Point{Y: -0.6 * size}, d.Rotation), rotated(labelAt, chart.Point{Y: 0.9 * size}, d.Rotation)
	}
	c.shape(it, c.paint(object.path, object.fill), stroke, caption(object.label, labelAt, size, d.Rotation))
	if hasIcon {
		c.icon(object, boxed(chart.DrawIcon, iconAt, 1.5*size, 1.5*size, d.Rotation), frame, "")
	}
}

// icons maps seats.io's icon names to Usher's, where they differ.
var icons = map[string]string{
	"emergencyExit": "exit", "restrooms-unisex": "restrooms", "foodCourt": "food", "bar-cocktail": "bar", "bar-beer": "bar",
}

func (c *canvas) icon(o *seatsioShape, d chart.Drawing, f drawingFrame, colour string) {
	d.Icon = cmp.Or(icons[o.icon], o.icon)
	if !slices.Contains(chart.Icons, d.Icon) {
		c.lose("icon", o.path, "has the icon %.40q, which Usher does not have: it is not drawn", o.icon)
		return
	}
	d.Floor = f.Floor
	d.Fill = c.paint(o.path, colour).hex
	d.Opacity = o.alpha()
	c.add(canvasItem{Drawing: d, layer: signsLayer, path: o.path})
}

// Owned adds the shape of a table, a booth or a standing area. o may be nil.
func (c *canvas) Owned(o *seatsioShape, f drawingFrame, role chart.Role, owner drawingOwner) {
	if o == nil {
		return
	}
	if d, ok := c.form(o, f); ok {
		d.Role = role
		c.add(canvasItem{Drawing: d, layer: furnitureLayer, owner: owner, path: o.path})
	}
}

// Section adds the outline of section i, unless most of its seats lie outside it, as they can if they are drawn at another scale.
func (c *canvas) Section(o *seatsioShape, f drawingFrame, in *chart.Chart, i int) {
	d, ok := c.form(o, f)
	if !ok {
		return
	}
	within := boundsOf(outline(&d))
	inside := 0
	outside := 0
	for j := range in.Sections[i].Rows {
		for _, p := range positions(in.Sections[i].Rows[j].Seats) {
			if within.has(p) {
				inside++
			} else {
				outside++
			}
		}
	}
	if outside > inside {
		c.lose("outline", o.path, "has an outline that is not drawn, because most of the section's seats lie outside it")
		return
	}
	d.Role = chart.RoleSection
	c.add(canvasItem{Drawing: d, layer: outlinesLayer, owner: drawingOwner{Section: i}, path: o.path})
}

// SeatlessSection adds the outline of a section that is not one of the chart's.
func (c *canvas) SeatlessSection(o *seatsioShape, f drawingFrame, label string) {
	if d, ok := c.form(o, f); ok {
		c.shape(canvasItem{Drawing: d, layer: sceneryLayer, path: o.path}, paint{alpha: 1}, paint{}, caption(label, boundsOf(outline(&d)).centre(), o.size, 0))
	}
}

// Zones writes each zone's name above its sections. names is keyed by the zone's key.
func (c *canvas) Zones(names map[string]string, sections []*seatsioShape, f drawingFrame) {
	var keys []string
	var all []chart.Point
	corners := map[string][]chart.Point{}
	for _, o := range sections {
		if o.flaw == nil && names[o.zone] != "" && len(o.points) > 0 {
			if corners[o.zone] == nil {
				keys = append(keys, o.zone)
			}
			corners[o.zone], all = append(corners[o.zone], o.points...), append(all, o.points...)
		}
	}
	whole := boundsOf(all)
	size := max(whole.right-whole.left, whole.bottom-whole.top) / 32 // legible when a phone shows the whole chart
	for _, key := range keys {
		b := boundsOf(corners[key])
		d := caption(names[key], f.transform(chart.Point{X: b.centre().X, Y: b.top - 1.75*size}), size, 0) // leaves room for the sections' names
		d.Floor = f.Floor
		c.add(canvasItem{Drawing: d, layer: signsLayer, path: "zones"})
	}
}
