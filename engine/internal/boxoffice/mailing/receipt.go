package mailing

import (
	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/tax"
)

func SetReceipt(o *mail.Order, l *ledger.Ledger) {
	show := func(sum account.Sum) (*payment.Money, *tax.Breakdown) {
		if sum.Amount <= 0 {
			return nil, nil
		}
		return &payment.Money{Amount: sum.Amount, Currency: l.Currency}, sum.Tax
	}
	receipt := account.ReceiptOf(l)
	o.Amount, o.Tax = show(receipt.Paid)
	o.Refunded, o.RefundedTax = show(receipt.Refunded)
	o.Owed, o.OwedTax = show(receipt.Owed)
}
