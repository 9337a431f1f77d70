package catalog

import (
	"context"
	"errors"

	"github.com/usherhq/usher/engine/chart"
)

// warm builds what events need of these charts, one at a time so that a sale in progress keeps the other CPUs. Prune keeps the charts
// until the next call.
func (s *ChartStore) warm(ctx context.Context, charts []warmChart) (err error) {
	s.wanted.Store(&charts)
	for _, c := range charts {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		err = errors.Join(err, s.build(c))
	}
	return err
}

func (s *ChartStore) build(c warmChart) error {
	x, err := s.Numbered(c.group, c.chart, c.plan)
	if err != nil {
		return err
	}
	s.warmed.Store(c.chart, true)
	// These calls only fill caches.
	s.Scale(x.Shown())
	s.Apart(x.Shown())
	_, err = s.Shape(x.Shown())
	return err
}

// pruneWarm adds the charts of the last call of warm to inUse. It drops the charts that were warmed earlier and that no event uses,
// which would otherwise pile up.
func (s *ChartStore) pruneWarm(inUse map[*chart.Index]bool) {
	needed := make(map[ChartSum]bool)
	if wanted := s.wanted.Load(); wanted != nil {
		for _, c := range *wanted {
			needed[c.chart] = true
			if g, ok := s.numbered.Load(c.numberedBy); ok {
				inUse[g.(*grown).index] = true
			}
		}
	}
	for key, g := range s.numbered.Range {
		if inUse[g.(*grown).index] {
			needed[key.(numberedBy).chart] = true
		}
	}

	for sum := range s.warmed.Range {
		if !needed[sum.(ChartSum)] {
			s.warmed.Delete(sum)
			s.charts.Delete(sum)
		}
	}
}

// IsBuilt is for tests.
func (s *ChartStore) IsBuilt(sum ChartSum) (numbered bool) {
	for key := range s.numbered.Range {
		numbered = numbered || key.(numberedBy).chart == sum
	}
	_, indexed := s.charts.Load(sum)
	return indexed && numbered
}
