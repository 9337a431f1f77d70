package charts

import (
	"math"

	"github.com/usherhq/usher/engine/chart"
)

func boxed(kind chart.DrawingKind, centre chart.Point, width, height, degrees float64) chart.Drawing {
	return chart.Drawing{Kind: kind, X: &centre.X, Y: &centre.Y, Width: width, Height: height, Rotation: math.Mod(degrees, 360)}
}

func caption(text string, centre chart.Point, size, degrees float64) chart.Drawing {
	d := boxed(chart.DrawText, centre, 0, 0, degrees)
	d.Text = text
	d.TextSize = size
	return d
}

// rotated returns pivot plus offset, with offset rotated clockwise. y grows downwards.
func rotated(pivot, offset chart.Point, degrees float64) chart.Point {
	sin, cos := math.Sincos(degrees * math.Pi / 180)
	return chart.Point{X: pivot.X + offset.X*cos - offset.Y*sin, Y: pivot.Y + offset.X*sin + offset.Y*cos}
}

func minus(a, b chart.Point) chart.Point { return chart.Point{X: a.X - b.X, Y: a.Y - b.Y} }
func length(p chart.Point) float64       { return math.Hypot(p.X, p.Y) }

func between(a, b chart.Point, t float64) chart.Point {
	return chart.Point{X: a.X + t*(b.X-a.X), Y: a.Y + t*(b.Y-a.Y)}
}

// outline returns the corners of a shape, or points on an ellipse.
func outline(d *chart.Drawing) (points []chart.Point) {
	if d.X == nil {
		return d.Points
	}
	offsets := []chart.Point{{X: -1, Y: -1}, {X: 1, Y: -1}, {X: 1, Y: 1}, {X: -1, Y: 1}}
	if d.Kind == chart.DrawEllipse {
		offsets = make([]chart.Point, 48)
		for i := range offsets {
			offsets[i].Y, offsets[i].X = math.Sincos(2 * math.Pi * float64(i) / float64(len(offsets)))
		}
	}
	for _, o := range offsets {
		points = append(points, rotated(chart.Point{X: *d.X, Y: *d.Y}, chart.Point{X: o.X * d.Width / 2, Y: o.Y * d.Height / 2}, d.Rotation))
	}
	return points
}

// rounded returns a polygon in which each corner of at least minAngle degrees is a curve between the middles of its two sides.
func rounded(corners []chart.Point, minAngle float64) (points []chart.Point) {
	const steps = 4
	for i, p := range corners {
		before, after := corners[(i+len(corners)-1)%len(corners)], corners[(i+1)%len(corners)]
		u, v := minus(before, p), minus(after, p)

		angle := math.Abs(math.Atan2(u.X*v.Y-u.Y*v.X, u.X*v.X+u.Y*v.Y)) * 180 / math.Pi
		if angle < minAngle || angle > 179 {
			points = append(points, p)
			continue
		}
		from, to := between(p, before, 0.5), between(p, after, 0.5)
		for k := range steps {
			t := (float64(k) + 0.5) / steps
			points = append(points, between(between(from, p, t), between(p, to, t), t)) // a quadratic Bézier curve
		}
	}
	return points
}

type bounds struct{ left, top, right, bottom float64 }

func boundsOf(points []chart.Point) bounds {
	b := bounds{math.Inf(1), math.Inf(1), math.Inf(-1), math.Inf(-1)}
	for _, p := range points {
		b = bounds{min(b.left, p.X), min(b.top, p.Y), max(b.right, p.X), max(b.bottom, p.Y)}
	}
	return b
}

func (b bounds) has(p chart.Point) bool {
	withinWidth := b.left <= p.X && p.X <= b.right
	withinHeight := b.top <= p.Y && p.Y <= b.bottom
	return withinWidth && withinHeight
}

func (b bounds) centre() chart.Point {
	return chart.Point{X: (b.left + b.right) / 2, Y: (b.top + b.bottom) / 2}
}

func positions(seats []chart.Seat) (points []chart.Point) {
	for i := range seats {
		if s := &seats[i]; s.X != nil && s.Y != nil {
			points = append(points, chart.Point{X: *s.X, Y: *s.Y})
		}
	}
	return points
}
