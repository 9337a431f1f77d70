package demo

import (
	"math"

	"github.com/usherhq/usher/engine/chart"
)

// ring is the front edge of the stadium's stands: a rectangle with round corners, centred on the origin. Rows run parallel to it.
//
// A position is given by s, the distance along the front, clockwise from the middle of the lower side, and by d, the depth behind
// the front. Positions with the same s lie on one aisle.
type ring struct {
	long, short float64 // lengths of the straight sides
	radius      float64 // of the corners
}

type leg int

const (
	longSide leg = iota
	corner
	shortSide
)

// legs are the pieces of a ring from s = 0 on. The lower side is cut in two.
var legs = [...]leg{longSide, corner, shortSide, corner, longSide, corner, shortSide, corner, longSide}

func (r ring) length(i int, d float64) float64 {
	switch {
	case legs[i] == corner:
		return (r.radius + d) * math.Pi / 2
	case legs[i] == shortSide:
		return r.short
	case i == 0 || i == len(legs)-1:
		return r.long / 2
	}
	return r.long
}

func (r ring) around(d float64) float64 { return 2*r.long + 2*r.short + 2*math.Pi*(r.radius+d) }

// find returns where a length along the row at depth d ends: after how many whole laps, which may be negative, on which piece of
// legs, and at what share of that piece.
func (r ring) find(length, d float64) (laps float64, i int, share float64) {
	laps = math.Floor(length / r.around(d))
	length -= laps * r.around(d)
	for ; i < len(legs)-1 && length > r.length(i, d); i++ {
		length -= r.length(i, d)
	}
	return laps, i, length / r.length(i, d)
}

// project follows an aisle: it converts a length along the row at the depth from into one along the row at the depth to.
func (r ring) project(length, from, to float64) float64 {
	laps, i, share := r.find(length, from)
	length = laps*r.around(to) + share*r.length(i, to)
	for j := range i {
		length += r.length(j, to)
	}
	return length
}

func (r ring) legAt(s float64) leg {
	_, i, _ := r.find(s, 0)
	return legs[i]
}

// point returns the position at a length along the row at depth d.
func (r ring) point(length, d float64) chart.Point {
	_, i, share := r.find(length, d)
	x := r.long / 2
	y := r.short / 2

	// The row lies at radius + d from a rectangle with the vertices (±x, ±y). Piece i runs along it from path[i] to path[i+1], so
	// a corner's vertex is listed twice.
	path := [...]chart.Point{{X: 0, Y: y}, {X: -x, Y: y}, {X: -x, Y: y}, {X: -x, Y: -y}, {X: -x, Y: -y}, {X: x, Y: -y}, {X: x, Y: -y}, {X: x, Y: y}, {X: x, Y: y}, {X: 0, Y: y}}

	quarters := float64(i / 2) // the corners before piece i
	if legs[i] == corner {
		quarters += share
	}
	sin, cos := math.Sincos(quarters * math.Pi / 2)
	from, to := path[i], path[i+1]
	return chart.Point{X: from.X + share*(to.X-from.X) - sin*(r.radius+d), Y: from.Y + share*(to.Y-from.Y) + cos*(r.radius+d)}
}
