package shard

import (
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/money"
)

// Refund refunds an amount of one night of a booking, at most RefundableFor. money.Divide decides which payments give it.
func (s *State) Refund(now int64, event, booking uint32, amount int64, why RefundReason) {
	s.beginFeed()
	if s.splitOf(s.at(event).Booking(booking)) != nil { // imported tickets can be worth more than the night's money
		amount = min(amount, s.RefundableFor(event, booking))
	}
	night := s.NightOf(event, booking)
	e := s.own(night.Event)
	for _, share := range s.apportion(night, money.Request{Amount: amount, Night: int(night.Index)}) {
		s.refundRecord(now, e, share.Payment, share.Amount, why, share.Night)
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

// Keep records that the organizer keeps up to amount of a night's money, which only RefundKept can refund afterwards. Call Keep
// only for tickets that the same command goes on to cancel, and only from TicketsVersion on.
func (s *State) Keep(now int64, event, booking uint32, amount int64) {
	if amount > 0 {
		s.keep(now, s.NightOf(event, booking), min(amount, s.RefundableFor(event, booking)))
	}
}

func (s *State) keep(now int64, night Night, amount int64) {
	if amount == 0 {
		return
	}
	e := s.own(night.Event)
	for _, entry := range s.apportion(night, money.Request{Amount: amount, Night: int(night.Index), Keep: true}) {
		entry.Kind = JournalKept
		entry.Reason = RefundForCancellation
		s.record(now, e, entry)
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

	// Only reviveCheckout works out how much was refunded of a bundle that is not split.
	if b := e.Booking(payment); b.Bundle != 0 && s.splitOf(b) == nil && s.checkouts.Get(b.Checkout) == nil && !b.Money.IsOutside() {
		const owed = 0
		n := s.reviveCheckout(now, e, payment, owed)
		e.Amend(payment, func(b *inventory.Booking) { b.Checkout = n })
	}
	s.refundRecord(now, e, payment, amount, RefundOfKept, money.EveryNight)
}

// apportion divides an amount among the payments of night's booking. The entries have only Payment, Night and Amount.
func (s *State) apportion(night Night, r money.Request) (entries []JournalEntry) {
	e := s.at(night.Event)
	var balances []int64
	if b := s.splitOf(e.Booking(night.Booking)); b != nil && r.Night == money.EveryNight {
		balances = s.balances(b)
	}
	records := s.payments(night.Event, night.Booking)
	payments := make([]money.Payment, len(records))
	for i, n := range records {
		payments[i] = PaymentByJournal(s.office.Journal(night.Event, n), r.Night, len(balances))
		payments[i].Refundable = s.refundable(e, n)
		payments[i].Disputed = s.disputed(e, n)
	}

	for _, share := range money.Divide(r, payments, balances) {
		entries = append(entries, JournalEntry{Payment: records[share.Payment], Night: uint8(share.Night), Amount: share.Amount})
	}
	return entries
}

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
