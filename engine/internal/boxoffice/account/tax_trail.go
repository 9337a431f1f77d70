package account

import (
	"slices"

	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/shard"
)

// This file works out how much tax each movement of a booking's money carried. It starts with the tax of the tickets as they were
// sold, and replays the booking's journal of refunds, kept money and transfers. A change of some tickets has stored a "note" of their
// tax. Any other refund takes its proportional share of the tax that is left.
//
// A Pool is money with its tax, and a "night" is the booking's share in one event.

// taxes holds the money, with its tax, that each payment and each journal record has moved. The zero value means no tax.
type taxes struct {
	trails   []trail // by night
	oneTrail bool    // all nights share trails[0]
	byRecord []*Pool // by the index in the journal; nil for a record without tax
}

// trail is the tax of one night while its journal is replayed. Payments and transfers add money to open, and refunds and kept money
// take it out again, with the tax that it was charged.
type trail struct {
	payments    map[uint32]*Pool // the night's share of each payment that has tax; nil if the night has none
	adjustments []adjustment

	open        Pool // neither refunded nor kept
	ending      Pool // the share of open that the current change refunds or keeps
	packageFees Pool // the share of open that is refunded only with the whole booking
	kept        Pool
	waived      bool // some kept money has been refunded
}

// adjustment is a move that has changed only the tax.
type adjustment struct {
	at     int64
	change Pool
}

// followTax returns the tax of the nights that are loaded.
func (b *Booking) followTax() taxes {
	if !b.hasTax() {
		return taxes{}
	}
	// The tax of an import belongs to its surcharges, and not to tickets that could take it to another night.
	x := taxes{trails: make([]trail, len(b.Nights)), oneTrail: b.Imported()}
	for i := range b.Nights {
		if n := &b.Nights[i]; n.Detail != nil && n.Charges.Taxed() {
			x.trails[i].begin(b.Sale(), n)
		}
	}
	if b.Pooled { // its rows get their tax once they have their nights: see followPooled
		return x
	}

	// Replay the journal.
	x.byRecord = make([]*Pool, len(b.Journal))
	journal := balanceExchanges(b.Journal)
	for i := range journal {
		r := &journal[i]
		if x.oneTrail || b.Nights[r.Night].Detail != nil {
			x.byRecord[i] = x.trailOf(int(r.Night)).follow(b, r)
		}
	}
	return x
}

// hasTax reports whether a night that is loaded may have tax. A booking that was sold without tax can gain some through a move.
func (b *Booking) hasTax() bool {
	hasNotes := slices.ContainsFunc(b.Journal, func(r Record) bool { return len(r.Tax) > 0 })
	return slices.ContainsFunc(b.Nights, func(n Night) bool { return n.Detail != nil && (hasNotes || n.Charges.Taxed()) })
}

func (x *taxes) trailOf(night int) *trail {
	if x.oneTrail {
		return &x.trails[0]
	}
	return &x.trails[night]
}

// TaxOfSale returns the tax in the sale's payment; nil if it had no taxes. All nights must be loaded.
func (b *Booking) TaxOfSale() *tax.Breakdown {
	var shares []*tax.Breakdown
	for i := range b.Nights {
		if n := &b.Nights[i]; n.Sold && n.Detail != nil && n.Charges.Taxed() {
			sold := poolOfNight(n.Charges, n.AsSold)
			shares = append(shares, sold.breakdown(sold.gross()))
		}
	}
	return tax.Sum(b.Sale().Entry.Amount, shares...)
}

// begin starts the trail with the night's share of the sale, which is empty if an exchange has added the night.
func (t *trail) begin(sale *Payment, n *Night) {
	if !n.Sold {
		t.pay(sale.Number, nil)
		return
	}
	t.pay(sale.Number, poolOfNight(n.Charges, n.AsSold))
	if n.PackageFees > 0 {
		t.packageFees = t.open.times(1)
		t.packageFees.add(poolOf(n.AsSold), -1)
	}
}

