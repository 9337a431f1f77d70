package shard

import (
	"math"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// Book sells a hold's seats to its holder, without a checkout: sales through a payment provider use Pay and Settle. For the first
// hold of a bundle, it sells the whole bundle.
type Book struct {
	Event    uint32
	Hold     uint32
	Token    uint64  // the hold's fencing token; 0 skips the check, unless the hold is a lease
	Amount   int64   // minor units
	Currency [3]byte // zero if there is no amount
	Payment  []byte  // the payment provider's id, ≤ MaxPaymentLen bytes
	// Parts lists the price of each hold of a bundle, in the bundle's order. The first hold always costs Amount, a hold without
	// an element is free, and extra elements are ignored. The engine sells through Pay, which rejects a list that is too long.
	Parts []int64
	Key   inventory.Key
}

var (
	opBook      = opcode.Define[Book](opcode.Op{Number: 4, Since: 1})
	opBookParts = opcode.Define[Book](opcode.Op{Number: 17, Since: 1})
)

func (c *Book) Op() *opcode.Op {
	if len(c.Parts) > 0 {
		return opBookParts
	}
	return opBook
}

func (c *Book) RequestKey() (uint32, *inventory.Key) { return c.Event, &c.Key }
func (c *Book) Reset()                               { *c = Book{} }

func (c *Book) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Event)
	fields.Fixed32(f, &c.Hold)
	fields.Fixed64(f, &c.Token)
	fields.Fixed64(f, &c.Amount)
	f.Array(c.Currency[:])
	fields.Blob(f, fields.Len8, &c.Payment, inventory.MaxPaymentLen)
	if f.Variant() == opBookParts.Number {
		fields.FixedList(f, fields.Len8, &c.Parts, math.MaxUint8, fields.Fixed64)
		f.Limit(len(c.Parts) <= MaxItems)
	}
	keyField(f, &c.Key)
}

func (c *Book) apply(s *State, now int64, out *Result) {
	e, ok := s.startOrReplay(now, c.Event, &c.Key, out)
	if !ok {
		return
	}
	out.Err = s.refusePaymentKey(e, &c.Key)
	if out.Err != nil {
		return
	}
	if !c.valid() {
		out.Err = inventory.ErrBadRequest
		return
	}

	if h, ok := e.Hold(c.Hold); ok && c.Token == 0 && h.Lease() {
		out.Err = inventory.ErrTokenRequired
		return
	}
	if out.Err = s.checkUsable(now, e, c.Hold, c.Token, out); out.Err != nil {
		if out.Err == inventory.ErrAlreadyBooked {
			h, _ := e.Hold(c.Hold)
			out.Number = h.Booking()
		}
		return
	}
	if out.Err = s.checkNotPaying(e, c.Hold, out); out.Err != nil {
		return
	}

	e = s.own(c.Event)
	const noFees = 0
	out.Number = s.book(now, e, c, noFees, inventory.ChangeBooked, nil)
	out.Token = e.Token(c.Hold)
	out.Version = e.Version()
	e.Remember(now, &c.Key, &out.Outcome)
}

// book sells c.Hold and the rest of its bundle, and returns the booking's number. Every sale of a hold ends here. change, if not
// nil, amends the records before they are published. fees are those of the whole booking, and are added to c.Amount.
func (s *State) book(now int64, e *inventory.Event, c *Book, fees int64, kind inventory.ChangeKind, change func(*inventory.Booking)) uint32 {
	c.Amount += fees
	n := s.sell(now, e, c.Hold, c.sale())
	s.sellRest(now, e, c)
	s.noteChangeAll(now, e, n, kind, change)

	// Only a split bundle has a field for the fees.
	if fees > 0 {
		s.SplitBooking(c.Event, n)
		s.changeBundle(e.Booking(n).Bundle, func(booked *bundle) { booked.split.Fees = fees })
	}
	return n
}

func (c *Book) sale() *inventory.Sale {
	return &inventory.Sale{Amount: c.Amount, Currency: c.Currency, Payment: c.Payment}
}

func (c *Book) valid() bool {
	for _, amount := range c.Parts {
		if amount < 0 {
			return false
		}
	}
	return len(c.Payment) <= inventory.MaxPaymentLen && c.Amount >= 0 && len(c.Parts) <= MaxAmounts
}

// Cancel cancels a booking: its seats become available again.
type Cancel struct {
	Event   uint32
	Booking uint32
	Key     inventory.Key
}

var opCancel = opcode.Define[Cancel](opcode.Op{Number: 5, Since: 1})

func (*Cancel) Op() *opcode.Op                         { return opCancel }
func (c *Cancel) RequestKey() (uint32, *inventory.Key) { return c.Event, &c.Key }
func (c *Cancel) Reset()                               { *c = Cancel{} }

func (c *Cancel) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Event)
	fields.Fixed32(f, &c.Booking)
	keyField(f, &c.Key)
}

// apply frees the booking's seats. It is idempotent. If the booking was paid through a checkout, the money is refunded too.
func (c *Cancel) apply(s *State, now int64, out *Result) {
	e, ok := s.startCommand(now, c.Event, &c.Key, out)
	if !ok {
		return
	}
	if c.Booking == 0 || c.Booking > e.Bookings() || !s.bookingIsShown(e, c.Booking) {
		out.Err = inventory.ErrUnknownBooking
		return
	}
	e = s.own(c.Event)
	if e.Booking(c.Booking).Checkout != 0 {
		s.cancelAndRefund(now, e, c.Booking)
	} else {
		s.cancelWithBundle(now, e, c.Booking, inventory.ChangeCancelled)
	}
	e.AnswerBooking(c.Booking, &out.Outcome)
	e.Remember(now, &c.Key, &out.Outcome)
}

func (s *State) cancelWithBundle(now int64, e *inventory.Event, n uint32, kind inventory.ChangeKind) {
	bundle := e.Booking(n).Bundle
	s.cancelBooking(now, e, n, kind)
	s.cancelRest(now, bundle, kind)
}

func (s *State) cancelBooking(now int64, e *inventory.Event, n uint32, kind inventory.ChangeKind) {
	if e.Booking(n).State != inventory.BookingBooked {
		return
	}
	e.Vacate(n, e.BookingSeats(n))
	s.noteChange(now, e, n, kind, func(r *inventory.Booking) {
		r.State = inventory.BookingCancelled
		r.CancelledAt = now
	})
	s.office.BookingChanged(e.No(), n)
	s.cancelExtraPayments(now, e.No(), n)
}
