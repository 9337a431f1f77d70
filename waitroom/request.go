package waitroom

import (
	"encoding/binary"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/opcode"
)

// A request says which seats an entrant wants, so that the admission can hold them: see offer.go. Every request fits into ten bytes
// of its own ticket. No table is shared, so no entrant can use one up for the others.

// Limits of a request, which follow from its bits.
const (
	MaxQuantity      = 15
	MaxSpecialSeats  = 7 // accessible seats, and companion seats
	MaxRanked        = 4 // categories in one request
	MaxTypes         = 3 // ticket types in one request
	MaxCategoryNames = 63
	MaxTypeNames     = 15
)

// Request is what an entrant asks for. The zero value is no request.
type Request struct {
	Quantity              uint8 // with Accessible and Companion
	Accessible, Companion uint8
	Apart                 bool
	Categories            [MaxRanked]uint8 // numbers in the room's Names, the preferred one first; 0 ends the list. None: any
	Types                 [MaxTypes]TypeCount
	HasMaxPrice           bool
	MaxPrice              int64 // of each ticket, in minor units
}

// TypeCount says how many tickets are of the type with a number in the room's Names. Type 0 ends a list.
type TypeCount struct{ Type, Count uint8 }

// PackedRequest is a Request as logs and snapshots have it. docs/internals/formats.md has the layout.
type PackedRequest [10]byte

// maxPriceDigits is the largest mantissa of a price, which also has a decimal exponent of 0…7.
const maxPriceDigits = 1<<18 - 2

// Pack packs a request that is within the limits. It rounds a price above maxPriceDigits down, and keeps at least five digits.
func (q *Request) Pack() PackedRequest {
	var price, rest uint64
	if q.HasMaxPrice {
		digits, exponent := uint64(q.MaxPrice), uint64(0)
		for ; digits > maxPriceDigits && exponent < 7; exponent++ {
			digits /= 10
		}
		price = (min(digits, maxPriceDigits)+1)<<3 | exponent
	}
	for i, c := range q.Categories {
		rest |= uint64(c) << (6 * i)
	}
	for i, t := range q.Types {
		rest |= uint64(t.Type|t.Count<<4) << (24 + 8*i)
	}
	head := uint16(q.Quantity) | uint16(q.Accessible)<<4 | uint16(q.Companion)<<7 | uint16(fields.Pack(q.Apart))<<10 | uint16(price<<11)
	return packed(head, rest|price>>5<<48)
}

func packed(head uint16, rest uint64) (p PackedRequest) {
	binary.LittleEndian.PutUint16(p[:], head)
	binary.LittleEndian.PutUint64(p[2:], rest)
	return p
}

func (p *PackedRequest) head() uint16 { return binary.LittleEndian.Uint16(p[:]) }
func (p *PackedRequest) rest() uint64 { return binary.LittleEndian.Uint64(p[2:]) }

// Quantity returns Request.Quantity; 0: there is no request.
func (p *PackedRequest) Quantity() uint32 { return uint32(p[0] & MaxQuantity) }

// Unpack reverses Pack. It accepts any bytes, so whoever uses the numbers must check their ranges.
func (p *PackedRequest) Unpack() Request {
	head := p.head()
	rest := p.rest()
	q := Request{Quantity: uint8(p.Quantity()), Accessible: uint8(head >> 4 & 7), Companion: uint8(head >> 7 & 7), Apart: head>>10&1 != 0}
	for i := range q.Categories {
		q.Categories[i] = uint8(rest >> (6 * i) & MaxCategoryNames)
	}
	for i := range q.Types {
		both := uint8(rest >> (24 + 8*i))
		q.Types[i] = TypeCount{both & MaxTypeNames, both >> 4}
	}
	if price := rest>>48<<5 | uint64(head>>11); price>>3 != 0 {
		q.HasMaxPrice = true
		q.MaxPrice = int64(price>>3 - 1)
		for range price & 7 {
			q.MaxPrice *= 10
		}
	}
	return q
}

// Names numbers the categories and ticket types of a room's events, from 1, so that a request means the same at each event. A name is
// stored as its hash. The lists only grow, and never in place.
type Names struct{ Categories, Types []uint64 }

// Fields lists the fields of the names.
func (n *Names) Fields(f *fields.Fields) {
	fields.List(f, &n.Categories, MaxCategoryNames, (*fields.Fields).U64)
	fields.List(f, &n.Types, MaxTypeNames, (*fields.Fields).U64)
}

// Len returns the number of all names.
func (n *Names) Len() int { return len(n.Categories) + len(n.Types) }

// Category returns the category with a number; 0: there is none.
func (n *Names) Category(number uint8) uint64 { return numbered(n.Categories, number) }

