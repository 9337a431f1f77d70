package catalog

import (
	"context"
	"errors"

	"github.com/usherhq/usher/engine/chart"
)

// This file warms charts: it builds their indexes before a sale opens, so that the first buyers need not wait for that. A Warmer
// chooses the charts, and Prune leaves them in the cache although no cached event uses them yet.
//
// A chart is identified by its SHA-256, a ChartSum. Events on one chart can number its seats differently, so s.numbered caches one
// "numbering", a *grown, for each pair of chart and floor plan. Shown returns the chart in its own order, which all numberings share.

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

// build puts a chart into the cache, with everything that is derived from it.
func (s *ChartStore) build(c warmChart) error {
	x, err := s.Numbered(c.group, c.chart, c.plan)
	if err != nil {
		return err
	}
	s.warmed.Store(c.chart, true)
	// These calls only fill caches: the scale of the chart's coordinates, the gaps between its seats, and its division into sections.
	s.Scale(x.Shown())
	s.Apart(x.Shown())
	_, err = s.Shape(x.Shown())
	return err
}

// pruneWarm adds the charts of the last call of warm to inUse. It drops the charts that were warmed earlier and that no event uses,
// which would otherwise pile up.
func (s *ChartStore) pruneWarm(inUse map[*chart.Index]bool) {
	// A chart is needed if it is still to be kept warm, or if an event uses one of its numberings.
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

	// Drop the other charts that were built only for warming.
	for sum := range s.warmed.Range {
		if !needed[sum.(ChartSum)] {
			s.warmed.Delete(sum)
			s.charts.Delete(sum)
		}
	}
}

// IsBuilt reports whether a chart is in the cache, and numbered for an event. It is for tests.
func (s *ChartStore) IsBuilt(sum ChartSum) (numbered bool) {
	for key := range s.numbered.Range {
		numbered = numbered || key.(numberedBy).chart == sum
	}
	_, indexed := s.charts.Load(sum)
	return indexed && numbered
}
