package catalog

import (
	"fmt"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/seating"
)

// grown is a "numbering": a chart with the seat numbers that an event's plan stores. Seats keep their numbers when the event
// moves to another chart, so the numbers need not follow chart order.
type grown struct {
	*chart.Grown
	index *chart.Index // in the order of the numbers
}

// numberedBy needs both sums, because charts with other seat ids can share a plan.
type numberedBy struct{ chart, plan ChartSum }

// Numbered returns a chart indexed by the seat numbers in one of the group's plans. For an event whose chart has never changed,
// this is the result of Index.
func (s *ChartStore) Numbered(group int, sum, plan ChartSum) (*chart.Index, error) {
	g, err := s.grown(group, sum, plan)
	if err != nil {
		return nil, err
	}
	return g.index, nil
}

func (s *ChartStore) grown(group int, sum, plan ChartSum) (*grown, error) {
	return cached(s, &s.numbered, numberedBy{sum, plan}, "numbers %x", func() (*grown, error) { return s.number(group, sum, plan) })
}

// number combines a chart with a plan's seat numbers. If there are none, it uses chart order.
func (s *ChartStore) number(group int, sum, plan ChartSum) (*grown, error) {
	shown, err := s.Index(sum)
	if err != nil {
		return nil, err
	}
	numbers, err := s.numbersOf(group, plan)
	if err != nil {
		return nil, err
	}
	g := &grown{index: shown}
	if numbers == nil {
		g.Grown = chart.NewGrown(shown)
	} else {
		g.Grown, err = chart.ReadGrown(shown, numbers.Seats(), numbers.Memo)
		if err != nil {
			return nil, fmt.Errorf("%w: plan %x: %w", disk.ErrDamaged, plan[:4], err)
		}
		g.index = g.Index()
	}
	return g, nil
}

func (s *ChartStore) numbersOf(group int, plan ChartSum) (*seating.Numbers, error) {
	if plan == (ChartSum{}) {
		return nil, nil
	}
	var doc []byte
	if err := s.replicas.Reader(group).View(func(st *shard.State) {
		if c := st.Charts.Get(plan); c != nil && c.Complete() {
			doc = c.Data // never modified in place
		}
	}); err != nil {
		return nil, err
	}
	p, err := seating.DecodePlan(doc)
	if err != nil {
		return nil, fmt.Errorf("%w: plan %x: %w", disk.ErrDamaged, plan[:4], err)
	}
	return p.Numbers(), nil
}

// Grow prepares an event's move to the chart next. renamed and categories map old ids and names to new ones: see
// [chart.Grown.Grow]. It returns the plan that the event's group needs, and next indexed by seat number. Both are nil if the
// chart is too large to have a plan.
func (s *ChartStore) Grow(group int, from, fromPlan ChartSum, next *chart.Index, renamed, categories map[string]string) (plan *shard.Chart, x *chart.Index, err error) {
	old, err := s.grown(group, from, fromPlan)
	if err != nil {
		return nil, nil, err
	}
	g, err := old.Grow(next, renamed, categories)
	if err != nil {
		return nil, nil, err
	}
	spec := grownPlan(g)
	if spec == nil {
		return nil, nil, nil
	}
	return planDocument(next, spec.Encode()), g.Index(), nil
}
