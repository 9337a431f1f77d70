package billing

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// trail follows a booking's tax from its sale through its journal. The tax of the sale follows from the settings of its hold. A
// change of some tickets records theirs in a shard.JournalTax. Any other refund takes its share of what is left.
type trail struct {
	charges Charges
	open    pool // neither refunded nor kept
	ending  pool // the part of open that the current change refunds or keeps
	last    pool // the part of open that is refunded only with the whole booking: see shard.Split.Fees
	kept    pool
	waived  bool // some kept money has been refunded

	payments    map[uint32]pool       // of those that have tax
	journaled   map[journalKey][]pool // one for each refund, kept amount and transfer
	adjustments []adjustment
}

type journalKey struct {
	payment uint32
	kind    shard.JournalKind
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
	at, split := v.Seats().NightOf(v.No, booking), v.Bundle(booking).Split
	if split.Sold > 0 && at.Index >= split.Sold { // an exchange has added the night
		t.pay(at.Booking, nil)
		return t, nil
	}
	sale, err := Compute(v.Event, seatsOfSale(v, booking, terms), terms)
	if err != nil {
		return t, err
	}
	tickets := make(boxoffice.TicketList, len(sale.Paid))
	for i, amount := range sale.Paid {
		tickets[i].Type, tickets[i].Amount = sale.Places[i].TicketType, amount
	}
	if t.pay(at.Booking, t.charges.poolOf(tickets, true)); split.Fees > 0 && at.Index == 0 {
		t.last = t.open.times(1)
		t.last.add(t.charges.poolOf(tickets, false), -1)
	}
	return t, nil
}

// seatsOfSale returns the seats and places that a booking was sold with.
func seatsOfSale(v txn.View, booking uint32, terms *boxoffice.PriceTerms) []uint32 {
	if terms.Seats != nil {
		return terms.Seats
	}
	var sold boxoffice.TicketList
	for _, t := range v.Office.Tickets(v.No, booking).List {
		if !t.Arrived() {
			sold = append(sold, boxoffice.SoldTicket(t.Key))
		}
	}
	if sold == nil {
		return v.Inventory().BookingSeats(booking)
	}
	return sold.Seats()
}

// trailOf returns the trail of one night of a booking until now. The journal of a bundle that is not split is about all its events,
// and is left out.
func trailOf(v txn.View, booking uint32) (trail, error) {
	t, err := trailOfSale(v, booking)
	bundle := v.Bundle(booking)
	if err != nil || bundle.Number != 0 && !bundle.IsSplit() {
		return t, err
	}
	at := v.Seats().NightOf(v.No, booking)
	spent := v.Seats().ExtraPayments(at.Event, at.Booking)
	for _, r := range v.Office.JournalOfAll(at.Event, Payments(v.First(booking))) {
		if r.Night != at.Index && !hasOneTrail(v, booking) {
			continue
		}
		change, err := readNote(r.Tax)
		if err != nil {
			return t, fmt.Errorf("%w: the tax of booking %s: %w", disk.ErrDamaged, v.BookingID(booking), err)
		}
		_, taxed := t.payments[r.Payment]
		taxed = taxed || bundle.IsSplit() && t.charges.Taxed() && slices.Contains(spent, r.Payment) // it may have paid for another night
		switch k := (journalKey{r.Payment, r.Kind}); {
		case r.Resold != 0:
			t.ending = t.charges.poolOf(v.Office.Tickets(v.No, booking).List[r.Resold-1:r.Resold], false)
		case r.Kind == shard.JournalTax, r.Kind == shard.JournalShare && r.Tax != "":
			t.change(r, change)
		case !taxed:
		case r.Kind == shard.JournalKept:
			t.journaled[k] = append(t.journaled[k], t.keep(r.Amount))
		case r.Kind == shard.JournalRefund && r.Reason == shard.RefundOfKept:
			t.journaled[k] = append(t.journaled[k], t.waive(r.Amount))
		case r.Kind == shard.JournalRefund, r.Kind == shard.JournalTransferOut:
			t.journaled[k] = append(t.journaled[k], t.end(r.Amount, (*pool).take))
		case r.Kind == shard.JournalTransferIn:
			t.open.add(change, 1)
			t.journaled[k] = append(t.journaled[k], change)
		}
	}
	return t, nil
}

// hasOneTrail reports whether the nights of a booking share a trail. The tax of an import belongs to its surcharges, and not to
// tickets that could take it to another night.
func hasOneTrail(v txn.View, booking uint32) bool {
	return v.Inventory().Booking(booking).Money == inventory.MoneyElsewhere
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
		t.payments, t.journaled = make(map[uint32]pool), make(map[journalKey][]pool)
	}
	if earlier := t.payments[payment]; earlier == nil {
		t.payments[payment] = p
	} else { // see hasOneTrail
		earlier.add(p, 1)
		t.payments[payment] = earlier
	}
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
	if t.last != nil && len(t.ending) == 0 && t.open.gross() > t.last.gross() {
		t.ending = t.open.times(1)
		t.ending.add(t.last, -1)
	}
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
	if v.Inventory().Booking(booking).Bundle != 0 { // a night's refunds have its tax, whichever payment makes them
		return []uint32{v.Seats().NightOf(v.No, booking).Booking}, []int64{wanted}
	}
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
