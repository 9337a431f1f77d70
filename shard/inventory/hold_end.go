package inventory

// This file ends holds, and sweeps expired and old ones. Holds are stored in pages, and pages in blocks: see hold_page.go.

// CheckUsable returns nil if hold n is held at now and the token is its fencing token (0: not checked), else the
// reason. Read-only. A hold that has ended never becomes usable again.
func (e *Event) CheckUsable(now int64, n uint32, token uint64) error {
	p, i := e.hold(n)
	switch {
	case p == nil:
		return ErrUnknownHold
	case token != 0 && token != e.Token(n):
		return ErrStaleFencingToken
	case p.state[i] == HoldBooked:
		return ErrAlreadyBooked
	case p.state[i] == HoldHeld && p.expires[i] > now:
		if p.flags[i]&HoldPending != 0 {
			return ErrNotAccepted
		}
		return nil
	}
	for _, seat := range seatsOnly(p.seatsOf(i)) {
		if e.Owner(seat) > n { // a later hold was granted the seat
			return ErrStaleFencingToken
		}
	}
	if p.state[i] == HoldReleased {
		return ErrHoldReleased
	}
	return ErrHoldExpired
}

// RefuseAgain returns why the seats of an ended hold cannot be granted to its holder again, or nil. The holder has
// paid for them, so it needs no new admission and may leave orphans.
func (e *Event) RefuseAgain(now int64, seats []uint32, t *Terms) error {
	var out Outcome
	switch {
	case e.SaleOver(now):
		return ErrSaleOver
	case e.holdsUsedUp():
		return ErrTooManyHolds
	case e.conflicts(now, seats, t.Reach(), &out) != nil:
		return ErrSeatsUnavailable
	case e.refusePromisedSeats(now, seats, t, &out) != nil:
		return ErrPromised
	}
	return e.RefuseLimit(t, countPeople(seats), &out)
}

// endedHolds lists what the group has to handle because holds of an event have ended.
type endedHolds struct {
	bundles []uint32 // numbers of the holds' bundles (reservations over several events)
	unpaid  []uint32 // numbers of the holds that a checkout was paying
}

// HasEnded reports whether TakeEndedBundle or TakeUnpaid has something to return.
func (e *Event) HasEnded() bool { return len(e.ended.bundles)+len(e.ended.unpaid) > 0 }

// TakeEndedBundle returns the number of a bundle whose hold here has ended, and forgets it; false: there is no
// other.
func (e *Event) TakeEndedBundle() (uint32, bool) { return popLast(&e.ended.bundles) }

// TakeUnpaid returns the number of a hold that ended while a checkout was paying it, and forgets it; false: there
// is no other.
func (e *Event) TakeUnpaid() (uint32, bool) { return popLast(&e.ended.unpaid) }

func popLast(list *[]uint32) (n uint32, ok bool) {
	last := len(*list) - 1
	if last < 0 {
		return 0, false
	}
	n, *list = (*list)[last], (*list)[:last]
	return n, true
}

// EndExpiredOn ends the holds on these seats, before the seats are granted or blocked. The caller knows that all of
// these holds have expired.
func (e *Event) EndExpiredOn(now int64, seats []uint32) {
	for _, seat := range seats {
		if seat < areaBit && e.Status(seat) == Held {
			e.EndHold(now, e.Owner(seat), HoldExpired)
		}
	}
}

// EndHold ends a hold as released or expired, and frees its seats. The hold must be in state HoldHeld.
func (e *Event) EndHold(now int64, n uint32, end HoldState) {
	p, i := e.hold(n)
	if e.Guarantees(now) {
		defer e.noteTaken(p.holder(i), e.FreePlaces())
	}
	seats := p.seatsOf(i)
	for _, seat := range seats {
		if seat >= areaBit {
			e.movePlaces(seat, Held, Available)
		} else {
			e.freeSeat(seat, n)
		}
	}
	if e.lots.Any() {
		e.returnToChannel(n, seats, nil)
	}
	e.takeFromHolder(p.holder(i), seats)
	if b := p.bundle(i); b != 0 {
		e.ended.bundles = append(e.ended.bundles, b)
	}
	if p.flags[i]&HoldPaying != 0 {
		e.ended.unpaid = append(e.ended.unpaid, n)
	}
	e.finishHold(now, n, end, now)
}

// finishHold writes a hold's final state. endOrBooking replaces the expiry time: it is when the hold ended or, for a booked hold,
// the booking's number.
func (e *Event) finishHold(now int64, n uint32, end HoldState, endOrBooking int64) {
	p, i := e.ownHold(n)
	e.sum -= p.sum(i, n)
	p.state[i] = end
	p.flags[i] &^= HoldPaying
	p.expires[i] = endOrBooking
	p.active--
	if p.flags[i]&HoldBuyer != 0 {
		e.countHeld(&e.buyerSeats, p, i, -1)
	}
	countForNetwork(&e.networkSeats, p, i, -1)
	p.lastEnded = max(p.lastEnded, now)
	e.sum += p.sum(i, n)
	if p.active == 0 {
		e.lowerDue(n, now+Retention)
	}
	if e.holdEnded != nil {
		e.holdEnded(e.no, n)
	}
}

