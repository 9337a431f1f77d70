package inventory

// EndHold ends a hold as released or expired, and frees its seats. The hold must be in state HoldHeld.
func (e *Event) EndHold(now int64, hold uint32, end HoldState) {
	page, slot := e.hold(hold)

	if e.Guarantees(now) {
		defer e.noteTaken(page.holder(slot), e.Promisable())
	}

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

	// The group must handle the bundle's other holds, and a payment in flight.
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

// finishHold writes a hold's final state, and leaves its seats to the caller. endOrBooking is the new value of holdPage.expires.
func (e *Event) finishHold(now int64, hold uint32, end HoldState, endOrBooking int64) {
	page, slot := e.ownHold(hold)
	e.sum -= page.sum(slot, hold)
	page.state[slot] = end
	page.flags[slot] &^= HoldPaying
	page.expires[slot] = endOrBooking
	page.active--

	if page.flags[slot]&HoldBuyer != 0 {
		e.countHeld(&e.buyerSeats, page, slot, countDown)
	}
	countForNetwork(&e.networkSeats, page, slot, countDown)
	if len(e.beneficiaries) > 0 { // spares other holds the call
		e.dropBeneficiary(hold)
	}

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

	// If a later hold has been granted one of the ended hold's seats, the caller learns that its token is stale.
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
