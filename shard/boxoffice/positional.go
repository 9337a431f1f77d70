package boxoffice

import (
	"cmp"
	"math"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
)

// Before shard.TicketsVersion a ticket was only a position: a seat, or the nth place of a booking in an area. The commands here
// and in positional_move.go are in old logs, so what they do must never change. They reject a booking whose tickets ChangeTickets
// has listed.

// RefusePositional returns ErrBookingChanged if a booking's tickets are listed, and so cannot be named by position. It implements
// shard.Office.
func (o *Office) RefusePositional(event, booking uint32) error {
	if o.Tickets(event, booking).Revision != 0 {
		return ErrBookingChanged
	}
	return nil
}

// CancelPlaces cancels places of a booking whose places in one area have different prices. The last places of the area go first, so
// the refund is right only as long as the booking has the places that it was computed for.
type CancelPlaces struct {
	Cancel shard.CancelSeats
	Has    []uint32 // the booking's seats and places, ascending
}

var opCancelPlaces = opcode.Define[CancelPlaces](opcode.Op{Number: 31, Since: 8, Office: true})

func (*CancelPlaces) Op() *opcode.Op { return opCancelPlaces }

// Fields implements [fields.Value].
func (c *CancelPlaces) Fields(f *fields.Fields) {
	f.U32(&c.Cancel.Event)
	f.U32(&c.Cancel.Booking)
	f.U32s(&c.Cancel.Seats, seating.MaxSeatsPerHold)
	f.I64(&c.Cancel.Refund)
	f.U32s(&c.Has, seating.MaxSeatsPerHold)
	key(f, &c.Cancel.Key)
}

// apply has the result of shard.CancelSeats, or ErrBookingChanged.
func (c *CancelPlaces) apply(o *Office, now int64, out *shard.Result) {
	cancel := c.Cancel
	cancel.Key = inventory.Key{}
	o.seats.Once(now, cancel.Event, &c.Cancel.Key, out, func(e *inventory.Event) {
		booked := o.seats.BookingIsShown(cancel.Event, cancel.Booking) && e.Booking(cancel.Booking).State == inventory.BookingBooked
		if booked && !slices.Equal(c.Has, e.BookingSeats(cancel.Booking)) {
			out.Err = ErrBookingChanged
			return
		}
		o.seats.Apply(now, &cancel, out)
	})
}

// GiveBack gives seats of a booking back for resale.
type GiveBack struct {
	Event   uint32
	Booking uint32
	Seats   []uint32 // seats and area codes, ascending
	Has     []Place  // all places of the booking with their prices; ignored if the office has stored the prices itself
	Key     inventory.Key
}

var opGiveBack = opcode.Define[GiveBack](opcode.Op{Number: 37, Since: 8, Office: true})

func (*GiveBack) Op() *opcode.Op { return opGiveBack }

// Fields implements [fields.Value].
func (c *GiveBack) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.Booking)
	f.U32s(&c.Seats, seating.MaxSeatsPerHold)
	listPlaces(f, &c.Has)
	key(f, &c.Key)
}

// apply puts all of the seats on sale, or none. out.Number is the booking, or with ErrAlreadyCheckedIn the check-in.
func (c *GiveBack) apply(o *Office, now int64, out *shard.Result) {
	o.seats.Once(now, c.Event, &c.Key, out, func(e *inventory.Event) {
		if out.Err = c.refuse(o, now, e); out.Err != nil {
			return
		}

		places, listed := o.Places(c.Event, c.Booking)
		if !listed {
			places = c.Has
		}
		if !slices.Equal(SeatsOf(places), e.BookingSeats(c.Booking)) {
			out.Err = ErrBookingChanged
			return
		}

		left, _ := inventory.Without(e.BookingSeats(c.Booking), c.Seats)
		var kept, given []Place
		for _, p := range places {
			if hasPlace(left, p.Seat) {
				kept = append(kept, p)
				continue
			}
			if n := o.read(c.Event).checkins.byTicket[TicketRef{c.Event, c.Booking, p.Seat}]; n != 0 {
				out.Number = n
				out.Err = ErrAlreadyCheckedIn
				return
			}
			p.Seat = TicketPlace(p.Seat)
			given = append(given, p)
		}

		f := o.write(c.Event)

		if o.isolated() {
			f.resale.supersede(o.gen, c.Booking, given)
		}
		for _, p := range given {
			f.resale.add(o.gen, Resale{Booking: c.Booking, Place: p, GivenAt: now, Status: ResaleOpen})
		}
		f.paid.setPlaces(o.gen, c.Booking, kept)
		o.seats.GiveBack(now, c.Event, c.Booking, c.Seats, left)
		out.Number = c.Booking
	})
}

