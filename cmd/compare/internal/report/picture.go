package report

import (
	"bytes"
	"image/color"
	"math"
	"os"
	"slices"
	"strconv"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgsvg"
)

// Picture is a set of charts that show how throughput and latency depend on one variable, x. The charts stand side by side.
type Picture struct {
	Title  string
	Work   string // what is counted each second
	X      string // what x is
	Curves []Curve
}

// Curve holds the measurements of one system.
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

// WriteSVG writes the picture to a file: a panel for the rate, and one each for the median and the 99th percentile of the
// latency.
func (p Picture) WriteSVG(path string) error {
	var panels []*plot.Plot
	for _, of := range []struct {
		title string
		value func(Point) Spread
	}{
		{p.Work + " a second", func(p Point) Spread { return p.Rate }},
		{"milliseconds, median", func(p Point) Spread { return p.P50 }},
		{"milliseconds, 99th percentile", func(p Point) Spread { return p.P99 }},
	} {
		c := p.panel(of.title)
		for _, l := range p.Curves {
			if err := l.add(c, of.value); err != nil {
				return err
			}
		}
		widen(&c.Y)
		panels = append(panels, c)
	}
	return write(path, height, func(c draw.Canvas) {
		c.FillText(style(titleSize, 0), vg.Point{X: c.Min.X, Y: c.Max.Y - titleSize}, p.Title)
		p.legend(draw.Crop(c, 0, 0, 0, -titleSize-gap))
		c.FillText(style(labelSize, text.XCenter), vg.Point{X: c.Center().X, Y: c.Min.Y}, p.X)
		charts := draw.Crop(c, 0, 0, labelSize+gap/2, -titleSize-labelSize-3*gap)
		for i, panel := range panels {
			panel.Draw(draw.Tiles{Rows: 1, Cols: len(panels), PadX: 2 * gap}.At(charts, i, 0))
		}
	})
}

// legend writes the names of the curves beside each other, at the top of the canvas.
func (p Picture) legend(c draw.Canvas) {
	style := style(labelSize, 0)
	at := vg.Point{X: c.Min.X, Y: c.Max.Y - labelSize}
	for _, l := range p.Curves {
		mark := vg.Point{X: at.X + gap, Y: at.Y + labelSize/3}
		c.StrokeLine2(l.stroke(), at.X, mark.Y, at.X+2*gap, mark.Y)
		c.DrawGlyph(l.glyph(), mark)
		at.X += 2.5 * gap
		c.FillText(style, at, l.Name)
		at.X += style.Width(l.Name) + 2*gap
	}
}

// panel returns an empty chart whose scales are logarithmic.
func (p Picture) panel(title string) *plot.Plot {
	c := plot.New()
	c.Title.Text = title
	c.Title.TextStyle = style(labelSize, text.XCenter)
	c.Title.Padding = gap / 2
	c.X.Scale = plot.LogScale{}
	c.Y.Scale = plot.LogScale{}
	xs := p.xs()
	c.X.Tick.Marker = at(xs)
	c.Y.Tick.Marker = steps{}
	c.X.Min, c.X.Max = xs[0], xs[len(xs)-1]
	if len(xs) == 1 {
		widen(&c.X)
	}
	for _, a := range []*plot.Axis{&c.X, &c.Y} {
		a.Tick.Label.Font = style(labelSize-1, 0).Font
		a.Padding = 4
	}
	grid := plotter.NewGrid()
	grid.Vertical.Width = 0
	grid.Horizontal.Color = color.Gray{0xCC}
	c.Add(grid)
	return c
}

// style returns black text without serifs.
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

// at puts labelled ticks where values were measured.
type at []float64

// Ticks implements plot.Ticker.
func (a at) Ticks(_, _ float64) (ticks []plot.Tick) {
	for _, x := range a {
		ticks = append(ticks, plot.Tick{Value: x, Label: strconv.FormatFloat(x, 'f', -1, 64)})
	}
	return ticks
}

// steps puts labelled ticks at 1, 2 and 5 times a power of ten, or only at these powers if there would be many.
type steps struct{}

// Ticks implements plot.Ticker.
func (steps) Ticks(low, high float64) (ticks []plot.Tick) {
	factors := []float64{1, 2, 5}
	if high/low > 500 {
		factors = factors[:1]
	}
	for e := math.Floor(math.Log10(low)); e <= math.Log10(high); e++ {
		for _, f := range factors {
			if x := f * math.Pow(10, e); x >= low*0.999 && x <= high*1.001 {
				ticks = append(ticks, plot.Tick{Value: x, Label: Number(x)})
			}
		}
	}
	return ticks
}

// widen extends an axis to the next values that steps could label. A logarithmic axis needs a range above 0.
func widen(a *plot.Axis) {
	switch {
	case a.Min > a.Max: // without data
		a.Min = 1
		a.Max = 10
	case a.Min == a.Max:
		a.Min = a.Min / 2
		a.Max = a.Max * 2
	}

	// Round the minimum down and the maximum up, to 1, 2 or 5 times a power of ten.
	ten := math.Pow(10, math.Floor(math.Log10(a.Min)))
	for _, f := range []float64{5, 2, 1} {
		if ten*f <= a.Min {
			a.Min = ten * f
			break
		}
	}
	ten = math.Pow(10, math.Floor(math.Log10(a.Max)))
	for _, f := range []float64{1, 2, 5, 10} {
		if ten*f >= a.Max {
			a.Max = ten * f
			break
		}
	}
}

// write draws a picture on white, and saves it.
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
