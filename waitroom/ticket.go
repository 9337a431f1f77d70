package waitroom

import (
	"encoding/binary"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/network"
)

// TicketState is the state of a queue ticket. The numbers are in snapshots and never change.
type TicketState uint8

const (
	InLobby  TicketState = 0 // its place is not drawn yet
	Waiting  TicketState = 1
	Admitted TicketState = 2 // the session has not begun
	InShop   TicketState = 3 // the session has begun
	Lapsed   TicketState = 4 // the admission was not used in time
	TimedOut TicketState = 5 // the session ended by time
	GaveUp   TicketState = 6 // the entrant left, before or after the admission
	Finished TicketState = 7 // a hold was booked, and no other is held
	Deferred TicketState = 8 // it waits outside the lobby and the line, see deferred.go
	Barred   TicketState = 9 // at its turn, none of its events sold to its guest any more
)

// TicketInfo is a copy of a queue ticket.
type TicketInfo struct {
	State    TicketState
	Lane     uint8
	Wanted   Nights // the events that the entrant wants
	Entrant  [16]byte
	Position uint32 // from 1, in the order of admissions among all lanes; 0: it does not wait
	Ordinal  uint32 // from 1, in its lane, by the draw or by arrival; it never changes; 0: not drawn yet
	Deadline int64  // when the admission or session ends, unix ms; 0: it has none
	Possible bool   // one of those events has seats left
	Over     bool   // the sales of all those events have ended
	Request  PackedRequest
	Offer    Offer        // while it is admitted
	Mailed   bool         // it has a Contact, and has not ended
	Mark     network.Mark // that of a guest, while the ticket is live

	Guaranteed uint32 // while it is admitted to a room that Guarantees: how many more places its holder can count on
}

const (
	ticketShift   = 10
	ticketsInPage = 1 << ticketShift
	ticketStates  = 10

	noSlot = 1<<32 - 1
	// inDraw is set permanently on a ticket that is in the draw.
	inDraw = 0x80
	// wasDeferred is set permanently on a ticket that has begun as Deferred.
	wasDeferred = 0x40
	stateMask   = 0x3f
)

// ticket is a queue ticket. Its 28 bytes stand together, because most readers need all of them.
type ticket struct {
	id        [16]byte
	slot      uint32 // in the lane's line; noSlot: not drawn yet
	lowNights uint32 // Nights.Low, see Room.wanted
	lane      uint8
	state     uint8  // a TicketState, and the bits inDraw and wasDeferred
	request   uint16 // the first bytes of its PackedRequest, which fit into the padding
}

// ticketPage has 1024 tickets; ticket n is number n-1 over all pages. The generation is not beside the
// tickets, so that checking it does not load their memory.
type ticketPage struct {
	gen        uint64
	tickets    *[ticketsInPage]ticket
	requests   *[ticketsInPage]uint64       // the rest of each PackedRequest; nil: all are zero
	contacts   *[ticketsInPage]*Contact     // nil: there are none
	highNights *[ticketsInPage]uint64       // each Nights.High; nil: all are zero
	marks      *[ticketsInPage]network.Mark // of the live tickets of guests; nil: all are zero
}

func (t *ticket) current() TicketState { return TicketState(t.state & stateMask) }

// ticket returns ticket n, 1…tickets, for reading.
func (r *Room) ticket(n uint32) *ticket {
	return &r.pages[(n-1)>>ticketShift].tickets[(n-1)&(ticketsInPage-1)]
}

func (t *ticket) quantity() uint32 { return uint32(t.request & MaxQuantity) }

// own returns ticket n for writing.
func (r *Room) ticketForWrite(n uint32) *ticket {
	p, i := r.pageForWrite(n)
	return &p.tickets[i]
}

// ownPage returns the page of ticket n for writing, and the ticket's index in it. If a Frozen may read the page, it copies it first.
func (r *Room) pageForWrite(n uint32) (*ticketPage, uint32) {
	p := &r.pages[(n-1)>>ticketShift]
	if p.gen != r.rooms.gen {
		*p = ticketPage{r.rooms.gen, clone(p.tickets), clone(p.requests), clone(p.contacts), clone(p.highNights), clone(p.marks)}
	}
	return p, (n - 1) & (ticketsInPage - 1)
}

func clone[T any](p *T) *T {
	if p == nil {
		return nil
	}
	return new(*p)
}

// sum returns the digest of ticket n, which is in the page, with its request, its contact and its mark.
func (p *ticketPage) sum(n uint32) uint64 {
	i := (n - 1) & (ticketsInPage - 1)
	return p.tickets[i].sum(n) + requestSum(n, new(p.request(i))) + p.contact(i).sum(n) + p.wanted(i).highSum(n) + markSum(n, p.mark(i))
}

