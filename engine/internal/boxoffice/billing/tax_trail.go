package billing

import (
	"fmt"

	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// trail follows a booking's tax from its sale through its journal. The tax of the sale follows from the settings of its hold. A
// change of some tickets records theirs in a shard.JournalTax. Any other refund takes its share of what is left.
type trail struct {
	charges Charges
	open    pool // neither refunded nor kept
	ending  pool // the part of open that the current change refunds or keeps
	kept    pool
	waived  bool // some kept money has been refunded

	payments    map[uint32]pool   // of those that have tax
	journaled   map[uint32][]pool // by payment: one for each refund and each kept amount
	adjustments []adjustment
}

// adjustment is an exchange that has changed only the tax.
type adjustment struct {
	at     int64 // unix ms
	change pool
}

// trailOfSale returns the trail of a booking as it was sold.
func trailOfSale(v txn.View, booking uint32) (t trail, err error) {
	terms := TermsOfSale(v, booking)
	if t.charges, err = ChargesOf(v, booking, terms); err != nil || !t.charges.Taxed() {
		return t, err
	}
	sale, err := Compute(v.Event, seatsOfSale(v, booking, terms), terms)
	if err != nil {
		return t, err
	}
	tickets := make(boxoffice.TicketList, len(sale.Paid))
	for i, amount := range sale.Paid {
		tickets[i].Type, tickets[i].Amount = sale.Places[i].TicketType, amount
	}
	t.pay(booking, t.charges.poolOf(tickets, true))
	return t, nil
}

// seatsOfSale returns the seats and places that a booking was sold with.
func seatsOfSale(v txn.View, booking uint32, terms *boxoffice.PriceTerms) []uint32 {
	if terms.Seats != nil {
		return terms.Seats
	}
	var sold boxoffice.TicketList
	for _, t := range v.Office.Tickets(v.No, booking).List {
		sold = append(sold, boxoffice.SoldTicket(t.Key))
	}
	if sold == nil {
		return v.Inventory().BookingSeats(booking)
	}
	return sold.Seats()
}

// trailOf returns the trail of a booking until now. The journal of a multi-event booking is about all its events, and is left out.
func trailOf(v txn.View, booking uint32) (trail, error) {
	t, err := trailOfSale(v, booking)
	if err != nil || v.Inventory().Booking(booking).Bundle != 0 {
		return t, err
	}
	for _, r := range v.Office.JournalOfAll(v.No, Payments(v, booking)) {
		switch _, taxed := t.payments[r.Payment]; {
		case r.Resold != 0:
			t.ending = t.charges.poolOf(v.Office.Tickets(v.No, booking).List[r.Resold-1:r.Resold], false)
		case r.Kind == shard.JournalTax:
			change, err := readNote(r.Tax)
			if err != nil {
				return t, fmt.Errorf("%w: the tax of booking %s: %w", disk.ErrDamaged, v.BookingID(booking), err)
			}
			t.change(r, change)
		case !taxed:
		case r.Kind == shard.JournalKept:
			t.journaled[r.Payment] = append(t.journaled[r.Payment], t.keep(r.Amount))
		case r.Kind == shard.JournalRefund && r.Reason == shard.RefundOfKept:
			t.journaled[r.Payment] = append(t.journaled[r.Payment], t.waive(r.Amount))
		case r.Kind == shard.JournalRefund:
			t.journaled[r.Payment] = append(t.journaled[r.Payment], t.end(r.Amount, (*pool).take))
		}
	}
	return t, nil
}

// change applies the note of a shard.JournalTax.
func (t *trail) change(r *boxoffice.JournalRecord, change pool) {
	switch more := change.gross(); {
	case more > 0:
		t.pay(r.Payment, change)
	case more < 0:
		t.ending = change.times(-1)
	default:
		t.adjustments = append(t.adjustments, adjustment{r.At, change})
		t.open.add(change, 1)
	}
}

func (t *trail) pay(payment uint32, p pool) {
	if t.payments == nil {
		t.payments, t.journaled = make(map[uint32]pool), make(map[uint32][]pool)
	}
	t.payments[payment] = p
	t.open.add(p, 1)
}

func (t *trail) keep(amount int64) pool {
	taken := t.end(amount, (*pool).takeFeesFirst)
	t.kept.add(taken, 1)
	return taken
}

// waive removes an amount from the kept money. What stays counts as fees first, as if only that had been kept.
func (t *trail) waive(amount int64) (taken pool) {
	stays := t.kept.takeFeesFirst(max(t.kept.gross()-amount, 0))
	taken, t.kept, t.waived = t.kept, stays, true
	return taken
}

// end removes up to amount from the open money, beginning with that of the current change.
func (t *trail) end(amount int64, take func(*pool, int64) pool) (taken pool) {
	if amount < t.open.gross() {
		taken = take(&t.ending, amount)
		t.open.add(taken, -1)
	} else {
		t.ending = nil
	}
	if rest := amount - taken.gross(); rest > 0 {
		taken.add(take(&t.open, rest), 1)
	}
	return taken
}

// TaxNote returns ChangeTickets.Tax for the cancellation or resale of some tickets of a booking.
func TaxNote(v txn.View, booking uint32, tickets boxoffice.TicketList) (string, error) {
	c, err := ChargesOf(v, booking, TermsOfSale(v, booking))
	if !c.Taxed() {
		return "", err
	}
	return c.poolOf(tickets, false).times(-1).note(), nil
}

// TaxOfSale returns the tax in one event's share of a sale; nil if it had no taxes.
func TaxOfSale(v txn.View, booking uint32) (*tax.Breakdown, error) {
	t, err := trailOfSale(v, booking)
	if t.payments == nil {
		return nil, err
	}
	return t.open.breakdown(t.open.gross()), nil
}

// TaxOfChange returns the tax in what a change with this note would charge or, once it has kept an amount, refund. It is nil if
// there is none.
func TaxOfChange(v txn.View, booking uint32, note string, keep, refund int64) (*tax.Breakdown, error) {
	change, err := readNote(note)
	if due := change.gross(); due > 0 || err != nil {
		return change.breakdown(due), err
	}
	t, err := trailOf(v, booking)
	if t.payments == nil || refund == 0 || err != nil {
		return nil, err
	}
	payments, left := undisputedMoney(v, booking, keep+refund)
	t.ending = change.times(-1)
	// The log keeps money from the first payment on, and refunds from the last. Some payments of an imported booking have no tax.
	draw := func(i int, amount *int64) (part int64, taxed bool) {
		part = min(*amount, left[i])
		*amount, left[i] = *amount-part, left[i]-part
		_, taxed = t.payments[payments[i]]
		return part, taxed && part > 0
	}
	for i := range payments {
		if part, taxed := draw(i, &keep); taxed {
			t.keep(part)
		}
	}
	var refunded pool
	for i, rest := len(payments)-1, refund; i >= 0; i-- {
		if part, taxed := draw(i, &rest); taxed {
			refunded.add(t.end(part, (*pool).take), 1)
		}
	}
	return refunded.breakdown(refund), nil
}

// undisputedMoney returns the payments of a booking, and how much of each can be kept or refunded. A single one has all that is wanted.
func undisputedMoney(v txn.View, booking uint32, wanted int64) (payments []uint32, left []int64) {
	payments = append([]uint32{booking}, v.Seats().ExtraPayments(v.No, booking)...)
	if len(payments) == 1 {
		return payments, []int64{wanted}
	}
	for _, n := range payments {
		var r Remaining
		r.add(v, n, ledger.Sale)
		left = append(left, r.ByProvider+r.ByHand)
	}
	return payments, left
}
