package waitroom

import "github.com/usherhq/usher/shard/network"

// This file stores a room's queue tickets in pages. Pages are copied on write: a snapshot shares them with the room and increases the
// generation, Rooms.gen, and the room copies a page of an older generation before it changes that page.
//
// A ticket's optional data is a request for seats, a contact to mail, the mark that names the network of a guest (a buyer without an
// account), and the high bits of Nights, the packed set of events that the buyer wants. Tickets are numbered from 1, so ticket n is at
// index n-1.

// ticketPage holds 1024 consecutive tickets. Each optional array is nil until a ticket of the page needs it. The generation is not
// beside the tickets, so that checking it does not load their memory.
type ticketPage struct {
	gen        uint64 // the generation in which the arrays were made
	tickets    *[ticketsInPage]ticket
	requests   *[ticketsInPage]uint64       // the last eight bytes of each PackedRequest
	contacts   *[ticketsInPage]*Contact     // whom to mail at the admission
	highNights *[ticketsInPage]uint64       // each ticket's Nights.High
	marks      *[ticketsInPage]network.Mark // the networks of live tickets of guests

	lap uint32 // the lap in which the page's numbers were given

	// pins counts the reasons to keep the page: one for each number that is not given yet, each live ticket, each entrant of the draw,
	// each contact and each used invitation. A page without pins is spent. Snapshots leave the count out.
	pins int32
}

const (
	ticketShift   = 10
	ticketsInPage = 1 << ticketShift
)

// ticket returns ticket n, which must exist, for reading.
func (r *Room) ticket(n uint32) *ticket {
	return &r.pages[(n-1)>>ticketShift].tickets[(n-1)&(ticketsInPage-1)]
}

// ticketForWrite returns ticket n in memory that no snapshot shares.
func (r *Room) ticketForWrite(n uint32) *ticket {
	page, offset := r.pageForWrite(n)
	return &page.tickets[offset]
}

// pageForWrite returns the page of ticket n, and the ticket's offset in it. It first copies a page that a snapshot may be reading.
func (r *Room) pageForWrite(n uint32) (*ticketPage, uint32) {
	page := &r.pages[(n-1)>>ticketShift]
	if page.gen != r.rooms.gen {
		*page = ticketPage{
			gen:        r.rooms.gen,
			tickets:    clone(page.tickets),
			requests:   clone(page.requests),
			contacts:   clone(page.contacts),
			highNights: clone(page.highNights),
			marks:      clone(page.marks),
			lap:        page.lap,
			pins:       page.pins,
		}
	}
	return page, (n - 1) & (ticketsInPage - 1)
}

// clone returns a pointer to a copy of *p, or nil if p is nil.
func clone[T any](p *T) *T {
	if p == nil {
		return nil
	}
	return new(*p)
}

// sum returns all that ticket n, which must be in the page, contributes to the room's digest: its own hash, and the hashes of its
// optional data.
func (p *ticketPage) sum(n uint32) uint64 {
	offset := (n - 1) & (ticketsInPage - 1)
	return p.tickets[offset].sum(n) +
		requestSum(n, new(p.request(offset))) +
		p.contact(offset).sum(n) +
		p.wanted(offset).highSum(n) +
		markSum(n, p.mark(offset))
}

// wanted returns the events that ticket n wants.
func (r *Room) wanted(n uint32) Nights {
	return r.pages[(n-1)>>ticketShift].wanted((n - 1) & (ticketsInPage - 1))
}

// wanted returns the events that the ticket at an offset wants.
func (p *ticketPage) wanted(offset uint32) Nights {
	if p.highNights == nil {
		return Nights{Low: p.tickets[offset].lowNights}
	}
	return Nights{p.tickets[offset].lowNights, p.highNights[offset]}
}

// setWanted stores the events that the ticket at an offset wants. The page must be writable.
func (p *ticketPage) setWanted(offset uint32, wanted Nights) {
	p.tickets[offset].lowNights = wanted.Low
	if p.highNights == nil && wanted.High != 0 {
		p.highNights = new([ticketsInPage]uint64)
	}
	if p.highNights != nil {
		p.highNights[offset] = wanted.High
	}
}

// request returns the seats that ticket n has asked for. The request stays after the admission.
func (r *Room) request(n uint32) PackedRequest {
	return r.pages[(n-1)>>ticketShift].request((n - 1) & (ticketsInPage - 1))
}

// request joins the two stored pieces of the request of the ticket at an offset.
func (p *ticketPage) request(offset uint32) PackedRequest {
	if p.requests == nil {
		return packed(p.tickets[offset].request, 0)
	}
	return packed(p.tickets[offset].request, p.requests[offset])
}

// setRequest stores the request of the ticket at an offset. The page must be writable.
func (p *ticketPage) setRequest(offset uint32, request *PackedRequest) {
	p.tickets[offset].request = request.head()
	if p.requests == nil && request.rest() != 0 {
		p.requests = new([ticketsInPage]uint64)
	}
	if p.requests != nil {
		p.requests[offset] = request.rest()
	}
}
