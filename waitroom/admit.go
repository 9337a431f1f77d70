package waitroom

import "math"

// allowed returns how many queue tickets may be admitted at now, by the pace (see pace.go), NewPerMinute, MaxActive and the guarantee.
func (r *Room) allowedAdmissions(now int64) uint32 {
	if r.phase == Before || r.state == Paused || r.state == Closed {
		return 0
	}
	lastMinute := r.admissions.count(now)
	active := r.countInside()
	if lastMinute >= r.cfg.NewPerMinute || active >= r.cfg.MaxActive {
		return 0
	}
	return uint32(min(r.creditNow(now)/creditPerAdmission, int64(r.cfg.NewPerMinute-lastMinute), int64(r.cfg.MaxActive-active), int64(r.coveredAdmissions(now))))
}

// countInside returns how many tickets are admitted or in session.
func (r *Room) countInside() uint32 { return r.inState[Admitted] + r.inState[InShop] }

// admit admits the next tickets, as many as are allowed and at most limit, and returns how many.
func (r *Room) admit(now int64, limit int) uint32 {
	if r.inState[Waiting] == 0 {
		return 0
	}
	n := min(r.allowedAdmissions(now), uint32(limit))
	rs := r.rooms
	takesPlaces := r.demand.requests > 0 || r.Guarantees() // the waiting lists then come first
	if n == 0 || takesPlaces && !rs.seller.BeforeOffers(now, r.events) {
		return 0
	}
	n = min(n, r.coveredAdmissions(now)) // a waiting list may just have taken places
	left := r.eventsWithSeats(now)
	n = min(n, r.notePossible(left))
	if n == 0 { // only tickets that want an event with seats left
		return 0
	}
	p := r.pick(left)
	done := uint32(0)
	budget := min(offerWork, rs.entryWork+1+offerWork/max(rs.sharing, 1))
	for barred := 0; done < n && barred < limit; {
		lane, slot, ok := p.next()
		if !ok {
			break // the next place is not drawn yet
		}
		excluded := r.isExcluded(now, r.lanes[lane].ticket(slot))
		if (excluded || r.lanes[lane].quantity(slot) > 0) && rs.entryWork >= budget {
			break // nobody overtakes it, and the room stays due
		}
		if excluded {
			r.bar(now, lane, slot)
			barred++
			continue
		}
		offer, complete := r.searchOffer(now, r.lanes[lane].ticket(slot), left, budget)
		if !complete {
			break
		}
		left = r.admitTicket(now, lane, slot, left, offer)
		if left != p.left {
			p = r.pick(left)
			n = min(n, done+1+r.notePossible(left))
		}
		done++
	}
	if done > 0 {
		r.credit = r.creditNow(now) - int64(done)*creditPerAdmission
		r.creditAt = now
		r.admissions.add(now, done)
		r.version++
	}
	return done
}

// isExcluded reports whether none of the events of ticket n sells to its guest any more. Tickets have no guests before network.Since.
func (r *Room) isExcluded(now int64, n uint32) bool {
	mark := r.mark(n)
	if mark == 0 {
		return false
	}
	wanted := r.wanted(n)
	for i, event := range r.events {
		if wanted.within(1<<i) && !r.rooms.inv.Over(event, now) && r.rooms.guestRules(event).Allow(mark) {
			return false
		}
	}
	return true
}

// bar ends the excluded ticket at a slot. Its admission would be of no use, and would keep others out. The pace does not limit this,
// so it counts as work of the log entry.
func (r *Room) bar(now int64, lane uint8, slot uint32) {
	l := &r.lanes[lane]
	n := l.ticket(slot)
	r.leaveSlot(l, slot)
	r.countSet(r.wanted(n).Set(), -1)
	r.endTicket(now, n, Barred)
	r.rooms.entryWork += 1 + len(r.events)/nightsInWork
	r.version++
}

// admitTicket returns what remains of left, the set of events with seats.
func (r *Room) admitTicket(now int64, lane uint8, slot uint32, left uint64, offer Offer) uint64 {
	l := &r.lanes[lane]
	n := l.ticket(slot)
	r.advanceClock(lane)
	r.leaveSlot(l, slot)
	r.setTicketState(n, Admitted)
	t := r.ticket(n)
	r.countSet(r.wanted(n).Set(), -1)
	r.sum += r.active.put(r.rooms.gen, n, now+r.cfg.FirstUse)
	if t.quantity() > 0 {
		left = r.storeOffer(now, n, left, offer)
	}
	if r.Guarantees() {
		r.makePromise(now, n)
	}
	r.announce(now, n, left)
	return left
}

// due reports whether Step would change anything at now.
func (r *Room) due(now int64) bool {
	if r.phase == Before && now >= r.cfg.OpensAt || r.phase == Drawing || r.active.dueBy(now) {
		return true
	}
	return r.search.ticket != 0 || r.boundIsLifted(now) || r.mayAdmit(now)
}

// mayAdmit reports whether a ticket can have its turn at now.
func (r *Room) mayAdmit(now int64) bool {
	return r.inState[Waiting]+r.inState[Deferred] > 0 && r.allowedAdmissions(now) > 0 && r.hasNext(now)
}

// hasNext reports whether there is a ticket to admit, if the room's limits allow it.
func (r *Room) hasNext(now int64) bool {
	left := r.eventsWithSeats(now)
	return r.inState[Waiting] > 0 && r.anyPossible(left) || r.spareAdmissions(now) > 0 && r.deferred.sets.anyWithin(left)
}

// nextDue returns a time before which due stays false if no command comes. It returns now while only the pace holds tickets back,
// because that changes with time alone. Seats, and room under MaxActive, become free only by commands, or when a sale begins.
func (r *Room) nextDue(now int64) int64 {
	next := int64(math.MaxInt64)
	if r.phase == Before {
		next = r.cfg.OpensAt
	}
	if len(r.active.deadlines) > 0 {
		next = min(next, r.active.deadlines[0].at)
	}
	for i := 0; r.channel != "" && r.inState[Waiting]+r.inState[Deferred] > 0 && i < len(r.events); i++ {
		next = min(next, r.supply(r.events[i], now).ChangesAt)
	}
	admits := r.phase != Before && r.state != Paused && r.state != Closed && r.countInside() < r.cfg.MaxActive
	if r.due(now) || admits && r.inState[Waiting]+r.inState[Deferred] > 0 && r.hasNext(now) && r.coveredAdmissions(now) > 0 {
		return now
	}
	return next
}
