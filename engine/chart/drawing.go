package chart

import (
	"slices"
	"strings"
)

// Limits of a chart's drawings. Every buyer downloads and paints all of them.
const (
	MaxDrawings    = 20_000     // in one chart
	MaxPoints      = 200_000    // of all polygons and lines together
	MaxImages      = 32         // drawings of the kind image
	MaxImageBytes  = 1 << 20    // of all data: URLs together
	MaxImagePixels = 32_000_000 // of all data: URLs together. A browser needs 4 bytes for each pixel
)

// A Drawing is something on the seat map that is not sold, such as a stage. It is data, never markup. Drawings are painted in
// order, under the seats, in the chart's coordinates.
//
// kindFields lists the fields of each Kind. The seat map's theme supplies an absent colour, StrokeWidth or TextSize.
type Drawing struct {
	Kind  DrawingKind
	Role  Role
	Floor string // empty: every floor

	Section, Row string // the section that a shape with RoleSection outlines, or the section and row of a RoleTable
	AreaID       string // the standing area that a shape with RoleArea shows

	X, Y          *float64 // the centre
	Width, Height float64  // before rotation
	Rotation      float64  // degrees clockwise about the centre, −360…360
	CornerRadius  float64
	Points        []Point // the corners of a polygon or a line

	Fill, Stroke string // "#rrggbb"
	StrokeWidth  float64
	Opacity      *float64 // 0.01…1; nil is 1

	Text      string // one line; in a shape it is centred
	TextSize  float64
	TextColor string

	Icon string // one of Icons
	URL  string // of an image: see CheckImage
}

// DrawingKind is the form of a drawing.
type DrawingKind string

// The kinds of drawings.
const (
	DrawRect    DrawingKind = "rect"
	DrawEllipse DrawingKind = "ellipse"
	DrawPolygon DrawingKind = "polygon"
	DrawLine    DrawingKind = "line"
	DrawText    DrawingKind = "text"
	DrawIcon    DrawingKind = "icon"
	DrawImage   DrawingKind = "image"
)

// Role says what a rect, an ellipse or a polygon stands for. It may be empty.
type Role string

// The roles of shapes.
const (
	RoleStage   Role = "stage"
	RolePitch   Role = "pitch"   // a football pitch, whose markings the seat map draws
	RoleTable   Role = "table"   // the top of the table or booth that Section and Row name
	RoleSection Role = "section" // the outline of Section
	RoleArea    Role = "area"    // the shape of the standing area AreaID
)

// Icons lists the icons that the seat map can draw. A new icon needs a new cluster version.
var Icons = []string{
	"stage", "entrance", "exit", "stairs", "elevator", "restrooms", "restrooms-men", "restrooms-women", "wheelchair",
	"food", "bar", "cafe", "cloakroom", "first-aid", "info", "warning",
}

// HasPresentation reports whether the chart has anything that Plain removes.
func (c *Chart) HasPresentation() bool {
	hasDisplayName := func(k Category) bool { return k.DisplayName != "" }
	return len(c.Drawings) > 0 || slices.ContainsFunc(c.Categories, hasDisplayName) || slices.ContainsFunc(c.Sections, Section.hasPresentation)
}

func (s Section) hasPresentation() bool {
	hasKind := func(r Row) bool { return r.Kind != RowOrdinary }
	return s.DisplayName != "" || s.Unnamed || slices.ContainsFunc(s.Rows, hasKind)
}

// Plain returns a copy without drawings, display names, kinds of rows and Section.Unnamed, which only affect display. The two
// charts share their seats and areas, in the same order.
func (c *Chart) Plain() *Chart {
	plain := *c
	plain.Drawings = nil
	plain.Categories = slices.Clone(c.Categories)
	plain.Sections = slices.Clone(c.Sections)
	for i := range plain.Categories {
		plain.Categories[i].DisplayName = ""
	}
	for i := range plain.Sections {
		s := &plain.Sections[i]
		s.DisplayName = ""
		s.Unnamed = false
		s.Rows = slices.Clone(s.Rows)
		for j := range s.Rows {
			s.Rows[j].Kind = RowOrdinary
		}
	}
	return &plain
}

// LongColor converts a CSS colour name, "#rgb" or "#RRGGBB" to "#rrggbb". It returns anything else unchanged, with false.
func LongColor(color string) (long string, ok bool) {
	hex := color
	if !strings.HasPrefix(hex, "#") {
		hex = hexColor(color)
	}
	if hex == "" || !isColor(hex) {
		return color, false
	}
	if len(hex) == len("#rgb") {
		hex = string([]byte{'#', hex[1], hex[1], hex[2], hex[2], hex[3], hex[3]})
	}
	return strings.ToLower(hex), true
}
