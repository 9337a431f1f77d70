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

type Refunder uint8

// The refunders, ordered by how much work they leave to staff.
const (
	ByProvider Refunder = iota
	ByShop              // a shop's backend, which follows the feed and need not record its payouts
	ByStaff             // after a failed refund, at the counter, or in the system that a booking was imported from
)

func RefunderOf(v txn.View, n uint32) Refunder {
	switch method, _, _ := bytes.Cut(v.Inventory().BookingPayment(n), []byte(":")); {
	case v.Inventory().Booking(n).Money == inventory.MoneyElsewhere, v.Seats().HasFailedRefunds(v.No, n):
		return ByStaff
	case !v.Catalog.CollectedByShop(string(method)):
		return ByProvider
	case account.IsTender(string(method)):
		return ByStaff
	}
	return ByShop
}

// Owes reports whether a payment has a refund still to be paid out by hand. A booking that cannot be read counts as owing.
func Owes(v txn.View, n uint32) bool {
	// Callers scan all bookings of an event, so avoid loading the booking if the journal lists all its refunds.
	journal := v.Office.Journal(v.No, n)
	record := v.Inventory().Booking(n)
	refunds := shard.JournalSum(journal, shard.JournalRefund)
	undisputed := v.Seats().Disputes().Totals(dispute.Payment{Event: v.No, Booking: n}) == dispute.Totals{}
	isRefundedOutside := record.Money.IsOutside() && refunds == record.Amount
	hasAllRefunds := refunds == v.Seats().Refunded(record) || isRefundedOutside
	isSimple := undisputed && !v.Seats().HasFailedRefunds(v.No, n)
	if isSimple && refunds > 0 && hasAllRefunds {
		return refunds > shard.JournalSum(journal, shard.JournalPayout)
	}

	// Record n may be a surcharge of another record's booking.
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
