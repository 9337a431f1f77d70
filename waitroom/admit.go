package waitroom

// This file admits waiting queue tickets: it lets their buyers into the sale. A ticket waits at a slot of a lane (the general queue or a
// priority queue), and wants some of the room's events. It is passed over while all of those are sold out. A set of events is a bit mask
// over Room.events.
//
// If the ticket has a request for seats, its admission also makes an offer: a hold of those seats. In a room with a guarantee, the
// admission promises places, which are then kept from other buyers.

// admit admits as many of the next tickets as the room's limits allow, at most limit, and returns how many it admitted.
func (r *Room) admit(now int64, limit int) uint32 {
	if r.inState[Waiting] == 0 && len(r.parked) == 0 {
		return 0
	}
	quota := min(r.allowedAdmissions(now), uint32(limit))
	if quota == 0 {
		return 0
	}

	// An admission that holds or promises places must not overtake the events' waiting lists. Those are served first, which may leave
	// fewer places to promise.
	takesPlaces := r.demand.requests > 0 || r.Guarantees()
	if takesPlaces && !r.rooms.seller.BeforeOffers(now, r.events) {
		return 0
	}
	quota = min(quota, r.coveredAdmissions(now)) // how many more promises the free places cover

	// Only tickets that want an event with seats left can be admitted.
	withSeats := r.eventsWithSeats(now)
	possible := r.notePossible(withSeats) // counts those in the lanes, and caches the count
	if len(r.parked) == 0 {
		quota = min(quota, possible)
	}
	if quota == 0 {
		return 0
	}

	admitted := r.admitInTurn(now, quota, limit, withSeats)

	// The admissions count against both rate limits: the pace, which is a token bucket of credit, and the maximum per minute.
	if admitted > 0 {
		r.credit = r.creditNow(now) - int64(admitted)*creditPerAdmission
		r.creditAt = now
		r.admissions.add(now, admitted)
		r.version++
	}
	return admitted
}

// admitInTurn admits up to quota tickets in the order of their turns, and returns how many. withSeats is the set of events with seats
// left. A ticket is excluded if none of its events sells to its buyer any more. Such tickets are barred on the way, which ends them
// without an admission. Others may be parked. Both happen to at most maxPassed tickets.
func (r *Room) admitInTurn(now int64, quota uint32, maxPassed int, withSeats uint64) (admitted uint32) {
	rs := r.rooms
	budget := rs.workBudget()

	turns := r.pick(withSeats)
	passed := 0
	for admitted < quota && passed < maxPassed {
		number, ok := turns.nextTicket(now)
		if !ok {
			break // nobody is left, or the draw has not filled the next slot yet
		}
		t := r.ticket(number)

		// Barring or parking a ticket and searching for its seats are expensive. If this log entry's budget of work is used up, a ticket
		// that needs any of these waits for the next entry. No later ticket is admitted before it, and the room still reports that it has
		// work to do.
		excluded := r.isExcluded(now, number)
		mustPark := !excluded && !t.isParked() && r.mustPark(now, number)
		expensive := excluded || mustPark || t.quantity() > 0
		if expensive && rs.entryWork >= budget {
			break
		}
		if excluded {
			r.bar(now, number)
			passed++
			continue
		}
		if mustPark {
			r.park(number)
			passed++
			continue
		}
		offer, complete := r.searchOffer(now, number, withSeats, budget)
		if !complete {
			break
		}
		withSeats = r.admitTicket(now, number, withSeats, offer)
		admitted++

		// If the offer took an event's last seats, fewer tickets can be admitted, and the order must be found again.
		if withSeats != turns.left { // turns.left is the set that the order was found for
			turns = r.pick(withSeats)
			quota = min(quota, admitted+r.notePossible(withSeats))
		}
	}
	return admitted
}

// workBudget returns the value of entryWork at which the current room must stop making offers and barring tickets. Both are expensive, and
// delay all later commands. So one Raft log entry may spend only offerWork on them, and entryWork is what it has spent so far.
func (rs *Rooms) workBudget() int {
	competingRooms := max(rs.sharing, 1)
	share := 1 + offerWork/competingRooms // the 1 keeps the share from being empty
	return min(offerWork, rs.entryWork+share)
}

