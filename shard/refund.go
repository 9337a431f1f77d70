package shard

import (
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/money"
)

// addRefund journals a refund, queues it on the checkout of record n, and returns that checkout. It queues nothing, and returns
// false, if the amount is 0 or another system took the money and so has to refund it.
func (s *State) addRefund(now int64, e *inventory.Event, n uint32, amount int64, why RefundReason, night uint8) (number uint32, ok bool) {
	// The other system may have taken less than the tickets are worth here, so the refund is capped. RefundOfKept is exempt,
	// because refundable does not count kept money.
	elsewhere := e.Booking(n).Money.IsOutside()
	if elsewhere && why != RefundOfKept {
		amount = min(amount, s.refundable(e, n))
	}
	s.record(now, e, JournalEntry{Payment: n, Kind: JournalRefund, Reason: why, Night: night, Amount: amount})
	if amount == 0 || elsewhere {
		return 0, false
	}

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

// refundable returns how much of the money of record n and its bundle is neither refunded, kept nor covered.
func (s *State) refundable(e *inventory.Event, n uint32) int64 {
	b := e.Booking(n)
	left := s.PaidAmount(b) - s.Refunded(b)
	if r := s.checkouts.Get(b.Checkout); r != nil {
		left = r.refundable()
	} else if b.Money.IsOutside() {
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

// record adds an entry to the journal. A refund for money.EveryNight, which is never stored, becomes one entry for each night.
func (s *State) record(now int64, e *inventory.Event, entry JournalEntry) {
	entry.At = now
	switch {
	case entry.Amount <= 0 || s.version < TicketsVersion:
	case entry.Night == money.EveryNight:
		for _, share := range s.divide(e, &entry) {
			entry.Night = uint8(share.Night)
			entry.Amount = share.Amount
			s.office.Record(e.No(), entry)
		}
	default:
		s.office.Record(e.No(), entry)
	}
}

func (s *State) journaled(e *inventory.Event, n uint32, kind JournalKind) int64 {
	return JournalSum(s.office.Journal(e.No(), n), kind)
}

func (s *State) finishWithoutRefund(now int64, n uint32) {
	if r := s.checkouts.Get(n); r != nil {
		next := *r
		next.finish(now, CheckoutRefunded)
		s.putCheckout(n, next)
	}
}

// checkoutFrom rebuilds a captured checkout that was forgotten, or whose booking was made by a release without checkouts.
func (s *State) checkoutFrom(now int64, e *inventory.Event, n uint32) checkout {
	b := e.Booking(n)
	method, payment := splitPayment(string(e.BookingPayment(n)))
	return checkout{
		state: CheckoutCaptured, event: e.No(), hold: b.Hold, booking: n, amount: s.PaidAmount(b), currency: b.Currency,
		began: b.BookedAt, until: b.BookedAt, endedAt: now, returned: s.Refunded(b), method: method, payment: payment,
	}
}

// reviveCheckout stores a booking's forgotten checkout again. owed, which only a bundle needs, is the amount that is neither
// refunded, kept nor covered.
func (s *State) reviveCheckout(now int64, e *inventory.Event, n uint32, owed int64) uint32 {
	r := s.checkoutFrom(now, e, n)

	// A bundle that is not split stores no total of its refunds: each record's Refunded is capped at its own amount.
	if b := e.Booking(n); b.Bundle != 0 && s.splitOf(b) == nil {
		r.returned = max(r.returned, r.amount-s.journaled(e, n, JournalKept)-s.covered(e, n)-owed)
	}
	return s.newCheckout(r)
}

// CheckoutOfBooking returns the checkout that made a booking. It is rebuilt from the booking, because captured
// checkouts are soon forgotten. Read-only.
func (s *State) CheckoutOfBooking(event, booking uint32) CheckoutInfo {
	const unknownEnd, noNumber = 0, 0
	r := s.checkoutFrom(unknownEnd, s.at(event), booking)
	return r.info(noNumber)
}

// splitPayment splits the "provider:id" that a booking stores. method is empty if the text has no provider.
func splitPayment(text string) (method, payment string) {
	for i := 1; i < len(text) && i <= MaxMethodLen; i++ {
		if text[i] == ':' {
			return text[:i], text[i+1:]
		}
	}
	return "", text
}
