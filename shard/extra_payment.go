package shard

import (
	"bytes"
	"slices"

	"github.com/usherhq/usher/shard/inventory"
)

// An extra payment is what a buyer pays when a booking is moved to more expensive seats. It is stored as a booking record of its
// own, so that it is captured and refunded like any other payment, under its own ID at the provider. But callers see only the
// booking that is moved. The extra payment holds the new seats until it is captured; then package boxoffice gives them to the
// booking. Only the box office's records say which payments are extra, so a snapshot of the seats does not.
//
// A booking can thus have several payments, and this file also divides refunds and kept money among them. A "night" is one event of
// a booking, and the journal is the list of what became of each payment's money.

// extraPayments notifies the box office of the checkouts that pay for moves.
type extraPayments struct {
	followed map[uint32]bool // checkouts that TakeFollowed reports
	changed  []uint32        // the followed checkouts that have changed
}

// PaidFor returns the booking that an extra payment is for, or 0 if the record is not an extra payment. Read-only.
func (s *State) PaidFor(event, booking uint32) uint32 { return s.office.PaidFor(event, booking) }

// ExtraPayments returns the extra payments for the seats of a booking, the oldest first. Read-only.
func (s *State) ExtraPayments(event, booking uint32) (paid []uint32) {
	for _, n := range s.office.PaymentsOf(event, booking) {
		if len(s.at(event).BookingSeats(n)) == 0 && !s.office.IsUnspent(event, booking, n) { // otherwise the booking was not moved, or not yet
			paid = append(paid, n)
		}
	}
	return paid
}

// FollowCheckout sets whether TakeFollowed reports the changes of checkout n. While any checkout is followed, TakeFollowed must be
// called after each command.
func (s *State) FollowCheckout(n uint32, follow bool) {
	switch x := &s.extra; {
	case !follow:
		delete(x.followed, n)
	case x.followed == nil:
		x.followed = map[uint32]bool{n: true}
	default:
		x.followed[n] = true
	}
}

// TakeFollowed removes and returns the followed checkout that changed first. It returns false if no change is left.
func (s *State) TakeFollowed() (n uint32, ok bool) {
	x := &s.extra
	if len(x.changed) == 0 {
		return 0, false
	}
	n = x.changed[0]
	x.changed = slices.Delete(x.changed, 0, 1)
	return n, true
}

// HoldAndPayIn grants seats, which may be none, to a holder and begins the checkout that pays for them. The hold ends ttl + c.Grace from now,
// at the end of its life, or as soon as its payment fails. out.Number is the checkout. The caller has ended expired holds, and
// checked that the seats are available, on general sale or in the named channel.
func (s *State) HoldAndPayIn(now int64, c *Pay, seats []uint32, channel string, holder []byte, ttl int64, out *Result) {
	e := s.own(c.Event)
	switch {
	case !c.valid() || ttl < inventory.MinTTL || ttl > inventory.MaxTTL || len(c.Parts) > 0 || !c.Key.IsZero():
		out.Err = inventory.ErrBadRequest
	case e.HoldsUsedUp(), s.checkouts.Last == ^uint32(0):
		out.Err = inventory.ErrTooManyHolds
	}
	if out.Err != nil {
		return
	}
	s.beginFeed()
	ttl = e.HoldLife().Cut(ttl)
	e.Grant(now, seats, &inventory.Terms{TTL: ttl, Holder: bytes.Clone(holder), Replaces: true}, 0, &out.Outcome)
	e.TakePlaces(channel, out.Number, seats)
	h, _ := e.Hold(out.Number)
	r := c.record(now, now)
	r.channel = e.ChannelOfHold(out.Number)
	r.hold = out.Number
	r.until = s.payableUntil(e, h, c.Grace, notBuyer)
	n := s.newCheckout(r)
	s.postponeExpiry(e, r.hold, r.until)
	s.writePayResult(e, n, out)
}

// CancelRecord cancels a booking or an extra payment, and refunds it.
func (s *State) CancelRecord(now int64, event, booking uint32) {
	s.beginFeed()
	s.cancelAndRefund(now, s.own(event), booking)
}

// EndExtraPayment takes the seats of an extra payment away, to give them to the booking that it is for.
func (s *State) EndExtraPayment(event, extra uint32) {
	e := s.own(event)
	e.Vacate(extra, e.BookingSeats(extra))
	e.KeepSeats(extra, nil)
}

// cancelExtraPayments cancels the extra payments of a booking that was cancelled.
func (s *State) cancelExtraPayments(now int64, event, booking uint32) {
	for _, n := range s.office.PaymentsOf(event, booking) {
		s.cancelAndRefund(now, s.own(event), n)
	}
}

// Refundable returns how much of the money for a booking, with its extra payments and its bundle, is neither
// refunded nor kept. Read-only.
func (s *State) Refundable(event, booking uint32) int64 {
	e := s.at(event)
	left := s.refundable(e, booking)
	for _, n := range s.ExtraPayments(event, booking) {
		left += s.refundable(e, n)
	}
	return left
}

