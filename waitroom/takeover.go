package waitroom

import (
	"cmp"
	"slices"
)

// A ticket's entrant never changes, because the draw's list and the admission tokens name it. So a guest who becomes another
// holder gets a successor: a new ticket with the old one's slot and admission. The old ticket ends as GaveUp, and keeps its
// slot's number for the draw's list.

// TakeoverVersion is the first cluster version in which a ticket can have a successor.
const TakeoverVersion = 19

// Takeover says who takes over the tickets and invitations of an anonymous guest, in all rooms of an event.
type Takeover struct {
	Event     uint32
	From, To  string // holders
	Confirmed bool   // To is a guest who has confirmed an address, and not a shop's buyer
	Email     string // that address, if the turn is to be mailed; without one, a contact is dropped
}

// GuestUse says what the buyer of some tickets has made of them.
type GuestUse struct {
	Drawing bool // a ticket's room is in its draw, and no slot can be given away
	Invited bool
	InShop  bool
	// Untracked means that the room may not know all that a session has taken: it is at a shop with its own inventory, or has had too
	// many holds.
	Untracked bool
}

// UseOf returns what a holder has made of the tickets in an event's rooms, and calls eachHold for the holds of their admissions.
func (rs *Rooms) UseOf(now int64, event uint32, holder string, eachHold func(event, hold uint32)) (use GuestUse) {
	for _, no := range rs.Family(event) {
		r := rs.roomForWrite(no)
		r.openIfDue(now)
		_, invited := r.invited.byEntrant[HashHolder(&r.entrantKey, holder)]
		use.Invited = use.Invited || invited
		n := r.LiveTicket(holder)
		if n == 0 {
			continue
		}
		use.Drawing = use.Drawing || r.phase == Drawing
		admission := r.active.get(n)
		if admission == nil {
			continue
		}
		if r.ticket(n).current() == InShop {
			use.InShop = true
			use.Untracked = use.Untracked || r.cfg.Standalone || len(admission.holds) > maxHolds
		}
		for _, h := range admission.holds {
			eachHold(h.event, h.hold)
		}
	}
	return use
}

// LiveTicket returns a holder's ticket that has not ended, or 0. Read-only.
func (r *Room) LiveTicket(holder string) uint32 {
	n, known := r.Find(HashHolder(&r.entrantKey, holder))
	if !known || !r.ticket(n).current().live() {
		return 0
	}
	return n
}

// TakeOver ends the tickets of t.From, and gives t.To their successors and the invitations. Where both holders have a ticket, t.To
// keeps the one that is further ahead. The caller has checked with UseOf that no draw is in the way. Errors: ErrUnknownRoom, ErrRoomFull.
func (rs *Rooms) TakeOver(now int64, t *Takeover) error {
	family := rs.Family(t.Event)
	if len(family) == 0 {
		return ErrUnknownRoom
	}
	if slices.ContainsFunc(family, func(no uint32) bool { return rs.Room(no).numbersLeft() == 0 }) {
		return ErrRoomFull
	}
	for _, no := range family {
		rs.roomForWrite(no).takeOverTicket(now, t)
	}
	rs.roomOfEvent(t.Event).takeOverInvitations(now, t)

	// Ending the second ticket of one person may have made space.
	for _, no := range family {
		rs.Room(no).admit(now, admitOnTheWay)
	}
	return nil
}

func (r *Room) takeOverTicket(now int64, t *Takeover) {
	old := r.usableTicket(now, t.From)
	if old == 0 {
		return
	}
	own := r.usableTicket(now, t.To)
	switch {
	case own == 0:
		r.succeed(now, old, t)
	case r.isAhead(now, old, own):
		r.leave(now, own)
		r.succeed(now, old, t)
	}
	r.leave(now, old)
	r.version++
}

func (r *Room) usableTicket(now int64, holder string) uint32 {
	n := r.LiveTicket(holder)
	if admission := r.active.get(n); admission != nil && admission.deadline <= now {
		r.endOverdue(now, n)
		return 0
	}
	return n
}

// isAhead compares two live tickets. One that is passed over is behind one that is not.
func (r *Room) isAhead(now int64, a, b uint32) bool {
	withSeats := r.eventsWithSeats(now)
	getsTurn := func(n uint32) bool { return r.ticket(n).current().isInside() || r.wanted(n).within(withSeats) }
	if getsTurn(a) != getsTurn(b) {
		return getsTurn(a)
	}
	return r.distance(a) < r.distance(b)
}

func (r *Room) distance(n uint32) uint64 {
	const behindTheLine = 1 << 32
	switch t := r.ticket(n); {
	case t.current().isInside():
		return 0
	case t.isParked():
		return 1
	case t.current() == Waiting:
		return 1 + uint64(r.positionOf(t))
	case t.current() == InLobby:
		return behindTheLine
	}
	return behindTheLine + 1
}

