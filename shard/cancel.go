package shard

import (
	"cmp"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/money"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
)

// CancelSeats cancels a booking, or some of its seats. A refund is only added to the booking's checkout, and the leader then sends it.
type CancelSeats struct {
	Event   uint32
	Booking uint32
	Seats   []uint32 // ascending seats and area codes; empty cancels all remaining seats, and the whole bundle
	Refund  int64    // minor units, at most what can still be refunded. If Seats is empty, it is ignored, and all but Keep is refunded
	Keep    int64    // how much of the price of these seats the organizer keeps instead of refunding it
	Key     inventory.Key
	// KeepByNight divides Keep among the nights of a bundle that is cancelled as a whole. Without it, Keep is taken from the nights
	// in their order.
	KeepByNight []int64
	IfStamp     uint64 // unless 0, the State.Stamp that the booking must have
}

var (
	opCancelSeats   = opcode.Define[CancelSeats](opcode.Op{Number: 30, Since: 4})
	opCancelAndKeep = opcode.Define[CancelSeats](opcode.Op{Number: 145, Since: TicketsVersion})
	opCancelNights  = opcode.Define[CancelSeats](opcode.Op{Number: 250, Since: OriginsVersion})
	opCancelIfStamp = opcode.Define[CancelSeats](opcode.Op{Number: 128, Since: StampVersion})
)

func (c *CancelSeats) Op() *opcode.Op {
	if c.IfStamp != 0 {
		return opCancelIfStamp
	}
	if len(c.KeepByNight) > 0 {
		return opCancelNights
	}
	if c.Keep != 0 {
		return opCancelAndKeep
	}
	return opCancelSeats
}

func (c *CancelSeats) RequestKey() (uint32, *inventory.Key) { return c.Event, &c.Key }

func (c *CancelSeats) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Event)
	fields.Fixed32(f, &c.Booking)
	f.Seats(&c.Seats, seating.MaxSeatsPerHold)
	fields.Fixed64(f, &c.Refund)
	if f.Variant() == opCancelAndKeep.Number || f.Variant() == opCancelNights.Number {
		fields.Fixed64(f, &c.Keep)
		f.Require(c.Keep > 0, "the amount to keep is not positive")
	}
	if f.Variant() == opCancelNights.Number {
		fields.FixedList(f, fields.Len8, &c.KeepByNight, MaxItems, fields.Fixed64)
		f.Require(len(c.KeepByNight) > 0, "no night keeps money")
	}
	if f.Variant() == opCancelIfStamp.Number {
		fields.Fixed64(f, &c.Keep)
		fields.FixedList(f, fields.Len8, &c.KeepByNight, MaxItems, fields.Fixed64)
		fields.Fixed64(f, &c.IfStamp)
		f.Require(c.IfStamp != 0, "the stamp is 0")
	}
	keyField(f, &c.Key)
	f.Require(len(c.Seats) <= seating.MaxSeatsPerHold, "the cancellation has too many seats")
}

// apply cancels a bundle only as a whole. Cancelling a whole booking is idempotent. The error for an outdated IfStamp is
// ErrBookingChanged. out.Number is the booking, and out.Checkout is the state of the checkout that refunds the money, or 0.
func (c *CancelSeats) apply(s *State, now int64, out *Result) {
	e, ok := s.startCommand(now, c.Event, &c.Key, out)
	if !ok {
		if out.Replayed {
			out.Checkout = s.checkoutStateOf(c)
		}
		return
	}
	if c.Booking == 0 || c.Booking > e.Bookings() || !s.bookingIsShown(e, c.Booking) {
		out.Err = inventory.ErrUnknownBooking
		return
	}

	left, err := s.seatsKept(e, c)
	if err := cmp.Or(s.RefuseStamp(c.Event, c.Booking, c.IfStamp), err); err != nil {
		out.Err = err
		return
	}
	if e.Booking(c.Booking).State == inventory.BookingBooked {
		s.beginFeed()
		s.cancelSeats(now, c, left)
	}

	e = s.at(c.Event)
	e.AnswerBooking(c.Booking, &out.Outcome)
	out.Checkout = s.checkoutStateOf(c)
	if !c.Key.IsZero() {
		s.own(e.No()).Remember(now, &c.Key, &out.Outcome)
	}
}

// cancelSeats cancels a booking, or reduces it to the seats in left. A booking that has put other seats up for resale stays
// booked even without seats: its buyer is refunded for those only when they are sold.
func (s *State) cancelSeats(now int64, c *CancelSeats, left []uint32) {
	e := s.own(c.Event)

	keptByNight := s.keepByNight(now, c)
	undivided := c.Keep - keptByNight
	s.keep(now, Night{Event: c.Event, Booking: c.Booking, Index: money.EveryNight}, undivided)

	keepsSeats := len(left) > 0
	awaitsResale := !keepsSeats && len(c.Seats) > 0 && s.office.Resells(c.Event, c.Booking)
	if !keepsSeats && !awaitsResale {
		s.cancelAndRefund(now, e, c.Booking)
		return
	}
	s.trim(now, e, c, left)
}