// follow applies a record of the journal. It returns the money that the record moves; nil if it moves none that has tax.
func (t *trail) follow(b *Booking, r *Record) *Pool {
	night := &b.Nights[r.Night]
	if r.Resold != 0 && night.Detail != nil {
		t.ending = poolOf(night.Tickets[r.Resold-1 : r.Resold])
		return nil
	}
	if r.Kind == shard.JournalTax || r.Kind == shard.JournalShare && len(r.Tax) > 0 {
		t.change(r)
		return nil
	}

	// A night's refund has that night's tax, even if it draws on a surcharge that was paid for another night.
	_, hasTax := t.payments[r.Payment]
	isTaxedNight := b.namesNights() && night.Detail != nil && night.Charges.Taxed()
	if !hasTax && !(isTaxedNight && b.isSpent(r.Payment)) {
		return nil
	}
	switch {
	case r.Kind == shard.JournalKept:
		if sale := b.Sale(); sale.Cancelled && r.At == sale.CancelledAt && night.End == 0 {
			t.packageFees = nil // the whole booking is being cancelled, so these fees can be kept too
		}
		return new(t.keep(r.Amount))
	case r.Kind == shard.JournalRefund && r.Reason == shard.RefundOfKept:
		return new(t.waive(r.Amount))
	case r.Kind == shard.JournalTransferOut && len(r.Tax) > 0: // balanceExchanges has set its tax
		t.open.add(r.Tax, -1)
		t.ending.add(r.Tax, -1)
		return new(r.Tax.times(1))
	case r.Kind == shard.JournalRefund, r.Kind == shard.JournalTransferOut:
		return new(t.end(r.Amount, (*Pool).take))
	case r.Kind == shard.JournalTransferIn:
		t.open.add(r.Tax, 1)
		return new(r.Tax.times(1))
	}
	return nil
}

// balanceExchanges returns a journal in which the two transfers of an exchange have the same tax, if the old and the new tickets
// have the same rates. The surcharge or the refund then has the whole difference, as in a move within a night.
//
// An exchange writes these records in a row: the share of its surcharge if it has one, the note of the old tickets, the transfer
// out, and the transfer in.
func balanceExchanges(journal []Record) []Record {
	isCopy := false
	for i := 1; i+1 < len(journal); i++ {
		if journal[i].Kind != shard.JournalTransferOut || journal[i-1].Kind != shard.JournalTax {
			continue
		}
		oldTickets := journal[i-1].Tax.times(-1)
		if !oldTickets.hasRatesOf(journal[i+1].Tax) {
			continue
		}
		if !isCopy {
			journal = slices.Clone(journal)
			isCopy = true
		}

		// Give both transfers the tax of the cheaper tickets, which is the money that was transferred.
		out := &journal[i]
		in := &journal[i+1]
		hasSurcharge := i >= 2 && journal[i-2].Kind == shard.JournalShare && journal[i-2].Night == in.Night && journal[i-2].At == in.At
		hasRefund := oldTickets.gross() > out.Amount
		switch {
		case in.Tax.gross() != out.Amount: // the night had less money left than its tickets were worth
		case hasRefund:
			out.Tax = in.Tax
		case hasSurcharge:
			surcharge := &journal[i-2]
			surcharge.Tax = surcharge.Tax.times(1)
			surcharge.Tax.add(in.Tax, 1)
			surcharge.Tax.add(oldTickets, -1)
			in.Tax = oldTickets
		}
	}
	return journal
}

// change applies the tax note of a change of tickets. The change costs more, ends money that the next records refund or keep, or
// alters only the tax.
func (t *trail) change(r *Record) {
	switch more := r.Tax.gross(); {
	case more > 0:
		t.pay(r.Payment, r.Tax)
	case more < 0:
		t.ending = r.Tax.times(-1)
	default:
		t.adjustments = append(t.adjustments, adjustment{r.At, r.Tax.times(1)})
		t.open.add(r.Tax, 1)
	}
}

func (t *trail) pay(payment uint32, money Pool) {
	if t.payments == nil {
		t.payments = make(map[uint32]*Pool, 1)
	}
	if t.payments[payment] == nil {
		t.payments[payment] = new(Pool)
	}
	t.payments[payment].add(money, 1)
	t.open.add(money, 1)
}

func (t *trail) keep(amount int64) Pool {
	taken := t.end(amount, (*Pool).takeFeesFirst)
	t.kept.add(taken, 1)
	return taken
}

// waive removes an amount from the kept money. What stays counts as fees first, as if only that had been kept.
func (t *trail) waive(amount int64) Pool {
	refunded := t.kept
	t.kept = refunded.takeFeesFirst(max(refunded.gross()-amount, 0))
	t.waived = true
	return refunded
}

// end removes up to amount from the open money, beginning with that of the current change.
func (t *trail) end(amount int64, take func(*Pool, int64) Pool) (taken Pool) {
	// A change without a note ends the whole night. The fees of a package go last, since they outlast the night.
	if t.packageFees != nil && len(t.ending) == 0 && t.open.gross() > t.packageFees.gross() {
		t.ending = t.open.times(1)
		t.ending.add(t.packageFees, -1)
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
