package shard

import (
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// ChangeChart moves an event to another chart, whose document and plan the group already has. It sets c.Plan. The
// error is inventory.ErrSeatsUnavailable if a seat that the chart lacks is held, booked or one of forResale, which are listed as in
// Hold. Nothing has changed then.
func (s *State) ChangeChart(now int64, event uint32, c *inventory.ChartChange, forResale []uint32, out *Result) error {
	chart := s.Charts.Get(c.Chart)
	if chart == nil || !chart.Complete() {
		return ErrUnknownChart
	}
	plan, err := s.plan(c.Sum)
	if err != nil {
		return err
	}
	if plan.Seats() != chart.Seats {
		return seating.ErrBadPlan
	}
	s.EndLapsed(now, event)
	if err := s.Event(event).RefuseChart(plan, &out.Outcome); err != nil {
		return err
	}
	if out.Conflicts = lacking(s.Event(event), plan, forResale); len(out.Conflicts) > 0 {
		return inventory.ErrSeatsUnavailable
	}
	c.Plan = plan
	s.own(event).ChangeChart(c)
	return nil
}

// lacking returns those of the seats and places for resale that a plan has no room for. They count as booked, because their
// buyers can take them back.
func lacking(e *inventory.Event, plan *seating.Plan, forResale []uint32) (conflicts []inventory.Conflict) {
	for _, code := range forResale {
		no, places, inArea := inventory.SplitCode(code)
		switch {
		case !inArea && !plan.Has(code):
			conflicts = append(conflicts, inventory.Conflict{Seat: code, Status: inventory.Booked})
		case inArea && e.Area(int(no)).Booked+places > plan.Areas()[no].Capacity:
			conflicts = append(conflicts, inventory.Conflict{Seat: inventory.AreaCode(no, 0), Status: inventory.Booked})
		}
	}
	return conflicts
}
