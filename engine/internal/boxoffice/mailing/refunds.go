package mailing

import (
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/payment"
)

// SetRefunds copies the state of an order's money from a ledger. disputed says whether a chargeback is open.
func SetRefunds(o *mail.Order, l *ledger.Ledger, disputed bool) {
	unlessZero := func(amount int64) *payment.Money {
		if amount == 0 {
			return nil
		}
		return &payment.Money{Amount: amount, Currency: l.Currency}
	}
	o.Refunds = mail.Refunds{Made: unlessZero(l.Refunds.Succeeded), Refused: unlessZero(l.Refunds.Refused)}
	if disputed {
		o.Refunds.OnHold = unlessZero(l.Refunds.Pending)
	} else {
		o.Refunds.Requested = unlessZero(l.Refunds.Pending)
	}
	o.ChargedBack, o.Kept = unlessZero(l.ChargedBack), unlessZero(l.Kept)
	if b := l.Balance; b != nil {
		o.Balance = mail.Balance{Tickets: unlessZero(b.Tickets), Fees: unlessZero(b.Fees), ForResale: unlessZero(b.ForResale), Other: unlessZero(b.Other)}
	}
	if l.Net != l.Paid {
		o.Net = &payment.Money{Amount: l.Net, Currency: l.Currency}
		o.NetTax = l.Tax
	}
	for i := range o.Events {
		ev := &o.Events[i]
		share := l.OfEvent(ev.EventID)
		left := share.Refundable()
		if len(o.Events) > 1 { // a package's fees per booking outlast the refund of the night that has them
			left -= l.TermsOf(ev.EventID).BookingFees
		}
		ev.Refunded = unlessZero(share.Refunds.Succeeded)
		ev.Refundable = left > 0
	}
}
