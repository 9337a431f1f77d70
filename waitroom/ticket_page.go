package waitroom

import "github.com/usherhq/usher/shard/network"

// ticketPage holds 1024 consecutive tickets, and is copied on write. Each optional array is nil until a ticket needs it. The
// generation is not beside the tickets, so that checking it does not load their memory.
type ticketPage struct {
	gen        uint64
	tickets    *[ticketsInPage]ticket
	requests   *[ticketsInPage]uint64 // the last eight bytes of each PackedRequest
	contacts   *[ticketsInPage]*Contact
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

func (r *Room) ticketForWrite(n uint32) *ticket {
	page, offset := r.pageForWrite(n)
	return &page.tickets[offset]
}

// pageForWrite first copies a page that a snapshot may be reading.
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

func clone[T any](p *T) *T {
	if p == nil {
		return nil
	}
	return new(*p)
}

// sum returns what ticket n, which must be in the page, adds to the digest with its optional data.
func (p *ticketPage) sum(n uint32) uint64 {
	offset := (n - 1) & (ticketsInPage - 1)
	return p.tickets[offset].sum(n) +
		requestSum(n, new(p.request(offset))) +
		p.contact(offset).sum(n) +
		p.wanted(offset).highSum(n) +
		markSum(n, p.mark(offset))
}

func (r *Room) wanted(n uint32) Nights {
	return r.pages[(n-1)>>ticketShift].wanted((n - 1) & (ticketsInPage - 1))
}

func (p *ticketPage) wanted(offset uint32) Nights {
	if p.highNights == nil {
		return Nights{Low: p.tickets[offset].lowNights}
	}
	return Nights{p.tickets[offset].lowNights, p.highNights[offset]}
}

// setWanted needs a writable page.
func (p *ticketPage) setWanted(offset uint32, wanted Nights) {
	p.tickets[offset].lowNights = wanted.Low
	if p.highNights == nil && wanted.High != 0 {
		p.highNights = new([ticketsInPage]uint64)
	}
	if p.highNights != nil {
		p.highNights[offset] = wanted.High
	}
}

// request returns ticket n's request, which stays after the admission.
func (r *Room) request(n uint32) PackedRequest {
	return r.pages[(n-1)>>ticketShift].request((n - 1) & (ticketsInPage - 1))
}

func (p *ticketPage) request(offset uint32) PackedRequest {
	if p.requests == nil {
		return packed(p.tickets[offset].request, 0)
	}
	return packed(p.tickets[offset].request, p.requests[offset])
}

// setRequest needs a writable page.
func (p *ticketPage) setRequest(offset uint32, request *PackedRequest) {
	p.tickets[offset].request = request.head()
	if p.requests == nil && request.rest() != 0 {
		p.requests = new([ticketsInPage]uint64)
	}
	if p.requests != nil {
		p.requests[offset] = request.rest()
	}
}
