package inventory

import "slices"

// SetExpiry sets when hold n expires, in unix milliseconds.
func (e *Event) SetExpiry(n uint32, until int64) {
	page, slot := e.ownHold(n)
	e.sum -= page.sum(slot, n)
	page.expires[slot] = until
	e.sum += page.sum(slot, n)
	e.lowerDue(n, until)
	e.noteRenewal(page, slot)
}

// SetPaying notes whether a checkout is paying the hold.
func (e *Event) SetPaying(n uint32, on bool) { e.setFlag(n, HoldPaying, on) }

// MarkOffer notes that a waiting list has offered the hold.
func (e *Event) MarkOffer(n uint32) { e.setFlag(n, HoldOffer, true) }

// MarkPending notes that a waiting room has offered the hold, which cannot be used until a holder accepts it.
func (e *Event) MarkPending(n uint32) { e.setFlag(n, HoldPending, true) }

func (e *Event) setFlag(n uint32, flag HoldFlags, on bool) {
	page, slot := e.ownHold(n)
	e.sum -= page.sum(slot, n)
	page.flags[slot] &^= flag
	if on {
		page.flags[slot] |= flag
	}
	e.sum += page.sum(slot, n)
}

// Accept gives hold n, which a waiting room has offered and which is still held, to terms.Holder. The hold then lasts at least as
// long as a new one would. If the holder's limits forbid the seats, Accept returns the error that a claim would get.
func (e *Event) Accept(now int64, n uint32, terms *Terms, out *Outcome) error {
	hold, _ := e.HoldInfo(n)
	if err := e.RefuseLimit(terms, countPeople(hold.Seats), out); err != nil {
		return err
	}
	if err := e.RefuseProducts(terms.Holder, hold.Seats, nil, out); err != nil {
		return err
	}
	if !e.turnOf(now, terms.Holder).Admitted { // otherwise the offer is a part of the promise
		if err := e.RefuseBuyer(terms, countPeople(hold.Seats), out); err != nil {
			return err
		}
	}

	e.SetHoldHolder(n, terms.Holder)
	e.setFlag(n, HoldPending, false)

	// Give the holder the usual time to pay, within the event's limit on a hold's life. The stricter default for a buyer's own
	// extensions does not apply.
	if rules := e.limits.Offers; rules != nil {
		until := now + msPerSecond*int64(rules.HoldSeconds)
		if !IsLong(hold.Expires - hold.HeldAt) { // a long hold, such as a ballot's offer, is exempt from that limit
			const byBuyer = false
			until = min(until, e.HoldLife().End(hold.HeldAt, byBuyer))
		}
		e.SetExpiry(n, max(hold.Expires, until))
	}
	return nil
}

// SetHoldHolder gives hold n another holder, of 1 to MaxHolderLen bytes. It does nothing if the hold is unknown or forgotten.
func (e *Event) SetHoldHolder(n uint32, holder []byte) {
	if _, ok := e.Hold(n); !ok {
		return
	}
	page, slot := e.ownHold(n)
	count := func(sign int) {
		if page.state[slot] != HoldHeld {
			return
		}
		e.countFor(page.holder(slot), sign, page.seatsOf(slot))
		if page.flags[slot]&HoldBuyer != 0 {
			e.countHeld(&e.buyerSeats, page, slot, sign)
		}
	}

	e.sum -= page.sum(slot, n)
	count(countDown)

	from, to := page.textAt[slot], page.textAt[slot+1]
	page.text = slices.Concat(page.text[:from], holder, page.text[to:]) // a snapshot may still read the old text
	for later := slot + 1; later <= page.used; later++ {
		page.textAt[later] += uint16(len(holder)) - (to - from)
	}

	count(countUp)
	e.sum += page.sum(slot, n)
	e.holdIndex.Changed(e.no, n)
}

// SetBookingHolder gives booking n, 1 ≤ n ≤ Bookings(), another holder, of 1 to MaxHolderLen bytes.
func (e *Event) SetBookingHolder(n uint32, holder []byte) {
	page, slot := e.ownBooking(n)
	record := &page.records[slot]
	if record.State == BookingBooked {
		e.countFor(page.holder(slot), countDown, page.seatsOf(slot))
		e.countFor(holder, countUp, page.seatsOf(slot))
	}

	e.sum -= page.sum(slot, n)
	from := record.textAt
	to := from + uint32(record.holderLen)
	page.text = slices.Concat(page.text[:from], holder, page.text[to:]) // a snapshot may still read the old text
	for later := slot + 1; later < page.used; later++ {
		page.records[later].textAt += uint32(len(holder)) - uint32(record.holderLen)
	}
	record.holderLen = uint16(len(holder))
	e.sum += page.sum(slot, n)
	e.bookingIndex.Changed(e.no, n)
}
