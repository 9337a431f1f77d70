package billing

import (
	"bytes"
	"fmt"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/inventory"
)

// This file handles the refunds that a shop or its staff pay out by hand, because no provider has the money.

// tenders names the ways of paying at the counter. The journal stores them in an entry's Reason field.
var tenders = map[shard.RefundReason]string{shard.TenderCash: "cash", shard.TenderCard: "card"}

func isTender(method string) bool { return method == "cash" || method == "card" }

// Tender returns how the journal records a way of paying out; 0 for the empty name.
func Tender(name string) (shard.RefundReason, error) {
	for reason, known := range tenders {
		if known == name {
			return reason, nil
		}
	}
	if name != "" {
		return 0, input.Invalid("with", "%q is not cash or card", name)
	}
	return 0, nil
}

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
	case isTender(string(method)):
		return ByStaff
	}
	return ByShop
}

// Owes reports whether a payment that is refunded by hand has a refund still to be paid out. In the common cases it builds no
// ledger.
func Owes(v txn.View, n uint32) bool {
	entries, b := v.Office.Journal(v.No, n), v.Inventory().Booking(n)
	undisputed := v.Seats().Disputes().Totals(dispute.Payment{Event: v.No, Booking: n}) == dispute.Totals{}
	if refunds := shard.JournalSum(entries, shard.JournalRefund); undisputed && refunds > 0 && (refunds == v.Seats().Refunded(b) || b.Money == inventory.MoneyElsewhere && refunds == b.Amount) {
		return refunds > shard.JournalSum(entries, shard.JournalPayout) // the journal has every refund, and no chargeback replaces one
	}
	return ledgerOf(v, new(paymentOf(v, n, ledger.Sale))).Owed > 0
}

// PlanPayout fills in the command that settles what is owed for payments by a method; empty: by any. amount may be nil.
func PlanPayout(v txn.View, cmd *boxoffice.PayOut, method string, amount *payment.Money, by string, with shard.RefundReason) error {
	if !v.Seats().BookingIsShown(v.No, cmd.Booking) {
		return inventory.ErrUnknownBooking
	}
	a := AccountOf(v, cmd.Booking)
	var owed payment.Money
	for _, d := range a.Debts {
		if d.Payout.By, d.Payout.Reason = by, with; method == "" || method == d.Method {
			cmd.Payouts, owed = append(cmd.Payouts, d.Payout), *Money(owed.Amount+d.Payout.Amount, a.Currency)
		}
	}
	if amount != nil && !amount.Matches(owed) {
		return fmt.Errorf("%w: %v is owed, not %v", boxoffice.ErrBookingChanged, owed, *amount)
	}
	return nil
}