// RefundableOf returns how much of a single payment is neither refunded nor kept. Read-only.
func (s *State) RefundableOf(event, payment uint32) int64 { return s.refundable(s.at(event), payment) }

// Refund refunds an amount of one night of a booking, at most RefundableFor.
func (s *State) Refund(now int64, event, booking uint32, amount int64, why RefundReason) {
	s.beginFeed()
	if s.splitOf(s.at(event).Booking(booking)) != nil { // only imported tickets can be worth more
		amount = min(amount, s.RefundableFor(event, booking))
	}
	at := s.NightOf(event, booking)
	e := s.own(at.Event)
	payments, shares := s.SourcesOfRefund(at, amount)
	for i, n := range payments {
		s.refundRecord(now, e, n, shares[i], why, at.Index)
	}
}

// SourcesOfRefund returns how much of a night's refund comes from each payment. Disputed money goes first, because the buyer
// already has it back. Then the night's last payment is refunded first. Read-only.
func (s *State) SourcesOfRefund(at Night, amount int64) (payments []uint32, shares []int64) {
	own, others := s.paymentsFor(at)
	payments = append(others, own...)
	slices.Reverse(payments)
	const disputedFirst = true
	shares, rest := s.apportion(s.at(at.Event), payments, amount, disputedFirst)
	shares[len(own)-1] += rest // the tickets of an imported booking may be worth more than was paid
	return payments, shares
}

// Keep makes up to amount of a night's money the organizer's: only RefundKept refunds it. Undisputed money is kept
// first, from the first payment on. It is for tickets that the same command then cancels, and needs TicketsVersion.
func (s *State) Keep(now int64, event, booking uint32, amount int64) {
	if amount > 0 {
		s.keep(now, s.NightOf(event, booking), min(amount, s.RefundableFor(event, booking)))
	}
}

// keep records in the journal that the organizer keeps amount of a night's money, divided among the night's payments.
func (s *State) keep(now int64, at Night, amount int64) {
	if amount == 0 {
		return
	}
	e := s.own(at.Event)
	payments := slices.Concat(s.paymentsFor(at))
	const disputedFirst = false
	shares, _ := s.apportion(e, payments, amount, disputedFirst)
	for i, n := range payments {
		s.record(now, e, JournalEntry{Payment: n, Kind: JournalKept, Reason: RefundForCancellation, Night: at.Index, Amount: shares[i]})
	}
}

// Kept returns how much of one payment's money is kept, and could be refunded. Read-only.
func (s *State) Kept(event, payment uint32) int64 {
	e := s.at(event)
	b := e.Booking(payment)
	if b.Money == inventory.MoneyUncollected || b.Money == inventory.MoneyReturned {
		return 0
	}
	return min(s.journaled(e, payment, JournalKept), s.PaidAmount(b)-s.Refunded(b)-s.Refunding(b))
}

// RefundKept refunds an amount of one payment, at most Kept.
func (s *State) RefundKept(now int64, event, payment uint32, amount int64) {
	s.beginFeed()
	e := s.own(event)
	if b := e.Booking(payment); b.Bundle != 0 && s.splitOf(b) == nil && s.checkouts.Get(b.Checkout) == nil {
		n := s.reviveCheckout(now, e, payment, 0)
		e.Amend(payment, func(b *inventory.Booking) { b.Checkout = n })
	}
	s.refundRecord(now, e, payment, amount, RefundOfKept, everyNight)
}

// apportion divides an amount among the refundable money of some payments, in their order. It makes two rounds, one over the
// disputed money and one over the undisputed money; disputedFirst says which comes first. rest is what the payments cannot cover.
func (s *State) apportion(e *inventory.Event, payments []uint32, amount int64, disputedFirst bool) (shares []int64, rest int64) {
	shares = make([]int64, len(payments))
	for _, disputed := range [...]bool{disputedFirst, !disputedFirst} {
		for i, n := range payments {
			all := s.refundable(e, n)
			available := min(s.disputed(e, n), all)
			if !disputed {
				available = all - available
			}
			share := min(amount, available)
			shares[i] += share
			amount -= share
		}
	}
	return shares, amount
}

// refundRecord queues a refund of one payment, and updates the booking records that share the payment.
func (s *State) refundRecord(now int64, e *inventory.Event, booking uint32, amount int64, why RefundReason, night uint8) {
	n, ok := s.addRefund(now, e, booking, amount, why, night)
	if !ok {
		return
	}
	for _, part := range s.bookedTogether(e, booking) {
		s.own(part.Event).Amend(part.Booking, func(r *inventory.Booking) {
			r.Checkout = n
			if r.Money != inventory.MoneyReserved {
				r.Money = inventory.MoneyReturning
			}
		})
	}
}
