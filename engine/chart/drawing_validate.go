package chart

import (
	"errors"
	"math"
	"slices"
	"strings"
)

// kindFields leaves out kind, floor and opacity, which every drawing may have.
var kindFields = map[DrawingKind]struct{ required, optional []string }{
	DrawRect:    {boxFields, slices.Concat(shapeFields, []string{"rotation", "corner_radius"})},
	DrawEllipse: {boxFields, slices.Concat(shapeFields, []string{"rotation"})},
	DrawPolygon: {[]string{"points"}, shapeFields},
	DrawLine:    {[]string{"points"}, []string{"stroke", "stroke_width"}},
	DrawText:    {[]string{"x", "y", "text"}, []string{"rotation", "text_size", "text_color"}},
	DrawIcon:    {slices.Concat(boxFields, []string{"icon"}), []string{"rotation", "fill"}},
	DrawImage:   {slices.Concat(boxFields, []string{"url"}), []string{"rotation"}},
}

var (
	boxFields   = []string{"x", "y", "width", "height"}
	shapeFields = []string{"role", "section", "row", "area_id", "fill", "stroke", "stroke_width", "text", "text_size", "text_color"}
)

// Check returns an error if the drawing is invalid in any chart. It does not check the floor, or what a role refers to.
func (d *Drawing) Check() error {
	v := &checker{name: func(p Place) string { return p.Field }}
	v.drawing(Place{}, d)
	if len(v.problems) > 0 {
		return errors.New(v.problems[0].Problem)
	}
	return nil
}

func (v *checker) drawings(c *Chart) {
	if len(c.Drawings) == 0 {
		return
	}

	refs := references{owners: c.owners(), floors: map[string]bool{"": true}, rows: map[*Section]map[string]bool{}}
	for _, floor := range c.Floors() {
		refs.floors[floor] = true
	}

	var size DrawingsSize
	for i := range c.Drawings {
		p := Place{Kind: ADrawing, I: i}
		d := &c.Drawings[i]
		if err := size.Add(d); err != nil {
			v.note(p, "%v", err)
			return
		}
		v.drawing(p, d)
		v.references(p, d, refs)
	}
}

func (v *checker) drawing(p Place, d *Drawing) {
	if !v.drawingFields(p, d) {
		return
	}

	if d.X != nil && d.Y != nil {
		v.position(p, d.X, d.Y)
	}
	v.between(p.of("width"), d.Width, 0, MaxCoordinate)
	v.between(p.of("height"), d.Height, 0, MaxCoordinate)
	v.between(p.of("rotation"), d.Rotation, -360, 360)
	v.between(p.of("corner_radius"), d.CornerRadius, 0, MaxCoordinate)
	v.between(p.of("stroke_width"), d.StrokeWidth, 0, MaxCoordinate)
	v.between(p.of("text_size"), d.TextSize, 0, MaxCoordinate)
	if d.Opacity != nil {
		v.between(p.of("opacity"), *d.Opacity, 0.01, 1)
	}

	v.drawingColor(p.of("fill"), d.Fill)
	v.drawingColor(p.of("stroke"), d.Stroke)
	v.drawingColor(p.of("text_color"), d.TextColor)

	v.points(p.of("points"), d)
	v.text(p.of("text"), d.Text)
	if d.Icon != "" && !slices.Contains(Icons, d.Icon) {
		v.note(p.of("icon"), "%s is not an icon: use one of %s", quoteShort(d.Icon), strings.Join(Icons, ", "))
	}
	if d.URL != "" {
		if err := CheckImage(d.URL); err != nil {
			v.note(p.of("url"), "url %v", err)
		}
	}
}

