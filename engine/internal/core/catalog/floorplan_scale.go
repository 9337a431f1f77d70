package catalog

import (
	"math"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/shard/seating"
)

// Scale converts a chart's coordinates to its floor plan's, which are integers from 0 to seating.MaxCoordinate.
type Scale struct {
	left, top, right, bottom float64
	factor                   float64
	focal                    []chart.Point
}

// newScale reads every seat, so it is too slow to be called for each claim.
func newScale(x *chart.Index) *Scale {
	c := x.Chart()
	s := &Scale{left: math.Inf(1), top: math.Inf(1), right: math.Inf(-1), bottom: math.Inf(-1), focal: c.FocalPoints}
	for i := range uint32(x.Len()) {
		s.include(x.Seat(i).X, x.Seat(i).Y)
	}
	for i := range c.Areas {
		s.include(c.Areas[i].X, c.Areas[i].Y)
	}
	for i := range c.FocalPoints {
		s.include(&c.FocalPoints[i].X, &c.FocalPoints[i].Y)
	}
	if size := max(s.right-s.left, s.bottom-s.top); size > 0 {
		s.factor = seating.MaxCoordinate / size
	}
	return s
}

func (s *Scale) include(x, y *float64) {
	if x == nil || y == nil {
		return
	}
	s.left = min(s.left, *x)
	s.right = max(s.right, *x)
	s.top = min(s.top, *y)
	s.bottom = max(s.bottom, *y)
}

func (s *Scale) focus() (x, y float64) {
	if len(s.focal) > 0 {
		return s.focal[0].X, s.focal[0].Y
	}
	return (s.left + s.right) / 2, (s.top + s.bottom) / 2
}

// convert returns 0, 0 if everything on the chart is at one point, or nothing has coordinates.
func (s *Scale) convert(x, y float64) (int32, int32) {
	if s.factor == 0 {
		return 0, 0
	}
	return s.convertOne(x - s.left), s.convertOne(y - s.top)
}

func (s *Scale) convertOne(v float64) int32 {
	return int32(min(math.Round(v*s.factor), seating.MaxCoordinate))
}

// ConvertNearest converts a point, or the chart's nearest point if it lies outside.
func (s *Scale) ConvertNearest(x, y float64) (int32, int32) {
	return s.convert(min(max(x, s.left), s.right), min(max(y, s.top), s.bottom))
}
