package waitroom

import "slices"

// Enter checks a holder's admission for an event. The first call begins the session. It returns when
// the session ends, in unix ms. Errors: ErrUnknownRoom, ErrUnknownTicket, ErrOtherEvent,
// ErrNotAdmitted, ErrLapsed, ErrSessionOver.
func (rs *Rooms) Enter(now int64, pass TicketRef, event uint32) (int64, error) {
	if r, a := rs.inside(pass); a != nil && a.deadline > now && slices.Contains(r.events, event) {
		if r.ticket(pass.Ticket).current() == InShop {
			return a.deadline, nil
		}
		if now+r.cfg.Session < a.deadline { // otherwise nothing becomes due sooner
			r.noteWrite()
		}
		return r.startSession(now, pass.Ticket), nil
	}
	r, err := rs.room(pass.Room)
	if err != nil {
		return 0, err
	}
	r.openIfDue(now)
	n := pass.Ticket
	switch {
	case !r.hasTicket(n):
		return 0, ErrUnknownTicket
	case !slices.Contains(r.events, event):
		return 0, ErrOtherEvent
	}
	if r.active.get(n) != nil {
		r.endOverdue(now, n)
	}
	t := r.ticket(n)
	switch t.current() {
	case InLobby, Waiting, Deferred:
		return 0, ErrNotAdmitted
	case Lapsed:
		return 0, ErrLapsed
	default:
		return 0, ErrSessionOver
	}
}

// inside returns the record of an admission with its room, or nil. Unlike Rooms.room it notes no write, which costs a call for each
// event of the room.
func (rs *Rooms) inside(pass TicketRef) (*Room, *admissionRecord) {
	if int(pass.Room) >= len(rs.list) || rs.list[pass.Room] == nil { // nobody is inside an archived room
		return nil, nil
	}
	r := rs.list[pass.Room]
	return r, r.active.get(pass.Ticket)
}

// Settled reports whether Enter would change nothing at now, because the session continues or the admission has ended. err is
// then the error of Enter. Read-only.
func (rs *Rooms) Settled(now int64, pass TicketRef, event uint32) (settled bool, err error) {
	r := rs.Room(pass.Room)
	if r == nil || !slices.Contains(r.events, event) {
		return false, nil
	}
	switch a, _ := r.Admission(pass.Ticket); {
	case a.State == Lapsed:
		return true, ErrLapsed
	case !a.State.live():
		return true, ErrSessionOver
	default:
		_, pending := rs.PendingOffer(pass) // which a claim accepts
		return a.InSession(now) && !pending, nil
	}
}

// Touch reads the memory that Enter needs, as inventory.Prefetch does for seats.
func (rs *Rooms) Touch(pass TicketRef) uint64 {
	if int(pass.Room) >= len(rs.list) || rs.list[pass.Room] == nil {
		return 0
	}
	a, _ := rs.list[pass.Room].Admission(pass.Ticket)
	return uint64(a.Deadline) + uint64(a.State)
}

// Admission is what a claim needs to know of a queue ticket.
type Admission struct {
	Entrant  [16]byte
	Deadline int64  // as in TicketInfo
	KeyNo    uint32 // as in RoomInfo
	State    TicketState
	Lane     uint8
}

// InSession reports whether the session has begun, and has not ended at now.
func (a *Admission) InSession(now int64) bool { return a.State == InShop && a.Deadline > now }

// Admission returns the admission of ticket n; false if there is no such ticket. It costs less than Ticket.
func (r *Room) Admission(n uint32) (Admission, bool) {
	if !r.hasTicket(n) {
		return Admission{}, false
	}
	t := r.ticket(n)
	info := Admission{Entrant: t.id, KeyNo: r.keyNo, State: t.current(), Lane: t.lane}
	if a := r.active.get(n); a != nil {
		info.Deadline = a.deadline
	}
	return info, true
}

// startSession returns when the session ends.
func (r *Room) startSession(now int64, n uint32) int64 {
	r.setTicketState(n, InShop)
	end := now + r.cfg.Session
	r.sum += r.active.change(r.rooms.gen, n, func(a *admissionRecord) { a.deadline = end })
	r.active.deadlines.add(end, n)
	r.version++
	return end
}

