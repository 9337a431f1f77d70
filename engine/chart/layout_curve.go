package chart

import "math"

// A curve is one side of a stadium's front line, on which the first rows stand: a straight piece with an eighth of a circle at
// either end. A position s is the length along it from the middle of the side, clockwise. A row at distance d behind it is longer
// by d × the angle that the line turns. Each section owns a piece s…s' at every distance, so sections never overlap.
type curve struct {
	half   float64 // half the straight piece
	across float64 // half the straight piece of the neighbouring sides
	radius float64 // of the corners, > 0
	at     side
}

// limit returns the s at which the side ends.
func (c curve) limit() float64 { return c.half + c.radius*math.Pi/4 }

// along converts s to t, the length along the row at distance d.
func (c curve) along(s, d float64) float64 {
	straight := max(-c.half, min(c.half, s))
	return straight + (s-straight)*(c.radius+d)/c.radius
}

// back is the inverse of along.
func (c curve) back(t, d float64) float64 {
	straight := max(-c.half, min(c.half, t))
	return straight + (t-straight)*c.radius/(c.radius+d)
}

// point returns the coordinates of position t on the row at distance d. The origin is the middle of the pitch.
func (c curve) point(t, d float64) (x, y float64) {
	straight := max(-c.half, min(c.half, t))
	sin, cos := math.Sincos((t - straight) / (c.radius + d))
	x = straight + float64((c.radius+d)*sin) // the conversions keep arm64 from fusing product and sum, which rounds differently
	y = -c.across - float64((c.radius+d)*cos)
	switch c.at {
	case east:
		return -y, x
	case south:
		return -x, -y
	case west:
		return y, -x
	}
	return x, y
}
