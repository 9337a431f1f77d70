package waitroom

import "github.com/usherhq/usher/shard/network"

// Ticket returns the state of a ticket at now. It returns false if there is no such ticket.
func (r *Room) Ticket(number uint32, now int64) (TicketInfo, bool) {
	if !r.hasTicket(number) {
		return TicketInfo{}, false
	}
	t := r.ticket(number)
	wanted := r.wanted(number)
	info := TicketInfo{
		State:    t.current(),
		Lane:     t.lane,
		Wanted:   wanted,
		Entrant:  t.id,
		Possible: wanted.within(r.eventsWithSeats(now)),
		Over:     r.SalesOver(wanted, now),
		Request:  r.request(number),
		Mailed:   t.current().live() && r.Contact(number) != nil,
		Mark:     r.mark(number),
	}
	if t.slot != noSlot && !t.isParked() {
		info.Ordinal = r.lanes[t.lane].ordinal(t)
	}

	switch info.State {
	case Waiting:
		info.Position = r.positionOf(t)
	case Admitted, InShop:
		if admission := r.active.get(number); admission != nil {
			info.Deadline = admission.deadline
			info.Offer = admission.offer
			info.Guaranteed = r.guaranteed(now, admission)
		}
	}
	return info, true
}

// TicketInfo is a copy of a queue ticket, with what the room knows about it.
type TicketInfo struct {
	State   TicketState
	Lane    uint8    // 0 for the general queue, or the number of a priority tier
	Wanted  Nights   // the events that the buyer wants
	Entrant [16]byte // the keyed hash of the buyer

	// Position counts from 1 in the order of admission over all lanes, and falls as the queue moves. It is 0 unless the ticket waits.
	Position uint32
	// Ordinal counts from 1 within the lane. The draw or the order of arrival assigns it, and it never changes. It is 0 until then,
	// and while the ticket is deferred, which is how other processes know that it has no position.
	Ordinal uint64

	Deadline int64         // when the admission or session ends, in unix ms; 0 without an admission
	Possible bool          // whether a wanted event has seats left
	Over     bool          // whether the sales of all wanted events have ended
	Request  PackedRequest // the seats that the buyer has asked for
	Offer    Offer         // the hold that was made for the request; set only while the ticket is admitted
	Mailed   bool          // whether the ticket is live and has a Contact
	Mark     network.Mark  // a guest's network; set only while the ticket is live

	// Guaranteed is how many more places the buyer can count on, while admitted to a room with a guarantee.
	Guaranteed uint32
}

// State returns the state of ticket n, and its position if it waits. It returns false if there is no such ticket. It costs less than
// Ticket.
func (r *Room) State(n uint32) (state TicketState, position uint32, ok bool) {
	if !r.hasTicket(n) {
		return 0, 0, false
	}
	t := r.ticket(n)
	state = t.current()
	if state == Waiting {
		position = r.positionOf(t)
	}
	return state, position, true
}

// Find returns the newest ticket of an entrant, whatever its state. It returns false if the entrant has never joined. If that ticket is
// forgotten, it returns false or an older one, and replicas may differ.
func (r *Room) Find(id [16]byte) (ticket uint32, ok bool) {
	ticket = r.index.find(r, &id)
	return ticket, ticket != 0
}