// admitTicket admits a ticket that waits or is parked, and returns the set of events that still have seats after its offer.
func (r *Room) admitTicket(now int64, number uint32, withSeats uint64, offer Offer) uint64 {
	// The ticket stops waiting, and gets an admission that must be used within FirstUse.
	mark := r.mark(number)
	if r.ticket(number).isParked() {
		unlist(r.parked, mark, number, r.compareOrdinals)
	} else {
		r.takeTurnOfLane(number)
	}
	r.setTicketState(number, Admitted)
	t := r.ticket(number)
	r.byNetwork.countAdmission(mark.Network(), t, 1)
	r.sum += r.active.put(r.rooms.gen, number, now+r.cfg.FirstUse) // the new record's hash joins the room's digest

	// The admission brings what the buyer or the room asks for: held seats, promised places and a mail.
	if t.quantity() > 0 {
		withSeats = r.storeOffer(now, number, withSeats, offer)
	}
	if r.Guarantees() {
		r.makePromise(now, number)
	}
	r.announce(now, number, withSeats)
	return withSeats
}

// takeTurnOfLane takes a waiting ticket out of its lane, which has thereby had a turn. The caller changes the ticket's state.
func (r *Room) takeTurnOfLane(number uint32) {
	r.advanceClock(r.ticket(number).lane)
	r.vacateSlot(number)
}

// vacateSlot notes that a ticket no longer waits in its lane. The caller changes the ticket's state.
func (r *Room) vacateSlot(number uint32) {
	t := r.ticket(number)
	l := &r.lanes[t.lane]
	r.leaveSlot(l, l.slotOf(t))
	r.countSet(r.wanted(number).Set(), -1)
}

// allowedAdmissions returns how many tickets may be admitted at now. It is the lowest of four limits: the pace, NewPerMinute,
// MaxActive, and the free places of a room with a guarantee.
func (r *Room) allowedAdmissions(now int64) uint32 {
	if r.phase == Before || r.state == Paused || r.state == Closed || r.postponedUntil(now) > 0 {
		return 0
	}
	lastMinute := r.admissions.count(now)
	active := r.countActive()
	if lastMinute >= r.cfg.NewPerMinute || active >= r.cfg.MaxActive {
		return 0
	}
	byPace := r.creditNow(now) / creditPerAdmission
	byMinute := int64(r.cfg.NewPerMinute - lastMinute)
	bySpace := int64(r.cfg.MaxActive - active)
	byGuarantee := int64(r.coveredAdmissions(now))
	return uint32(min(byPace, byMinute, bySpace, byGuarantee))
}

// countInside returns how many tickets are admitted or in session.
func (r *Room) countInside() uint32 { return r.inState[Admitted] + r.inState[InShop] }

// isExcluded reports whether ticket n belongs to a guest (a buyer without an account) to whom none of its wanted events sells any
// more. A guest's ticket has a mark, which names the guest's network. Other tickets have the mark 0, and so do all tickets from before
// cluster version network.Since.
func (r *Room) isExcluded(now int64, n uint32) bool {
	mark := r.mark(n)
	if mark == 0 {
		return false
	}
	wanted := r.wanted(n)
	for night, event := range r.events {
		if wanted.within(1<<night) && !r.rooms.inv.Over(event, now) && r.rooms.guestRules(event).Allow(mark) {
			return false
		}
	}
	return true
}

// bar ends an excluded ticket at its turn. Its admission would be of no use, and would keep others out. The pace does not limit bars,
// so each counts as work of the log entry.
func (r *Room) bar(now int64, number uint32) {
	if !r.ticket(number).isParked() {
		r.vacateSlot(number)
	}
	r.endTicket(now, number, Barred)
	r.rooms.entryWork += 1 + len(r.events)/nightsInWork
	r.version++
}
