package account

import (
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/shard"
)

// A refund has the tax of its tickets, whichever payment gives the money. Reports and tills add tax up by payment method and by seller,
// so a surcharge that is refunded at another rate would leave tax under its method, and the opposite under the sale's. Each such refund
// therefore gets two adjustments that cancel out: one evens out the surcharge, and the other gives the difference to the sale.
//
// The adjustments depend only on the refund's own night and on the journal up to the refund. So a report can compute them without loading
// the other nights, and they never change a till that is closed.

// evenOutSurcharges returns the adjustments for the refunds of surcharges. It must run before addTax, which uses up the refunds'
// sources.
func (k *books) evenOutSurcharges() (adjustments []row) {
	sale := k.Sale()
	if k.taxes.byRecord == nil || sale.Entry.State == ledger.Cancelled {
		return nil
	}
	for surcharge := range k.spentPayments() {
		if surcharge.Entry.Method == sale.Entry.Method && surcharge.Entry.Seller == sale.Entry.Seller {
			continue // no sum tells them apart
		}
		collected := k.collectedBy(surcharge)
		for i, record := range k.journalOf(surcharge) {
			if record.Kind != shard.JournalRefund {
				continue
			}
			own := takeFrom(collected, int(record.Night), record.Amount)
			if k.Nights[record.Night].Detail == nil { // the refund's tax is unknown
				continue
			}
			excess := k.taxOfRefund(i)
			excess.Add(own.breakdown(record.Amount), -1)
			if len(excess.Rates) > 0 {
				adjustments = append(adjustments, k.adjustment(surcharge, record, excess, 1), k.adjustment(sale, record, excess, -1))
			}
		}
	}
	return adjustments
}

func (k *books) collectedBy(surcharge *Payment) []Pool {
	byNight := make([]Pool, len(k.Nights))
	for _, record := range k.taxes.journal {
		switch {
		case record.Payment != surcharge.Number:
		case record.Tax.gross() > 0:
			byNight[record.Night].add(record.Tax, 1)
		case record.Kind == shard.JournalShare:
			var untaxed bucket
			untaxed.AddUntaxed(record.Amount)
			byNight[record.Night].add(Pool{untaxed}, 1)
		}
	}
	return byNight
}

func takeFrom(byNight []Pool, first int, amount int64) Pool {
	taken := byNight[first].take(amount)
	for night := range byNight {
		if lacking := amount - taken.gross(); lacking > 0 {
			taken.add(byNight[night].take(lacking), 1)
		}
	}
	return taken
}

func (k *books) taxOfRefund(i int) *tax.Breakdown {
	var refunded Pool
	if source := k.taxes.ofRecord(i); source != nil {
		refunded = *source
	}
	return refunded.breakdown(k.Journal[i].Amount)
}

func (k *books) adjustment(p *Payment, refund *Record, change *tax.Breakdown, sign int64) row {
	entry := row{Entry: p.Entry, night: int(refund.Night), payment: p}
	entry.Type = ledger.TaxAdjustment
	entry.Reason = ledger.Repayment
	entry.State = ledger.Succeeded
	entry.Amount = 0
	entry.At = localtime.FromLog(refund.At)
	entry.EventID = k.Nights[refund.Night].EventID
	entry.Tax = new(tax.Breakdown)
	entry.Tax.Add(change, sign)
	return entry
}
