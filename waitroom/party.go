package waitroom

import "slices"

// A party on the waiting list of an event gets seats without an admission. The methods in this file let the box office, which
// keeps such lists, apply the rules of the event's room to them. They count as commands.

// roomOfEvent returns the room of an event for writing, or nil.
func (rs *Rooms) roomOfEvent(event uint32) *Room {
	if no, ok := rs.byEvent[event]; ok {
		return rs.roomForWrite(no)
	}
	return nil
}

// RefuseParty returns why a holder may not join the waiting list of an event, or nil. A holder who has used an invitation need
// not give a code. seats is what SeatsAllowed will return once the code is used. Errors: ErrInvitationRequired,
// ErrUnknownInvitation, ErrInvitationUsed, ErrRoomClosed, ErrRoomFull.
func (rs *Rooms) RefuseParty(event uint32, holder []byte, code string) (seats uint32, err error) {
	r := rs.roomOfEvent(event)
	if r == nil {
		return 0, nil
	}
	a, invited := r.invited.byHolder[string(holder)]
	switch {
	case !r.cfg.Invited || code == "" && invited:
	case code == "":
		return 0, ErrInvitationRequired
	default:
		n, err := r.usable(code, string(holder))
		if err != nil {
			return 0, err
		}
		if v := r.invited.at(n); v.holder == "" {
			a.add(v, 1)
		}
	}
	switch {
	case !r.TakesEntrants():
		return 0, ErrRoomClosed
	case r.tickets >= maxTickets:
		return 0, ErrRoomFull
	}
	return a.limit(), nil
}

// AddParty uses the code of a party that RefuseParty has accepted. It returns the room's newest ticket and the entrant's own,
// for HoldsUp.
func (rs *Rooms) AddParty(now int64, event uint32, entrant [16]byte, holder []byte, code string) (newest, own uint32) {
	r := rs.roomOfEvent(event)
	if r == nil {
		return 0, 0
	}
	r.useInvitation(now, entrant, string(holder), code)
	return r.tickets, r.index.find(r, &entrant)
}

// IsInvited reports whether a holder has used an invitation of the event's room that was not withdrawn, or needs none.
func (rs *Rooms) IsInvited(event uint32, holder []byte) bool {
	r := rs.roomOfEvent(event)
	if r == nil || !r.cfg.Invited {
		return true
	}
	_, invited := r.invited.byHolder[string(holder)]
	return invited
}

// HoldsUp reports whether the room of an event admits nobody, or one of its tickets up to newest, other than own, wants the
// event and still waits or is admitted.
func (rs *Rooms) HoldsUp(event, newest, own uint32) bool {
	r := rs.roomOfEvent(event)
	if r == nil {
		return false
	}
	if r.state == Paused || r.state == Closed {
		return true
	}
	night := slices.Index(r.events, event)
	first, second := &r.front[night][0], &r.front[night][1] // the two oldest live tickets, cached: one may be own
	*first = r.nextLive(max(*first, 1), newest, night)
	if *first != own {
		return *first <= newest
	}
	*second = r.nextLive(max(*second, own+1), newest, night)
	return *second <= newest
}

// nextLive returns the first of the tickets from…to that has not ended and wants event r.events[night], or else a number above to.
// It skips tickets that were deferred, with which one network could hold up a waiting list for hours.
func (r *Room) nextLive(from, to uint32, night int) uint32 {
	for ; from <= to; from++ {
		if t := r.ticket(from); t.current().live() && t.state&wasDeferred == 0 && r.wanted(from).within(1<<night) {
			break
		}
	}
	return from
}

// noteMoved must be called when a ticket ends, or the room's state changes.
func (r *Room) noteMoved() {
	if rs := r.rooms; r.toReport == 0 {
		rs.moved = append(rs.moved, r)
	}
	r.toReport = len(r.events)
}

// TakeMoved returns an event for which HoldsUp may have become false, and forgets it; false: there is no other.
func (rs *Rooms) TakeMoved() (event uint32, ok bool) {
	last := len(rs.moved) - 1
	if last < 0 {
		return 0, false
	}
	r := rs.moved[last]
	r.toReport--
	if r.toReport == 0 {
		rs.moved[last], rs.moved = nil, rs.moved[:last]
	}
	return r.events[r.toReport], true
}