// hasTicket reports whether there is a ticket n.
func (r *Room) hasTicket(n uint32) bool { return n >= 1 && n <= r.tickets }

// newTicket adds a ticket. The caller gives it a state, then adds it to the counts and the digest.
func (r *Room) newTicket(e *Entrant) (n uint32, t *ticket) {
	r.tickets++
	n = r.tickets
	if (n-1)&(ticketsInPage-1) == 0 {
		r.pages = append(r.pages, ticketPage{gen: r.rooms.gen, tickets: new([ticketsInPage]ticket)})
	}
	p, i := r.pageForWrite(n)
	t = &p.tickets[i]
	*t = ticket{id: e.ID, slot: noSlot, lowNights: e.Wanted.Low, lane: e.Lane}
	if e.Wanted.High != 0 {
		p.setWanted(i, e.Wanted)
		r.sum += e.Wanted.highSum(n)
	}
	if e.Request.Quantity() > 0 {
		p.setRequest(i, &e.Request)
		r.sum += requestSum(n, &e.Request)
	}
	if e.Mark != 0 {
		p.setMark(i, e.Mark)
		r.sum += markSum(n, e.Mark)
	}
	return n, t
}

// sum returns the digest of ticket n.
func (t *ticket) sum(n uint32) uint64 {
	h := frame.Mix(uint64(n)<<32|uint64(t.slot), uint64(t.lowNights)<<16|uint64(t.lane)<<8|uint64(t.state))
	return frame.Mix(h^binary.LittleEndian.Uint64(t.id[:8]), binary.LittleEndian.Uint64(t.id[8:]))
}

// setTicketState changes a ticket's state, and updates the counts and the digest.
func (r *Room) setTicketState(n uint32, to TicketState) {
	t := r.ticketForWrite(n)
	if t.quantity() > 0 && t.current().waits() && !to.waits() {
		r.demand.add(r.wanted(n), new(r.request(n)), -1)
	}
	r.sum -= t.sum(n)
	r.inState[t.current()]--
	t.state = t.state&^stateMask | uint8(to)
	r.inState[to]++
	r.sum += t.sum(n)
	if to != Waiting {
		r.noteChange(n)
	}
}

// endTicket gives a live ticket its final state. Another ticket of its network may then take its place.
func (r *Room) endTicket(now int64, n uint32, as TicketState) {
	id := r.mark(n).Network()
	r.unmark(n)
	r.setTicketState(n, as)
	r.setContact(n, nil)
	r.noteMoved()
	r.promote(now, id)
}

func (s TicketState) live() bool { return s <= InShop || s == Deferred }

// waits reports whether a ticket is in the lobby or in line.
func (s TicketState) waits() bool { return s <= Waiting }

// Ticket returns the state of ticket n at now; false if there is no such ticket.
func (r *Room) Ticket(n uint32, now int64) (TicketInfo, bool) {
	if !r.hasTicket(n) {
		return TicketInfo{}, false
	}
	t := r.ticket(n)
	nights := r.wanted(n)
	info := TicketInfo{State: t.current(), Lane: t.lane, Wanted: nights, Entrant: t.id, Possible: nights.within(r.eventsWithSeats(now)), Over: r.SalesOver(nights, now)}
	info.Request, info.Mailed = r.request(n), info.State.live() && r.Contact(n) != nil
	info.Mark = r.mark(n)
	if t.slot != noSlot {
		info.Ordinal = t.slot + 1
	}
	switch info.State {
	case Waiting:
		info.Position = r.position(t.lane, t.slot)
	case Admitted, InShop:
		if a := r.active.get(n); a != nil {
			info.Deadline, info.Offer = a.deadline, a.offer
			info.Guaranteed = r.guaranteed(now, a)
		}
	}
	return info, true
}

// Find returns the newest ticket of an entrant, whatever its state.
func (r *Room) Find(id [16]byte) (ticket uint32, ok bool) {
	ticket = r.index.find(r, &id)
	return ticket, ticket != 0
}

// State returns the state of ticket n, and its position if it waits; false if there is no such
// ticket. It costs less than Ticket.
func (r *Room) State(n uint32) (state TicketState, position uint32, ok bool) {
	if !r.hasTicket(n) {
		return 0, 0, false
	}
	t := r.ticket(n)
	state = t.current()
	if state == Waiting {
		position = r.position(t.lane, t.slot)
	}
	return state, position, true
}