// NoteHold notes a hold that was granted to a session. A hold that another session has stays there.
func (rs *Rooms) NoteHold(pass TicketRef, event, hold uint32) {
	r, a := rs.inside(pass)
	if a == nil || len(a.holds) > maxHolds {
		return
	}
	at := holdRef{event, hold}
	if r.active.byHold.Get(at.key()) != 0 {
		return
	}
	r.sum += r.active.change(rs.gen, pass.Ticket, func(a *admissionRecord) {
		if len(a.holds) == maxHolds && rs.version() >= seasonsSince {
			r.forgetEndedHolds(a)
		}
		a.holds = append(a.holds[:len(a.holds):len(a.holds)], at)
	})
	r.active.byHold.Set(at.key(), pass.Ticket)
}

// forgetEndedHolds makes space in a session's list, which a second choice of seats for a season would overflow. The offer stays,
// for AdmissionOf.
func (r *Room) forgetEndedHolds(a *admissionRecord) {
	var kept []holdRef
	for _, h := range a.holds {
		if h == (holdRef{a.offer.Event, a.offer.Hold}) || r.rooms.inv.Held(h.event, h.hold) {
			kept = append(kept, h)
		} else {
			r.active.byHold.Set(h.key(), 0)
		}
	}
	a.holds = kept
}

// sessionOf returns the room and the ticket whose admission has a hold; 0: none has. Nobody is inside an archived room.
func (rs *Rooms) sessionOf(h holdRef) (*Room, uint32) {
	for _, no := range rs.Family(h.event) {
		if r := rs.list[no]; r != nil {
			if n := r.active.byHold.Get(h.key()); n != 0 {
				return r, n
			}
		}
	}
	return nil, 0
}

// NoteReplacement gives a hold's place in its session, if it has one, to the hold that has replaced it.
func (rs *Rooms) NoteReplacement(event, old, hold uint32) {
	from := holdRef{event, old}
	to := holdRef{event, hold}
	r, n := rs.sessionOf(from)
	if n == 0 {
		return
	}
	r.sum += r.active.change(rs.gen, n, func(a *admissionRecord) {
		a.holds = slices.Clone(a.holds)
		a.holds[slices.Index(a.holds, from)] = to
		if a.offer.Event == event && a.offer.Hold == old {
			a.offer.Hold = hold
			a.offer.TypesLost = false
			r.noteChange(n)
			r.version++
		}
	})
	r.active.byHold.Set(from.key(), 0)
	r.active.byHold.Set(to.key(), n)
}

// NoteBooking notes that a hold was booked. Its session is finished if no other hold is still held.
// With more than maxHolds the list of holds is incomplete, so the session continues.
func (rs *Rooms) NoteBooking(now int64, event, hold uint32) {
	r, n := rs.sessionOf(holdRef{event, hold})
	if n == 0 {
		return
	}
	r.noteWrite()
	holds := r.active.get(n).holds
	if len(holds) > maxHolds || slices.ContainsFunc(holds, func(h holdRef) bool { return rs.inv.Held(h.event, h.hold) }) {
		return
	}
	r.endAdmission(now, n, Finished)
	r.admit(now, admitOnTheWay)
}

// endAdmission ends an admission with its pending offer, and sets its ticket's state.
func (r *Room) endAdmission(now int64, n uint32, as TicketState) {
	if o := r.active.get(n).offer; o.Pending {
		r.rooms.seller.EndOffer(now, o)
	}
	r.endPromise(now, n)
	contact := r.lastingContact(n)
	r.sum -= r.active.remove(r.rooms.gen, n)
	r.endTicket(now, n, as)
	r.setContact(n, contact)
	r.version++
}

// endOverdue ends an admission whose deadline has passed.
func (r *Room) endOverdue(now int64, n uint32) {
	if r.ticket(n).current() == Admitted {
		r.endAdmission(now, n, Lapsed)
	} else {
		r.endAdmission(now, n, TimedOut)
	}
}

// expire ends at most limit admissions whose deadlines have passed. Outdated deadlines do not count
// against limit, because a replica restored from a snapshot has none.
func (r *Room) expire(now int64, limit int) {
	for ; limit > 0; limit-- {
		a := r.active.firstOverdue(now)
		if a == nil || a.offer.Pending && r.rooms.entryWork >= offerWork {
			return
		}
		if a.offer.Pending {
			r.rooms.entryWork += releaseWork
		}
		r.endOverdue(now, r.active.deadlines.popFirst().ticket)
	}
}
