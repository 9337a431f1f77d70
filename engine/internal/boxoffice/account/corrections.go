package account

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/dispute"
)

var tenders = map[shard.RefundReason]string{shard.TenderCash: "cash", shard.TenderCard: "card"}

func IsTender(method string) bool { return method == "cash" || method == "card" }

// Tender returns the journal's code for "cash" or "card", and 0 for the empty name.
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

// PlanPayout returns the records that settle the refunds owed on payments made with method, or on all if method is empty. A
// non-nil amount must match what is owed, or the error is ErrBookingChanged.
func (b *Booking) PlanPayout(method string, amount *payment.Money, by string, with shard.RefundReason) ([]shard.JournalEntry, error) {
	var payouts []shard.JournalEntry
	var owed payment.Money
	for _, debt := range b.keepBooks().Debts {
		if method != "" && method != debt.Method {
			continue
		}
		debt.Payout.By = by
		debt.Payout.Reason = with
		payouts = append(payouts, debt.Payout)
		owed = payment.Money{Amount: owed.Amount + debt.Payout.Amount, Currency: b.Currency()}
	}
	if amount != nil && !amount.Matches(owed) {
		return nil, fmt.Errorf("%w: %v is owed, not %v", boxoffice.ErrBookingChanged, owed, *amount)
	}
	return payouts, nil
}

// maxCorrections limits the corrections of one payment's method, since each stays in memory.
const maxCorrections = 20

type Correction struct {
	Method, By string
	At         int64
}

func (b *Booking) Corrections(p *Payment) (all []Correction) {
	for _, record := range b.journalOf(p) {
		if record.Kind == shard.JournalTender {
			all = append(all, Correction{Method: tenders[record.Reason], By: record.By, At: record.At})
		}
	}
	return all
}

// PlanTender returns the record that changes a payment's method, or none if the payment has that method.
func (b *Booking) PlanTender(correction *ledger.TenderCorrection, by string) ([]shard.JournalEntry, error) {
	tender, err := Tender(correction.Method)
	if err != nil || tender == 0 {
		return nil, input.Invalid("method", "%q is not cash or card", correction.Method)
	}
	for i := range b.Payments {
		p := &b.Payments[i]

		// Without a PaymentID, the correction is for the sale.
		if correction.PaymentID != "" && correction.PaymentID != p.Entry.PaymentID {
			continue
		}

		wasTakenAtCounter := p.ByShop && IsTender(p.EnteredAs)
		switch {
		case !wasTakenAtCounter || p.Entry.Amount == 0:
			return nil, input.Invalid("method", "can be corrected only for money that was taken at the counter")
		case p.Entry.Method == correction.Method:
			return nil, nil
		case len(b.Corrections(p)) >= maxCorrections:
			return nil, input.Invalid("method", "was corrected %d times, which is the limit", maxCorrections)
		default:
			return []shard.JournalEntry{{Payment: p.Number, Kind: shard.JournalTender, Reason: tender, Amount: p.Entry.Amount, By: by}}, nil
		}
	}
	return nil, input.Invalid("payment_id", "%q is not a payment of this booking", correction.PaymentID)
}

// PlanKeptRefund returns the records that refund kept money, all of it if amount is nil. The caller must set each record's From
// to what is now kept of its payment, so that the state machine can reject a stale plan.
func (b *Booking) PlanKeptRefund(amount *payment.Money) ([]shard.JournalEntry, error) {
	current := b.keepBooks()
	if slices.ContainsFunc(current.Disputes, func(d dispute.Record) bool { return d.Status == dispute.Open }) {
		return nil, input.Invalid("amount", "cannot be refunded while a chargeback is open")
	}

	kept := payment.Money{Amount: figuresOfRows(current.rows).Kept, Currency: b.Currency()}
	left := kept.Amount
	if amount != nil {
		isInRange := amount.Amount > 0 && amount.Amount <= kept.Amount
		if !isInRange || amount.Currency != kept.Currency {
			return nil, input.Invalid("amount", "%v must be more than 0, and at most the %v that is kept", *amount, kept)
		}
		left = amount.Amount
	}

	// Take the refund from the newest payment first.
	var refunds []shard.JournalEntry
	for i := range slices.Backward(b.Payments) {
		p := &b.Payments[i]
		sums, rows := b.figuresOfPayment(p)
		share := min(left, sums.Kept)
		if share == 0 {
			continue
		}

		// A chargeback replaces refunds up to its own amount, so the buyer would not receive this one.
		if sums.ChargedBack > replacedRefunds(rows) {
			return nil, input.Invalid("amount", "cannot be refunded, because a lost chargeback would replace the refund")
		}

		// A provider cannot refund every amount, but staff can pay any amount out by hand.
		if err := checkRefundable("amount", share, payment.Money{Amount: sums.Kept, Currency: kept.Currency}); err != nil && !p.byHand() {
			return nil, err
		}
		refunds = slices.Insert(refunds, 0, shard.JournalEntry{Payment: p.Number, Kind: shard.JournalRefund, Reason: shard.RefundOfKept, Amount: share})
		left -= share
	}
	return refunds, nil
}

func replacedRefunds(rows []row) (sum int64) {
	for i := range rows {
		if rows[i].Type == ledger.Refund && rows[i].State == ledger.Cancelled {
			sum += rows[i].Amount
		}
	}
	return sum
}