// checkoutStateOf returns 0 if the booking has no checkout, or it was forgotten.
func (s *State) checkoutStateOf(c *CancelSeats) CheckoutState {
	e := s.at(c.Event)
	if c.Booking == 0 || c.Booking > e.Bookings() {
		return 0
	}
	if r := s.checkouts.Get(e.Booking(c.Booking).Checkout); r != nil {
		return r.state
	}
	return 0
}

// seatsKept validates a cancellation, and returns the seats that the booking keeps, or nil.
func (s *State) seatsKept(e *inventory.Event, c *CancelSeats) ([]uint32, error) {
	if c.Keep < 0 {
		return nil, inventory.ErrBadRequest
	}
	if c.Keep > 0 && s.version < TicketsVersion { // those versions have no record of money that is kept
		return nil, inventory.ErrBadRequest
	}
	if len(c.Seats) == 0 {
		return nil, nil
	}

	r := e.Booking(c.Booking)
	if r.Bundle != 0 || c.Refund < 0 {
		return nil, inventory.ErrBadRequest
	}

	// If the box office stores a booking's tickets individually, a list of seats does not say which tickets are meant.
	if err := cmp.Or(e.CheckSeats(c.Seats, seating.MaxSeatsPerHold), s.office.RefusePositional(c.Event, c.Booking)); err != nil {
		return nil, err
	}
	left, ok := inventory.Without(e.BookingSeats(c.Booking), c.Seats)
	if !ok || r.State != inventory.BookingBooked {
		return nil, inventory.ErrNotOfBooking
	}

	if c.Refund > s.Refundable(e.No(), c.Booking)-c.Keep && r.Money != inventory.MoneyElsewhere {
		return nil, ErrRefundTooHigh
	}
	return left, nil
}

func (s *State) trim(now int64, e *inventory.Event, c *CancelSeats, left []uint32) {
	s.Refund(now, e.No(), c.Booking, c.Refund, RefundForCancellation)
	e.Vacate(c.Booking, c.Seats)
	e.KeepSeats(c.Booking, left)
	s.noteChange(now, e, c.Booking, inventory.ChangeTrimmed, nil)
}

// cancelAndRefund cancels a booking and its bundle, and refunds all money that is neither refunded nor kept. It is idempotent.
func (s *State) cancelAndRefund(now int64, e *inventory.Event, n uint32) {
	b := *e.Booking(n)
	if b.State != inventory.BookingBooked {
		return
	}

	// An extra payment whose booking is still booked is refunded for a failed change, not for a cancellation.
	why := RefundForCancellation
	if paidFor := s.PaidFor(e.No(), n); paidFor != 0 && e.Booking(paidFor).State == inventory.BookingBooked {
		why = RefundForMove
	}
	if s.splitOf(&b) != nil {
		// The extra payments are cancelled first, so that each refunds the night that it was made for.
		for _, extra := range s.ExtraPayments(e.No(), n) {
			s.cancelPayment(now, e, extra, why)
		}
	}
	s.cancelPayment(now, e, n, why)
}

// cancelPayment cancels record n, which must be booked, and refunds or voids its payment.
func (s *State) cancelPayment(now int64, e *inventory.Event, n uint32, why RefundReason) {
	b := *e.Booking(n)
	left := s.refundable(e, n)

	// The payment cannot be voided if another system took the money, or if the organizer keeps some of it.
	if b.Money.IsOutside() || s.journaled(e, n, JournalKept) > 0 {
		s.refundRecord(now, e, n, left, why, money.EveryNight)
		s.cancelWithBundle(now, e, n, inventory.ChangeCancelled)
		return
	}

	state, checkout := s.returnPayment(now, e, n, left, why)
	for _, part := range s.bookedTogether(e, n) {
		s.own(part.Event).Amend(part.Booking, func(b *inventory.Booking) {
			b.Money = state
			b.Checkout = checkout
		})
	}
	s.cancelWithBundle(now, e, n, inventory.ChangeCancelled)
}

// returnPayment voids the payment of record n, or refunds what is left of it. It returns the booking's new money state and
// checkout, which is a new one if the old one was forgotten.
func (s *State) returnPayment(now int64, e *inventory.Event, n uint32, left int64, why RefundReason) (inventory.MoneyState, uint32) {
	number := e.Booking(n).Checkout
	checkout := s.checkouts.Get(number)

	// A payment that is not yet captured is voided.
	if checkout != nil && checkout.state == CheckoutBooked {
		s.record(now, e, JournalEntry{Payment: n, Kind: JournalRefund, Reason: why, Night: money.EveryNight, Amount: left})
		next := *checkout
		next.unwind("the booking was cancelled")
		s.putCheckout(number, next)
		return inventory.MoneyReturning, number
	}

	if refunding, queued := s.addRefund(now, e, n, left, why, money.EveryNight); queued {
		return inventory.MoneyReturning, refunding
	}

	// Nothing is left to refund, but an earlier refund may still be in progress.
	if checkout != nil && checkout.state == CheckoutRefunding {
		return inventory.MoneyReturning, number
	}
	s.finishWithoutRefund(now, number)
	return inventory.MoneyReturned, number
}
