package catalog

import (
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/heat"
)

func (s *ChartStore) Scale(x *chart.Index) *Scale {
	if v, ok := s.scales.Load(x); ok {
		return v.(*Scale)
	}
	v, _ := s.scales.LoadOrStore(x, newScale(x))
	return v.(*Scale)
}

// Apart reports for each seat whether a gap, such as an aisle, separates it from the previous one.
func (s *ChartStore) Apart(x *chart.Index) []bool {
	if v, ok := s.aisles.Load(x); ok {
		return v.([]bool)
	}
	v, _ := s.aisles.LoadOrStore(x, x.Apart())
	return v.([]bool)
}

func (s *ChartStore) Shape(x *chart.Index) (*heat.Shape, error) {
	if v, ok := s.shapes.Load(x); ok {
		return v.(*heat.Shape), nil
	}
	made, err := heat.NewShape(x.Len(), x.SectionStarts())
	if err != nil {
		return nil, err
	}
	v, _ := s.shapes.LoadOrStore(x, made)
	return v.(*heat.Shape), nil
}
