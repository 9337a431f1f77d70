package inventory

// Rebook gives a booking other seats, under a new hold, so that fencing tokens only grow. It returns the hold's number.
// The caller has checked that the seats which the booking does not have yet are available, and has ended expired holds
// on them.
func (e *Event) Rebook(now int64, booking uint32, seats []uint32) uint32 {
	e.Vacate(booking, e.BookingSeats(booking))
	holder := e.BookingHolder(booking)
	e.lastHold++
	n := e.lastHold
	p, i := e.newHold(n)
	p.state[i], p.heldAt[i], p.expires[i] = HoldBooked, now, int64(booking)
	p.putSeats(i, seats)
	p.putHolder(i, holder)
	p.putBundle(i, 0)
	p.lastEnded = max(p.lastEnded, now)
	e.sum += p.sum(i, n)
	if p.active == 0 {
		e.lowerDue(n, now+Retention)
	}
	for _, seat := range seats {
		if seat >= areaBit {
			e.movePlaces(seat, Available, Booked)
		} else {
			e.setSeat(seat, Booked, n)
		}
	}
	e.addToHolder(holder, seats)
	e.KeepSeats(booking, seats)
	e.Amend(booking, func(r *Booking) { r.Hold = n })
	return n
}

// Unavailable appends to out the seats and places that cannot be granted at now. If there are any, it returns
// ErrSeatsUnavailable. Read-only.
func (e *Event) Unavailable(now int64, seats []uint32, out *Outcome) error {
	return e.conflicts(now, seats, 0, out)
}

// HoldsUsedUp reports whether no number is left for another hold.
func (e *Event) HoldsUsedUp() bool { return e.holdsUsedUp() }

// People returns the number of seats and places in a list.
func People(seats []uint32) uint32 { return countPeople(seats) }
