package letter

import (
	"slices"

	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/tax"
)

// receipt lists what the total is for, and what was paid and comes back. Each list adds up to the total.
func (w *writer) receipt(o *mail.Order) {
	w.Summary = []summaryRow{{Label: w.texts.Booking, Value: reference(o)}}
	paid := w.row(w.texts.Paid, o.Amount, o.Tax, plus)
	comesBack := slices.Concat(
		w.row(w.texts.Refund, o.Refunded, o.RefundedTax, minus),
		w.row(w.texts.Owed, o.Owed, o.OwedTax, minus),
		w.row(w.texts.ChargedBack, o.ChargedBack, nil, minus),
	)
	items := w.items(o)
	if len(comesBack) == 0 {
		w.addList(items, paid)
	} else {
		if len(items) > 0 {
			w.addList(items, w.row(w.texts.Total, o.Net, nil, plus))
		}
		w.addList(slices.Concat(paid, comesBack), w.row(w.texts.Total, o.Net, o.NetTax, plus))
	}
	if slices.ContainsFunc(w.Summary, func(row summaryRow) bool { return len(row.Breakdown) > 0 }) {
		w.Notes = append(w.Notes, w.texts.NoInvoice)
	}
}

// items returns the rows that say what the total is for, or none if all of it is for tickets.
func (w *writer) items(o *mail.Order) []summaryRow {
	b := &o.Balance
	other := w.texts.Other
	if b.Other != nil && o.ChargedBack != nil && b.Other.Amount == -o.ChargedBack.Amount {
		other = w.texts.ChargedBack
	}
	besidesTickets := slices.Concat(
		w.row(w.texts.ForResale, b.ForResale, nil, plus),
		w.row(w.texts.Fees, b.Fees, nil, plus),
		w.row(w.texts.Kept, o.Kept, nil, plus),
		w.row(other, b.Other, nil, plus),
	)
	if len(besidesTickets) == 0 {
		return nil
	}
	return slices.Concat(w.row(w.texts.ForTickets, b.Tickets, nil, plus), besidesTickets)
}

func (w *writer) addList(rows, sum []summaryRow) {
	list := slices.Concat(rows, sum)
	if len(list) == 0 {
		return
	}
	list[0].BeginsList = true
	list[len(list)-1].IsSum = len(rows) > 0 && len(sum) > 0
	w.Summary = append(w.Summary, list...)
}

const (
	plus  = 1
	minus = -1
)

// row returns an amount's row, or none if total is nil. b splits it into net and taxes, and may be nil. Every price in a message
// contains all taxes, so included and added taxes are shown alike.
func (w *writer) row(label string, total *payment.Money, b *tax.Breakdown, sign int64) []summaryRow {
	if total == nil {
		return nil
	}
	money := func(amount int64) string { return w.money(&payment.Money{Amount: amount, Currency: total.Currency}) }
	row := summaryRow{Label: label, Value: money(sign * total.Amount)}
	if b == nil || len(b.Rates) == 0 || total.Amount == 0 {
		return []summaryRow{row}
	}
	row.Breakdown = []fact{{w.texts.Net, money(sign * b.Net)}}
	for _, r := range b.Rates {
		name := w.isolate(Line(r.Name)) + " " + w.isolate(w.percent(r.Percent))
		if r.Base != b.Net {
			name += " " + w.fill(w.texts.TaxBase, money(sign*r.Base))
		}
		row.Breakdown = append(row.Breakdown, fact{name, money(sign * r.Amount)})
	}
	return []summaryRow{row}
}

// showsAllPrices reports whether the prices on the tickets shown would add up to the receipt. They do not if some nights or
// tickets are left out.
func showsAllPrices(o *mail.Order, room int) bool {
	if o.Balance == (mail.Balance{}) { // the tickets are free, or an application built the message
		return true
	}
	cards := slices.Clone(o.Passes)
	for _, ev := range o.Events {
		for _, t := range ev.Tickets {
			if !t.OnPass {
				cards = append(cards, t)
			}
		}
	}
	var missing int64
	if o.Balance.Tickets != nil {
		missing = o.Balance.Tickets.Amount
	}
	for _, t := range cards[:min(len(cards), room)] {
		if t.Price != nil {
			missing -= t.Price.Amount
		}
	}
	return missing == 0
}

// refunds adds a notice on each refund. someNights says that o has only the nights that the message is about.
func (w *writer) refunds(o *mail.Order, someNights bool) {
	note := func(text string, amount *payment.Money) {
		if amount != nil {
			w.Notices = append(w.Notices, w.fill(text, w.money(amount)))
		}
	}

	if w.msg.Kind == mail.RefundChanged && o.Amount == nil { // the payment was released before it was captured
		w.Notices = append(w.Notices, w.texts.NotCharged)
	}

	// A confirmation or a postponement does not report refunds that are made or in progress.
	if w.msg.Kind != mail.Tickets && w.msg.Kind != mail.EventPostponed {
		if someNights {
			w.refundsOfNights(o)
		} else if o.Refunds == (mail.Refunds{}) { // an application built the message, and gave only the total of the refunds
			note(w.texts.RefundNote, o.Refunded)
		} else {
			note(w.texts.RefundNote, o.Refunds.Made)
		}
		note(w.texts.RequestedNote, o.Refunds.Requested)
		note(w.texts.ChargedBackNote, o.ChargedBack)
		note(w.texts.OnHoldNote, o.Refunds.OnHold)
	}

	// Every message reports money that the buyer has to ask for.
	note(w.texts.RefusedNote, o.Refunds.Refused)
	note(w.texts.OwedNote, o.Owed)
	if outlook := w.refundOutlook(o); outlook != "" {
		w.Notices = append(w.Notices, outlook)
	}
}

// refundsOfNights names each night's own refund, which is what the buyer finds on their bank statement.
func (w *writer) refundsOfNights(o *mail.Order) {
	for i := range o.Events {
		if ev := &o.Events[i]; ev.Refunded != nil {
			w.Notices = append(w.Notices, w.fill(w.texts.NightRefundNote, w.when(ev), w.money(ev.Refunded)))
		}
	}
}

// refundOutlook says what to expect of money that is not refunded after a cancellation, or returns "". An event's cancellation
// may be mailed before its refunds are recorded, and the event need not refund automatically.
func (w *writer) refundOutlook(o *mail.Order) string {
	wasPaid := o.Amount != nil
	nothingComesBack := o.Refunded == nil && o.Owed == nil && o.ChargedBack == nil
	if w.msg.Kind == mail.OrderCancelled && wasPaid && nothingComesBack {
		return w.texts.AskForRefund
	}

	// Refundable says that money is still due, and Refunds that it is returned automatically.
	unrefunded := slices.DeleteFunc(cancelledEvents(o), func(ev mail.Event) bool { return !ev.Refundable })
	isAboutRefunds := w.msg.Kind == mail.EventCancelled || w.msg.Kind == mail.RefundChanged
	if !isAboutRefunds || len(unrefunded) == 0 {
		return ""
	}
	// A chargeback may replace the refund, and a provider that has refused one refund is likely to refuse the next.
	refundInDoubt := o.ChargedBack != nil || o.Refunds.Refused != nil
	notAutomatic := slices.ContainsFunc(unrefunded, func(ev mail.Event) bool { return !ev.Refunds })
	if refundInDoubt || notAutomatic {
		return w.texts.AskForRefund
	}
	return w.texts.RefundsFollow
}
