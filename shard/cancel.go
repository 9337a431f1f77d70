package shard

import (
	"cmp"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
)

// This file cancels bookings, and records what must be refunded. It calls no payment provider: a refund is added to the booking's
// checkout (the record of its payment), and the leader then sends it. The journal records the reason for each refund, and any money
// that the organizer keeps. A bundle is a booking over several events, or nights, with one booking record in each.

// CancelSeats cancels a booking, or some of its seats, and refunds some of the money.
type CancelSeats struct {
	Event   uint32
	Booking uint32
	Seats   []uint32 // ascending seats and area codes; empty cancels all remaining seats, and the whole bundle
	Refund  int64    // minor units, at most what can still be refunded; without Seats ignored: all but Keep is refunded
	Keep    int64    // how much of the price of these seats is not refunded, see State.Keep
	Key     inventory.Key
	// KeepByNight divides Keep among the nights of a bundle that is cancelled as a whole. Without it, Keep is taken from the nights
	// in their order.
	KeepByNight []int64
}

var (
	opCancelSeats   = opcode.Define[CancelSeats](opcode.Op{Number: 30, Since: 4})
	opCancelAndKeep = opcode.Define[CancelSeats](opcode.Op{Number: 145, Since: TicketsVersion}) // with Keep
	opCancelNights  = opcode.Define[CancelSeats](opcode.Op{Number: 250, Since: OriginsVersion}) // with KeepByNight too
)

func (c *CancelSeats) Op() *opcode.Op {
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
	keyField(f, &c.Key)
	f.Require(len(c.Seats) <= seating.MaxSeatsPerHold, "the cancellation has too many seats")
}

