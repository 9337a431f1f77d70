package boxoffice

import (
	"cmp"
	"maps"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
)

// Pair is a place that a booking gives up, and the place that it gets instead.
type Pair struct{ From, To uint32 }

// Exchange is what a move does to a booking's places.
type Exchange struct {
	Pairs  []Pair  // all at once, so that a place may be given back in one pair and taken in another
	Places []Place // everything that the booking will have, ascending
}

func (x *Exchange) list(f *fields.Fields) {
	fields.List(f, &x.Pairs, seating.MaxSeatsPerHold, func(f *fields.Fields, p *Pair) {
		f.U32(&p.From)
		f.U32(&p.To)
	})
	listPlaces(f, &x.Places)
}

// Seats returns the net seats and area codes that the booking frees and takes.
func (x *Exchange) Seats() (free, take []uint32) {
	gain := make(map[uint32]int)
	for _, p := range x.Pairs {
		gain[TicketPlace(p.From)]--
		gain[TicketPlace(p.To)]++
	}

	for _, code := range slices.Sorted(maps.Keys(gain)) {
		for range -gain[code] {
			free = inventory.Union(free, []uint32{code})
		}
		for range gain[code] {
			take = inventory.Union(take, []uint32{code})
		}
	}
	return free, take
}

func (x *Exchange) fits(seats []uint32) bool {
	free, take := x.Seats()
	kept, ok := inventory.Without(seats, free)
	return ok && slices.Equal(inventory.Union(kept, take), SeatsOf(x.Places))
}

// MoveBooking gives a booking other seats in place of some or all that it has. It is the predecessor of ChangeTickets, and is in
// old logs, so what it does must never change.
type MoveBooking struct {
	Event    uint32
	Booking  uint32
	Hold     uint32 // the booking's hold as the caller knows it; it changes with each move
	Settings uint32 // the version that the prices were computed with
	Exchange
	Refund  int64 // minor units
	Payment Payment
	Key     inventory.Key
}

var opMoveBooking = opcode.Define[MoveBooking](opcode.Op{Number: 30, Since: 8, Office: true})

func (*MoveBooking) Op() *opcode.Op { return opMoveBooking }

// Fields implements [fields.Value].
func (c *MoveBooking) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.Booking)
	f.U32(&c.Hold)
	f.U32(&c.Settings)
	c.Exchange.list(f)
	f.I64(&c.Refund)
	key(f, &c.Key)
	c.Payment.list(f)
}

// apply sets out.Number to the booking, and out.Count to the move, if any.
//
// Errors: ErrBookingChanged and ErrSettingsChanged if the prices may be others now; inventory.ErrNotOfBooking; ErrEventCancelled;
// inventory.ErrSeatsUnavailable with out.Conflicts; shard.ErrPaymentOpen while another move is being paid;
// shard.ErrRefundTooHigh; ErrOffering.
func (c *MoveBooking) apply(o *Office, now int64, out *shard.Result) {
	o.seats.Once(now, c.Event, &c.Key, out, func(*inventory.Event) {
		o.seats.EndExpired(now, c.Event)

		if o.isolated() {
			if out.Err = o.BeforeClaim(now, c.Event); out.Err != nil {
				return
			}
		}
		if out.Err = o.RefuseMove(now, c, out); out.Err != nil {
			return
		}

		if c.Payment.Amount > 0 {
			_, take := c.Seats()
			o.beginMove(now, moveRecord{Event: c.Event, Booking: c.Booking, Exchange: c.Exchange}, &c.Payment, take, "", out)
			return
		}
		if c.Refund > 0 {
			o.seats.Refund(now, c.Event, c.Booking, c.Refund, shard.RefundForMove)
		}
		o.rebook(now, c.Event, c.Booking, &c.Exchange)
		_, take := c.Seats()
		o.noteResold(now, o.write(c.Event), c.Booking, take) // the new seats may have been listed for resale
		e := o.seats.Event(c.Event)
		e.AnswerBooking(c.Booking, &out.Outcome)
	})
}

// RefuseMove returns why a booking cannot be moved at now, or nil. Read-only.
func (o *Office) RefuseMove(now int64, c *MoveBooking, out *shard.Result) error {
	e := o.seats.Event(c.Event)
	free, take := c.Seats()
	switch {
	case !o.seats.BookingIsShown(c.Event, c.Booking):
		return inventory.ErrUnknownBooking
	case o.IsCancelled(c.Event):
		return ErrEventCancelled
	case e.Booking(c.Booking).Bundle != 0:
		return inventory.ErrBadRequest
	case c.Refund < 0 || c.Payment.Amount < 0:
		return inventory.ErrBadRequest
	case c.Refund > 0 && c.Payment.Amount > 0:
		return inventory.ErrBadRequest
	case e.Booking(c.Booking).State != inventory.BookingBooked:
		return inventory.ErrNotOfBooking
	case e.Booking(c.Booking).Hold != c.Hold, o.RefusePositional(c.Event, c.Booking) != nil:
		return ErrBookingChanged
	case o.SettingsVersion(c.Event) != c.Settings:
		return ErrSettingsChanged
	}
	if err := o.refuseNewHold(e, c.Booking); err != nil {
		return err
	}
	if c.Refund > o.seats.Refundable(c.Event, c.Booking) && e.Booking(c.Booking).Money != inventory.MoneyElsewhere {
		return shard.ErrRefundTooHigh
	}

	for _, seats := range [][]uint32{free, take} {
		if err := e.CheckSeats(seats, seating.MaxSeatsPerHold); err != nil {
			return err
		}
	}
	if _, ok := inventory.Without(e.BookingSeats(c.Booking), free); !ok {
		return inventory.ErrNotOfBooking
	}
	if !c.fits(e.BookingSeats(c.Booking)) {
		return ErrBookingChanged
	}
	return e.Unavailable(now, take, &out.Outcome)
}

