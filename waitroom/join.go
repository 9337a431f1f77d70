package waitroom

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
	before, all, onSale := r.tickets, r.nights(), r.onSale(now)
	for i := range c.Entrants {
		if i%readAhead == 0 {
			r.index.preload(c.Entrants[i:min(i+readAhead, len(c.Entrants))])
		}
		list[i] = r.join(&c.Entrants[i], r.index.ahead[i%readAhead], all, onSale)
	}
	if r.tickets != before {
		r.version++
	}
	r.admit(now, admitOnTheWay)
	return list, nil
}

// join returns the entrant's live ticket, or a new one. line is what the index has preloaded for the entrant.
// all is the bit set of the room's events, and onSale that of those whose sale has not ended.
func (r *Room) join(e *Entrant, line *indexLine, all, onSale uint64) Joined {
	if int(e.Lane) >= len(r.lanes) || !e.Wanted().valid(all) || !r.allows(&e.Request) {
		return Joined{}
	}
	newest := r.index.entry(r, &e.ID, line)
	if n := newest.ticket(); n != 0 && r.ticket(n).current().live() {
		if e.Request.Quantity() > 0 {
			r.changeRequest(n, &e.Request)
		}
		return Joined{Ticket: n}
	}
	if !r.takesEntrants() || !e.Wanted().within(onSale) {
		return Joined{}
	}
	n, t := r.newTicket(e)
	newest.set(n)
	if r.phase == Before && r.cfg.Lobby {
		t.state = uint8(InLobby)
		r.lobby[e.Lane]++
		r.states[InLobby]++
	} else {
		t.state = uint8(Waiting)
		t.slot = r.addToLane(e.Lane, n, e.Wanted())
		r.lanes[e.Lane].setQuantity(t.slot, t.quantity())
		r.countSet(e.Wanted().Set(), 1)
		r.states[Waiting]++
	}
	r.sum += t.sum(n)
	return Joined{Ticket: n, New: true}
}

func (r *Room) takesEntrants() bool { return r.state != Closed && r.state != Draining }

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
		r.leaveLobby(n)
	case Waiting:
		r.leaveLine(now, n)
	case Admitted, InShop:
		r.endAdmission(now, n, GaveUp)
	default:
		return false
	}
	return true
}

func (r *Room) leaveLobby(n uint32) {
	t := r.own(n)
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
	r.setTicketState(n, GaveUp)
}

func (r *Room) leaveLine(now int64, n uint32) {
	t := r.ticket(n)
	near := r.position(t.lane, t.slot) <= r.countNear()
	r.leaveSlot(&r.lanes[t.lane], t.slot)
	r.countSet(r.wanted(n).Set(), -1)
	r.setTicketState(n, GaveUp)
	r.gaveUp.add(now, 1)
	if near {
		r.gaveUpNear.add(now, 1)
	}
}
