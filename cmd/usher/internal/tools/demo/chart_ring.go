package demo

import (
	"math"

	"github.com/usherhq/usher/engine/chart"
)

// ring is the geometry with which usher demo lays out its stadium. It describes the front edge of the stands: a rectangle with
// round corners, centred on the origin. Each row of seats runs parallel to that edge.
//
// A position in the stands is given by s, the distance along the front, clockwise from the middle of the lower side, and by d, the
// distance behind the front. Positions with the same s lie on a straight path that is perpendicular to all rows, like an aisle.
type ring struct {
	long, short float64 // lengths of the straight sides
	radius      float64 // of the corners
}

// leg is a side or a corner of a ring.
type leg int

const (
	longSide leg = iota
	corner
	shortSide
)

// legs are the pieces of a ring from s = 0 on. The lower side is cut in two.
var legs = [...]leg{longSide, corner, shortSide, corner, longSide, corner, shortSide, corner, longSide}

// length returns the length of piece i of legs, at the distance d behind the front.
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

// around returns the length of a whole row at the distance d.
func (r ring) around(d float64) float64 { return 2*r.long + 2*r.short + 2*math.Pi*(r.radius+d) }

// find walks the given length along the row at the distance d, and returns where it ends: after how many whole laps, on which piece
// i of legs, and at what share of that piece. laps is negative for a negative length.
func (r ring) find(length, d float64) (laps float64, i int, share float64) {
	laps = math.Floor(length / r.around(d))
	length -= laps * r.around(d)
	for ; i < len(legs)-1 && length > r.length(i, d); i++ {
		length -= r.length(i, d)
	}
	return laps, i, length / r.length(i, d)
}

// project follows an aisle from one row to another. It converts a length along the row at the distance from into the length along
// the row at the distance to.
func (r ring) project(length, from, to float64) float64 {
	laps, i, share := r.find(length, from)
	length = laps*r.around(to) + share*r.length(i, to)
	for j := range i {
		length += r.length(j, to)
	}
	return length
}

// legAt returns what kind of piece s lies on.
func (r ring) legAt(s float64) leg {
	_, i, _ := r.find(s, 0)
	return legs[i]
}

// point returns the position at the given length along the row at the distance d.
func (r ring) point(length, d float64) chart.Point {
	_, i, share := r.find(length, d)
	x := r.long / 2
	y := r.short / 2

	// The row is the set of points at the distance radius + d from an inner rectangle with the vertices (±x, ±y). Piece i of legs
	// runs along that rectangle from path[i] to path[i+1]. A corner piece stays at one vertex, so each vertex is listed twice.
	path := [...]chart.Point{{X: 0, Y: y}, {X: -x, Y: y}, {X: -x, Y: y}, {X: -x, Y: -y}, {X: -x, Y: -y}, {X: x, Y: -y}, {X: x, Y: -y}, {X: x, Y: y}, {X: x, Y: y}, {X: 0, Y: y}}

	// Move outwards from the rectangle. The direction turns by a quarter circle along each corner.
	quarters := float64(i / 2) // the corners before piece i
	if legs[i] == corner {
		quarters += share
	}
	sin, cos := math.Sincos(quarters * math.Pi / 2)
	from, to := path[i], path[i+1]
	return chart.Point{X: from.X + share*(to.X-from.X) - sin*(r.radius+d), Y: from.Y + share*(to.Y-from.Y) + cos*(r.radius+d)}
}
