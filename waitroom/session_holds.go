package waitroom

import "slices"

// NoteHold records that a hold was granted to a session. A hold that belongs to another session stays there. A session lists up to
// maxHolds holds, and one more element marks its list as incomplete.
func (rs *Rooms) NoteHold(ref TicketRef, event, hold uint32) {
	r, a := rs.inside(ref)
	if a == nil {
		return
	}
	if len(a.holds) > maxHolds {
		return // the list has overflowed, and is known to be incomplete
	}
	added := holdRef{event, hold}
	if r.active.byHold.Get(added.key()) != 0 {
		return
	}

	r.sum += r.active.change(rs.gen, ref.Ticket, func(a *admissionRecord) {
		// Before cluster version seasonsSince, ended holds stayed in the list, and old logs must apply as they did.
		if len(a.holds) == maxHolds && rs.version() >= seasonsSince {
			r.forgetEndedHolds(a)
		}
		a.holds = append(slices.Clip(a.holds), added) // copies the list, which a snapshot may share
	})
	r.active.byHold.Set(added.key(), ref.Ticket)
}

// forgetEndedHolds makes space in a session's list, which a buyer who chooses a season's seats twice would overflow. The offer's
// hold stays, because AdmissionOf must still find it.
func (r *Room) forgetEndedHolds(a *admissionRecord) {
	var kept []holdRef
	for _, h := range a.holds {
		isOffer := h == holdRef{a.offer.Event, a.offer.Hold}
		if isOffer || r.rooms.inv.Held(h.event, h.hold) {
			kept = append(kept, h)
		} else {
			r.active.byHold.Set(h.key(), 0)
		}
	}
	a.holds = kept
}

// NoteBooking records that a hold was booked, and finishes its session if no other hold is still active.
func (rs *Rooms) NoteBooking(now int64, event, hold uint32) {
	r, ticket := rs.sessionOf(holdRef{event, hold})
	if ticket == 0 {
		return
	}
	r.noteWrite()
	holds := r.active.get(ticket).holds
	incomplete := len(holds) > maxHolds // an unlisted hold may be active
	if incomplete || slices.ContainsFunc(holds, func(h holdRef) bool { return rs.inv.Held(h.event, h.hold) }) {
		return
	}
	r.endAdmission(now, ticket, Finished)
	r.admit(now, admitOnTheWay)
}

// NoteReplacement records that hold has replaced the hold old. The new hold joins the session of the old one, if there is one.
func (rs *Rooms) NoteReplacement(event, old, hold uint32) {
	from := holdRef{event, old}
	to := holdRef{event, hold}
	r, ticket := rs.sessionOf(from)
	if ticket == 0 {
		return
	}
	r.sum += r.active.change(rs.gen, ticket, func(a *admissionRecord) {
		a.holds = slices.Clone(a.holds)
		a.holds[slices.Index(a.holds, from)] = to

		// The buyer's page must show the hold that has replaced the offer.
		if a.offer.Event == event && a.offer.Hold == old {
			a.offer.Hold = hold
			a.offer.TypesLost = false
			r.noteChange(ticket)
			r.version++
		}
	})
	r.active.byHold.Set(from.key(), 0)
	r.active.byHold.Set(to.key(), ticket)
}

// sessionOf returns ticket 0 if no admission has the hold. Nobody is inside an archived room.
func (rs *Rooms) sessionOf(hold holdRef) (*Room, uint32) {
	for _, no := range rs.Family(hold.event) {
		if r := rs.list[no]; r != nil {
			if ticket := r.active.byHold.Get(hold.key()); ticket != 0 {
				return r, ticket
			}
		}
	}
	return nil, 0
}