// drawingFields checks that a drawing has just the fields of its kind, and returns false for an unknown kind. A number other than
// x and y counts as absent if it rounds to 0, because Chart.Encode then omits it.
func (v *checker) drawingFields(p Place, d *Drawing) bool {
	kind, known := kindFields[d.Kind]
	if !known {
		v.note(p.of("kind"), "%s is not a kind of drawing: use rect, ellipse, polygon, line, text, icon or image", quoteShort(string(d.Kind)))
		return false
	}
	for _, f := range [...]struct {
		name  string
		given bool
	}{
		{"role", d.Role != ""}, {"section", d.Section != ""}, {"row", d.Row != ""}, {"area_id", d.AreaID != ""},
		{"x", d.X != nil}, {"y", d.Y != nil}, {"width", Round(d.Width) != 0}, {"height", Round(d.Height) != 0},
		{"rotation", Round(d.Rotation) != 0}, {"corner_radius", Round(d.CornerRadius) != 0}, {"points", len(d.Points) > 0},
		{"fill", d.Fill != ""}, {"stroke", d.Stroke != ""}, {"stroke_width", Round(d.StrokeWidth) != 0},
		{"text", d.Text != ""}, {"text_size", Round(d.TextSize) != 0}, {"text_color", d.TextColor != ""}, {"icon", d.Icon != ""}, {"url", d.URL != ""},
	} {
		switch needed := slices.Contains(kind.required, f.name); {
		case needed && !f.given:
			v.note(p.of(f.name), "%s is missing or empty: a drawing of the kind %s needs it", f.name, d.Kind)
		case !needed && f.given && !slices.Contains(kind.optional, f.name):
			v.note(p.of(f.name), "a drawing of the kind %s has no %s", d.Kind, f.name)
		}
	}
	return true
}

func (v *checker) drawingColor(p Place, color string) {
	if color == "" {
		return
	}
	if long, ok := LongColor(color); !ok || long != color {
		v.note(p, "%s is not a colour of the form #rrggbb", quoteShort(color))
	}
}

func (v *checker) between(p Place, value, from, to float64) {
	if math.IsNaN(value) || value < from || value > to {
		v.note(p, "%s %v is not between %v and %.0f", p.Field, value, from, to)
	}
}

func (v *checker) points(p Place, d *Drawing) {
	least := 2
	if d.Kind == DrawPolygon {
		least = 3
	}
	if n := len(d.Points); n > 0 && n < least {
		v.note(p, "a %s needs at least %d points", d.Kind, least)
	}
	if i := slices.IndexFunc(d.Points, func(at Point) bool { return !isCoordinate(at.X) || !isCoordinate(at.Y) }); i >= 0 {
		v.note(p, "point %v, %v is not a pair of finite numbers of at most ±%.0f", d.Points[i].X, d.Points[i].Y, MaxCoordinate)
	}
}

type references struct {
	owners
	floors map[string]bool
	rows   map[*Section]map[string]bool
}

func (r references) hasRow(s *Section, name string) bool {
	if r.rows[s] == nil {
		r.rows[s] = make(map[string]bool, len(s.Rows))
		for j := range s.Rows {
			r.rows[s][s.Rows[j].Name] = true
		}
	}
	return r.rows[s][name]
}

func (v *checker) references(p Place, d *Drawing, r references) {
	if !slices.Contains([]Role{"", RoleStage, RolePitch, RoleTable, RoleSection, RoleArea}, d.Role) {
		v.note(p.of("role"), "%s is not a role: use stage, pitch, table, section or area", quoteShort(string(d.Role)))
		return
	}

	section := r.sections[d.Section]
	ofSection := d.Role == RoleSection || d.Role == RoleTable
	switch {
	case ofSection && section == nil:
		v.note(p.of("section"), "%s is not the name of a section of this chart", quoteShort(d.Section))
	case !ofSection && d.Section != "":
		v.note(p.of("section"), "section needs the role section or table")
	}
	switch {
	case d.Role == RoleTable && section != nil && !r.hasRow(section, d.Row):
		v.note(p.of("row"), "%s is not a row of section %s", quoteShort(d.Row), quoteShort(d.Section))
	case d.Role != RoleTable && d.Row != "":
		v.note(p.of("row"), "row needs the role table")
	}
	switch {
	case d.Role == RoleArea && r.areas[d.AreaID] == nil:
		v.note(p.of("area_id"), "%s is not an area of this chart", quoteShort(d.AreaID))
	case d.Role != RoleArea && d.AreaID != "":
		v.note(p.of("area_id"), "area_id needs the role area")
	}

	if !r.floors[d.Floor] {
		v.note(p.of("floor"), "%s is not the floor of any section or area", quoteShort(d.Floor))
		return
	}
	if floor, owned := r.owners.floor(d); owned && d.Floor != "" && d.Floor != floor {
		v.note(p.of("floor"), "the %s is on floor %s", d.Role, quoteShort(floor))
	}
}