func (o *Office) refuseNewHold(e *inventory.Event, booking uint32) error {
	switch {
	case o.moves.open[bookingRef{e.No(), booking}] != 0:
		return shard.ErrPaymentOpen
	case e.HoldsUsedUp():
		return inventory.ErrTooManyHolds
	}
	return nil
}

// rebook makes an exchange that fits the booking. The seats to take must be available.
func (o *Office) rebook(now int64, event, booking uint32, x *Exchange) {
	o.seats.Own(event).Rebook(now, booking, SeatsOf(x.Places))
	f := o.write(event)
	f.paid.setPlaces(o.gen, booking, x.Places)
	f.orders.moveNames(o.gen, booking, x.Pairs)
	f.checkins.move(o.gen, now, event, booking, x.Pairs)
	o.seats.NoteChange(now, event, booking, inventory.ChangeMoved)
}

// LastOf returns the index of a seat, or of the last place in the same area, which a booking gives back first. It returns -1 if
// there is none.
func LastOf(places []Place, code uint32) int {
	for i, p := range slices.Backward(places) {
		if TicketPlace(p.Seat) == TicketPlace(code) {
			return i
		}
	}
	return -1
}

// WithPlace adds a place to an ascending list, after the others of its area. It returns the list and the place's code.
func WithPlace(places []Place, p Place) ([]Place, uint32) {
	p.Seat = TicketPlace(p.Seat)
	if inArea(p.Seat) {
		if last := LastOf(places, p.Seat); last >= 0 {
			p.Seat = places[last].Seat + 1
		}
	}
	at, _ := slices.BinarySearchFunc(places, p.Seat, func(p Place, code uint32) int { return cmp.Compare(p.Seat, code) })
	return slices.Insert(places, at, p), p.Seat
}

// SeatsOf converts places to a booking's list of seats, with one code for each area. It returns nil if the places of an area are not
// numbered consecutively from 1.
func SeatsOf(places []Place) (codes []uint32) {
	for _, p := range places {
		area, ordinal, ok := inventory.SplitCode(p.Seat)

		// The nth place replaces the area's code, since its ordinal is the quantity so far.
		switch last := len(codes) - 1; {
		case !ok || ordinal == 1:
			codes = append(codes, p.Seat)
		case last < 0 || codes[last] != inventory.AreaCode(area, ordinal-1):
			return nil
		default:
			codes[last] = p.Seat
		}
	}
	return codes
}

// moveNames gives the names on a booking's seats to their replacements. Places in areas have no names.
func (s *orders) moveNames(gen uint64, booking uint32, pairs []Pair) {
	r := s.of(booking)
	var names []SeatName
	for _, n := range r.Order.Names {
		if i := slices.IndexFunc(pairs, func(p Pair) bool { return p.From == n.Seat }); i >= 0 {
			n.Seat = pairs[i].To
		} else if slices.ContainsFunc(pairs, func(p Pair) bool { return p.To == n.Seat }) {
			continue // left over from an earlier time when the booking had this seat
		}
		if _, _, inArea := inventory.SplitCode(n.Seat); !inArea {
			names = append(names, n)
		}
	}
	slices.SortFunc(names, CompareSeats)
	if !slices.Equal(names, r.Order.Names) {
		r.Order.Names = names
		s.store(gen, r)
	}
}

// move transfers the check-ins of tickets to their replacements, so that these cannot be used to enter again.
func (c *checkins) move(gen uint64, now int64, event, booking uint32, pairs []Pair) {
	type moving struct {
		number uint32
		scan   Checkin
	}

	// Take all moving scans out before putting any back, because a place may be both given up and taken.
	var all []moving
	for _, p := range pairs {
		for _, s := range slices.Clone(c.scans[TicketRef{event, booking, p.From}]) {
			m := moving{s.Number, c.take(s.Number)}
			m.scan.Ticket.Code = p.To
			all = append(all, m)
		}
	}
	for _, p := range pairs {
		for _, s := range slices.Clone(c.scans[TicketRef{event, booking, p.To}]) {
			c.undo(gen, now, s.Number) // left over from an earlier time when the booking had this seat
		}
	}
	for _, m := range all {
		c.put(gen, m.number, m.scan)
	}
}
