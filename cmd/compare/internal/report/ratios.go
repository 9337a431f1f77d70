package report

import (
	"image/color"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Ratio says how many times as fast Usher is as something else.
type Ratio struct {
	Name  string
	Times Spread
	Goal  float64 // the desired ratio, or 0 if there is no goal
}

// WriteRatios writes a picture with a bar for each ratio, from 1 to its median, and a mark at its goal.
func WriteRatios(path string, ratios []Ratio) error {
	// Set up a chart with a logarithmic x axis and one bar in each row.
	c := plot.New()
	c.X.Scale = plot.LogScale{}
	c.X.Tick.Marker = at{0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 50, 100, 200, 500, 1000}
	c.X.Tick.Label.Font = style(labelSize-1, 0).Font
	c.X.Min = 0.5
	c.X.Max = 2
	c.Y.Min = -0.5
	c.Y.Max = float64(len(ratios)) - 0.5
	c.HideY()
	grid := plotter.NewGrid()
	grid.Horizontal.Width = 0
	grid.Vertical.Color = color.Gray{0xCC}
	c.Add(grid, bars(ratios))

	// Widen the x axis to cover all values and goals, with a margin.
	for _, r := range ratios {
		for _, x := range []float64{r.Times.Low, r.Times.High, r.Goal} {
			if x > 0 {
				c.X.Min = min(c.X.Min, x)
				c.X.Max = max(c.X.Max, x)
			}
		}
	}
	c.X.Min = c.X.Min / 1.1
	c.X.Max = c.X.Max * 1.1

	// Leave room for the widest name on the left and the widest numbers on the right, and draw.
	var names, numbers vg.Length
	for _, r := range ratios {
		names, numbers = max(names, style(labelSize, 0).Width(r.Name)), max(numbers, style(labelSize, 0).Width(r.text()))
	}
	return write(path, vg.Length(len(ratios))*2*labelSize+6*gap, func(canvas draw.Canvas) {
		canvas.FillText(style(titleSize, 0), vg.Point{X: canvas.Min.X, Y: canvas.Max.Y - titleSize}, "How many times as fast Usher is")
		charts := draw.Crop(canvas, names+gap, -numbers-gap, 0, -titleSize-gap)
		c.Draw(charts)
		data := c.DataCanvas(charts)
		_, y := c.Transforms(&data)
		for i, r := range ratios {
			base := y(position(ratios, i)) - labelSize/3
			canvas.FillText(style(labelSize, 0), vg.Point{X: canvas.Min.X, Y: base}, r.Name)
			canvas.FillText(style(labelSize, 0), vg.Point{X: canvas.Max.X - numbers, Y: base}, r.text())
		}
	})
}

// text returns the label at the right of a bar: the median, and the goal if there is one.
func (r Ratio) text() string {
	text := Number(r.Times.Median) + " ×"
	if r.Goal > 0 {
		text += ", goal " + Number(r.Goal)
	}
	return text
}

// position returns the y of a bar: the first one is on top.
func position(ratios []Ratio, i int) float64 { return float64(len(ratios) - 1 - i) }

type bars []Ratio

// Plot implements plot.Plotter.
func (b bars) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	for i, r := range b {
		at := y(position(b, i))
		c.StrokeLine2(draw.LineStyle{Color: colours[0], Width: labelSize}, x(1), at, x(r.Times.Median), at)
		if r.Goal > 0 {
			c.StrokeLine2(draw.LineStyle{Color: color.Black, Width: 2}, x(r.Goal), at-labelSize*0.8, x(r.Goal), at+labelSize*0.8)
		}
	}
}
