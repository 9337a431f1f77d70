package shard

import (
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// chooseSeats fills s.picks without granting anything, or sets out.Err.
func (s *State) chooseSeats(now int64, c *Claim, out *Result) {
	var together []uint32
	if c.Same {
		together, out.Err = s.findSameSeats(now, c, out)
		if out.Err != nil {
			return
		}
	}

	// With Any, the first failure is reported if all items fail.
	var firstErr error
	var firstCount, firstNumber uint32
	for i := range c.Items {
		if c.Skip>>i&1 != 0 {
			continue
		}
		firstConflict := len(out.Conflicts)
		item := &c.Items[i]
		terms := c.terms(s, item)
		terms.MaxSeats = s.allowed(s.at(item.Event), c.Holder)
		seats, err := s.at(item.Event).ChooseItem(now, item, &terms, together, &s.scratch, &out.Outcome)

		if err == nil && s.at(item.Event).InTour(now) {
			err = s.refuseItemInTour(c, i, &out.Outcome)
		}
		markItem(out.Conflicts[firstConflict:], i)
		switch {
		case err == nil:
			s.picks = append(s.picks, pick{i, seats})
			if c.Any {
				out.Conflicts = out.Conflicts[:0]
				out.Granted = nil
				return
			}
		case !c.Any:
			e := s.at(c.Items[i].Event)
			out.Err = err
			out.Event = e.No()
			out.Version = e.Version()
			return
		case firstErr == nil:
			firstErr = err
			out.Version = s.at(item.Event).Version()
			out.Event = item.Event
			firstCount, firstNumber = out.Count, out.Number
		}
	}
	if c.Any {
		out.Err = firstErr
		out.Count = firstCount
		out.Number = firstNumber
	}
}

type pick struct {
	item  int // the index in Claim.Items
	seats []uint32
}

func markItem(list []inventory.Conflict, i int) {
	for k := range list {
		list[k].Item = uint16(i)
	}
}

// OwnOrphansVersion is the cluster version from which a search for the same seats judges orphans by each event's own map and policy.
// Before it, the search applies the strictest policy to the seats that are free in all events, and an event may refuse the result.
const OwnOrphansVersion = 19

// findSameSeats finds the best seats that every item's event would grant. All events must share one plan.
func (s *State) findSameSeats(now int64, c *Claim, out *Result) ([]uint32, error) {
	first := s.at(c.Items[0].Event)
	nights := &s.nights
	nights.Reset()
	strictest := seating.OrphansAllow

	for i := range c.Items {
		item := &c.Items[i]
		e := s.at(item.Event)
		out.Event = e.No()
		out.Version = e.Version()
		terms := c.terms(s, item)
		if item.Best == nil || e.PlanSum() != first.PlanSum() {
			return nil, inventory.ErrBadRequest
		}
		if err := e.CheckItem(now, item, &terms); err != nil {
			return nil, err
		}
		policy := max(e.Rules().Orphans, item.Orphans)
		strictest = max(strictest, policy)
		s.freeOnOne = e.FreeIn(s.freeOnOne, terms.Reach())
		nights.Add(s.freeOnOne, policy)
	}

	out.Event = first.No()
	out.Version = first.Version()
	nights.Adjacent = s.freeOnAdjacent(c, first)
	var seats []uint32
	var found bool
	if s.version < OwnOrphansVersion {
		seats, found = first.Plan().FindBestInSpan(c.Items[0].Best, nights.Free, nights.Adjacent, strictest, &s.search)
	} else {
		seats, found = first.Plan().FindSame(c.Items[0].Best, nights, &s.search)
	}
	if !found {
		return nil, inventory.ErrSeatsUnavailable
	}
	return seats, nil
}

// freeOnAdjacent returns the free seats of each adjacent event. It leaves out an event that was deleted, or that numbers its
// seats differently than first. The result is valid until the next call.
func (s *State) freeOnAdjacent(c *Claim, first *inventory.Event) []seating.SeatSet {
	n := 0
	for _, no := range c.Adjacent {
		if e := s.Live(no); e != nil && e.PlanSum() == first.PlanSum() {
			s.freeBeside[n] = e.FreeIn(s.freeBeside[n], inventory.Reach{})
			n++
		}
	}
	return s.freeBeside[:n]
}
