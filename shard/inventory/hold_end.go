package inventory

// This file ends holds, and checks whether a hold has ended. A hold is one slot in a page of holds, and keeps that slot after its
// end, so that later commands can be told what became of it.
//
// e.sum is the checksum by which replicas are compared. Whatever changes a hold subtracts the hold's hash before, and adds it
// again after.
//
// A hold's list of seats may end with area codes, each of which stands for a quantity of standing places. e.lots counts the places
// that are kept for a channel, whose buyers know a key. A bundle is a reservation over several events.

// EndHold ends a hold as released or expired, and frees its seats. The hold must be in state HoldHeld.
func (e *Event) EndHold(now int64, hold uint32, end HoldState) {
	page, slot := e.hold(hold)

	// A waiting room may have promised places to the holder. Tell the room afterwards how many have come back.
	if e.Guarantees(now) {
		defer e.noteTaken(page.holder(slot), e.FreePlaces())
	}

	// Put the seats and standing places back on sale, or return them to the channel that they were kept for.
	seats := page.seatsOf(slot)
	for _, seat := range seats {
		if isAreaCode(seat) {
			e.movePlaces(seat, Held, Available)
		} else {
			e.freeSeat(seat, hold)
		}
	}
	if e.lots.Any() {
		e.returnToChannel(hold, seats, nil)
	}
	e.takeFromHolder(page.holder(slot), seats)

	// Leave notes for the group, which must handle the reservation's holds in other events, and a payment in flight.
	if bundle := page.bundle(slot); bundle != 0 {
		e.ended.bundles = append(e.ended.bundles, bundle)
	}
	if page.flags[slot]&HoldPaying != 0 {
		e.ended.unpaid = append(e.ended.unpaid, hold)
	}

	e.finishHold(now, hold, end, now)
}

// EndExpiredOn ends the holds on these seats, so that the seats can be granted or blocked. The caller knows that all of these
// holds have expired.
func (e *Event) EndExpiredOn(now int64, seats []uint32) {
	for _, seat := range seats {
		if !isAreaCode(seat) && e.Status(seat) == Held {
			e.EndHold(now, e.Owner(seat), HoldExpired)
		}
	}
}

// finishHold writes a hold's final state, and leaves its seats to the caller. endOrBooking replaces the expiry: it is the time at
// which the hold ended or, for a booked hold, the booking's number.
func (e *Event) finishHold(now int64, hold uint32, end HoldState, endOrBooking int64) {
	page, slot := e.ownHold(hold)
	e.sum -= page.sum(slot, hold)
	page.state[slot] = end
	page.flags[slot] &^= HoldPaying
	page.expires[slot] = endOrBooking
	page.active--

	// The seats no longer count towards what a buyer, or the guests of a network, may hold at a time.
	if page.flags[slot]&HoldBuyer != 0 {
		e.countHeld(&e.buyerSeats, page, slot, countDown)
	}
	countForNetwork(&e.networkSeats, page, slot, countDown)
	if len(e.beneficiaries) > 0 { // spares other holds the call
		e.dropBeneficiary(hold)
	}

	// A page can be dropped Retention after the last of its holds has ended.
	page.lastEnded = max(page.lastEnded, now)
	e.sum += page.sum(slot, hold)
	if page.active == 0 {
		e.lowerDue(hold, now+Retention)
	}

	if e.holdEnded != nil {
		e.holdEnded(e.no, hold)
	}
}

// CheckUsable returns nil if the hold is still held at the time now, and token is its fencing token. Otherwise it returns the
// reason. A token of 0 is not checked. A hold that has ended never becomes usable again. Read-only.
func (e *Event) CheckUsable(now int64, hold uint32, token uint64) error {
	page, slot := e.hold(hold)
	switch {
	case page == nil:
		return ErrUnknownHold
	case token != 0 && token != e.Token(hold):
		return ErrStaleFencingToken
	case page.state[slot] == HoldBooked:
		return ErrAlreadyBooked
	case page.state[slot] == HoldHeld && page.expires[slot] > now:
		if page.flags[slot]&HoldPending != 0 {
			return ErrNotAccepted
		}
		return nil
	}

	// The hold was released or has expired. If a later hold has been granted one of its seats, the caller learns that its token is
	// stale.
	for _, seat := range seatsOnly(page.seatsOf(slot)) {
		if e.Owner(seat) > hold {
			return ErrStaleFencingToken
		}
	}
	if page.state[slot] == HoldReleased {
		return ErrHoldReleased
	}
	return ErrHoldExpired
}
