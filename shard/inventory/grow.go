package inventory

import "github.com/usherhq/usher/shard/seating"

// An event's chart can change while the event is on sale. Seats and areas keep their numbers, so holds and bookings stay as
// they are. The number of a removed seat remains as a blocked seat without a reason or channel. The number of a removed area
// remains with a capacity of 0. See [seating.Numbers].

// ChartChange is the chart that an event moves to.
type ChartChange struct {
	Chart [32]byte      // its identity
	Epoch [16]byte      // the event's new epoch, because clients number its seats in another way
	Sum   [32]byte      // hash of the plan
	Plan  *seating.Plan // with Numbers that continue those of the event's present plan

	Override bool // the change may remove places that are promised, see promises.go
}

// ChartHasChanged reports whether the event was created with another chart.
func (e *Event) ChartHasChanged() bool { return e.plan != nil && e.plan.Numbers() != nil }

// SeatsInChart returns the number of seats without those that were taken out of the event's chart.
func (e *Event) SeatsInChart() uint32 {
	if e.plan == nil {
		return e.seats
	}
	return e.plan.Seats()
}

// offers reports whether the event's chart has a seat with this number, which is below Seats().
func (e *Event) offers(seat uint32) bool { return e.plan == nil || e.plan.Has(seat) }

// RefuseChart returns why the event cannot move to a plan, or nil. Read-only. It adds to out as conflicts the seats
// that are held or booked and have no place in the plan, and the areas that have more such places than the plan allows,
// with their free places. The caller has ended expired holds.
func (e *Event) RefuseChart(p *seating.Plan, out *Outcome) error {
	if p.Numbers() == nil || p.Count() < e.seats || len(p.Areas()) < len(e.areas) {
		return ErrBadRequest
	}
	for seat := range e.seats {
		if st := e.Status(seat); (st == Held || st == Booked) && !p.Has(seat) {
			out.Conflicts = append(out.Conflicts, Conflict{Seat: seat, Status: st})
		}
	}
	for i := range e.areas {
		if a := &e.areas[i]; a.held+a.booked > p.Areas()[i].Capacity {
			out.Conflicts = append(out.Conflicts, Conflict{Seat: AreaCode(uint32(i), a.free()), Status: Booked})
		}
	}
	if len(out.Conflicts) > 0 {
		return ErrSeatsUnavailable
	}
	for seat := e.seats; seat < p.Count(); seat++ {
		if !p.Has(seat) {
			return ErrBadRequest // a new number without a seat
		}
	}
	return nil
}

// ChangeChart moves the event to another chart, which RefuseChart has allowed.
func (e *Event) ChangeChart(c *ChartChange) {
	before := e.seats
	for seat := range before {
		switch was, is := e.offers(seat), c.Plan.Has(seat); {
		case was && !is:
			e.setSeat(seat, Blocked, e.Owner(seat))
			e.setChannel(seat, 0)
			e.setReason(seat, "")
		case is && !was:
			e.setSeat(seat, Available, e.Owner(seat))
		}
	}
	e.seats = c.Plan.Count()
	e.counts.Available += e.seats - before
	pages := newSeatPages(e.gen, e.seats)
	copy(pages, e.seatPages)
	e.seatPages = pages
	for i, a := range c.Plan.Areas() {
		if i == len(e.areas) {
			e.areas = append(e.areas, area{})
		}
		to := &e.areas[i]
		e.lots.Shrink(uint32(i), a.Capacity-to.held-to.booked) // blocked and allotted places do not keep an area from shrinking
		to.capacity = a.Capacity
		to.kept = e.lots.Kept(uint32(i))
	}
	e.chart = c.Chart
	e.epoch = c.Epoch
	e.planSum = c.Sum
	e.plan = c.Plan
	e.NoteFreed() // new seats and places are on sale
}
