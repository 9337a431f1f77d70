package account

import (
	"slices"

	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/shard"
)

// The tax of each movement of money is found by replaying the journal from the tickets as they were sold. A change of some
// tickets has stored a note of their tax. Any other refund takes its share of the tax that is left.

// taxes holds the money and tax that each payment and journal record has moved. The zero value means no tax.
type taxes struct {
	trails   []trail // by night
	oneTrail bool    // all nights share trails[0]
	byRecord []*Pool // by the index in the journal; nil for a record without tax

	journal []Record // as it was replayed: see balanceExchanges
}

// trail is the tax of one night while its journal is replayed.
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

	// The tax of imported tickets is unknown. In such a booking only surcharges have tax, which does not follow the tickets to
	// other nights, so all nights share one trail.
	result := taxes{trails: make([]trail, len(b.Nights)), oneTrail: b.Imported()}
	for i := range b.Nights {
		if n := &b.Nights[i]; n.mayHaveTax() {
			result.trails[i].begin(b.Sale(), n)
		}
	}
	if b.Pooled { // followPooled adds the tax once the rows have their nights
		return result
	}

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

// hasTax reports whether a loaded night may have tax. A booking that was sold without tax can gain some through a move.
func (b *Booking) hasTax() bool {
	hasNotes := slices.ContainsFunc(b.Journal, func(r Record) bool { return len(r.Tax) > 0 })
	return slices.ContainsFunc(b.Nights, func(n Night) bool {
		if n.Detail == nil {
			return false
		}
		return hasNotes || n.Charges.Taxed()
	})
}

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

// follow applies a record, and returns the money that it moves; nil if none of it has tax.
func (t *trail) follow(b *Booking, record *Record) *Pool {
	night := &b.Nights[record.Night]

	// A note moves no money, but announces the tax of the records that follow. For a resale, the resold ticket is the note.
	if record.Resold != 0 && night.Detail != nil {
		t.ending = poolOf(night.Tickets[record.Resold-1 : record.Resold])
		return nil
	}
	isTaxedSurcharge := record.Kind == shard.JournalShare && len(record.Tax) > 0
	if record.Kind == shard.JournalTax || isTaxedSurcharge {
		t.change(record)
		return nil
	}

	// A taxed night's refund has that night's tax, even if it draws on a surcharge that was paid for another night.
	_, hasTax := t.payments[record.Payment]
	isTaxedNight := b.namesNights() && night.mayHaveTax()
	if !hasTax && isTaxedNight {
		hasTax = b.isSpent(record.Payment)
	}
	if !hasTax {
		return nil
	}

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
			surcharge := &journal[i-2]
			surcharge.Tax = surcharge.Tax.times(1)
			surcharge.Tax.add(in.Tax, 1)
			surcharge.Tax.add(oldTickets, -1)
			in.Tax = oldTickets
		}
	}
	return journal
}

func (r *Record) isSurchargeOf(transferIn *Record) bool {
	return r.Kind == shard.JournalShare && r.Night == transferIn.Night && r.At == transferIn.At
}

// change applies a tax note. A positive note is a surcharge, a negative one is what the next records will refund or keep, and one
// that sums to zero alters only the tax.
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

// waive removes an amount from the kept money, and returns it. Fees are kept before ticket prices, so they are refunded last.
func (t *trail) waive(amount int64) Pool {
	refunded := t.kept
	t.kept = refunded.takeFeesFirst(max(refunded.gross()-amount, 0))
	t.waived = true
	return refunded
}

// end removes up to amount from the open money, beginning with t.ending.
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
