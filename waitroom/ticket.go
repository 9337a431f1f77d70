package waitroom

import (
	"encoding/binary"

	"github.com/usherhq/usher/shard/frame"
)

// This file defines a queue ticket, which a buyer (the entrant) gets by joining a room, and the changes of its state. Tickets are
// numbered from 1 by arrival. A typical ticket is InLobby until the opening, Waiting in a lane (the general queue
// or a priority queue), Admitted, InShop during its shopping session, and then Finished.
//
// Room.sum is a digest by which replicas compare their state. It is the sum of one hash for each ticket, so code that changes a
// ticket subtracts the old hash and adds the new one.
//
// The draw puts the lobby's tickets in random order at the opening. A guest is a buyer without an account, and a guest's ticket has a
// mark that names the guest's network.

// ticket is the stored form of a queue ticket. Its 28 bytes are kept together, because most readers need all of them. Data that few
// tickets have is beside it, in the ticketPage.
type ticket struct {
	id        [16]byte // the entrant's id, a keyed hash of the buyer
	slot      uint32   // the ticket's fixed index in its lane, cut to slotMask, or noSlot
	lowNights uint32   // the low bits of the packed set of events (nights) that the entrant wants
	lane      uint8    // an index in Room.lanes
	state     uint8    // a TicketState, combined with the flags below
	request   uint16   // the first two bytes of the entrant's request for seats, which fit into the padding
}

// TicketState is the state of a queue ticket. The numbers are in snapshots and never change.
type TicketState uint8

const (
	InLobby  TicketState = 0 // it came before the opening, and waits for the draw to give it a slot
	Waiting  TicketState = 1 // it waits at a slot of its lane
	Admitted TicketState = 2 // its turn has come, but the session has not begun
	InShop   TicketState = 3 // the session has begun
	Lapsed   TicketState = 4 // the admission was not used in time
	TimedOut TicketState = 5 // the session ran out of time
	GaveUp   TicketState = 6 // the entrant left, before or after the admission
	Finished TicketState = 7 // a hold was booked, and no other hold is active
	Deferred TicketState = 8 // it is kept out of the lobby and the lanes, because its network has too many tickets or places
	Barred   TicketState = 9 // at its turn, none of its events sold to this guest any more

	ticketStates = 10 // the number of states that are stored

	Forgotten TicketState = 10 // it has ended, and the room knows nothing else of it any more
)

// live reports whether a ticket in this state has not ended.
func (s TicketState) live() bool { return s <= InShop || s == Deferred }

// waits reports whether a ticket in this state is in the lobby or waits in a lane.
func (s TicketState) waits() bool { return s <= Waiting }

// isInside reports whether a ticket in this state has an admission, used or not.
func (s TicketState) isInside() bool { return s == Admitted || s == InShop }

// noSlot is the slot of a ticket that has not been put into its lane.
const noSlot = 1<<32 - 1

// The bits of ticket.state. A flag is never cleared.
const (
	inDraw      = 0x80 // the ticket is an entrant of the draw
	wasDeferred = 0x40 // the ticket is or was Deferred
	aboveShare  = 0x20 // the ticket was promoted although its network had its share; needs ShareTurnsVersion
	stateMask   = 0x1f // the TicketState
)

// current returns the ticket's state without the flags.
func (t *ticket) current() TicketState { return TicketState(t.state & stateMask) }

func (t *ticket) isInDraw() bool { return t.state&inDraw != 0 }

// quantity returns how many places the ticket's request asks for, or 0 if the ticket has no request.
func (t *ticket) quantity() uint32 { return uint32(t.request & MaxQuantity) }

// sum returns the hash that the ticket, whose number is n, contributes to Room.sum.
func (t *ticket) sum(n uint32) uint64 {
	h := frame.Mix(uint64(n)<<32|uint64(t.slot), uint64(t.lowNights)<<16|uint64(t.lane)<<8|uint64(t.state))
	return frame.Mix(h^binary.LittleEndian.Uint64(t.id[:8]), binary.LittleEndian.Uint64(t.id[8:]))
}

// newTicket stores a ticket for an entrant, and returns it with its number. The caller gives the ticket a state, and then adds it to
// Room.inState and Room.sum.
func (r *Room) newTicket(entrant *Entrant) (number uint32, t *ticket) {
	number = r.nextNumber()
	page, offset := r.pageForWrite(number)
	t = &page.tickets[offset]
	*t = ticket{id: entrant.ID, slot: noSlot, lowNights: entrant.Wanted.Low, lane: entrant.Lane}

	// Optional data is stored in the page, and has hashes of its own.
	if entrant.Wanted.High != 0 {
		page.setWanted(offset, entrant.Wanted)
		r.sum += entrant.Wanted.highSum(number)
	}
	if entrant.Request.Quantity() > 0 {
		page.setRequest(offset, &entrant.Request)
		r.sum += requestSum(number, &entrant.Request)
	}
	if entrant.Mark != 0 {
		page.setMark(offset, entrant.Mark)
		r.sum += markSum(number, entrant.Mark)
	}
	return number, t
}

// setTicketState changes a ticket's state, and updates the counts and the digest.
func (r *Room) setTicketState(number uint32, to TicketState) {
	t := r.ticketForWrite(number)

	// A request counts as demand only while its ticket waits.
	if t.quantity() > 0 && t.current().waits() && !to.waits() {
		r.demand.add(r.wanted(number), new(r.request(number)), -1)
	}

	r.sum -= t.sum(number)
	r.inState[t.current()]--
	t.state = t.state&^stateMask | uint8(to)
	r.inState[to]++
	r.sum += t.sum(number)

	// Processes that follow tickets are told of every change except getting a slot in the draw.
	if to != Waiting {
		r.noteChange(number)
	}
}

// markInDraw flags a ticket as an entrant of the draw. It is idempotent.
func (r *Room) markInDraw(number uint32) {
	if !r.ticket(number).isInDraw() {
		r.pin(number, 1)
	}
	r.setFlag(number, inDraw)
}

// setFlag sets a flag in a ticket's state, and updates the digest.
func (r *Room) setFlag(number uint32, flag uint8) {
	t := r.ticketForWrite(number)
	r.sum -= t.sum(number)
	t.state |= flag
	r.sum += t.sum(number)
}

// setTicketSlot stores the slot in t, which is the result of ticketForWrite(number).
func (r *Room) setTicketSlot(t *ticket, number, slot uint32) {
	r.sum -= t.sum(number)
	t.slot = slot
	r.sum += t.sum(number)
}

// endTicket gives a live ticket its final state, and drops the personal data that only a live ticket needs: the mark of a guest's
// network, and the contact for mail.
func (r *Room) endTicket(now int64, number uint32, final TicketState) {
	networkID := r.mark(number).Network()
	r.unmark(number)
	r.setTicketState(number, final)
	r.setContact(number, nil)
	r.pin(number, -1)

	// The ticket may have held up a waiting list, or a deferred ticket of the same network.
	r.noteMoved()
	r.promote(now, networkID)
}
