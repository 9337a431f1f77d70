package drawn

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/internal/table"
)

// oneLine returns a text with its line breaks as spaces.
func oneLine(text string) string { return table.Clean(strings.Join(strings.Fields(text), " ")) }

// A paint is a CSS colour.
type paint struct {
	hex   string  // "#rrggbb", or "" to let the theme decide
	alpha float64 // 0 is transparent
}

var rgb = regexp.MustCompile(`^rgba?\( ?(\d{1,3})[, ]+(\d{1,3})[, ]+(\d{1,3})(?:[,/ ]+([01]?\.?\d+))? ?\)$`)

// paint converts a CSS colour. One in an unknown notation is left to the theme, with a warning.
func (c *Canvas) paint(path, css string) paint {
	css = strings.ToLower(css)
	hex, alpha := css, 1.0
	switch m := rgb.FindStringSubmatch(css); {
	case css == "":
		return paint{alpha: 1}
	case css == "none" || css == "transparent":
		return paint{}
	case m != nil:
		hex = "#"
		for _, channel := range m[1:4] {
			n, _ := strconv.Atoi(channel)
			hex += fmt.Sprintf("%02x", min(n, 255))
		}
		if a, err := strconv.ParseFloat(m[4], 64); err == nil {
			alpha = min(a, 1)
		}
	case len(css) == len("#rrggbbaa") && css[0] == '#':
		if a, err := strconv.ParseUint(css[7:], 16, 8); err == nil {
			hex, alpha = css[:7], float64(a)/255
		}
	}
	hex, ok := chart.LongColor(hex)
	if !ok {
		c.lose("colour", path, "has the colour %.40q, which Usher cannot read: the seat map chooses one", css)
		return paint{alpha: 1}
	}
	return paint{hex, chart.Round(alpha)}
}

// shape adds a rect, an ellipse or a polygon with its label, a text drawing that may be empty. A drawing is always filled, so of a
// transparent shape only the border remains, as a line.
func (c *Canvas) shape(it item, fill, stroke paint, label chart.Drawing) {
	if stroke.alpha > 0 {
		it.Stroke = stroke.hex
	}
	if it.Stroke == "" {
		it.StrokeWidth = 0
	}
	centred := it.X != nil && label.Rotation == it.Rotation && length(chart.Point{X: *label.X - *it.X, Y: *label.Y - *it.Y}) < 2
	switch {
	case fill.alpha > 0:
		if it.Fill = fill.hex; fill.alpha < 1 {
			it.Opacity = &fill.alpha
		} else if centred && label.Text != "" && label.Check() == nil {
			it.Text, it.TextSize, it.TextColor, label.Text = label.Text, label.TextSize, label.TextColor, ""
		}
		c.add(it)
	case it.Stroke != "":
		points := outline(&it.Drawing)
		it.Drawing = chart.Drawing{
			Kind: chart.DrawLine, Floor: it.Floor, Points: slices.Concat(points, points[:min(len(points), 1)]), Stroke: it.Stroke, StrokeWidth: it.StrokeWidth,
		}
		c.add(it)
	}
	if label.Text != "" {
		label.Floor = it.Floor
		c.add(item{Drawing: label, layer: it.layer, path: it.path})
	}
}

// suitTheme adapts the colours of texts and icons, which were chosen for one background, to a map that may be light or dark. Black,
// white and grey ones are left to the theme, unless they lie on a shape with a fill. There, those without a colour get one that contrasts with it.
func suitTheme(drawings []chart.Drawing) {
	type ground struct {
		bounds
		floor, fill string
	}
	var grounds []ground
	for i := range drawings {
		d := &drawings[i]
		colour, under := &d.TextColor, ""
		switch d.Kind {
		case chart.DrawIcon:
			colour = &d.Fill
			fallthrough
		case chart.DrawText:
			for _, g := range slices.Backward(grounds) {
				if g.has(chart.Point{X: *d.X, Y: *d.Y}) && g.floor == d.Floor {
					under = g.fill
					break
				}
			}
		default:
			if d.Fill != "" && d.Opacity == nil {
				under, grounds = d.Fill, append(grounds, ground{boundsOf(outline(d)), d.Floor, d.Fill})
			}
			if d.Text == "" {
				continue
			}
		}
		if under == "" && isGrey(*colour) {
			*colour = ""
		} else if under != "" && *colour == "" {
			*colour = contrast(under)
		}
	}
}

func channels(hex string) (r, g, b int) {
	n, _ := strconv.ParseUint(strings.TrimPrefix(hex, "#"), 16, 24)
	return int(n >> 16), int(n >> 8 & 255), int(n & 255)
}

func isGrey(hex string) bool {
	r, g, b := channels(hex)
	return max(r, g, b)-min(r, g, b) < 24
}

// contrast returns a colour for text on a fill, by the fill's luma (ITU-R BT.601).
func contrast(fill string) string {
	if r, g, b := channels(fill); 299*r+587*g+114*b > 128_000 {
		return "#222222"
	}
	return "#ffffff"
}