func (c *GiveBack) refuse(o *Office, now int64, e *inventory.Event) error {
	switch {
	case !o.seats.BookingIsShown(c.Event, c.Booking):
		return inventory.ErrUnknownBooking
	case e.Booking(c.Booking).Bundle != 0, slices.ContainsFunc(c.Has, func(p Place) bool { return p.Amount < 0 }):
		return inventory.ErrBadRequest
	case o.RefusePositional(c.Event, c.Booking) != nil:
		return ErrBookingChanged
	case e.SaleOver(now):
		return inventory.ErrSaleOver
	case o.moves.open[bookingRef{c.Event, c.Booking}] != 0:
		return shard.ErrPaymentOpen
	case o.read(c.Event).resale.last() > math.MaxUint32-seating.MaxSeatsPerHold: // the numbers of listings would overflow
		return inventory.ErrTooManyHolds
	}
	if err := e.CheckSeats(c.Seats, seating.MaxSeatsPerHold); err != nil {
		return err
	}
	if _, ok := inventory.Without(e.BookingSeats(c.Booking), c.Seats); !ok || e.Booking(c.Booking).State != inventory.BookingBooked {
		return inventory.ErrNotOfBooking
	}
	return nil
}

// TakeBack gives seats that were given back, and are not sold yet, to their booking again.
type TakeBack struct {
	Event   uint32
	Booking uint32
	Seats   []uint32 // seats and area codes, ascending; if empty, all that are not sold
	Key     inventory.Key
}

var opTakeBack = opcode.Define[TakeBack](opcode.Op{Number: 38, Since: 8, Office: true})

func (*TakeBack) Op() *opcode.Op { return opTakeBack }

// Fields implements [fields.Value].
func (c *TakeBack) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.Booking)
	f.U32s(&c.Seats, seating.MaxSeatsPerHold)
	key(f, &c.Key)
}

// apply takes all of the seats back, or none. With inventory.ErrSeatsUnavailable, out.Conflicts has those that are held.
func (c *TakeBack) apply(o *Office, now int64, out *shard.Result) {
	o.seats.Once(now, c.Event, &c.Key, out, func(e *inventory.Event) {
		if !o.seats.BookingIsShown(c.Event, c.Booking) {
			out.Err = inventory.ErrUnknownBooking
			return
		}
		if out.Err = o.RefusePositional(c.Event, c.Booking); out.Err != nil {
			return
		}

		open := o.read(c.Event).resale.openOf(c.Booking)
		unsold := o.read(c.Event).resale.SeatsOf(open)
		seats := c.Seats
		if len(seats) == 0 {
			seats = unsold
		}
		if len(seats) == 0 {
			return
		}
		if out.Err = e.CheckSeats(seats, seating.MaxSeatsPerHold); out.Err != nil {
			return
		}
		if _, ok := inventory.Without(unsold, seats); !ok || e.Booking(c.Booking).State != inventory.BookingBooked {
			out.Err = ErrNotForResale
			return
		}

		if out.Err = c.refuseTaken(o, now, e, seats, open, out); out.Err != nil {
			return
		}
		c.withdrawListings(o, now, seats, open)
		o.seats.TakeBack(now, c.Event, c.Booking, seats)
		out.Number = c.Booking
	})
}

func (c *TakeBack) refuseTaken(o *Office, now int64, e *inventory.Event, seats, open []uint32, out *shard.Result) error {
	if err := cmp.Or(o.refuseNewHold(e, c.Booking), o.refuseWhileOffering(now, c.Event)); err != nil {
		return err
	}
	o.seats.EndExpired(now, c.Event)
	out.Conflicts = o.seats.Event(c.Event).HeldOf(seats, out.Conflicts)
	if len(out.Conflicts) > 0 {
		return inventory.ErrSeatsUnavailable
	}
	return o.read(c.Event).resale.refuseAwaiting(open, out)
}

func (c *TakeBack) withdrawListings(o *Office, now int64, seats, open []uint32) {
	f := o.write(c.Event)
	places, _ := o.Places(c.Event, c.Booking)
	bySeat := make(map[uint32][]uint32)
	for _, n := range open {
		addTo(bySeat, f.resale.get(n).Seat, n)
	}
	for _, seat := range seats {
		records := bySeat[TicketPlace(seat)]
		quantity := int(inventory.People([]uint32{seat}))
		records = records[len(records)-quantity:] // the newest listings are the least likely to be sold
		f.resale.withdraw(o.gen, now, records)
		for _, n := range records {
			places, _ = WithPlace(places, f.resale.get(n).Place)
		}
	}
	f.paid.setPlaces(o.gen, c.Booking, places)
}

func (t *resale) SeatsOf(records []uint32) (codes []uint32) {
	for _, n := range records {
		codes = append(codes, t.get(n).Seat)
	}
	return merged(codes)
}
