package waitroom

func (r *Room) admit(now int64, limit int) uint32 {
	if r.inState[Waiting] == 0 && len(r.parked) == 0 {
		return 0
	}
	quota := min(r.allowedAdmissions(now), uint32(limit))
	if quota == 0 {
		return 0
	}

	// An admission that holds or promises places must not overtake the waiting lists. Serving them first may leave fewer places
	// to promise.
	takesPlaces := r.demand.requests > 0 || r.Guarantees()
	if takesPlaces && !r.rooms.seller.BeforeOffers(now, r.events) {
		return 0
	}
	quota = min(quota, r.coveredAdmissions(now))

	withSeats := r.eventsWithSeats(now)
	possible := r.notePossible(withSeats)
	if len(r.parked) == 0 {
		quota = min(quota, possible)
	}
	if quota == 0 {
		return 0
	}

	admitted := r.admitInTurn(now, quota, limit, withSeats)

	if admitted > 0 {
		r.credit = r.creditNow(now) - int64(admitted)*creditPerAdmission
		r.creditAt = now
		r.admissions.add(now, admitted)
		r.chargeFamily(now, admitted)
		r.version++
	}
	return admitted
}

// admitInTurn admits up to quota tickets. On the way it bars or parks at most maxPassed others.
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

		// Once the log entry's budget is used up, an expensive ticket waits for the next entry. No later ticket overtakes it, and
		// the room still reports that it has work to do.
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

		// If the offer took an event's last seats, the order must be found again.
		if withSeats != turns.left {
			turns = r.pick(withSeats)
			quota = min(quota, admitted+r.notePossible(withSeats))
		}
	}
	return admitted
}

// workBudget returns the entryWork at which the current room must stop making offers and barring tickets. Both delay all later
// commands, so a log entry may spend only offerWork on them.
func (rs *Rooms) workBudget() int {
	competingRooms := max(rs.sharing, 1)
	share := 1 + offerWork/competingRooms // the 1 keeps the share from being empty
	return min(offerWork, rs.entryWork+share)
}

// admitTicket returns the set of events that still have seats after the ticket's offer.
func (r *Room) admitTicket(now int64, number uint32, withSeats uint64, offer Offer) uint64 {
	mark := r.mark(number)
	if r.ticket(number).isParked() {
		unlist(r.parked, mark, number, r.compareOrdinals)
	} else {
		r.takeTurnOfLane(number)
	}
	r.setTicketState(number, Admitted)
	t := r.ticket(number)
	r.byNetwork.countAdmission(mark.Network(), t, 1)
	r.sum += r.active.put(r.rooms.gen, number, now+r.cfg.FirstUse)

	if t.quantity() > 0 {
		withSeats = r.storeOffer(now, number, withSeats, offer)
	}
	if r.Guarantees() {
		r.makePromise(now, number)
	}
	r.announce(now, number, withSeats)
	return withSeats
}

// takeTurnOfLane vacates the ticket's slot, and counts that as the lane's turn.
func (r *Room) takeTurnOfLane(number uint32) {
	r.advanceClock(r.ticket(number).lane)
	r.vacateSlot(number)
}

// vacateSlot leaves it to the caller to change the ticket's state.
func (r *Room) vacateSlot(number uint32) {
	t := r.ticket(number)
	l := &r.lanes[t.lane]
	r.leaveSlot(l, l.slotOf(t))
	r.countSet(r.wanted(number).Set(), -1)
}

func (r *Room) allowedAdmissions(now int64) uint32 {
	allowed := r.allowedByOwnLimits(now)
	if allowed == 0 {
		return 0
	}
	return min(allowed, r.shareOfTotal(now))
}

func (r *Room) allowedByOwnLimits(now int64) uint32 {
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

func (r *Room) countInside() uint32 { return r.inState[Admitted] + r.inState[InShop] }

// isExcluded reports whether ticket n is a guest's to whom none of its wanted events sells any more. The mark is 0 for other
// buyers, and for tickets from before cluster version network.Since.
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

// bar ends an excluded ticket, whose admission would only keep others out. The pace does not limit bars, so each counts as work
// of the log entry.
func (r *Room) bar(now int64, number uint32) {
	if !r.ticket(number).isParked() {
		r.vacateSlot(number)
	}
	r.endTicket(now, number, Barred)
	r.rooms.entryWork += 1 + len(r.events)/nightsInWork
	r.version++
}