// succeed gives ticket old its successor. It ends old only if that has a slot. Otherwise the caller makes it leave.
func (r *Room) succeed(now int64, old uint32, t *Takeover) {
	before := *r.ticket(old)
	entrant := &Entrant{ID: HashHolder(&r.entrantKey, t.To), Lane: before.lane, Wanted: r.wanted(old), Request: r.request(old)}
	if t.Confirmed {
		entrant.Mark = confirmedMark(r.mark(old).Network())
	}
	language := cmp.Or(r.Contact(old), &Contact{}).Language

	var n uint32
	switch {
	case before.slot != noSlot:
		n = r.addAtSlot(entrant, &before)
		r.passAdmission(old, n)
		r.endTicket(now, old, GaveUp)
	case before.current() == InLobby:
		n = r.addQueued(entrant)
	default: // a deferred ticket has nothing to pass on, and the new holder may have a larger share
		newest := r.index.entry(r, &entrant.ID, nil)
		n = r.queueOrDefer(entrant, &newest, r.shareRules(now)).Ticket
	}
	if n != 0 && t.Email != "" {
		r.setContact(n, &Contact{Holder: t.To, Email: t.Email, Language: language})
	}
}

// addQueued gives an entrant without a live ticket a new one, whatever the room's state is.
func (r *Room) addQueued(entrant *Entrant) uint32 {
	return r.addTicket(entrant, func(n uint32, t *ticket) { r.enqueue(n, t, entrant.Wanted, &entrant.Request, entrant.Mark) })
}

// addAtSlot gives an entrant without a live ticket the state and slot of another ticket, which must then end.
func (r *Room) addAtSlot(entrant *Entrant, other *ticket) uint32 {
	return r.addTicket(entrant, func(n uint32, t *ticket) {
		t.state = other.state &^ inDraw
		t.slot = other.slot
		if slot := r.slotInLane(t); slot != noSlot {
			r.lanes[t.lane].put(slot, n)
		}
		if t.current().waits() {
			r.demand.add(entrant.Wanted, &entrant.Request, 1)
		}
		r.countMark(n, &r.byNetwork, &r.deferred, &r.parked)
	})
}

// addTicket counts the new ticket once setUp has given it a state.
func (r *Room) addTicket(entrant *Entrant, setUp func(n uint32, t *ticket)) uint32 {
	newest := r.index.entry(r, &entrant.ID, nil)
	n, t := r.newTicket(entrant)
	newest.set(n)
	setUp(n, t)
	r.inState[t.current()]++
	r.sum += t.sum(n)
	return n
}

// passAdmission moves an admission, if there is one, with its deadline and promise.
func (r *Room) passAdmission(from, to uint32) {
	if r.search.ticket == from {
		r.search = partialSearch{}
	}
	record := r.active.get(from)
	if record == nil {
		return
	}
	moved := *record
	moved.ticket = to
	gen := r.rooms.gen
	r.sum -= r.active.remove(gen, from)
	r.sum += r.active.put(gen, to, moved.deadline)
	r.sum += r.active.change(gen, to, func(a *admissionRecord) { *a = moved })
	for _, hold := range moved.holds {
		r.active.byHold.Set(hold.key(), to)
	}
	r.byNetwork.countPromise(r.mark(from).Network(), moved.promise.left, 0)
	r.byNetwork.countPromise(r.mark(to).Network(), 0, moved.promise.left)
}

func (r *Room) takeOverInvitations(now int64, t *Takeover) {
	guest := HashHolder(&r.entrantKey, t.From) // an erasure may have replaced the name in the invitation
	if _, invited := r.invited.byEntrant[guest]; !invited {
		return
	}

	// An invitation must name a ticket of its holder.
	ticket := r.LiveTicket(t.To)
	if ticket == 0 {
		ticket = r.addQueued(&Entrant{ID: HashHolder(&r.entrantKey, t.To)})
		r.leave(now, ticket)
	}
	var used []uint32
	eachInvitation(r.invited.pages, 1, r.lastInvitation, func(n uint32, v *invitation) bool {
		if v.holder != "" && r.ticket(v.ticket).id == guest {
			used = append(used, n)
		}
		return true
	})
	for _, n := range used {
		r.changeInvitation(n, func(v *invitation) {
			v.holder = t.To
			v.ticket = ticket
		})
	}
	r.version++
}

// successorOrSelf returns the ticket that has the slot of ticket n now. Once a room has forgotten tickets, its lanes no longer tell that.
func (r *Room) successorOrSelf(n uint32) uint32 {
	t := r.ticket(n)
	if slot := r.slotInLane(t); slot != noSlot && t.current() == GaveUp {
		return r.lanes[t.lane].ticket(slot)
	}
	return n
}

// isSucceeded reports whether ticket n has passed its slot to a later ticket.
func (r *Room) isSucceeded(n uint32, l *lane, slot uint32) bool {
	t := r.ticket(n)
	if t.current() != GaveUp || slot >= l.slots || l.ticket(slot) <= n {
		return false
	}
	return r.ticket(l.ticket(slot)).slot == t.slot
}