// SetExpiry sets when a hold expires, in unix milliseconds.
func (e *Event) SetExpiry(n uint32, until int64) {
	p, i := e.ownHold(n)
	e.sum -= p.sum(i, n)
	p.expires[i] = until
	e.sum += p.sum(i, n)
	e.lowerDue(n, until)
	e.noteRenewal(p, i)
}

// SetPaying notes whether a checkout is paying the hold.
func (e *Event) SetPaying(n uint32, on bool) { e.setFlag(n, HoldPaying, on) }

// MarkOffer notes that a waiting list has offered the hold.
func (e *Event) MarkOffer(n uint32) { e.setFlag(n, HoldOffer, true) }

func (e *Event) setFlag(n uint32, flag HoldFlags, on bool) {
	p, i := e.ownHold(n)
	e.sum -= p.sum(i, n)
	p.flags[i] &^= flag
	if on {
		p.flags[i] |= flag
	}
	e.sum += p.sum(i, n)
}

// Sweep ends expired holds, and drops old pages of holds and old idempotency results. It returns how many in all, at most limit.
// It adds the number of holds that it ended to out.Count. It also ends all blocks and allotments whose time has come.
func (e *Event) Sweep(now int64, limit int, out *Outcome) int {
	done := e.forgetKeys(now, limit)
	due := e.keys.due()
	for b, k := range e.holdBlocks {
		if k != nil && k.due <= now && done < limit {
			done += e.sweepBlock(uint32(b), now, limit-done, out)
		}
		k = e.holdBlocks[b]
		if k != nil {
			due = min(due, k.due)
		}
	}
	if e.nextEnd <= now {
		e.endBlocks(now)
	}
	e.due = min(due, e.nextEnd)
	e.buyerSeats.trim()
	e.networkSeats.trim()
	e.keys.shares.trim()
	e.keys.ofNetworks.trim()
	return done
}

func (e *Event) sweepBlock(b uint32, now int64, limit int, out *Outcome) int {
	k := e.ownBlock(b)
	done := 0
	for pg, p := range k.pages {
		if p != nil && p.due <= now && done < limit {
			done += e.sweepPage(b, uint32(pg), now, limit-done, out)
		}
	}
	k.due = never
	alive := false
	for _, p := range k.pages {
		if p != nil {
			alive = true
			k.due = min(k.due, p.due)
		}
	}
	if last := (b+1)<<(pageShift+blockShift) - 1; !alive && e.lastHold > last {
		e.holdBlocks[b] = nil
	}
	return done
}

// sweepPage ends the page's expired holds and sets when the page is due next. It drops a full page Retention after the
// last of its holds has ended.
func (e *Event) sweepPage(b, pg uint32, now int64, limit int, out *Outcome) int {
	first := b<<(pageShift+blockShift) + pg<<pageShift + 1
	p, _ := e.ownHold(first)
	done := 0
	for i := uint32(0); i < p.used && done < limit; i++ {
		if p.state[i] == HoldHeld && p.sweptAt(i) <= now {
			e.EndHold(now, first+i, HoldExpired)
			out.Count++
			done++
		}
	}
	p.due = p.exactDue()
	if p.active == 0 && p.used == holdsInPage && p.lastEnded+Retention <= now && done < limit {
		for i := uint32(0); i < p.used; i++ {
			e.sum -= p.sum(i, first+i)
		}
		e.holdBlocks[b].pages[pg] = nil
		done++
	}
	return done
}

// exactDue returns when the page next needs a sweep. A page that is not full is never
// dropped, so ended holds alone do not make it due.
func (p *holdPage) exactDue() int64 {
	if p.active == 0 {
		if p.used < holdsInPage {
			return never
		}
		return p.lastEnded + Retention
	}
	due := int64(never)
	for i := uint32(0); i < p.used; i++ {
		if p.state[i] == HoldHeld {
			due = min(due, p.sweptAt(i))
		}
	}
	return due
}

// lowerDue makes the page and block of hold n, and the event, due at the given time at the latest.
func (e *Event) lowerDue(n uint32, at int64) {
	b, pg, _ := locateHold(n)
	k := e.ownBlock(b)
	e.lowerDueOf(k, k.pages[pg], at)
}

// lowerDueOf is lowerDue for a caller that has the hold's block and page.
func (e *Event) lowerDueOf(k *holdBlock, p *holdPage, at int64) {
	p.due = min(p.due, at)
	k.due = min(k.due, p.due)
	e.due = min(e.due, k.due)
}

// ActiveHolds returns the number of holds in state HoldHeld. Read-only; it scans every page of holds.
func (e *Event) ActiveHolds() int {
	n := 0
	for _, k := range e.holdBlocks {
		for pg := 0; k != nil && pg < pagesInBlock; pg++ {
			if p := k.pages[pg]; p != nil {
				n += int(p.active)
			}
		}
	}
	return n
}
