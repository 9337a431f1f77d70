package waitroom

import "slices"

// Enter checks an admission for an event, and returns when its session ends, in unix ms. The first call begins the session.
// Errors: ErrUnknownRoom, ErrUnknownTicket, ErrOtherEvent, ErrNotAdmitted, ErrLapsed, ErrSessionOver.
func (rs *Rooms) Enter(now int64, ref TicketRef, event uint32) (int64, error) {
	r, admission := rs.inside(ref)
	valid := admission != nil && admission.deadline > now && slices.Contains(r.events, event)
	if !valid {
		return 0, rs.refuseEntry(now, ref, event)
	}
	if r.ticket(ref.Ticket).current() == InShop {
		return admission.deadline, nil
	}

	// The leader must hear of the new deadline only if it is earlier.
	if now+r.cfg.Session < admission.deadline {
		r.noteWrite()
	}
	return r.startSession(now, ref.Ticket), nil
}

func (rs *Rooms) refuseEntry(now int64, ref TicketRef, event uint32) error {
	r, err := rs.room(ref.Room)
	if err != nil {
		return err
	}
	r.openIfDue(now)
	switch {
	case !r.hasTicket(ref.Ticket):
		return ErrUnknownTicket
	case !slices.Contains(r.events, event):
		return ErrOtherEvent
	}

	// An admission for the right event can be invalid only because its deadline has passed.
	if r.active.get(ref.Ticket) != nil {
		r.endOverdue(now, ref.Ticket)
	}
	switch r.ticket(ref.Ticket).current() {
	case InLobby, Waiting, Deferred:
		return ErrNotAdmitted
	case Lapsed:
		return ErrLapsed
	default:
		return ErrSessionOver
	}
}

// inside returns a ticket's room and its admission, which may be nil. Every claim calls it, so it skips noteWrite, which costs a
// call for each event of the room.
func (rs *Rooms) inside(ref TicketRef) (*Room, *admissionRecord) {
	if int(ref.Room) >= len(rs.list) || rs.list[ref.Room] == nil { // nobody is inside an archived room
		return nil, nil
	}
	r := rs.list[ref.Room]
	return r, r.active.get(ref.Ticket)
}

func (r *Room) startSession(now int64, n uint32) int64 {
	r.setTicketState(n, InShop)
	end := now + r.cfg.Session
	r.sum += r.active.change(r.rooms.gen, n, func(a *admissionRecord) { a.deadline = end })
	r.active.deadlines.add(end, n)
	r.version++
	return end
}

// Settled reports whether Enter would change nothing at now, because the session continues or the admission has ended. err is then
// the error that Enter would return. Read-only.
func (rs *Rooms) Settled(now int64, ref TicketRef, event uint32) (settled bool, err error) {
	r := rs.Room(ref.Room)
	if r == nil || !slices.Contains(r.events, event) {
		return false, nil
	}
	switch admission, _ := r.Admission(ref.Ticket); {
	case admission.State == Lapsed:
		return true, ErrLapsed
	case !admission.State.live():
		return true, ErrSessionOver
	default:
		_, pending := rs.PendingOffer(ref) // a claim would accept a pending offer, which is a change
		return admission.InSession(now) && !pending, nil
	}
}

// Touch prefetches the memory that Enter needs. The result has no meaning: it keeps the compiler from dropping the reads.
func (rs *Rooms) Touch(ref TicketRef) uint64 {
	if int(ref.Room) >= len(rs.list) || rs.list[ref.Room] == nil {
		return 0
	}
	admission, _ := rs.list[ref.Room].Admission(ref.Ticket)
	return uint64(admission.Deadline) + uint64(admission.State)
}

// Admission returns what a claim needs to know of ticket n. It returns false if there is no such ticket. It costs less than Ticket.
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

// Admission is what a claim needs to know of a queue ticket.
type Admission struct {
	Entrant  [16]byte // the keyed hash of the buyer
	Deadline int64    // when the admission or session ends, in unix ms; 0 without an admission
	KeyNo    uint32   // the number of the room's current key for admission tokens
	State    TicketState
	Lane     uint8
}

// InSession reports whether the session has begun, and has not ended at now.
func (a *Admission) InSession(now int64) bool { return a.State == InShop && a.Deadline > now }

// expire ends at most limit overdue admissions. Outdated entries in the heap of deadlines do not count against limit, because a
// restored replica has none, and all replicas must end the same admissions.
func (r *Room) expire(now int64, limit int) {
	for ; limit > 0; limit-- {
		admission := r.active.firstOverdue(now)
		if admission == nil {
			return
		}

		// Releasing a pending offer counts against the log entry's budget.
		if admission.offer.Pending {
			if r.rooms.entryWork >= offerWork {
				return
			}
			r.rooms.entryWork += releaseWork
		}
		r.endOverdue(now, r.active.deadlines.popFirst().ticket)
	}
}

func (r *Room) endOverdue(now int64, n uint32) {
	if r.ticket(n).current() == Admitted {
		r.endAdmission(now, n, Lapsed)
	} else {
		r.endAdmission(now, n, TimedOut)
	}
}

func (r *Room) endAdmission(now int64, n uint32, final TicketState) {
	if offer := r.active.get(n).offer; offer.Pending {
		r.rooms.seller.EndOffer(now, offer)
	}
	r.endPromise(now, n)

	// Ending a ticket removes its contact, which must stay if a mailed link still opens one of the session's holds.
	contact := r.lastingContact(n)
	r.sum -= r.active.remove(r.rooms.gen, n)
	r.endTicket(now, n, final)
	r.setContact(n, contact)
	r.version++
}
