package inventory

import "github.com/usherhq/usher/shard/seating"

// This file moves a booking to other seats. Every booking refers to a hold, and the hold's number gives the fencing token of its
// seats, a number that grows with every grant.
//
// A hold is one slot in a page of holds. A list of seats may end with area codes, each of which stands for a quantity of standing
// places. A channel is a set of seats and places for buyers who know its key, and e.lots records which hold has how many of its
// places.

// Rebook gives a booking other seats, under a new hold, so that the seats' fencing tokens only grow. It returns the new hold's
// number. The caller has checked that the seats which the booking does not have yet are available, and has ended expired holds on
// them.
func (e *Event) Rebook(now int64, booking uint32, seats []uint32) uint32 {
	// Free the old seats. The booking's share of a channel's standing places first moves to the new hold, so that these places
	// stay with the booking.
	oldSeats := e.BookingSeats(booking)
	e.lots.Move(e.Booking(booking).Hold, e.lastHold+1)
	e.Vacate(booking, oldSeats)

	// Store a hold that is booked from the start. A booked hold has its booking's number instead of an expiry.
	holder := e.BookingHolder(booking)
	e.lastHold++
	hold := e.lastHold
	_, page, slot := e.newHold(hold)
	page.state[slot] = HoldBooked
	page.heldAt[slot] = now
	page.expires[slot] = int64(booking)
	page.putSeats(slot, seats)
	page.putHolder(slot, holder)
	page.putBundle(slot, 0) // the new hold belongs to no reservation over several events
	page.lastEnded = max(page.lastEnded, now)
	e.sum += page.sum(slot, hold) // the checksum by which replicas are compared

	// A page without active holds can be dropped after Retention, so schedule a sweep for then.
	if page.active == 0 {
		e.lowerDue(hold, now+Retention)
	}

	// Take the new seats, and return the channel's places that the booking no longer needs.
	for _, seat := range seats {
		if isAreaCode(seat) {
			e.movePlaces(seat, Available, Booked)
		} else {
			e.setSeat(seat, Booked, hold)
		}
	}
	e.returnToChannel(hold, oldSeats, seats)
	e.addToHolder(holder, seats)

	// Point the booking's record to the new seats and the new hold.
	e.KeepSeats(booking, seats)
	e.Amend(booking, func(record *Booking) { record.Hold = hold })
	return hold
}

// BestForChange searches for the best seats for a hold or booking that is being changed, among the seats that reach allows. It
// counts the seats in freed as free, and the seats in taken as not free. It returns ErrNoPlan, ErrBadRequest if the criteria do
// not fit the plan, or ErrSeatsUnavailable. Read-only.
func (e *Event) BestForChange(best *seating.Best, reach Reach, freed, taken []uint32) ([]uint32, error) {
	if e.plan == nil {
		return nil, ErrNoPlan
	}
	if !best.Fits(e.plan) {
		return nil, ErrBadRequest
	}

	free := e.FreeIn(nil, reach)
	for _, seat := range seatsOnly(freed) {
		free.Add(seat)
	}
	for _, seat := range seatsOnly(taken) {
		free.Remove(seat)
	}
	seats, found := e.plan.FindBest(best, free, e.rules.Orphans, nil)
	if !found {
		return nil, ErrSeatsUnavailable
	}
	return seats, nil
}
