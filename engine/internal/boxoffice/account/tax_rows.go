package account

import (
	"github.com/usherhq/usher/engine/ledger"
)

// Rows get their tax in two steps, because a row may still be split after it is made. At first a row has only a source. Once all
// rows are final, each takes its amount, with the proportional tax, from that source.

func (k *books) addTax() {
	if k.taxes.trails == nil {
		return
	}
	if k.Pooled {
		k.followPooled()
	}
	var rows []*row
	for night := range k.taxes.trails {
		nightTrail := &k.taxes.trails[night]
		if nightTrail.payments == nil {
			continue
		}

		rows = rows[:0]
		for i := range k.rows {
			entry := &k.rows[i]
			isOnTrail := entry.night == night || k.taxes.oneTrail
			if entry.source == nil || !isOnTrail {
				continue
			}
			// A refund of kept money cancels the newest kept rows, even if it was for tickets with another tax rate, so the rows'
			// own sources no longer match.
			if nightTrail.waived && entry.counts(ledger.Kept) {
				entry.source = &nightTrail.kept
			}
			rows = append(rows, entry)
		}
		takeTax(rows)
	}
}

func (x *taxes) ofPayment(night int, p *Payment) *Pool {
	if x.trails == nil {
		return nil
	}
	return x.trailOf(night).payments[p.Number]
}

func (x *taxes) ofRecord(i int) *Pool {
	if x.byRecord == nil {
		return nil
	}
	return x.byRecord[i]
}

// ofUnjournaled returns the source for a payment's chargebacks, and for its refunds that the journal lacks.
func (x *taxes) ofUnjournaled(p *Payment) *Pool {
	if x.ofPayment(0, p) == nil {
		return nil
	}
	return new(Pool)
}

// ofShare returns the source for a row that takes a share of whatever tax a night has.
func (x *taxes) ofShare(night int) *Pool {
	if x.trails == nil || x.trailOf(night).payments == nil {
		return nil
	}
	return new(Pool)
}

// forgetJournal leaves the rows that are yet to be listed without tax.
func (x *taxes) forgetJournal() {
	x.byRecord = nil
	for i := range x.trails {
		clear(x.trails[i].payments)
	}
}

// followPooled gives sources to the rows of a pooled booking. Its journal names no nights, so each night's trail follows the rows.
func (k *books) followPooled() {
	for i := range k.rows {
		entry := &k.rows[i]
		nightTrail := k.taxes.trailOf(entry.night)
		switch {
		case entry.Type == ledger.Payment: // a payment has its source already
		case nightTrail.payments == nil, entry.State == ledger.Cancelled: // the night of a cancelled row is arbitrary
			entry.source = nil
		case entry.Type == ledger.Kept:
			entry.source = new(nightTrail.keep(entry.Amount))
		case entry.Type == ledger.Refund:
			entry.source = new(nightTrail.open.take(entry.Amount))
		default:
			entry.source = new(Pool)
		}
	}
}

// takeTax sets the Tax of the rows of one trail, which are in the order of their times.
func takeTax(rows []*row) {
	taken := make([]Pool, len(rows))
	reversalOf := pairReversals(rows)

	// A reversed chargeback has the tax of its reversal, so the two change nothing.
	var left Pool     // the total of the rows so far
	var replaced Pool // the refunds that chargebacks have replaced
	for i, entry := range rows {
		if reversal, isReversed := reversalOf[i]; isReversed {
			scratch := left.times(1)
			taken[i] = scratch.take(entry.Amount)
			taken[reversal] = taken[i]
			continue
		}
		if entry.Type == ledger.ChargebackReversal {
			continue
		}
		taken[i] = entry.source.take(entry.Amount)
		left.add(taken[i], entry.Sign())
		if entry.Type == ledger.Refund && entry.State == ledger.Cancelled {
			replaced.add(taken[i], 1)
		}
	}

	// Chargebacks still lack their tax. They take that of the refunds that they have replaced, and then a share of what is left.
	rest := trail{open: left, ending: replaced}
	lastOutflow := -1
	for i, entry := range rows {
		_, isReversed := reversalOf[i]
		isOutflow := entry.Sign() < 0
		if !isOutflow || isReversed {
			continue
		}
		lastOutflow = i
		if lacking := entry.Amount - taken[i].gross(); lacking > 0 {
			taken[i].add(rest.end(lacking, (*Pool).take), 1)
		}
	}

	// If no money is left, no tax may be left either. Some can remain if tickets moved to another rate and their sale was then voided.
	if lastOutflow >= 0 && rest.open.gross() == 0 {
		taken[lastOutflow].add(rest.open, 1)
	}

	for i, entry := range rows {
		entry.Tax = taken[i].breakdown(entry.Amount)
	}
}
