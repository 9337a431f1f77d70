package shard

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard/inventory"
)

// This file divides the money of a split booking (see nights.go) among its nights. Payments and nights are independent: a night has
// a balance, and any payment of the booking can refund it.

// everyNight, as JournalEntry.Night, makes State.record divide the entry. It is never stored.
const everyNight = 255

// payments returns the records of the sale and of the changes that were made.
func (s *State) payments(event, booking uint32) []uint32 {
	return slices.Insert(s.ExtraPayments(event, booking), 0, booking)
}

// balances returns the refundable money of each night of a bundle. The first night has what the others leave, because the journal
// lacks the refunds of early releases.
func (s *State) balances(r *bundle) []int64 {
	first := r.parts[0]
	left := make([]int64, len(r.parts))
	for _, n := range s.payments(first.Event, first.Booking) {
		for e := range s.office.Journal(first.Event, n) {
			switch {
			case e.Kind == JournalShare, e.Kind == JournalTransferIn:
				left[e.Night] += e.Amount
			case e.Kind == JournalTransferOut, e.Kind == JournalKept, e.Kind == JournalRefund && e.Reason != RefundOfKept:
				left[e.Night] -= e.Amount
			}
		}
	}
	left[0] = s.Refundable(first.Event, first.Booking)
	for i := 1; i < len(left); i++ {
		left[i] += r.parts[i].Amount
		left[0] -= left[i]
	}
	return left
}

// RefundableFor is Refundable for one night of a booking, without Split.Fees. Read-only.
func (s *State) RefundableFor(event, booking uint32) int64 {
	b := s.at(event).Booking(booking)
	switch r := s.splitOf(b); {
	case b.Bundle == 0:
		return s.Refundable(event, booking)
	case r == nil: // nothing is refunded until it is cancelled as a whole
		return b.Amount
	case r.parts[0].Event == event:
		return max(s.balances(r)[0]-r.split.Fees, 0)
	default:
		return max(s.balances(r)[s.NightOf(event, booking).Index], 0)
	}
}

// keepByNight keeps the amounts of CancelSeats.KeepByNight, and returns their sum. No night gives more than it has, because the
// booking may have changed since the command was made.
func (s *State) keepByNight(now int64, c *CancelSeats) (kept int64) {
	r := s.bundles.Get(s.at(c.Event).Booking(c.Booking).Bundle)
	if r == nil || len(c.KeepByNight) == 0 {
		return 0
	}
	for night, balance := range s.balances(r) {
		if night == len(c.KeepByNight) {
			break
		}
		amount := max(min(c.KeepByNight[night], balance, c.Keep-kept), 0)
		s.keep(now, Night{Event: c.Event, Booking: c.Booking, Index: uint8(night)}, amount)
		kept += amount
	}
	return kept
}

// paysFor reports whether an extra payment was made for a night. One without shares is from before the split.
func (s *State) paysFor(event, extra uint32, night uint8) bool {
	shared := false
	for e := range s.office.Journal(event, extra) {
		if e.Kind == JournalShare {
			shared = true
			if e.Night == night {
				return true
			}
		}
	}
	return !shared && night == 0
}

// paymentsFor returns the sale and a night's own extra payments, and apart from them those of other nights, the oldest first. These
// are drawn on last, so that a surcharge paid in cash does not refund another night.
func (s *State) paymentsFor(at Night) (own, others []uint32) {
	for _, n := range s.payments(at.Event, at.Booking) {
		if n == at.Booking || at.Index == everyNight || s.paysFor(at.Event, n, at.Index) {
			own = append(own, n)
		} else {
			others = append(others, n)
		}
	}
	return own, others
}

// divide returns the share of each night in an entry for everyNight. It must be called before the entry's money moves.
func (s *State) divide(e *inventory.Event, entry *JournalEntry) []int64 {
	booking := cmp.Or(s.PaidFor(e.No(), entry.Payment), entry.Payment)
	r := s.splitOf(e.Booking(booking))
	if r == nil || !slices.Contains(s.payments(e.No(), booking), entry.Payment) {
		return []int64{entry.Amount}
	}
	left, own := s.balances(r), make([]int64, len(r.parts)) // own: what the payment has for each night
	for other := range s.office.Journal(e.No(), entry.Payment) {
		switch waives := entry.Reason == RefundOfKept; {
		case waives && other.Kind == JournalKept, !waives && other.Kind == JournalShare:
			own[other.Night] += other.Amount
		case waives == (other.Reason == RefundOfKept) && (other.Kind == JournalRefund || other.Kind == JournalKept):
			own[other.Night] -= other.Amount
		}
	}
	if entry.Reason == RefundOfKept {
		left = own
	}
	shares := make([]int64, len(left))
	rest := entry.Amount
	for _, limit := range [][]int64{own, left} {
		for i := range shares {
			more := max(min(rest, min(limit[i], left[i])-shares[i]), 0)
			shares[i] += more
			rest -= more
		}
	}
	shares[0] += rest
	return shares
}

// Refunded returns how much of a record's payment has been refunded. For a bundle that is not split, it stops at the record's own
// amount. Read-only.
func (s *State) Refunded(b *inventory.Booking) int64 {
	if r := s.splitOf(b); r != nil {
		return r.split.Refunded
	}
	return b.Refunded
}

// setRefunded stores the total of a checkout's refunds with its booking, if it has one.
func (s *State) setRefunded(t *step, money inventory.MoneyState) {
	if t.r.booking != 0 {
		if b := s.at(t.r.event).Booking(t.r.booking); s.splitOf(b) != nil {
			s.changeBundle(b.Bundle, func(r *bundle) { r.split.Refunded = t.r.returned })
		}
	}
	s.setMoney(t, inventory.ChangeRefunded, func(b *inventory.Booking) {
		b.Money = money
		b.Refunded = min(t.r.returned, b.Amount)
	})
}

// CheckNights verifies that the journal of a booking names only its nights, and that no night has given out more money than it got.
func (s *State) CheckNights(event, booking uint32) error {
	r := s.splitOf(s.at(event).Booking(booking))
	nights := len(s.BundleOf(event, booking).Parts)
	for _, n := range append([]uint32{booking}, s.office.PaymentsOf(event, booking)...) {
		for e := range s.office.Journal(event, n) {
			mayNameNight := r != nil || e.Kind == JournalKept // see CancelSeats.KeepByNight
			if e.Night > 0 && (!mayNameNight || int(e.Night) >= nights) {
				return fmt.Errorf("booking %d has no night %d", booking, e.Night)
			}
		}
	}
	if r != nil && r.state == BundleBooked {
		if left := s.balances(r); slices.Min(left) < 0 {
			return fmt.Errorf("the nights of booking %d have the balances %v", booking, left)
		}
	}
	return nil
}
