package boxoffice

import (
	"errors"
	"maps"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/journal"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
)

// A booking can be moved to other seats. Its old seats stay until the move succeeds, and the move succeeds as a whole or
// not at all.
//
// Seats that cost the same or less are exchanged in one command, which also begins the refund. For more expensive ones
// the buyer pays the difference first: the new seats are held and paid like any others, see shard.State.ExtraPayments.
// The command that records the capture also completes the move. If the booking has changed meanwhile so that it cannot
// be moved, the payment is refunded.

// ErrBookingChanged means that a booking was changed since its move was worked out.
var ErrBookingChanged = errors.New("usher: the booking has changed")

// Pair is a place that a booking has, and the one that it gets for that. Both are as in Place.Seat.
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

// Seats returns what the booking gives back, and what it gets and does not have yet, both as in shard.Hold.
func (x *Exchange) Seats() (free, take []uint32) {
	more := make(map[uint32]int) // by seat, or by one place in an area
	for _, p := range x.Pairs {
		more[onePlace(p.From)]--
		more[onePlace(p.To)]++
	}
	for _, code := range slices.Sorted(maps.Keys(more)) {
		for range -more[code] {
			free = inventory.Union(free, []uint32{code})
		}
		for range more[code] {
			take = inventory.Union(take, []uint32{code})
		}
	}
	return free, take
}

// fits reports whether a booking with these seats has exactly x.Places after the exchange.
func (x *Exchange) fits(has []uint32) bool {
	free, take := x.Seats()
	kept, ok := inventory.Without(has, free)
	return ok && slices.Equal(inventory.Union(kept, take), SeatsOf(x.Places))
}

// MoveBooking gives a booking other seats in place of some or all that it has.
type MoveBooking struct {
	Event    uint32
	Booking  uint32
	Hold     uint32 // the booking's hold as the caller knows it; it changes with each move
	Settings uint32 // version of the event's settings by which the prices were worked out
	Exchange
	Refund   int64 // the amount to refund, minor units
	Pay      int64 // what is to be paid first, minor units; 0: nothing. The next four are as in shard.Pay
	Currency [3]byte
	Method   []byte
	Options  []byte
	Grace    int64
	TTL      int64 // milliseconds that the buyer has to pay
	Key      inventory.Key
	Seller   string // as in shard.Pay
}

var opMoveBooking = opcode.Define[MoveBooking](opcode.Op{Number: 30, Since: 8, Office: true})

func (*MoveBooking) Op() *opcode.Op { return opMoveBooking }

func (c *MoveBooking) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.Booking)
	f.U32(&c.Hold)
	f.U32(&c.Settings)
	c.Exchange.list(f)
	f.I64(&c.Refund)
	key(f, &c.Key)
	f.I64(&c.Pay)
	f.Raw(c.Currency[:])
	f.Bytes(&c.Method, shard.MaxMethodLen)
	f.Bytes(&c.Options, shard.MaxOptionsLen)
	f.I64(&c.Grace)
	f.I64(&c.TTL)
	f.Text(&c.Seller, journal.MaxName)
}

// MinVersion implements [opcode.Versioned].
func (c *MoveBooking) MinVersion() uint32 { return (&shard.Pay{Seller: c.Seller}).Op().Since }

// apply moves the booking or, if there is something to pay, begins the payment. out.Number is the booking; out.Count is
// the number of the move if it has to be paid, else 0.
//
// Errors: ErrBookingChanged and ErrSettingsChanged if the prices may be others now; inventory.ErrNotOfBooking; ErrEventCancelled;
// inventory.ErrSeatsUnavailable with out.Conflicts; shard.ErrPaymentOpen while another move is
// being paid; shard.ErrRefundTooHigh; ErrOffering.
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
		if c.Pay > 0 {
			c.beginPayment(o, now, out)
			return
		}
		if c.Refund > 0 {
			o.seats.Refund(now, c.Event, c.Booking, c.Refund, journal.ForMove)
		}
		o.rebook(now, c.Event, c.Booking, &c.Exchange)
		_, take := c.Seats()
		o.noteResold(now, o.write(c.Event), take)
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
	case e.Booking(c.Booking).Bundle != 0, c.Refund < 0, c.Pay < 0, c.Refund > 0 && c.Pay > 0:
		return inventory.ErrBadRequest
	case e.Booking(c.Booking).State != inventory.BookingBooked:
		return inventory.ErrNotOfBooking
	case e.Booking(c.Booking).Hold != c.Hold:
		return ErrBookingChanged
	case o.SettingsVersion(c.Event) != c.Settings:
		return ErrSettingsChanged
	case o.refuseNewHold(e, c.Booking) != nil:
		return o.refuseNewHold(e, c.Booking)
	case c.Refund > o.seats.Refundable(c.Event, c.Booking) && e.Booking(c.Booking).Money != inventory.MoneyElsewhere:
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

// refuseNewHold returns why a booking cannot get other seats now, or nil.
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
	o.seats.NoteChange(now, event, booking, inventory.ChangeMoved, nil)
}
