package waitroom

import (
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/opcode"
)

// SetRequest replaces or removes the request of a queue ticket, which keeps its position. It is idempotent.
type SetRequest struct {
	TicketRef
	Request PackedRequest
}

// apply returns ErrNotWaiting for a ticket that no longer waits, unless it has this request already.
func (c *SetRequest) apply(rs *Rooms, _ int64) Result {
	r, err := rs.roomOfTicket(c.TicketRef)
	if err != nil {
		return Result{Err: err}
	}
	if r.request(c.Ticket) == c.Request {
		return Result{}
	}
	if !r.acceptsRequest(&c.Request) {
		return Result{Err: ErrBadRequest}
	}
	if !r.changeRequest(c.Ticket, &c.Request) {
		return Result{Err: ErrNotWaiting}
	}
	return Result{}
}

func (r *Room) acceptsRequest(request *PackedRequest) bool {
	if request.Quantity() > 0 {
		return r.takesRequests
	}
	return *request == PackedRequest{}
}

// changeRequest returns false, and changes nothing, if ticket n no longer waits or the search for its seats has begun.
func (r *Room) changeRequest(n uint32, to *PackedRequest) bool {
	t := *r.ticket(n)
	old := r.request(n)
	if !t.current().waits() && t.current() != Deferred {
		return false
	}
	if old == *to {
		return true
	}
	if r.search.ticket == n {
		return false
	}

	page, offset := r.pageForWrite(n)
	page.setRequest(offset, to)
	r.sum += requestSum(n, to) - requestSum(n, &old)

	if t.current().waits() {
		r.demand.add(r.wanted(n), &old, -1)
		r.demand.add(r.wanted(n), to, 1)
	}
	if t.current() == Waiting {
		l := &r.lanes[t.lane]
		l.setQuantity(l.slotOf(&t), to.Quantity())
	}
	r.noteChange(n)
	r.version++
	return true
}

var opSetRequest = opcode.Define[SetRequest](opcode.Op{Number: 221, Since: requestsSince})

func (*SetRequest) Op() *opcode.Op { return opSetRequest }

func (c *SetRequest) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Room)
	fields.Fixed32(f, &c.Ticket)
	f.Array(c.Request[:])
}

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

// requestsSince is the cluster version that has requests, contacts and the rooms of channels.
const requestsSince = 17