// Type returns the ticket type with a number; 0: there is none.
func (n *Names) Type(number uint8) uint64 { return numbered(n.Types, number) }

func numbered(names []uint64, number uint8) uint64 {
	if number == 0 || int(number) > len(names) {
		return 0
	}
	return names[number-1]
}

// With returns the names with those of more, as far as there is room.
func (n Names) With(more Names) Names {
	with := func(list, more []uint64, limit int) []uint64 {
		for _, name := range more {
			if len(list) < limit && !slices.Contains(list, name) {
				list = append(slices.Clip(list), name)
			}
		}
		return list
	}
	return Names{with(n.Categories, more.Categories, MaxCategoryNames), with(n.Types, more.Types, MaxTypeNames)}
}

// requestsSince is the cluster version that has requests, contacts and the rooms of channels.
const requestsSince = 17

// AllowRequests makes a room take requests, and adds to its Names. It is idempotent.
type AllowRequests struct {
	Room  uint32
	Names Names
}

var opAllowRequests = opcode.Define[AllowRequests](opcode.Op{Number: 220, Since: requestsSince})

func (*AllowRequests) Op() *opcode.Op { return opAllowRequests }

func (c *AllowRequests) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Room)
	f.Nested(&c.Names, opcode.MaxBytes)
}

func (c *AllowRequests) apply(rs *Rooms, _ int64) Result {
	r, err := rs.room(c.Room)
	if err == nil {
		r.names = r.names.With(c.Names)
		r.takesRequests = true
	}
	return Result{Err: err}
}

// SetRequest replaces or removes the request of a ticket, which keeps its place. It is idempotent.
type SetRequest struct {
	TicketRef
	Request PackedRequest
}

var opSetRequest = opcode.Define[SetRequest](opcode.Op{Number: 221, Since: requestsSince})

func (*SetRequest) Op() *opcode.Op { return opSetRequest }

func (c *SetRequest) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Room)
	fields.Fixed32(f, &c.Ticket)
	f.Array(c.Request[:])
}

// apply returns ErrNotWaiting for a ticket whose turn has come, or that has left, unless it has this request already.
func (c *SetRequest) apply(rs *Rooms, _ int64) Result {
	r, err := rs.roomOfTicket(c.TicketRef)
	switch {
	case err != nil, r.request(c.Ticket) == c.Request:
	case !r.acceptsRequest(&c.Request):
		err = ErrBadRequest
	case !r.changeRequest(c.Ticket, &c.Request):
		err = ErrNotWaiting
	}
	return Result{Err: err}
}

// allows reports whether a ticket may have this request, which may be none.
func (r *Room) acceptsRequest(p *PackedRequest) bool {
	return p.Quantity() > 0 && r.takesRequests || *p == PackedRequest{}
}

// request returns the request of ticket n. It stays after the admission.
func (r *Room) request(n uint32) PackedRequest {
	return r.pages[(n-1)>>ticketShift].request((n - 1) & (ticketsInPage - 1))
}

func (p *ticketPage) request(i uint32) PackedRequest {
	if p.requests == nil {
		return packed(p.tickets[i].request, 0)
	}
	return packed(p.tickets[i].request, p.requests[i])
}

// setRequest writes to a page that the room owns.
func (p *ticketPage) setRequest(i uint32, q *PackedRequest) {
	p.tickets[i].request = q.head()
	if p.requests == nil && q.rest() != 0 {
		p.requests = new([ticketsInPage]uint64)
	}
	if p.requests != nil {
		p.requests[i] = q.rest()
	}
}

// requestSum returns the digest of the request of ticket n.
func requestSum(n uint32, q *PackedRequest) uint64 {
	if q.Quantity() == 0 {
		return 0
	}
	return frame.Mix(uint64(n)<<16|uint64(q.head()), q.rest()^frame.K3)
}

// changeRequest returns false, and changes nothing, if ticket n no longer waits, or the search for its offer has begun.
func (r *Room) changeRequest(n uint32, to *PackedRequest) bool {
	t, was := *r.ticket(n), r.request(n)
	changeable := t.current().waits() || t.current() == Deferred
	if !changeable || was == *to {
		return changeable
	}
	if r.search.ticket == n {
		return false
	}
	page, i := r.pageForWrite(n)
	page.setRequest(i, to)
	r.sum += requestSum(n, to) - requestSum(n, &was)
	if t.current().waits() {
		r.demand.add(r.wanted(n), &was, -1)
		r.demand.add(r.wanted(n), to, 1)
	}
	if t.current() == Waiting {
		r.lanes[t.lane].setQuantity(t.slot, to.Quantity())
	}
	r.noteChange(n)
	r.version++
	return true
}
