package waitroom

import "github.com/usherhq/usher/shard/network"

// admitOnTheWay is how many tickets a command other than Admit, such as Join or Leave, may admit as a side effect.
const admitOnTheWay = 64

// Join gives tickets to the entrants, and returns them in the same order. Errors: ErrUnknownRoom,
// ErrInvitationRequired, ErrRoomFull; then no entrant got one.
func (rs *Rooms) Join(now int64, c *Join) ([]Joined, error) {
	r, err := rs.room(c.Room)
	if err != nil {
		return nil, err
	}
	if r.cfg.Invited {
		return nil, ErrInvitationRequired
	}
	r.openIfDue(now)
	if uint64(r.tickets)+uint64(len(c.Entrants)) > maxTickets {
		return nil, ErrRoomFull
	}
	list := make([]Joined, len(c.Entrants))
	all := r.allNights()
	onSale := r.onSale(now)
	before := r.tickets
	var rules network.Rules
	if c.Marked {
		rules = r.shareRules(now)
	}
	for i := range c.Entrants {
		if i%readAhead == 0 {
			r.index.preload(c.Entrants[i:min(i+readAhead, len(c.Entrants))])
		}
		list[i] = r.join(&c.Entrants[i], r.index.ahead[i%readAhead], all, onSale, rules)
	}
	if r.tickets != before {
		r.version++
	}
	r.admit(now, admitOnTheWay)
	return list, nil
}

// join returns the entrant's live ticket, or a new one. line is what the index has preloaded for the entrant.
// all is the bit set of the room's events, and onSale that of those whose sale has not ended. rules are the result of shareRules.
func (r *Room) join(e *Entrant, line *indexBucket, all, onSale uint64, rules network.Rules) Joined {
	if int(e.Lane) >= len(r.lanes) || !e.Wanted.valid(all) || !r.acceptsRequest(&e.Request) {
		return Joined{}
	}
	newest := r.index.entry(r, &e.ID, line)
	if n := newest.ticket(); n != 0 && r.ticket(n).current().live() {
		if e.Request.Quantity() > 0 {
			r.changeRequest(n, &e.Request)
		}
		return Joined{Ticket: n}
	}
	if !r.TakesEntrants() || !e.Wanted.within(onSale) {
		return Joined{}
	}
	deferred := e.Mark != 0 && r.mustDefer(e.Mark, rules)
	if deferred && len(r.deferred.of(e.Mark)) >= MaxDeferred {
		return Joined{}
	}
	n, t := r.newTicket(e)
	newest.set(n)
	if deferred {
		t.state = wasDeferred | uint8(Deferred)
		r.deferred.add(e.Mark, n, e.Wanted)
	} else {
		r.enqueue(n, t, e.Wanted, &e.Request, e.Mark)
	}
	r.inState[t.current()]++
	r.sum += t.sum(n)
	if deferred {
		r.promoteWithin(e.Mark.Network(), rules) // the share grows with the crowd
	}
	return Joined{Ticket: n, New: true}
}

// enqueue puts ticket n into the lobby, or at the end of its lane. The caller updates the counts of the states and the digest.
func (r *Room) enqueue(n uint32, t *ticket, wanted Nights, q *PackedRequest, m network.Mark) {
	t.state &^= stateMask
	if r.phase == Before && r.cfg.Lobby {
		t.state |= uint8(InLobby)
		r.lobby[t.lane]++
	} else {
		t.state |= uint8(Waiting)
		t.slot = r.addToLane(t.lane, n, wanted)
		r.lanes[t.lane].setQuantity(t.slot, t.quantity())
		r.countSet(wanted.Set(), 1)
	}
	r.demand.add(wanted, q, 1)
	r.byNetwork.add(m.Network())
}

// TakesEntrants reports whether the room's state lets new entrants join.
func (r *Room) TakesEntrants() bool { return r.state != Closed && r.state != Draining }

// Leave gives up a place, or ends an admission. It does nothing if the ticket has neither any more.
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

// leave gives up the place of ticket n, or ends its admission. It returns false if it has neither any more.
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
	t := r.ticketForWrite(n)
	lane := t.lane
	if r.phase == Drawing {
		// It stays in the draw, whose size is fixed by now. drawPlace vacates the place that it gets.
		r.sum -= t.sum(n)
		t.state |= inDraw
		r.sum += t.sum(n)
		r.lanes[lane].leftUndrawn++
	} else {
		r.lobby[lane]--
	}
	r.endTicket(now, n, GaveUp)
}

func (r *Room) leaveLane(now int64, n uint32) {
	t := r.ticket(n)
	near := r.position(t.lane, t.slot) <= r.countNear()
	r.leaveSlot(&r.lanes[t.lane], t.slot)
	r.countSet(r.wanted(n).Set(), -1)
	r.endTicket(now, n, GaveUp)
	r.gaveUp.add(now, 1)
	if near {
		r.gaveUpNear.add(now, 1)
	}
}
