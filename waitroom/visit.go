package waitroom

import (
	"cmp"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/opcode"
)

// Visit begins or checks the session of an admission, as Enter does. It can also bind the admission to one browser, and end the
// session when the visitor is idle. A shop with its own inventory sends it, because the room sees no claims from such a shop.
// Errors: those of Rooms.Enter, ErrInUse, ErrBadRequest.
type Visit struct {
	TicketRef
	Event uint32
	// Session is a hash of the shop's id for one browser; 0 if the shop names none. The first Session binds the admission, and
	// any other gets ErrInUse.
	Session uint64
	// Idle, in ms, ends the session early unless another Visit comes in that time; 0 keeps the deadline. The session never lasts
	// longer than Config.Session.
	Idle int64
}

func (c *Visit) apply(rs *Rooms, now int64) Result {
	if c.Idle < 0 || c.Idle > maxSpan {
		return Result{Err: ErrBadRequest}
	}
	deadline, err := rs.Enter(now, c.TicketRef, c.Event)
	if err != nil {
		return Result{Err: err}
	}

	r, a := rs.inside(c.TicketRef)
	if c.Session != 0 && a.session != 0 && c.Session != a.session {
		return Result{Err: ErrInUse}
	}
	r.sum += r.active.change(rs.gen, c.Ticket, func(a *admissionRecord) { a.session = cmp.Or(a.session, c.Session) })

	if c.Idle > 0 {
		deadline = r.moveDeadline(c.Ticket, now+c.Idle)
	}
	r.version++
	return Result{Expires: deadline}
}

// moveDeadline never moves a session past its original end. It returns the new deadline.
func (r *Room) moveDeadline(n uint32, wanted int64) int64 {
	_, lastEnd := r.Session(n)
	deadline := min(wanted, lastEnd)
	if deadline == r.active.get(n).deadline {
		return deadline
	}

	// The record keeps the original end, which limits later visits too.
	r.sum += r.active.change(r.rooms.gen, n, func(a *admissionRecord) {
		a.lastEnd = lastEnd
		a.deadline = deadline
	})
	r.active.deadlines.add(deadline, n)
	r.noteChange(n)
	r.noteWrite()
	return deadline
}

// Session returns the Visit.Session that the admission of ticket n is bound to, and the latest deadline that the admission can get, in
// unix ms. Both are 0 if the ticket has no admission.
func (r *Room) Session(n uint32) (session uint64, lastEnd int64) {
	a := r.active.get(n)
	if a == nil {
		return 0, 0
	}
	return a.session, cmp.Or(a.lastEnd, a.deadline)
}

var opVisit = opcode.Define[Visit](opcode.Op{Number: 246, Since: OptionsVersion})

func (*Visit) Op() *opcode.Op { return opVisit }

func (c *Visit) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Room)
	fields.Fixed32(f, &c.Ticket)
	fields.Fixed32(f, &c.Event)
	fields.Fixed64(f, &c.Session)
	fields.Fixed64(f, &c.Idle)
}
