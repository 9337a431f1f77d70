package report

import (
	"bytes"
	"image/color"
	"os"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgsvg"
)

// On a gonum/plot canvas, y grows upwards, and draw.Crop takes offsets for the left, right, bottom and top edges.

// Picture shows how throughput and latency depend on one variable, x.
type Picture struct {
	Title  string
	Work   string // what is counted each second
	X      string // what x is
	Curves []Curve
}

type Curve struct {
	Name   string
	System int // chooses the colour, so that a system has the same one in all pictures
	Points []Point
}

// Point holds the measurements at one x. Latencies are in milliseconds.
type Point struct {
	X              float64
	Rate, P50, P99 Spread
}

// colours is a palette that people with red-green colour blindness can tell apart (Okabe and Ito).
var colours = []color.Color{
	color.RGBA{0x00, 0x72, 0xB2, 0xFF}, // blue
	color.RGBA{0x56, 0xB4, 0xE9, 0xFF}, // light blue
	color.RGBA{0xD5, 0x5E, 0x00, 0xFF}, // red
	color.RGBA{0x00, 0x9E, 0x73, 0xFF}, // green
	color.RGBA{0xCC, 0x79, 0xA7, 0xFF}, // pink
}

var shapes = []draw.GlyphDrawer{draw.CircleGlyph{}, draw.RingGlyph{}, draw.PyramidGlyph{}, draw.BoxGlyph{}, draw.SquareGlyph{}}

const (
	width     = 26 * vg.Centimeter
	height    = 11 * vg.Centimeter
	titleSize = 14
	labelSize = 11
	gap       = 12 // the space between elements, in points
)

func (p Picture) WriteSVG(path string) error {
	var panels []*plot.Plot
	for _, metric := range []struct {
		title string
		value func(Point) Spread
	}{
		{p.Work + " a second", func(p Point) Spread { return p.Rate }},
		{"milliseconds, median", func(p Point) Spread { return p.P50 }},
		{"milliseconds, 99th percentile", func(p Point) Spread { return p.P99 }},
	} {
		chart := p.panel(metric.title)
		for _, curve := range p.Curves {
			if err := curve.add(chart, metric.value); err != nil {
				return err
			}
		}
		widen(&chart.Y)
		panels = append(panels, chart)
	}

	return write(path, height, func(c draw.Canvas) {
		c.FillText(style(titleSize, text.XLeft), vg.Point{X: c.Min.X, Y: c.Max.Y - titleSize}, p.Title)
		p.legend(draw.Crop(c, 0, 0, 0, -titleSize-gap))
		c.FillText(style(labelSize, text.XCenter), vg.Point{X: c.Center().X, Y: c.Min.Y}, p.X)
		const footer, header = labelSize + gap/2, titleSize + labelSize + 3*gap
		charts := draw.Crop(c, 0, 0, footer, -header)
		for i, panel := range panels {
			panel.Draw(draw.Tiles{Rows: 1, Cols: len(panels), PadX: 2 * gap}.At(charts, i, 0))
		}
	})
}

func (p Picture) legend(c draw.Canvas) {
	style := style(labelSize, text.XLeft)
	pen := vg.Point{X: c.Min.X, Y: c.Max.Y - labelSize}
	for _, curve := range p.Curves {
		mark := vg.Point{X: pen.X + gap, Y: pen.Y + labelSize/3}
		c.StrokeLine2(curve.stroke(), pen.X, mark.Y, pen.X+2*gap, mark.Y)
		c.DrawGlyph(curve.glyph(), mark)
		pen.X += 2.5 * gap
		c.FillText(style, pen, curve.Name)
		pen.X += style.Width(curve.Name) + 2*gap
	}
}

func (p Picture) panel(title string) *plot.Plot {
	chart := plot.New()
	chart.Title.Text = title
	chart.Title.TextStyle = style(labelSize, text.XCenter)
	chart.Title.Padding = gap / 2
	chart.X.Scale = plot.LogScale{}
	chart.Y.Scale = plot.LogScale{}
	xs := p.xs()
	chart.X.Tick.Marker = ticksAt(xs)
	chart.Y.Tick.Marker = roundTicks{}
	chart.X.Min, chart.X.Max = xs[0], xs[len(xs)-1]
	if len(xs) == 1 {
		widen(&chart.X)
	}
	for _, a := range []*plot.Axis{&chart.X, &chart.Y} {
		a.Tick.Label.Font = style(labelSize-1, text.XLeft).Font
		a.Padding = 4
	}
	grid := plotter.NewGrid()
	grid.Vertical.Width = 0
	grid.Horizontal.Color = color.Gray{0xCC}
	chart.Add(grid)
	return chart
}

func style(size font.Length, x text.XAlignment) text.Style {
	return text.Style{Color: color.Black, Font: font.From(font.Font{Typeface: "Liberation", Variant: "Sans"}, size), XAlign: x, Handler: plot.DefaultTextHandler}
}

func (p Picture) xs() (xs []float64) {
	for _, l := range p.Curves {
		for _, at := range l.Points {
			xs = append(xs, at.X)
		}
	}
	slices.Sort(xs)
	return slices.Compact(xs)
}

// add draws a curve through the medians, and bars from the lowest to the highest value.
func (l Curve) add(c *plot.Plot, value func(Point) Spread) error {
	// A logarithmic scale cannot show 0.
	var points plotter.XYs
	bars := &struct {
		plotter.XYs
		plotter.YErrors
	}{}
	for _, p := range l.Points {
		if v := value(p); v.Low > 0 {
			points = append(points, plotter.XY{X: p.X, Y: v.Median})
			bars.YErrors = append(bars.YErrors, struct{ Low, High float64 }{v.Median - v.Low, v.High - v.Median})
		}
	}
	if len(points) == 0 {
		return nil
	}
	bars.XYs = points
	stroke, marks, err := plotter.NewLinePoints(points)
	if err != nil {
		return err
	}
	whiskers, err := plotter.NewYErrorBars(bars)
	if err != nil {
		return err
	}
	stroke.LineStyle = l.stroke()
	marks.GlyphStyle = l.glyph()
	whiskers.LineStyle = l.stroke()
	whiskers.CapWidth = 5
	whiskers.LineStyle.Width = 0.8
	c.Add(stroke, whiskers, marks)
	return nil
}

func (l Curve) stroke() draw.LineStyle {
	return draw.LineStyle{Color: colours[l.System%len(colours)], Width: 2}
}

func (l Curve) glyph() draw.GlyphStyle {
	return draw.GlyphStyle{Color: colours[l.System%len(colours)], Radius: 3.5, Shape: shapes[l.System%len(shapes)]}
}

func write(path string, height vg.Length, body func(draw.Canvas)) error {
	svg := vgsvg.New(width, height)
	c := draw.New(svg)
	c.SetColor(color.White)
	c.Fill(c.Rectangle.Path())
	body(draw.Crop(c, gap, -gap, gap, -gap))
	var b bytes.Buffer
	if _, err := svg.WriteTo(&b); err != nil {
		return err
	}
	// Name fallback fonts, for viewers that lack Liberation Sans.
	text := bytes.ReplaceAll(b.Bytes(), []byte("font-family:Liberation Sans"), []byte("font-family:Liberation Sans,Arial,sans-serif"))
	return os.WriteFile(path, text, 0o644)
}
