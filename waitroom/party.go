package waitroom

import (
	"math"
	"slices"
)

// A party on an event's waiting list gets seats without an admission. So it must meet the room's conditions for joining, and must
// not overtake the tickets that were there before it. The methods for parties may write, and need exclusive access.

// RefuseParty returns why a holder may not join the waiting list of an event, or nil. A holder who has used an invitation need not
// give a code. seats is the most places that the holder's invitations will allow once the code is used, or 0 for no limit.
// Errors: ErrInvitationRequired, ErrUnknownInvitation, ErrInvitationUsed, ErrRoomClosed, ErrRoomFull.
func (rs *Rooms) RefuseParty(event uint32, holder []byte, code string) (seats uint32, err error) {
	r := rs.roomOfEvent(event)
	if r == nil {
		return 0, nil
	}

	// An unused code adds its places to those of the holder's earlier invitations.
	allowed, invited := r.invited.byHolder[string(holder)]
	switch {
	case !r.cfg.Invited:
	case code == "" && invited:
	case code == "":
		return 0, ErrInvitationRequired
	default:
		n, err := r.usable(code, string(holder))
		if err != nil {
			return 0, err
		}
		if record := r.invited.at(n); record.holder == "" {
			allowed.add(record, 1)
		}
	}

	switch {
	case !r.TakesEntrants():
		return 0, ErrRoomClosed
	case r.numbersLeft() == 0:
		return 0, ErrRoomFull
	}
	return allowed.limit(), nil
}

// AddParty uses the code of a party that RefuseParty has accepted. It returns the low 32 bits of the arrivals of the room's newest
// ticket and of the party's own, which the caller keeps for HoldsUp.
func (rs *Rooms) AddParty(now int64, event uint32, entrant [16]byte, holder []byte, code string) (newest, own uint32) {
	r := rs.roomOfEvent(event)
	if r == nil {
		return 0, 0
	}
	r.useInvitation(now, entrant, string(holder), code)
	newest = uint32(r.newestArrival())

	// Once tickets are forgotten, replicas agree only on the live ones that they find. An ended ticket holds up nobody anyway.
	ticket, found := r.Find(entrant)
	if found && (r.forgotten == 0 || r.ticket(ticket).current().live()) {
		own = uint32(r.arrival(ticket))
	}
	return newest, own
}

// widen returns the latest arrival that has the low 32 bits of a result of AddParty.
func (r *Room) widen(low uint32) uint64 {
	newest := r.newestArrival()
	if newest <= math.MaxUint32 {
		return uint64(low)
	}
	return newest - uint64(uint32(newest)-low)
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

// HoldsUp reports whether a party must wait for the room of an event. It must while the room is paused or closed, and while an older
// ticket that wants the event still waits or is admitted. newest and own are the results of AddParty: the older tickets are those up
// to newest, except own.
func (rs *Rooms) HoldsUp(event, newest, own uint32) bool {
	r := rs.roomOfEvent(event)
	if r == nil {
		return false
	}
	if r.state == Paused || r.state == Closed {
		return true
	}

	// Find the oldest live ticket that is neither the party's own nor succeeded by it.
	night := slices.Index(r.events, event)
	oldest := &r.front[night]
	last := r.widen(newest)
	from := uint64(1)
	for i := range oldest {
		found := r.nextLive(max(oldest[i], from), last, night)
		oldest[i] = found
		if found > last {
			return false
		}
		isOwn := own != 0 && (found == r.widen(own) || r.arrival(r.successorOrSelf(numberOf(found))) == r.widen(own))
		if !isOwn {
			return true
		}
		from = found + 1
	}
	return true
}

// oldestLive caches where the searches for an event's oldest live tickets have stopped: at most i have a lower arrival than element i.
// A ticket that has ended never comes back, so the searches only move forward.
type oldestLive [3]uint64

// nextLive returns the first of the arrivals from…to whose ticket or successor is live and wants the night, or else one above to.
// It skips tickets that were ever deferred, or one network could hold up a waiting list for hours.
func (r *Room) nextLive(from, to uint64, night int) uint64 {
	for from <= to {
		n := numberOf(from)
		if !r.keepsPage(pageOf(n)) || r.arrival(n) != from { // the page is forgotten, or belongs to another lap
			from += uint64(ticketsInPage - (n-1)%ticketsInPage)
			continue
		}
		if t := r.ticket(r.successorOrSelf(n)); t.current().live() && t.state&wasDeferred == 0 && r.wanted(n).within(1<<night) {
			break
		}
		from++
	}
	return from
}

// noteMoved must be called when a ticket ends or the room's state changes, for TakeMoved.
func (r *Room) noteMoved() {
	if rs := r.rooms; r.toReport == 0 {
		rs.moved = append(rs.moved, r)
	}
	r.toReport = len(r.events)
}

// TakeMoved returns an event for which HoldsUp may have become false, and forgets that event. It returns false if none is left.
func (rs *Rooms) TakeMoved() (event uint32, ok bool) {
	last := len(rs.moved) - 1
	if last < 0 {
		return 0, false
	}
	r := rs.moved[last]
	r.toReport--
	if r.toReport == 0 {
		rs.moved[last] = nil
		rs.moved = rs.moved[:last]
	}
	return r.events[r.toReport], true
}
