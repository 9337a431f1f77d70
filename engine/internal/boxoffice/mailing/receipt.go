package mailing

import (
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/tax"
)

// SetReceipt sets what was paid for an order and what comes back, each with its tax. A tax adjustment moves no money, so it
// corrects the tax of what was paid.
func SetReceipt(o *mail.Order, l *ledger.Ledger) {
	var paid, refunded, owed []*tax.Breakdown
	for _, e := range l.Entries {
		switch {
		case e.State == ledger.Cancelled:
		case e.Type == ledger.Payment, e.Type == ledger.TaxAdjustment:
			paid = append(paid, e.Tax)
		case e.State == ledger.Owed:
			owed = append(owed, e.Tax)
		case e.Type == ledger.Refund:
			refunded = append(refunded, e.Tax)
		}
	}
	total := func(amount int64, parts []*tax.Breakdown) (*payment.Money, *tax.Breakdown) {
		if amount <= 0 {
			return nil, nil
		}
		return &payment.Money{Amount: amount, Currency: l.Currency}, tax.Sum(amount, parts...)
	}
	o.Amount, o.Tax = total(l.Paid, paid)
	o.Refunded, o.RefundedTax = total(l.Refunded-l.Owed, refunded)
	o.Owed, o.OwedTax = total(l.Owed, owed)
}
