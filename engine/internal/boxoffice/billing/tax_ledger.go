package billing

import (
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/shard"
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

// TaxedAccountOf is AccountOf with the tax of each entry. In a split booking, only the nights that v has loaded get theirs. For
// other bookings over several events, call AddTaxOfPart for each event, after SplitByEvent.
func TaxedAccountOf(v txn.View, booking uint32) (*Account, error) {
	nights := []shard.Part{{Event: v.No, Booking: booking}}
	if b := v.Bundle(booking); b.IsSplit() && !hasOneTrail(v, booking) {
		nights = b.Parts
	} else if b.Number != 0 && !b.IsSplit() {
		return AccountOf(v, booking), nil
	}
	a := new(Account)
	for i, p := range nights {
		if p.Event != v.No && !v.Loaded(p.Event) {
			continue
		}
		if t, err := trailOf(v.At(p.Event), p.Booking); err != nil {
			return AccountOf(v, booking), err
		} else if t.payments != nil {
			if a.trails == nil {
				a.trails, a.sources = make([]trail, len(nights)), make(taxSources)
			}
			a.trails[i] = t
		}
	}
	trails := a.trails
	if a.build(v, booking); a.Ledger == nil {
		return a, nil
	}
	for i := range trails {
		if t, id := &trails[i], v.Seats().Facts(nights[i].Event).ID; t.payments != nil {
			if len(trails) == 1 {
				id = ""
			}
			a.shareKept(t, id)
			a.sources.resolve(a.Ledger, id)
		}
	}
	return a, nil
}

// noTrail is that of a night without tax. It is only read.
var noTrail trail

func (a *Account) trailOf(night uint8) *trail {
	if a.trails == nil {
		return &noTrail
	}
	return &a.trails[min(int(night), len(a.trails)-1)]
}

// shareKept makes an event's entries of kept money share the tax that its refunds have left. A ledger cancels the last such entries,
// whichever money was refunded.
func (a *Account) shareKept(t *trail, eventID string) {
	if !t.waived {
		return
	}
	token := a.sources.token(t.kept)
	for i := range a.Ledger.Entries {
		if e := &a.Ledger.Entries[i]; e.Type == ledger.Kept && e.State != ledger.Cancelled && e.Tax != nil && isOf(e, eventID) {
			e.Tax = token
		}
	}
}

// isOf reports whether an entry is of an event; empty: of any.
func isOf(e *ledger.Entry, eventID string) bool { return eventID == "" || e.EventID == eventID }

// taxOfPayment returns the tokens of a night's share of a payment, and of its entries that the journal lacks. Both are nil if it has no tax.
func (a *Account) taxOfPayment(night uint8, n uint32) (payment, others *tax.Breakdown) {
	if p, taxed := a.trailOf(night).payments[n]; taxed {
		return a.sources.token(p), a.sources.token(nil)
	}
	return nil, nil
}

// taxOfNext returns the token of a refund, a kept amount or a transfer; nil if it has no tax. Call it in the order of the journal.
func (a *Account) taxOfNext(e *shard.JournalEntry) *tax.Breakdown {
	t, k := a.trailOf(e.Night), journalKey{e.Payment, e.Kind}
	left := t.journaled[k]
	if len(left) == 0 {
		return nil
	}
	t.journaled[k] = left[1:]
	return a.sources.token(left[0])
}

// addAdjustments lists the exchanges that have changed only the tax. e is the entry of the sale.
func (a *Account) addAdjustments(e ledger.Entry) {
	for night := range a.trails {
		if a.nights != nil {
			e.EventID = a.nights[night]
		}
		for _, adj := range a.trails[night].adjustments {
			e.Type, e.Reason, e.Amount, e.At, e.Tax = ledger.TaxAdjustment, ledger.Move, 0, localtime.FromLog(adj.at), a.sources.token(adj.change)
			a.entries = append(a.entries, e)
		}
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
	if a.Ledger == nil || !part.taxed || a.sources != nil {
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
	sources.resolve(a.Ledger, part.eventID)
}

// resolve replaces the tokens of one event in a ledger by taxes, and updates its total.
func (s taxSources) resolve(l *ledger.Ledger, eventID string) {
	var entries []*ledger.Entry
	for i := range l.Entries {
		if e := &l.Entries[i]; s[e.Tax] != nil && isOf(e, eventID) {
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
		if e.Tax != nil && (e.Type == ledger.Payment || e.Type == ledger.TaxAdjustment || e.Type == ledger.TransferIn) {
			paid = append(paid, e.Tax)
		} else if e.Tax != nil && e.Type == ledger.TransferOut {
			paid = append(paid, new(tax.Breakdown))
			paid[len(paid)-1].Add(e.Tax, -1)
		}
	}
	return tax.Sum(a.Amount, paid...)
}
