package waitroom

import "github.com/usherhq/usher/shard/network"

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

	results := make([]Joined, len(c.Entrants))
	all := r.allNights()
	onSale := r.onSale(now)
	ticketsBefore := r.tickets
	var rules network.Rules
	if c.Marked {
		rules = r.shareRules(now)
	}

	for i := range c.Entrants {
		if i%readAhead == 0 {
			r.index.preload(c.Entrants[i:min(i+readAhead, len(c.Entrants))])
		}
		results[i] = r.join(&c.Entrants[i], r.index.ahead[i%readAhead], all, onSale, rules)
	}
	if r.tickets != ticketsBefore {
		r.version++
	}

	// Do not wait for the leader's next Admit.
	r.admit(now, admitOnTheWay)
	return results, nil
}

// join returns the entrant's live ticket or a new one, or the zero Joined if the entrant is refused. bucket is from preload, or
// nil. all is the set of the room's events, and onSale of those whose sale has not ended.
func (r *Room) join(e *Entrant, bucket *indexBucket, all, onSale uint64, rules network.Rules) Joined {
	if int(e.Lane) >= len(r.lanes) || !e.Wanted.valid(all) || !r.acceptsRequest(&e.Request) {
		return Joined{}
	}

	// An entrant who joins again keeps the live ticket.
	newest := r.index.entry(r, &e.ID, bucket)
	if number := newest.ticket(); number != 0 && r.ticket(number).current().live() {
		if e.Request.Quantity() > 0 {
			r.changeRequest(number, &e.Request)
		}
		return Joined{Ticket: number}
	}

	if !r.TakesEntrants() || !e.Wanted.within(onSale) {
		return Joined{}
	}
	return r.queueOrDefer(e, &newest, rules)
}

// queueOrDefer returns the zero Joined if the network has too many deferred tickets.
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

// enqueue leaves Room.inState and the digest to the caller.
func (r *Room) enqueue(number uint32, t *ticket, wanted Nights, request *PackedRequest, mark network.Mark) {
	t.state &^= stateMask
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

	r.demand.add(wanted, request, 1)
	r.byNetwork.add(mark.Network())
}

// TakesEntrants reports whether the room's state lets new entrants join.
func (r *Room) TakesEntrants() bool { return r.state != Closed && r.state != Draining }

// admitOnTheWay is how many tickets a command other than Admit may admit.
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

// leave returns false if the ticket has ended already.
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

func (r *Room) leaveLobby(now int64, n uint32) {
	lane := r.ticket(n).lane
	if r.phase == Drawing {
		// The draw's size is fixed by now, so the ticket stays in it.
		r.markInDraw(n)
		r.lanes[lane].leftUndrawn++
	} else {
		r.lobby[lane]--
	}
	r.endTicket(now, n, GaveUp)
}

func (r *Room) leaveLane(now int64, n uint32) {
	t := r.ticket(n)
	near := r.positionOf(t) <= r.countNear()
	r.vacateSlot(n)
	r.endTicket(now, n, GaveUp)

	r.gaveUp.add(now, 1)
	if near {
		r.gaveUpNear.add(now, 1)
	}
}
