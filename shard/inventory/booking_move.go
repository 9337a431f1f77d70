package inventory

import "github.com/usherhq/usher/shard/seating"

// Rebook gives a booking other seats under a new hold, so that the seats' fencing tokens only grow, and returns that hold. The
// caller has checked that the added seats are available, and has ended expired holds on them.
func (e *Event) Rebook(now int64, booking uint32, seats []uint32) uint32 {
	// Free the old seats. The booking's share of a channel's places moves to the new hold first, so that it stays with the booking.
	oldSeats := e.BookingSeats(booking)
	e.lots.Move(e.Booking(booking).Hold, e.lastHold+1)
	e.Vacate(booking, oldSeats)

	// Store a hold that is booked from the start, with its booking's number instead of an expiry.
	holder := e.BookingHolder(booking)
	e.lastHold++
	hold := e.lastHold
	_, page, slot := e.newHold(hold)
	page.state[slot] = HoldBooked
	page.heldAt[slot] = now
	page.expires[slot] = int64(booking)
	page.putSeats(slot, seats)
	page.putHolder(slot, holder)
	page.putBundle(slot, 0)
	page.lastEnded = max(page.lastEnded, now)
	e.sum += page.sum(slot, hold)

	// A page without active holds can be dropped after Retention.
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

	e.KeepSeats(booking, seats)
	e.Amend(booking, func(record *Booking) { record.Hold = hold })
	return hold
}

// BestForChange searches the seats that reach allows, plus freed and minus taken, for a hold or booking that is being changed. It
// returns ErrNoPlan, ErrBadRequest if the criteria do not fit the plan, or ErrSeatsUnavailable. Read-only.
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
