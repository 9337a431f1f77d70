package billing

import (
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/tax"
)

// This file gives the entries of a ledger their tax. Building a ledger splits entries by their states, so until it is complete, an
// entry's Tax is only a token for the pool that all its parts draw from.

// taxSources has the pools by their tokens.
type taxSources map[*tax.Breakdown]*pool

// token returns the token for an entry whose tax is in p. If p is nil, the entry takes its share of what the others leave.
func (s taxSources) token(p pool) *tax.Breakdown {
	token := new(tax.Breakdown)
	s[token] = &p
	return token
}

// TaxedAccountOf is AccountOf with the tax of each entry. For a booking over several events, call AddTaxOfPart for each event, after
// SplitByEvent.
func TaxedAccountOf(v txn.View, booking uint32) (*Account, error) {
	if v.Inventory().Booking(booking).Bundle != 0 {
		return AccountOf(v, booking), nil
	}
	t, err := trailOf(v, booking)
	if t.payments == nil || err != nil {
		return AccountOf(v, booking), err
	}
	a := &Account{trail: t, sources: make(taxSources)}
	if a.build(v, booking); a.Ledger != nil {
		a.shareKept()
		a.sources.resolve(a.Ledger)
	}
	return a, nil
}

// shareKept makes the entries of kept money share the tax that its refunds have left. A ledger cancels the last such entries,
// whichever money was refunded.
func (a *Account) shareKept() {
	if !a.trail.waived {
		return
	}
	token := a.sources.token(a.trail.kept)
	for i := range a.Ledger.Entries {
		if e := &a.Ledger.Entries[i]; e.Type == ledger.Kept && e.State != ledger.Cancelled && e.Tax != nil {
			e.Tax = token
		}
	}
}

// taxOfPayment returns the tokens of a payment, and of its entries that the journal lacks. Both are nil if it has no tax.
func (a *Account) taxOfPayment(n uint32) (payment, others *tax.Breakdown) {
	if p, taxed := a.trail.payments[n]; taxed {
		return a.sources.token(p), a.sources.token(nil)
	}
	return nil, nil
}

// taxOfNext returns the token of a payment's next refund or kept amount in the journal; nil if it has no tax.
func (a *Account) taxOfNext(n uint32) *tax.Breakdown {
	left := a.trail.journaled[n]
	if len(left) == 0 {
		return nil
	}
	a.trail.journaled[n] = left[1:]
	return a.sources.token(left[0])
}

// addAdjustments lists the exchanges that have changed only the tax. e is the entry of the sale.
func (a *Account) addAdjustments(e ledger.Entry) {
	for _, adj := range a.trail.adjustments {
		e.Type, e.Reason, e.Amount, e.At, e.Tax = ledger.TaxAdjustment, ledger.Move, 0, localtime.FromLog(adj.at), a.sources.token(adj.change)
		a.entries = append(a.entries, e)
	}
}

// PartTax is the tax in one event's share of a multi-event sale.
type PartTax struct {
	eventID string
	taxed   bool
	sale    pool
}

// TaxOfPart returns the tax of the part that is this booking record.
func TaxOfPart(v txn.View, booking uint32) (PartTax, error) {
	t, err := trailOfSale(v, booking)
	return PartTax{v.ID, t.payments != nil, t.open}, err
}

// AddTaxOfPart gives one event's entries their tax, after SplitByEvent or KeepShare.
func (a *Account) AddTaxOfPart(part PartTax) {
	if a.Ledger == nil || !part.taxed {
		return
	}
	sources, t := make(taxSources), trail{open: part.sale.times(1)}
	for i := range a.Ledger.Entries {
		switch e := &a.Ledger.Entries[i]; {
		case e.EventID != part.eventID:
		case e.Type == ledger.Payment:
			e.Tax = sources.token(part.sale.times(1))
		case e.State == ledger.Cancelled: // its share of the events is arbitrary
		case e.Type == ledger.Kept:
			e.Tax = sources.token(t.keep(e.Amount))
		case e.Type == ledger.Refund:
			e.Tax = sources.token(t.open.take(e.Amount))
		default:
			e.Tax = sources.token(nil)
		}
	}
	sources.resolve(a.Ledger)
}

// resolve replaces the tokens in a ledger by taxes, and updates its total.
func (s taxSources) resolve(l *ledger.Ledger) {
	var entries []*ledger.Entry
	for i := range l.Entries {
		if e := &l.Entries[i]; s[e.Tax] != nil {
			entries = append(entries, e)
		}
	}
	var replaced pool                   // the refunds that are cancelled
	var left pool                       // the ledger's total so far
	taxes := make([]pool, len(entries)) // of entries
	reversalOf, lastOut := pairReversals(entries), -1
	for i, e := range entries {
		if j, reversed := reversalOf[i]; reversed { // both have the same tax, so they leave the total as it is
			taxes[i] = new(left.times(1)).take(e.Amount)
			taxes[j] = taxes[i]
		} else if e.Type != ledger.ChargebackReversal {
			taxes[i] = s[e.Tax].take(e.Amount)
			if left.add(taxes[i], e.Sign()); e.Type == ledger.Refund && e.State == ledger.Cancelled {
				replaced.add(taxes[i], 1)
			}
		}
	}
	// Chargebacks take the tax of the refunds that they have replaced, and then their share of what is left.
	rest := trail{open: left, ending: replaced}
	for i, e := range entries {
		if _, reversed := reversalOf[i]; e.Sign() < 0 && !reversed {
			if lastOut = i; taxes[i].gross() < e.Amount {
				taxes[i].add(rest.end(e.Amount-taxes[i].gross(), (*pool).take), 1)
			}
		}
	}
	if lastOut >= 0 && rest.open.gross() == 0 { // a sale was voided, and only a later payment had to be refunded
		taxes[lastOut].add(rest.open, 1)
	}
	for i, e := range entries {
		e.Tax = taxes[i].breakdown(e.Amount)
	}
	l.Tax = ledger.New(l.Currency, l.Entries).Tax
}

// pairReversals maps the index of each chargeback that was reversed to that of its reversal.
func pairReversals(entries []*ledger.Entry) map[int]int {
	pairs := make(map[int]int)
	for j, reversal := range entries {
		if reversal.Type != ledger.ChargebackReversal {
			continue
		}
		for i, e := range entries {
			if _, paired := pairs[i]; !paired && e.Type == ledger.Chargeback && e.Amount == reversal.Amount && e.PaymentID == reversal.PaymentID {
				pairs[i] = j
				break
			}
		}
	}
	return pairs
}

// Tax returns the tax in Amount; nil if there is none.
func (a *Account) Tax() *tax.Breakdown {
	if a.Ledger == nil {
		return nil
	}
	var paid []*tax.Breakdown
	for _, e := range a.Ledger.Entries {
		if e.Tax != nil && (e.Type == ledger.Payment || e.Type == ledger.TaxAdjustment) {
			paid = append(paid, e.Tax)
		}
	}
	return tax.Sum(a.Amount, paid...)
}
