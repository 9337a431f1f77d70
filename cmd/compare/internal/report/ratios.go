package report

import (
	"image/color"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Ratio says how many times as fast Usher is as something else.
type Ratio struct {
	Name  string
	Times Spread
}

// WriteRatios writes a picture with a bar for each ratio, from 1 to its median.
func WriteRatios(path string, ratios []Ratio) error {
	chart := plot.New()
	chart.X.Scale = plot.LogScale{}
	chart.X.Tick.Marker = ticksAt{0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 50, 100, 200, 500, 1000}
	chart.X.Tick.Label.Font = style(labelSize-1, text.XLeft).Font
	chart.X.Min = 0.5
	chart.X.Max = 2
	chart.Y.Min = -0.5
	chart.Y.Max = float64(len(ratios)) - 0.5
	chart.HideY()
	grid := plotter.NewGrid()
	grid.Horizontal.Width = 0
	grid.Vertical.Color = color.Gray{0xCC}
	chart.Add(grid, bars(ratios))

	for _, r := range ratios {
		for _, x := range []float64{r.Times.Low, r.Times.High} {
			if x > 0 {
				chart.X.Min = min(chart.X.Min, x)
				chart.X.Max = max(chart.X.Max, x)
			}
		}
	}
	chart.X.Min = chart.X.Min / 1.1
	chart.X.Max = chart.X.Max * 1.1

	var nameWidth, numberWidth vg.Length
	for _, r := range ratios {
		nameWidth = max(nameWidth, style(labelSize, text.XLeft).Width(r.Name))
		numberWidth = max(numberWidth, style(labelSize, text.XLeft).Width(r.text()))
	}
	const rowHeight, titleAndAxis = 2 * labelSize, 6 * gap
	return write(path, vg.Length(len(ratios))*rowHeight+titleAndAxis, func(canvas draw.Canvas) {
		canvas.FillText(style(titleSize, text.XLeft), vg.Point{X: canvas.Min.X, Y: canvas.Max.Y - titleSize}, "How many times as fast Usher is")
		charts := draw.Crop(canvas, nameWidth+gap, -numberWidth-gap, 0, -titleSize-gap)
		chart.Draw(charts)

		data := chart.DataCanvas(charts)
		_, y := chart.Transforms(&data)
		for i, r := range ratios {
			base := y(position(ratios, i)) - labelSize/3
			canvas.FillText(style(labelSize, text.XLeft), vg.Point{X: canvas.Min.X, Y: base}, r.Name)
			canvas.FillText(style(labelSize, text.XLeft), vg.Point{X: canvas.Max.X - numberWidth, Y: base}, r.text())
		}
	})
}

func (r Ratio) text() string { return Number(r.Times.Median) + " ×" }

// position returns the y of a bar: the first one is on top.
func position(ratios []Ratio, i int) float64 { return float64(len(ratios) - 1 - i) }

// bars draws a thick stroke from 1 to the median of each ratio.
type bars []Ratio

func (b bars) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	for i, r := range b {
		at := y(position(b, i))
		c.StrokeLine2(draw.LineStyle{Color: colours[0], Width: labelSize}, x(1), at, x(r.Times.Median), at)
	}
}
