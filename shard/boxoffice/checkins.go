package boxoffice

import (
	"errors"
	"fmt"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/ticket"
)

// MaxDoor is the maximum size in bytes of a door's name.
const MaxDoor = 256

// Errors of check-ins.
var (
	// ErrAlreadyCheckedIn means that the ticket has been used. Outcome.Number is that check-in.
	ErrAlreadyCheckedIn = errors.New("usher: the ticket is already checked in")
	// ErrTicketEnded means that the ticket has ended, or that another code has replaced this one.
	ErrTicketEnded = errors.New("usher: the ticket is no longer valid: it was cancelled, changed, reissued or returned for resale")
	// ErrUnknownCheckin means that there is no such check-in.
	ErrUnknownCheckin = errors.New("usher: unknown check-in")
)

// TicketRef names a ticket of a booking.
type TicketRef struct {
	Event, Booking uint32
	// Code is one that the ticket has or had. In a Checkin, and to look one up, it is ticket.Ticket.Key.
	Code uint32
}

func (t *TicketRef) list(f *fields.Fields) {
	f.U32(&t.Event)
	f.U32(&t.Booking)
	f.U32(&t.Code)
}

// RefuseTicket returns why a code does not admit, regardless of whether its ticket has been used, or nil. Read-only.
func (o *Office) RefuseTicket(t TicketRef) error {
	switch found, known := o.findTicket(t); {
	case o.IsCancelled(t.Event):
		return ErrEventCancelled
	case !known || found.Ended || found.Code != t.Code:
		return ErrTicketEnded
	}
	return nil
}

// findTicket returns the ticket that has or had a code. It counts as ended if its booking is cancelled.
func (o *Office) findTicket(t TicketRef) (found ticket.Ticket, known bool) {
	e, found := o.seats.Event(t.Event), ticket.Sold(t.Code)
	if e == nil || !hasBooking(e, t.Booking) {
		return found, false
	}
	if listed := o.Tickets(t.Event, t.Booking); listed.Revision == 0 {
		known = hasPlace(e.BookingSeats(t.Booking), t.Code)
	} else if i := listed.List.Find(t.Code); i >= 0 {
		found, known = listed.List[i], true
	}
	found.Ended = found.Ended || e.Booking(t.Booking).State != inventory.BookingBooked
	return found, known
}

// Checkin records that a ticket was used to enter.
type Checkin struct {
	Ticket TicketRef
	At     int64 // when the ticket was scanned, unix ms
	Door   string
	Undone int64    // when the check-in was undone, unix ms; 0: it counts
	Once   [16]byte // of the request that made it
}

// Fields lists the fields of the record.
func (c *Checkin) Fields(f *fields.Fields) {
	c.Ticket.list(f)
	f.I64(&c.At)
	f.Text(&c.Door, MaxDoor)
	f.Raw(c.Once[:])
	f.I64(&c.Undone)
}

func (c *Checkin) keptUntil() int64 {
	if c.Undone == 0 {
		return never
	}
	return c.Undone + inventory.Retention
}

// checkins has an event's check-ins.
type checkins struct {
	*ledger[Checkin, *Checkin]
	byTicket map[TicketRef]uint32 // those that count
	byOnce   map[[16]byte]uint32
	doors    map[string]uint32 // how many count
}

func (c *checkins) init() {
	c.byTicket, c.byOnce, c.doors = make(map[TicketRef]uint32), make(map[[16]byte]uint32), make(map[string]uint32)
	c.ledger = newLedger(frameCheckins, func(n uint32, r *Checkin) {
		if c.byOnce[r.Once] = n; r.Undone == 0 {
			c.byTicket[r.Ticket] = n
			c.doors[r.Door]++
		}
	}, func(_ uint32, r *Checkin) { delete(c.byOnce, r.Once) })
}

// take returns a copy of a check-in that counts, and takes it out of the indexes until it is put again.
func (c *checkins) take(n uint32) Checkin {
	r := *c.get(n)
	delete(c.byTicket, r.Ticket)
	if c.doors[r.Door]--; c.doors[r.Door] == 0 {
		delete(c.doors, r.Door)
	}
	return r
}

func (c *checkins) undo(gen uint64, now int64, n uint32) {
	r := c.take(n)
	r.Undone = now
	c.put(gen, n, r)
}

// CheckIn records that a ticket is used to enter. Each ticket is checked in once. A door that was offline may have admitted a code
// that has been replaced. Somebody is inside then, so such a scan counts for the ticket.
type CheckIn struct {
	Ticket TicketRef
	Door   string
	At     int64    // when the ticket was scanned, if that was before the command, unix ms; 0: now
	Once   [16]byte // the same only in repetitions of this command
}

var opCheckIn = opcode.Define[CheckIn](opcode.Op{Number: 45, Since: 8, Office: true})

