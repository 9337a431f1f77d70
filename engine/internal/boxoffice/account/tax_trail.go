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
//
// Money is "kept" if the organizer does not refund it, and "waived" if it is refunded after all. An exchange of tickets for another
// night "transfers" their money there, and a "surcharge" pays for more expensive tickets. pool.add(x, -1) subtracts x, pool.times(1)
// is a copy, and pool.times(-1) is a negated copy.

// taxes holds the money, with its tax, that each payment and each journal record has moved. The zero value means no tax.
type taxes struct {
	trails   []trail // by night
	oneTrail bool    // all nights share trails[0]
	byRecord []*Pool // by the index in the journal; nil for a record without tax

	journal []Record // as it was replayed: see balanceExchanges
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

	// Start each taxed night's trail with its share of the sale. In an imported booking, all nights share one trail. The tax of the
	// imported tickets is unknown, so only surcharges have tax, and that tax does not follow the tickets to other nights.
	result := taxes{trails: make([]trail, len(b.Nights)), oneTrail: b.Imported()}
	for i := range b.Nights {
		if n := &b.Nights[i]; n.mayHaveTax() {
			result.trails[i].begin(b.Sale(), n)
		}
	}
	if b.Pooled { // the journal names no nights, so followPooled adds the tax once the rows are divided among them
		return result
	}

	// Replay the journal.
	result.byRecord = make([]*Pool, len(b.Journal))
	result.journal = balanceExchanges(b.Journal)
	for i := range result.journal {
		record := &result.journal[i]
		if result.oneTrail || b.Nights[record.Night].Detail != nil {
			result.byRecord[i] = result.trailOf(int(record.Night)).follow(b, record)
		}
	}
	return result
}

// hasTax reports whether a night that is loaded may have tax. A booking that was sold without tax can gain some through a move.
func (b *Booking) hasTax() bool {
	hasNotes := slices.ContainsFunc(b.Journal, func(r Record) bool { return len(r.Tax) > 0 })
	return slices.ContainsFunc(b.Nights, func(n Night) bool {
		if n.Detail == nil {
			return false
		}
		return hasNotes || n.Charges.Taxed()
	})
}

// mayHaveTax reports whether the night is loaded, and has taxes.
func (n *Night) mayHaveTax() bool { return n.Detail != nil && (n.taxedByNotes || n.Charges.Taxed()) }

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
func (t *trail) follow(b *Booking, record *Record) *Pool {
	night := &b.Nights[record.Night]

	// A note moves no money itself, but announces the tax of the records that follow. For a resale, the note is the resold ticket,
	// whose index is Resold-1.
	if record.Resold != 0 && night.Detail != nil {
		t.ending = poolOf(night.Tickets[record.Resold-1 : record.Resold])
		return nil
	}
	isTaxedSurcharge := record.Kind == shard.JournalShare && len(record.Tax) > 0
	if record.Kind == shard.JournalTax || isTaxedSurcharge {
		t.change(record)
		return nil
	}

	// Skip a record whose payment has no tax. A taxed night's refund does have that night's tax, even if it draws on a surcharge that
	// was paid for another night.
	_, hasTax := t.payments[record.Payment]
	isTaxedNight := b.namesNights() && night.mayHaveTax()
	if !hasTax && isTaxedNight {
		hasTax = b.isSpent(record.Payment)
	}
	if !hasTax {
		return nil
	}

	// Move the record's money out of the open pool, or into it.
	switch {
	case record.Kind == shard.JournalKept:
		if sale := b.Sale(); sale.Cancelled && record.At == sale.CancelledAt && night.End == 0 {
			t.packageFees = nil // the whole booking is being cancelled, so these fees can be kept too
		}
		return new(t.keep(record.Amount))
	case record.Kind == shard.JournalRefund && record.Reason == shard.RefundOfKept:
		return new(t.waive(record.Amount))
	case record.Kind == shard.JournalTransferOut && len(record.Tax) > 0: // balanceExchanges has set its tax
		t.open.add(record.Tax, -1)
		t.ending.add(record.Tax, -1)
		return new(record.Tax.times(1))
	case record.Kind == shard.JournalRefund, record.Kind == shard.JournalTransferOut:
		return new(t.end(record.Amount, (*Pool).take))
	case record.Kind == shard.JournalTransferIn:
		t.open.add(record.Tax, 1)
		return new(record.Tax.times(1))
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
		isWithinNight := out.Night == in.Night // only a change of a stay does that, and its surcharge follows the transfers
		hasSurcharge := i >= 2 && !isWithinNight && journal[i-2].isSurchargeOf(in)
		hasRefund := oldTickets.gross() > out.Amount
		switch {
		case in.Tax.gross() != out.Amount: // the night had less money left than its tickets were worth
		case hasRefund:
			out.Tax = in.Tax
		case hasSurcharge:
			// The transfer gets the tax of the old tickets, and the surcharge gets the rest of the tax of the new tickets.
			surcharge := &journal[i-2]
			surcharge.Tax = surcharge.Tax.times(1)
			surcharge.Tax.add(in.Tax, 1)
			surcharge.Tax.add(oldTickets, -1)
			in.Tax = oldTickets
		}
	}
	return journal
}

// isSurchargeOf reports whether r is the surcharge of the exchange that has made a transfer into a night.
func (r *Record) isSurchargeOf(transferIn *Record) bool {
	return r.Kind == shard.JournalShare && r.Night == transferIn.Night && r.At == transferIn.At
}

// change applies the tax note of a change of tickets. A positive note is a payment for more expensive tickets. A negative note is the
// money that the next records will refund or keep. A note that sums to zero alters only the tax.
func (t *trail) change(record *Record) {
	switch added := record.Tax.gross(); {
	case added > 0:
		t.pay(record.Payment, record.Tax)
	case added < 0:
		t.ending = record.Tax.times(-1)
	default:
		t.adjustments = append(t.adjustments, adjustment{record.At, record.Tax.times(1)})
		t.open.add(record.Tax, 1)
	}
}

// pay adds the night's share of a payment to the open money.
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

// keep moves an amount from the open money to the kept money, fees first, and returns what it has moved.
func (t *trail) keep(amount int64) Pool {
	taken := t.end(amount, (*Pool).takeFeesFirst)
	t.kept.add(taken, 1)
	return taken
}

// waive removes an amount from the kept money, and returns it. Fees are kept before ticket prices, so they must be refunded last. waive
// therefore picks the money that stays kept, fees first, and refunds the remainder.
func (t *trail) waive(amount int64) Pool {
	refunded := t.kept
	t.kept = refunded.takeFeesFirst(max(refunded.gross()-amount, 0))
	t.waived = true
	return refunded
}

// end removes up to amount from the open money, and returns it. It begins with t.ending, the money of the current change. take is the
// rule by which a pool gives money: Pool.take or Pool.takeFeesFirst.
func (t *trail) end(amount int64, take func(*Pool, int64) Pool) (taken Pool) {
	// A change without a note ends the whole night. The fees of a package go last, since they outlast the night.
	if t.packageFees != nil && len(t.ending) == 0 && t.open.gross() > t.packageFees.gross() {
		t.ending = t.open.times(1)
		t.ending.add(t.packageFees, -1)
	}

	// t.ending is a share of t.open, so what it gives must leave both pools. If all open money goes, the order does not matter.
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
