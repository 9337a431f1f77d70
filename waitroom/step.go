package waitroom

import "math"

// The rooms have no clock. The leader asks when work is due, and then writes an Admit command to the log, which makes every
// replica take the same step. Times are in unix ms.

// Step does the work that is due in all rooms. In each room it ends at most limit admissions, does one piece of a draw, and admits at
// most limit tickets. more reports whether further work is due at once.
func (rs *Rooms) Step(now int64, limit int) (admitted uint32, more bool) {
	rs.DropOutdated(now, onlyRoomsWithRequests)
	const concurrentDraws = 1 // each draw gets a whole piece
	return rs.step(now, limit, concurrentDraws)
}

// StepShared is a Step whose total work is bounded. The rooms with a draw share one piece, those with requests share the budget
// for holding seats, and those that are due share roomsInStep times the limit.
func (rs *Rooms) StepShared(now int64, limit int) (admitted uint32, more bool) {
	rs.DropOutdated(now, onlyRoomsWithRequests)

	due := 0
	withRequests := 0
	draws := uint32(0)
	for r := range rs.inMemory() {
		if !r.due(now) {
			continue
		}
		due++
		if r.phase != Opened {
			draws++
		}
		if r.demand.requests > 0 {
			withRequests++
		}
	}

	if due > roomsInStep {
		limit = (limit*roomsInStep + due - 1) / due
	}
	rs.sharing = withRequests
	defer func() { rs.sharing = 0 }()
	return rs.step(now, limit, draws)
}

// roomsInStep rooms can use their whole limit in StepShared.
const roomsInStep = 4

// step divides one piece of a draw among draws rooms.
func (rs *Rooms) step(now int64, limit int, draws uint32) (admitted uint32, more bool) {
	for r := range rs.inMemory() {
		if !r.due(now) {
			continue
		}

		// Before admitting, make space by ending expired admissions, and fill the queue from the draw and the deferred tickets.
		r.noteWrite()
		r.openIfDue(now)
		r.expire(now, limit)
		r.continueDraw(draws)
		r.dropStalledSearch(now)
		r.promoteIfLifted(now, limit)
		r.promoteToSpare(now, limit)

		admitted += r.admit(now, limit)
		r.forgetSpent(now, limit)
		more = more || r.due(now)
	}
	return admitted, more
}

// DropOutdated discards the deadlines that ended or changed admissions have left in a room's heap, and is called before a step.
// They make the room look due, but a restored replica has none, and would divide the step's work differently.
//
// Unless all is set, only the rooms that take requests are affected. Those exist only from cluster version 17 on, so older logs
// still apply as they did.
func (rs *Rooms) DropOutdated(now int64, all bool) {
	for r := range rs.inMemory() {
		if all || r.takesRequests {
			r.active.firstOverdue(now) // called for its side effect of dropping outdated deadlines
		}
	}
}

const onlyRoomsWithRequests = false

// Due reports whether Step would change anything at now. Read-only.
func (rs *Rooms) Due(now int64) bool {
	for r := range rs.inMemory() {
		if r.due(now) {
			return true
		}
	}
	return false
}

// NextDue returns a time before which Due stays false if no command comes. While a room waits only for its pace, that time is
// now. Read-only.
func (rs *Rooms) NextDue(now int64) int64 {
	next := int64(math.MaxInt64)
	for r := range rs.inMemory() {
		next = min(next, r.nextDue(now))
	}
	return next
}

// EventDue returns the time at which the rooms of one event next need a step. It returns now if a room is due, and now+1 while a room
// waits for its pace. Read-only.
func (rs *Rooms) EventDue(event uint32, now int64) int64 {
	next := int64(math.MaxInt64)
	for _, no := range rs.Family(event) {
		switch r := rs.list[no]; {
		case r == nil: // nothing is ever due in an archived room
		case r.due(now):
			return now
		default:
			next = min(next, max(r.nextDue(now), now+1))
		}
	}
	return next
}

func (r *Room) due(now int64) bool {
	mustOpen := r.phase == Before && now >= r.cfg.OpensAt
	if mustOpen || r.phase == Drawing || r.active.dueBy(now) || r.pagesToForget(now) > 0 {
		return true
	}
	searchIsInterrupted := r.search.ticket != 0
	return searchIsInterrupted || r.boundIsLifted(now) || r.mayAdmit(now)
}

func (r *Room) mayAdmit(now int64) bool {
	return r.inState[Waiting]+r.inState[Deferred] > 0 && r.allowedAdmissions(now) > 0 && r.hasNext(now)
}

// hasNext reports whether a ticket could be admitted if the room's limits allowed it.
func (r *Room) hasNext(now int64) bool {
	withSeats := r.eventsWithSeats(now)
	if r.inState[Waiting] > 0 && r.anyPossible(withSeats) {
		return true
	}
	if _, ok := r.nextParked(now, withSeats); ok {
		return true
	}
	return r.spareAdmissions(now) > 0 && r.anyDeferredPossible(now, withSeats)
}

func (r *Room) nextDue(now int64) int64 {
	// Only the opening, a deadline and the start of a channel's sale happen at known times. Otherwise seats and space become free
	// only by commands.
	next := int64(math.MaxInt64)
	if r.phase == Before {
		next = r.cfg.OpensAt
	}
	if len(r.active.deadlines) > 0 {
		next = min(next, r.active.deadlines[0].at)
	}
	anybodyWaits := r.inState[Waiting]+r.inState[Deferred] > 0
	if r.channel != "" && anybodyWaits {
		for _, event := range r.events {
			next = min(next, r.supply(event, now).ChangesAt)
		}
	}
	if r.due(now) {
		return now
	}
	if until := r.postponedUntil(now); until > 0 {
		return min(next, until)
	}

	// If only the rate limits hold tickets back, any moment may be the next turn.
	hasSpace := r.countActive() < r.cfg.MaxActive && r.spaceInFamily(now, wholeRoom) > 0
	if !r.admits() || !hasSpace || !anybodyWaits {
		return next
	}
	if r.hasNext(now) && r.coveredAdmissions(now) > 0 { // a room that guarantees places also needs enough free ones
		return now
	}
	return next
}