func (*CheckIn) Op() *opcode.Op { return opCheckIn }

func (c *CheckIn) Fields(f *fields.Fields) {
	c.Ticket.list(f)
	f.Text(&c.Door, MaxDoor)
	f.I64(&c.At)
	f.Raw(c.Once[:])
}

// apply sets out.Number to the check-in's number.
func (c *CheckIn) apply(o *Office, now int64, out *shard.Result) {
	if o.find(c.Ticket.Event, out) == nil {
		return
	}
	out.Event = c.Ticket.Event
	known := &o.read(c.Ticket.Event).checkins
	found, _ := o.findTicket(c.Ticket)
	stored, scanned := c.Ticket, c.Ticket
	if stored.Code = found.Key; c.At > 0 && found.CountsScan(c.Ticket.Code, c.At) {
		scanned.Code = found.Code
	}
	if n := known.byOnce[c.Once]; n != 0 {
		if out.Number, out.Replayed = n, true; known.get(n).Ticket != stored {
			out.Err = inventory.ErrIdempotencyMismatch
		}
		return
	}
	if n := known.byTicket[stored]; n != 0 && scanned.Code == found.Code {
		out.Number, out.Err = n, ErrAlreadyCheckedIn
		return
	}
	if out.Err = o.RefuseTicket(scanned); out.Err != nil {
		return
	}
	r := Checkin{Ticket: stored, At: now, Door: c.Door, Once: c.Once}
	if c.At > 0 && c.At < now {
		r.At = c.At
	}
	out.Number = o.write(c.Ticket.Event).checkins.add(o.gen, r)
	o.seats.NoteChange(now, c.Ticket.Event, c.Ticket.Booking, inventory.ChangeCheckedIn, nil)
}

// UndoCheckIn makes a checked-in ticket valid again. It is idempotent.
type UndoCheckIn struct {
	Event   uint32
	Checkin uint32
	Booking uint32 // of its ticket
}

var opUndoCheckIn = opcode.Define[UndoCheckIn](opcode.Op{Number: 46, Since: 8, Office: true})

func (*UndoCheckIn) Op() *opcode.Op { return opUndoCheckIn }

func (c *UndoCheckIn) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.Checkin)
	f.U32(&c.Booking)
}

func (c *UndoCheckIn) apply(o *Office, now int64, out *shard.Result) {
	r, ok := o.Checkin(c.Event, c.Checkin)
	if !ok || r.Ticket.Booking != c.Booking {
		out.Err = ErrUnknownCheckin
		return
	}
	if out.Event, out.Number = c.Event, c.Checkin; r.Undone == 0 {
		o.write(c.Event).checkins.undo(o.gen, now, c.Checkin)
		o.seats.NoteChange(now, c.Event, c.Booking, inventory.ChangeCheckedIn, nil)
	}
}

// Checkin returns one of an event's check-ins; ok is false if there is none. Read-only.
func (o *Office) Checkin(event, n uint32) (c Checkin, ok bool) {
	if r := o.read(event).checkins.get(n); r != nil {
		return *r, true
	}
	return Checkin{}, false
}

// CheckinOf returns a ticket's current check-in; ok is false if the ticket is unused. Read-only.
func (o *Office) CheckinOf(t TicketRef) (c Checkin, ok bool) {
	return o.Checkin(t.Event, o.read(t.Event).checkins.byTicket[t])
}

// HasCheckinWith reports whether the CheckIn with this Once has made a check-in. Read-only.
func (o *Office) HasCheckinWith(event uint32, once [16]byte) bool {
	return o.read(event).checkins.byOnce[once] != 0
}

// Doors returns how many tickets were checked in at each door of an event. Callers must not change the map. Read-only.
func (o *Office) Doors(event uint32) map[string]uint32 { return o.read(event).checkins.doors }

func (c *checkins) check(e *inventory.Event) error {
	counted := 0
	for n, r := range c.all() {
		if r.Ticket.Event != e.No() || !hasBooking(e, r.Ticket.Booking) || r.At <= 0 {
			return fmt.Errorf("check-in %d is of booking %d of event %d, at %d", n, r.Ticket.Booking, r.Ticket.Event, r.At)
		}
		if r.Undone == 0 {
			if counted++; c.byTicket[r.Ticket] != n {
				return fmt.Errorf("check-in %d counts, but its ticket has check-in %d", n, c.byTicket[r.Ticket])
			}
		}
	}
	atDoors := 0
	for _, n := range c.doors {
		atDoors += int(n)
	}
	if counted != len(c.byTicket) || counted != atDoors {
		return fmt.Errorf("%d check-ins count, those of %d tickets, and %d at the doors", counted, len(c.byTicket), atDoors)
	}
	return nil
}
