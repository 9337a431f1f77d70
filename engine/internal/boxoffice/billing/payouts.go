package billing

import (
	"bytes"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/inventory"
)

// This file tells who must refund a payment, and whether a refund by hand is still owed. It avoids loading the whole booking where it
// can, because its callers scan all bookings of an event.
//
// A refund is made "by hand" if no payment provider has the money, and a "payout" records that it was paid. Both are in the payment's
// journal. Each payment has a booking record, number n in the event of the view v, which stores its method and id as "METHOD:ID".
// MoneyElsewhere marks a booking that was imported from another system.

// Refunder says who makes the refunds of a payment.
type Refunder uint8

// The refunders, ordered by how much work they leave to staff.
const (
	ByProvider Refunder = iota
	ByShop              // a shop's backend, which follows the feed and need not record its payouts
	ByStaff             // at the counter, or in the system that a booking was imported from
)

// RefunderOf returns who refunds a booking record.
func RefunderOf(v txn.View, n uint32) Refunder {
	switch method, _, _ := bytes.Cut(v.Inventory().BookingPayment(n), []byte(":")); {
	case v.Inventory().Booking(n).Money == inventory.MoneyElsewhere:
		return ByStaff
	case !v.Catalog.CollectedByShop(string(method)):
		return ByProvider
	case account.IsTender(string(method)):
		return ByStaff
	}
	return ByShop
}

// Owes reports whether a payment that is refunded by hand has a refund still to be paid out. A booking that cannot be read counts as
// owing.
func Owes(v txn.View, n uint32) bool {
	// In the common case, the payment's journal lists all its refunds and payouts, and their sums decide.
	journal := v.Office.Journal(v.No, n)
	record := v.Inventory().Booking(n)
	refunds := shard.JournalSum(journal, shard.JournalRefund)
	undisputed := v.Seats().Disputes().Totals(dispute.Payment{Event: v.No, Booking: n}) == dispute.Totals{}
	isRefundedOutside := record.Money.IsOutside() && refunds == record.Amount
	hasAllRefunds := refunds == v.Seats().Refunded(record) || isRefundedOutside
	if undisputed && refunds > 0 && hasAllRefunds { // no ledger is needed
		return refunds > shard.JournalSum(journal, shard.JournalPayout)
	}

	// Otherwise build the booking's statement. Record n may be a surcharge, which belongs to another record's booking.
	booking := n
	if paidFor := v.Seats().PaidFor(v.No, n); paidFor != 0 {
		booking = paidFor
	}
	b, err := LoadMoney(v, booking)
	if err != nil {
		return true
	}
	return slices.ContainsFunc(b.Statement().Debts, func(debt account.Debt) bool { return debt.Payout.Payment == n })
}
