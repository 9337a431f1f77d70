package shard

import (
	"cmp"
	"fmt"
	"iter"
	"slices"

	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/money"
)

// The payments of a split booking are its sale and its extra payments, all of them records in the first night's event. Payments
// and nights are independent: each night has a balance, and any payment can refund it. Amounts are in minor units.

// balances returns the refundable money of each night of a bundle, in the order of its parts.
func (s *State) balances(b *bundle) []int64 {
	first := b.parts[0]
	balances := make([]int64, len(b.parts))

	for _, payment := range s.payments(first.Event, first.Booking) {
		for entry := range s.office.Journal(first.Event, payment) {
			switch entry.Kind {
			case JournalShare, JournalTransferIn:
				balances[entry.Night] += entry.Amount
			case JournalTransferOut, JournalKept:
				balances[entry.Night] -= entry.Amount
			case JournalRefund:
				if entry.Reason != RefundOfKept { // kept money has left the balance already
					balances[entry.Night] -= entry.Amount
				}
			}
		}
	}

	// Early releases made refunds without a journal entry, so the first night's balance must be derived from the booking's
	// refundable total.
	balances[0] = s.Refundable(first.Event, first.Booking)
	for night := 1; night < len(balances); night++ {
		balances[night] += b.parts[night].Amount
		balances[0] -= balances[night]
	}
	return balances
}

// payments returns the booking's own record, then its extra payments.
func (s *State) payments(event, booking uint32) []uint32 {
	return slices.Insert(s.ExtraPayments(event, booking), 0, booking)
}

// RefundableFor returns how much money of one night of a booking is neither refunded nor kept. It leaves out Split.Fees, which are
// refunded only with the whole booking. Read-only.
func (s *State) RefundableFor(event, booking uint32) int64 {
	record := s.at(event).Booking(booking)
	b := s.splitOf(record)
	switch {
	case record.Bundle == 0:
		return s.Refundable(event, booking)
	case b == nil: // a bundle that is not split has no refunds until it is cancelled as a whole
		return record.Amount
	case b.parts[0].Event == event:
		return max(s.balances(b)[0]-b.split.Fees, 0)
	default:
		return max(s.balances(b)[s.NightOf(event, booking).Index], 0)
	}
}

// keepByNight records CancelSeats.KeepByNight, and returns the sum. No night gives more than its balance, because the booking may
// have changed since the command was made.
func (s *State) keepByNight(now int64, c *CancelSeats) (kept int64) {
	b := s.bundles.Get(s.at(c.Event).Booking(c.Booking).Bundle)
	if b == nil || len(c.KeepByNight) == 0 {
		return 0
	}
	for night, balance := range s.balances(b) {
		if night == len(c.KeepByNight) {
			break
		}
		stillToKeep := c.Keep - kept
		amount := max(min(c.KeepByNight[night], balance, stillToKeep), 0)
		s.keep(now, Night{Event: c.Event, Booking: c.Booking, Index: uint8(night)}, amount)
		kept += amount
	}
	return kept
}

// divide returns each night's share of a refund for money.EveryNight. It must be called before the refund's money moves.
func (s *State) divide(e *inventory.Event, refund *JournalEntry) []money.Share {
	// The payment has no nights if its booking is not split, or if it is for a change that was not made.
	booking := cmp.Or(s.PaidFor(e.No(), refund.Payment), refund.Payment)
	b := s.splitOf(e.Booking(booking))
	payment := money.Payment{Refundable: refund.Amount}
	var balances []int64
	if b != nil && slices.Contains(s.payments(e.No(), booking), refund.Payment) {
		// Kept money has left the nights' balances, so a night can refund as much of it as this payment has kept for that night.
		refundsKept := refund.Reason == RefundOfKept
		payment.ByNight = moneyByNight(s.office.Journal(e.No(), refund.Payment), len(b.parts), refundsKept)
		balances = payment.ByNight
		if !refundsKept {
			balances = s.balances(b)
		}
	}
	return money.Divide(money.Request{Amount: refund.Amount, Night: money.EveryNight}, []money.Payment{payment}, balances)
}

// PaymentByJournal returns the fields of a money.Payment that follow from the payment's journal. night is that of the request, and
// nights is the number of balances.
func PaymentByJournal(journal iter.Seq[*JournalEntry], night, nights int) money.Payment {
	p := money.Payment{ForNight: paysFor(journal, night)}
	if nights > 0 {
		const ofKept = false
		p.ByNight = moneyByNight(journal, nights, ofKept)
	}
	return p
}

func paysFor(journal iter.Seq[*JournalEntry], night int) bool {
	hasShares := false
	for entry := range journal {
		if entry.Kind != JournalShare {
			continue
		}
		if int(entry.Night) == night {
			return true
		}
		hasShares = true
	}

	// A payment without shares was made before the booking was split, and belongs to the first night.
	return !hasShares && night == 0
}

// moneyByNight returns each night's share of one payment, less what was refunded or kept. With ofKept, it returns the kept money
// that has not been refunded since.
func moneyByNight(journal iter.Seq[*JournalEntry], nights int, ofKept bool) []int64 {
	inflow := JournalShare
	if ofKept {
		inflow = JournalKept
	}

	amounts := make([]int64, nights)
	for entry := range journal {
		isOutflow := entry.Kind == JournalRefund || entry.Kind == JournalKept
		concernsSameMoney := ofKept == (entry.Reason == RefundOfKept)
		switch {
		case entry.Kind == inflow:
			amounts[entry.Night] += entry.Amount
		case isOutflow && concernsSameMoney:
			amounts[entry.Night] -= entry.Amount
		}
	}
	return amounts
}

// Refunded returns how much of a record's payment has been refunded. For a bundle that is not split, the result is capped at the
// record's own amount. Read-only.
func (s *State) Refunded(record *inventory.Booking) int64 {
	if b := s.splitOf(record); b != nil {
		return b.split.Refunded
	}
	return record.Refunded
}

func (s *State) setRefunded(t *transition, state inventory.MoneyState) {
	if t.checkout.booking != 0 {
		record := s.at(t.checkout.event).Booking(t.checkout.booking)
		if s.splitOf(record) != nil {
			s.changeBundle(record.Bundle, func(b *bundle) { b.split.Refunded = t.checkout.returned })
		}
	}
	s.setMoney(t, inventory.ChangeRefunded, func(record *inventory.Booking) {
		record.Money = state
		record.Refunded = min(t.checkout.returned, record.Amount)
	})
}

// CheckNights verifies that the journal of a booking names only its nights, and that no night has given out more money than it got.
func (s *State) CheckNights(event, booking uint32) error {
	split := s.splitOf(s.at(event).Booking(booking))
	nights := len(s.BundleOf(event, booking).Parts)

	// Only a split booking names nights, except that any bundle records kept money by night.
	for _, payment := range append([]uint32{booking}, s.office.PaymentsOf(event, booking)...) {
		for entry := range s.office.Journal(event, payment) {
			mayNameNight := split != nil || entry.Kind == JournalKept
			isValidNight := mayNameNight && int(entry.Night) < nights
			if entry.Night > 0 && !isValidNight {
				return fmt.Errorf("booking %d has no night %d", booking, entry.Night)
			}
		}
	}

	if split != nil && split.state == BundleBooked {
		if balances := s.balances(split); slices.Min(balances) < 0 {
			return fmt.Errorf("the nights of booking %d have the balances %v", booking, balances)
		}
	}
	return nil
}
