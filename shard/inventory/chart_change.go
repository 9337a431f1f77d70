package inventory

import "github.com/usherhq/usher/shard/seating"

// ChartChange describes the chart that an event moves to.
type ChartChange struct {
	Chart [32]byte      // the chart's identity
	Epoch [16]byte      // the event's new epoch, because clients now number its seats differently
	Sum   [32]byte      // the hash of Plan
	Plan  *seating.Plan // its Numbers must continue those of the event's current plan

	Override bool // the change may remove places that a waiting room has promised to buyers
}

// RefuseChart returns why the event cannot move to a plan, or nil. It adds to out.Conflicts the held and booked seats that the
// plan lacks, and the areas that it makes too small, each with its free places. The caller has ended expired holds. Read-only.
func (e *Event) RefuseChart(plan *seating.Plan, out *Outcome) error {
	if plan.Numbers() == nil || plan.Count() < e.seats || len(plan.Areas()) < len(e.areas) {
		return ErrBadRequest
	}

	for seat := range e.seats {
		if e.isTaken(seat) && !plan.Has(seat) {
			out.Conflicts = append(out.Conflicts, Conflict{Seat: seat, Status: e.Status(seat)})
		}
	}
	for i := range e.areas {
		if a := &e.areas[i]; a.held+a.booked > e.CapacityIn(plan, uint32(i)) {
			out.Conflicts = append(out.Conflicts, Conflict{Seat: AreaCode(uint32(i), min(a.free(), MaxOnHand)), Status: Booked})
		}
	}
	if len(out.Conflicts) > 0 {
		return ErrSeatsUnavailable
	}

	for seat := e.seats; seat < plan.Count(); seat++ {
		if !plan.Has(seat) {
			return ErrBadRequest
		}
	}
	return nil
}

// LosesBlocks reports whether a plan, which RefuseChart has allowed, lacks a seat or a free place that is blocked or in a channel.
// The caller has ended expired holds and blocks. Read-only.
func (e *Event) LosesBlocks(plan *seating.Plan) bool {
	for seat := range e.seats {
		isRemoved := e.offers(seat) && !plan.Has(seat)
		if isRemoved && e.Status(seat) == Blocked { // allotted seats have this status too
			return true
		}
	}
	for i := range e.areas {
		if a := &e.areas[i]; a.held+a.booked+a.kept > e.CapacityIn(plan, uint32(i)) {
			return true
		}
	}
	return false
}

// ChangeChart moves the event to another chart, which RefuseChart has allowed. Seats and areas keep their numbers: see
// [seating.Numbers]. A removed seat remains as a blocked seat without a reason or channel, and a removed area with a capacity of
// 0.
func (e *Event) ChangeChart(change *ChartChange) {
	oldSeats := e.seats
	for seat := range oldSeats {
		switch inOld, inNew := e.offers(seat), change.Plan.Has(seat); {
		case inOld && !inNew:
			e.setSeat(seat, Blocked, e.Owner(seat))
			e.setChannel(seat, 0)
			e.setReason(seat, "")
		case inNew && !inOld:
			e.setSeat(seat, Available, e.Owner(seat))
		}
	}

	e.seats = change.Plan.Count()
	e.counts.Available += e.seats - oldSeats
	pages := newSeatPages(e.gen, e.seats)
	copy(pages, e.seatPages)
	e.seatPages = pages

	for no := range uint32(len(change.Plan.Areas())) {
		capacity := e.CapacityIn(change.Plan, no)
		if int(no) == len(e.areas) {
			e.areas = append(e.areas, area{})
		}
		stored := &e.areas[no]
		e.lots.Shrink(no, capacity-stored.held-stored.booked) // blocked and allotted places do not keep an area from shrinking
		e.setCapacity(no, capacity, change.Plan)
		stored.kept = e.lots.Kept(no)
	}

	e.chart = change.Chart
	e.epoch = change.Epoch
	e.planSum = change.Sum
	e.plan = change.Plan
	e.NoteFreed()
}

// ChartHasChanged reports whether the event was created with another chart.
func (e *Event) ChartHasChanged() bool { return e.plan != nil && e.plan.Numbers() != nil }

// SeatsInChart returns the number of seats, not counting the seats that a change of the chart has removed.
func (e *Event) SeatsInChart() uint32 {
	if e.plan == nil {
		return e.seats
	}
	return e.plan.Seats()
}

// offers reports whether the current chart has a seat, whose number must be below Seats().
func (e *Event) offers(seat uint32) bool { return e.plan == nil || e.plan.Has(seat) }
