package charts

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

func oneLine(text string) string { return spreadsheet.Clean(strings.Join(strings.Fields(text), " ")) }

type paint struct {
	hex   string  // "#rrggbb", or "" to let the theme decide
	alpha float64 // 0 is transparent
}

var rgb = regexp.MustCompile(`^rgba?\( ?(\d{1,3})[, ]+(\d{1,3})[, ]+(\d{1,3})(?:[,/ ]+([01]?\.?\d+))? ?\)$`)

// paint converts a CSS colour. An unknown notation is left to the theme, with a warning.
func (c *canvas) paint(path, css string) paint {
	css = strings.ToLower(css)
	hex := css
	alpha := 1.0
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
			hex = css[:7]
			alpha = float64(a) / 255
		}
	}
	hex, ok := chart.LongColor(hex)
	if !ok {
		c.lose("colour", path, "has the colour %.40q, which Usher cannot read: the seat map chooses one", css)
		return paint{alpha: 1}
	}
	return paint{hex, chart.Round(alpha)}
}

// shape adds a shape with its label, which may be empty. Charts cannot show a shape without a fill, so a transparent one becomes
// a closed line along its border, if it has one.
func (c *canvas) shape(it canvasItem, fill, stroke paint, label chart.Drawing) {
	if stroke.alpha > 0 {
		it.Stroke = stroke.hex
	}
	if it.Stroke == "" {
		it.StrokeWidth = 0
	}

	// A label in the middle of an opaque shape becomes the shape's own text.
	centred := it.X != nil && label.Rotation == it.Rotation && length(chart.Point{X: *label.X - *it.X, Y: *label.Y - *it.Y}) < 2
	switch {
	case fill.alpha > 0:
		it.Fill = fill.hex
		if fill.alpha < 1 {
			it.Opacity = &fill.alpha
		} else if centred && label.Text != "" && label.Check() == nil {
			it.Text = label.Text
			it.TextSize = label.TextSize
			it.TextColor = label.TextColor
			label.Text = ""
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
		c.add(canvasItem{Drawing: label, layer: it.layer, path: it.path})
	}
}
