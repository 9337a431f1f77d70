package waitroom

import "github.com/usherhq/usher/shard/network"

// This file lets buyers join and leave a waiting room. A buyer who joins is an entrant, and gets a numbered queue ticket. The ticket
// goes into the lobby if a draw is still to come, and otherwise to the end of its lane: the general queue or a priority queue. A
// guest, who has no account, carries the mark of a network, and is deferred if that network has too many tickets.
//
// The lobby holds the tickets that come before the opening, and the draw puts them in random order. A ticket in a lane has a slot, its
// fixed index there. A ticket is live until it ends, and a deferred ticket waits outside the lobby and the lanes. Room.sum is a digest
// with one hash for each ticket.

// Join gives tickets to the entrants, and returns the results in the same order. Errors: ErrUnknownRoom, ErrInvitationRequired,
// ErrRoomFull; then no entrant got a ticket.
func (rs *Rooms) Join(now int64, c *Join) ([]Joined, error) {
	r, err := rs.room(c.Room)
	if err != nil {
		return nil, err
	}
	if r.cfg.Invited {
		return nil, ErrInvitationRequired
	}
	r.openIfDue(now)
	if len(c.Entrants) > r.numbersLeft() {
		return nil, ErrRoomFull
	}

	// What depends only on the room is computed once for the whole batch.
	results := make([]Joined, len(c.Entrants))
	all := r.allNights()
	onSale := r.onSale(now)
	ticketsBefore := r.tickets
	var rules network.Rules
	if c.Marked {
		rules = r.shareRules(now)
	}

	// The entrants' index buckets are prefetched in batches, so that their cache misses overlap.
	for i := range c.Entrants {
		if i%readAhead == 0 {
			r.index.preload(c.Entrants[i:min(i+readAhead, len(c.Entrants))])
		}
		results[i] = r.join(&c.Entrants[i], r.index.ahead[i%readAhead], all, onSale, rules)
	}
	if r.tickets != ticketsBefore {
		r.version++
	}

	// In a room with space, admit the new tickets at once, without waiting for the leader's next Admit command.
	r.admit(now, admitOnTheWay)
	return results, nil
}

// join returns the entrant's live ticket or a new one, or the zero Joined if the entrant is refused. bucket is the entrant's
// prefetched index bucket, or nil. all and onSale are bit sets: the room's events, and those whose sale has not ended. rules determine
// a network's share of the tickets.
func (r *Room) join(e *Entrant, bucket *indexBucket, all, onSale uint64, rules network.Rules) Joined {
	if int(e.Lane) >= len(r.lanes) || !e.Wanted.valid(all) || !r.acceptsRequest(&e.Request) {
		return Joined{}
	}

	// An entrant who joins again keeps the live ticket, and may replace its request for seats.
	newest := r.index.entry(r, &e.ID, bucket)
	if number := newest.ticket(); number != 0 && r.ticket(number).current().live() {
		if e.Request.Quantity() > 0 {
			r.changeRequest(number, &e.Request)
		}
		return Joined{Ticket: number}
	}

	// A new ticket needs a room that takes entrants, and a wanted event that is still on sale.
	if !r.TakesEntrants() || !e.Wanted.within(onSale) {
		return Joined{}
	}
	return r.queueOrDefer(e, &newest, rules)
}

// queueOrDefer gives a ticket to an entrant who has no live one. newest is the entrant's entry in the index. It returns the zero Joined
// if the network has too many deferred tickets.
func (r *Room) queueOrDefer(e *Entrant, newest *entry, rules network.Rules) Joined {
	deferred := e.Mark != 0 && r.mustDefer(e.Mark, rules)
	if deferred && len(r.deferred.of(e.Mark)) >= MaxDeferred {
		return Joined{}
	}

	number, t := r.newTicket(e)
	newest.set(number)
	if deferred {
		t.state = wasDeferred | uint8(Deferred)
		r.deferred.add(e.Mark, number, e.Wanted)
	} else {
		r.enqueue(number, t, e.Wanted, &e.Request, e.Mark)
	}
	r.inState[t.current()]++
	r.sum += t.sum(number)
	if deferred {
		r.promoteWithin(e.Mark.Network(), rules) // the share grows with the crowd, so older deferred tickets may fit now
	}
	return Joined{Ticket: number, New: true}
}

// enqueue puts a ticket into the lobby, or at the end of its lane. The caller updates Room.inState and the digest.
func (r *Room) enqueue(number uint32, t *ticket, wanted Nights, request *PackedRequest, mark network.Mark) {
	t.state &^= stateMask // clears the TicketState, and keeps the flags in the same byte
	if r.phase == Before && r.cfg.Lobby {
		t.state |= uint8(InLobby)
		r.lobby[t.lane]++
	} else {
		t.state |= uint8(Waiting)
		l := &r.lanes[t.lane]
		slot := r.addToLane(t.lane, number, wanted)
		t.slot = l.stored(slot)
		l.setQuantity(slot, t.quantity())
		r.countSet(wanted.Set(), 1)
	}

	// The ticket now counts towards the requested seats, and towards its network's share.
	r.demand.add(wanted, request, 1)
	r.byNetwork.add(mark.Network())
}

// TakesEntrants reports whether the room's state lets new entrants join.
func (r *Room) TakesEntrants() bool { return r.state != Closed && r.state != Draining }

// admitOnTheWay is how many tickets a command other than Admit, such as Join or Leave, may admit as a side effect.
const admitOnTheWay = 64

// Leave takes a ticket out of the queue, or ends its admission. It does nothing if the ticket has ended already.
// Errors: ErrUnknownRoom, ErrUnknownTicket.
func (rs *Rooms) Leave(now int64, c *Leave) error {
	r, err := rs.room(c.Room)
	if err != nil {
		return err
	}
	r.openIfDue(now)
	if !r.hasTicket(c.Ticket) {
		return ErrUnknownTicket
	}
	if r.leave(now, c.Ticket) {
		r.version++
		r.admit(now, admitOnTheWay)
	}
	return nil
}

// leave ends ticket n as GaveUp. It returns false if the ticket has ended already.
func (r *Room) leave(now int64, n uint32) bool {
	switch r.ticket(n).current() {
	case InLobby:
		r.leaveLobby(now, n)
	case Deferred:
		r.endTicket(now, n, GaveUp)
	case Waiting:
		r.leaveLane(now, n)
	case Admitted, InShop:
		r.endAdmission(now, n, GaveUp)
	default:
		return false
	}
	return true
}

// leaveLobby ends a ticket that has no slot yet.
func (r *Room) leaveLobby(now int64, n uint32) {
	lane := r.ticket(n).lane
	if r.phase == Drawing {
		// The ticket stays in the draw, whose size is fixed by now. The draw will vacate the slot that the ticket gets.
		r.markInDraw(n)
		r.lanes[lane].leftUndrawn++
	} else {
		r.lobby[lane]--
	}
	r.endTicket(now, n, GaveUp)
}

// leaveLane ends a ticket that waits at a slot.
func (r *Room) leaveLane(now int64, n uint32) {
	t := r.ticket(n)
	near := r.positionOf(t) <= r.countNear() // whether its turn would have come within nearMinutes
	r.vacateSlot(n)
	r.endTicket(now, n, GaveUp)

	// The rate at which buyers give up shows how fast the queue will shrink.
	r.gaveUp.add(now, 1)
	if near {
		r.gaveUpNear.add(now, 1)
	}
}