// apply cancels a booking or some of its seats, and records how much to refund. It cancels a bundle (a reservation over several
// events) only as a whole. Cancelling a whole booking is idempotent. out.Number is the booking; out.Checkout is the state of
// the checkout that refunds the money, or 0 if there is none.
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
	if err != nil {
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

// cancelSeats cancels a booking, or reduces it to the seats in left if there are any. A booking that has offered seats for resale
// stays booked even without seats, because the offered seats are refunded only when they are sold.
func (s *State) cancelSeats(now int64, c *CancelSeats, left []uint32) {
	e := s.own(c.Event)
	undivided := c.Keep - s.keepByNight(now, c)
	s.keep(now, Night{Event: c.Event, Booking: c.Booking, Index: everyNight}, undivided)
	if len(left) == 0 && (len(c.Seats) == 0 || !s.office.Resells(c.Event, c.Booking)) {
		s.cancelAndRefund(now, e, c.Booking)
		return
	}
	s.trim(now, e, c, left)
}

// checkoutStateOf returns the state of the booking's checkout, or 0 if there is no checkout or it was forgotten.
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

// seatsKept validates a cancellation, and returns the seats that the booking keeps. It returns nil if all seats are cancelled.
func (s *State) seatsKept(e *inventory.Event, c *CancelSeats) ([]uint32, error) {
	if c.Keep != 0 && (c.Keep < 0 || s.version < TicketsVersion) {
		return nil, inventory.ErrBadRequest
	}
	if len(c.Seats) == 0 {
		return nil, nil
	}
	r := e.Booking(c.Booking)
	if r.Bundle != 0 || c.Refund < 0 {
		return nil, inventory.ErrBadRequest
	}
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

// trim cancels some of a booking's seats.
func (s *State) trim(now int64, e *inventory.Event, c *CancelSeats, left []uint32) {
	s.Refund(now, e.No(), c.Booking, c.Refund, RefundForCancellation)
	e.Vacate(c.Booking, c.Seats)
	e.KeepSeats(c.Booking, left)
	s.noteChange(now, e, c.Booking, inventory.ChangeTrimmed, nil)
}

// cancelAndRefund cancels a booking and its bundle, unless that was done before, and refunds all money that
// is neither refunded nor kept.
func (s *State) cancelAndRefund(now int64, e *inventory.Event, n uint32) {
	b := *e.Booking(n)
	if b.State != inventory.BookingBooked {
		return
	}
	why := RefundForCancellation
	if paidFor := s.PaidFor(e.No(), n); paidFor != 0 && e.Booking(paidFor).State == inventory.BookingBooked {
		why = RefundForMove // the change that it paid for was not made
	}
	if s.splitOf(&b) != nil {
		// The nights of this bundle change independently. The extra payments for such changes are cancelled first, so that each refunds
		// the night that it was made for.
		for _, extra := range s.ExtraPayments(e.No(), n) {
			s.cancelPayment(now, e, extra, why)
		}
	}
	s.cancelPayment(now, e, n, why)
}

// cancelPayment cancels booking record n, which must be booked, with its bundle. It refunds or voids the record's payment.
func (s *State) cancelPayment(now int64, e *inventory.Event, n uint32, why RefundReason) {
	b := *e.Booking(n)
	left := s.refundable(e, n)

	// The payment cannot be voided if another system took the money, or if the organizer keeps some of it. Refund the rest.
	if b.Money == inventory.MoneyElsewhere || s.journaled(e, n, JournalKept) > 0 {
		s.refundRecord(now, e, n, left, why, everyNight)
		s.cancelWithBundle(now, e, n, inventory.ChangeCancelled)
		return
	}

	// Void the payment if it is not yet captured, and otherwise refund it.
	money := inventory.MoneyReturning
	number := b.Checkout
	if r := s.checkouts.Get(b.Checkout); r != nil && r.state == CheckoutBooked { // not yet captured, so the payment is voided
		s.record(now, e, JournalEntry{Payment: n, Kind: JournalRefund, Reason: why, Night: everyNight, Amount: left})
		next := *r
		next.unwind("the booking was cancelled")
		s.putCheckout(b.Checkout, next)
	} else if at, ok := s.addRefund(now, e, n, left, why, everyNight); ok {
		number = at
	} else if r == nil || r.state != CheckoutRefunding { // nothing is left to refund
		money = inventory.MoneyReturned
		s.finishWithoutRefund(now, b.Checkout)
	}

	// Mark the records that share the payment, and free their seats.
	for _, part := range s.bookedTogether(e, n) {
		s.own(part.Event).Amend(part.Booking, func(b *inventory.Booking) {
			b.Money = money
			b.Checkout = number
		})
	}
	s.cancelWithBundle(now, e, n, inventory.ChangeCancelled)
}

// refundable returns how much of the money of a booking record and its bundle is neither refunded nor kept.
func (s *State) refundable(e *inventory.Event, n uint32) int64 {
	b := e.Booking(n)
	left := s.PaidAmount(b) - s.Refunded(b)
	if r := s.checkouts.Get(b.Checkout); r != nil {
		left = r.refundable()
	} else if b.Money == inventory.MoneyElsewhere {
		left -= s.journaled(e, n, JournalRefund)
	}
	return max(left-s.journaled(e, n, JournalKept)-s.covered(e, n), 0)
}

// Refunding returns how much the payment provider has yet to refund for a booking record and its bundle. Read-only.
func (s *State) Refunding(b *inventory.Booking) int64 {
	switch r := s.checkouts.Get(b.Checkout); {
	case r == nil:
		return 0
	case r.state == CheckoutUnwinding:
		return r.amount - r.returned
	default:
		return r.refunding + r.next
	}
}

// record adds an entry to the journal, unless its amount is 0 or the cluster version has no journal. An entry for every night is
// divided into one entry per night.
func (s *State) record(now int64, e *inventory.Event, entry JournalEntry) {
	entry.At = now
	switch {
	case entry.Amount <= 0 || s.version < TicketsVersion:
	case entry.Night == everyNight:
		for night, share := range s.divide(e, &entry) {
			entry.Night = uint8(night)
			entry.Amount = share
			s.record(now, e, entry)
		}
	default:
		s.office.Record(e.No(), entry)
	}
}

// journaled returns the sum of a booking record's entries of one kind.
func (s *State) journaled(e *inventory.Event, n uint32, kind JournalKind) int64 {
	return JournalSum(s.office.Journal(e.No(), n), kind)
}

// PaidAmount returns the amount of a booking's checkout, including a bundle's parts in all groups. Read-only.
func (s *State) PaidAmount(b *inventory.Booking) int64 {
	r := s.bundles.Get(b.Bundle)
	if r == nil {
		return b.Amount
	}
	total := int64(0)
	for _, p := range r.parts {
		total += p.Amount
	}
	return total
}

// finishWithoutRefund ends a checkout that has no money left to refund.
func (s *State) finishWithoutRefund(now int64, n uint32) {
	if r := s.checkouts.Get(n); r != nil {
		next := *r
		next.finish(now, CheckoutRefunded)
		s.putCheckout(n, next)
	}
}

// addRefund queues a refund of amount on the booking's checkout, behind any refund in progress, and returns the checkout's number.
// It returns false if the amount is 0, or if another system has taken the money and so has to refund it.
func (s *State) addRefund(now int64, e *inventory.Event, n uint32, amount int64, why RefundReason, night uint8) (number uint32, ok bool) {
	elsewhere := e.Booking(n).Money == inventory.MoneyElsewhere
	if elsewhere && why != RefundOfKept { // the other system may have taken less than the tickets are worth here
		amount = min(amount, s.refundable(e, n))
	}
	s.record(now, e, JournalEntry{Payment: n, Kind: JournalRefund, Reason: why, Night: night, Amount: amount})
	if amount == 0 || elsewhere {
		return 0, false
	}

	// Queue the refund. A captured checkout is soon forgotten, so it may have to be rebuilt first.
	number = e.Booking(n).Checkout
	r := s.checkouts.Get(number)
	if r == nil {
		number = s.newCheckout(s.checkoutFrom(now, e, n))
		r = s.checkouts.Get(number)
	}
	next := *r
	switch next.state {
	case CheckoutCaptured:
		next.state = CheckoutRefunding
		next.endedAt = 0
		next.refunding = amount
	default: // not yet captured, or another refund is in progress
		next.next += amount
	}
	s.putCheckout(number, next)
	return number, true
}

// checkoutFrom rebuilds a captured checkout from its booking: the checkout was forgotten, or the booking is
// older than checkouts in the log.
func (s *State) checkoutFrom(now int64, e *inventory.Event, n uint32) checkout {
	b := e.Booking(n)
	method, payment := splitPayment(string(e.BookingPayment(n)))
	return checkout{
		state: CheckoutCaptured, event: e.No(), hold: b.Hold, booking: n, amount: s.PaidAmount(b), currency: b.Currency,
		began: b.BookedAt, until: b.BookedAt, endedAt: now, returned: s.Refunded(b), method: method, payment: payment,
	}
}

// reviveCheckout stores the forgotten checkout of a booking again, and returns its number. owed matters only for a bundle: it is
// the amount that is neither refunded, kept by the organizer, nor covered by a chargeback.
func (s *State) reviveCheckout(now int64, e *inventory.Event, n uint32, owed int64) uint32 {
	r := s.checkoutFrom(now, e, n)
	if b := e.Booking(n); b.Bundle != 0 && s.splitOf(b) == nil { // a part knows only its share of the refunds
		r.returned = max(r.returned, r.amount-s.journaled(e, n, JournalKept)-s.covered(e, n)-owed)
	}
	return s.newCheckout(r)
}

// CheckoutOfBooking returns the checkout that made a booking. It is rebuilt from the booking, because captured
// checkouts are soon forgotten. Read-only.
func (s *State) CheckoutOfBooking(event, booking uint32) CheckoutInfo {
	r := s.checkoutFrom(0, s.at(event), booking)
	return r.info(0)
}

// splitPayment splits a booking's payment into the provider's name, if there is one, and its id.
func splitPayment(text string) (method, payment string) {
	for i := 1; i < len(text) && i <= MaxMethodLen; i++ {
		if text[i] == ':' {
			return text[:i], text[i+1:]
		}
	}
	return "", text
}
