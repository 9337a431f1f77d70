package billing

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/shard"
)

// This file has what the ledger of a split booking (see shard/nights.go) needs beyond that of one event. Its journal names the night
// of each refund. Only payments and chargebacks are divided here.

func (a *Account) setNights(v txn.View, bundle *shard.BundleInfo) {
	for i := 0; bundle.IsSplit() && i < len(bundle.Parts); i++ {
		a.nights = append(a.nights, v.Seats().Facts(bundle.Parts[i].Event).ID)
	}
}

// addShares adds the entry of a payment or, in a split booking, one for each night that it has paid for.
func (a *Account) addShares(v txn.View, p *paymentRecord, e ledger.Entry) {
	before := len(a.entries)
	share := func(night uint8, amount int64) {
		if e.EventID, e.Amount = a.nights[night], amount; len(a.trails) > 1 { // otherwise the shares draw on one pool
			e.Tax, _ = a.taxOfPayment(night, p.number)
		}
		a.entries = append(a.entries, e)
	}
	if a.nights != nil {
		for i, part := range v.Bundle(p.number).AsSold().Parts {
			share(uint8(i), part.Amount)
		}
		for j := range v.Office.Journal(v.No, p.number) {
			if j.Kind == shard.JournalShare {
				share(j.Night, j.Amount)
			}
		}
	}
	if len(a.entries) == before {
		a.entries = append(a.entries, e)
	}
}

var transferTypes = map[shard.JournalKind]ledger.Type{shard.JournalTransferOut: ledger.TransferOut, shard.JournalTransferIn: ledger.TransferIn}

// addTransfers lists the money that exchanges have moved between nights.
func (a *Account) addTransfers(v txn.View, sale *paymentRecord) {
	if a.nights == nil {
		return
	}
	for j := range v.Office.Journal(v.No, sale.number) {
		if e, kind := sale.entry, transferTypes[j.Kind]; kind != "" {
			e.Type, e.Reason, e.State, e.EventID = kind, ledger.Move, ledger.Succeeded, a.nights[j.Night]
			e.Amount, e.At, e.Tax = j.Amount, localtime.FromLog(j.At), a.taxOfNext(j)
			a.entries = append(a.entries, e)
		}
	}
}

// addForResale adds the listings of the nights that v has loaded, so that a reader of one night does not load the others.
func (a *Account) addForResale(v txn.View, bundle *shard.BundleInfo) {
	for i, p := range bundle.Parts {
		if !v.Loaded(p.Event) {
			continue
		}
		if l, amount := a.Ledger, forResale(v, p.Event, p.Booking); amount > 0 {
			if l.ForResaleByEvent == nil {
				l.ForResaleByEvent = make(map[string]int64)
			}
			l.ForResale, l.ForResaleByEvent[a.nights[i]] = l.ForResale+amount, amount
		}
	}
}

// divideChargebacks gives each chargeback to the nights whose refunds it has replaced, and then to the nights in order, as far as
// they have money. One that was reversed stays with the first night, like its reversal.
func (a *Account) divideChargebacks() {
	if a.nights == nil || len(a.Disputes) == 0 {
		return
	}
	// The limits of each night's share, in the order in which they are used up.
	replaced, open, net := make([]int64, len(a.nights)), make([]int64, len(a.nights)), make([]int64, len(a.nights))
	var entries []*ledger.Entry
	for i := range a.entries {
		e, night := &a.entries[i], slices.Index(a.nights, a.entries[i].EventID)
		switch entries = append(entries, e); {
		case e.Type == ledger.Refund && e.State == ledger.Cancelled:
			replaced[night] += e.Amount
		case e.Type == ledger.Kept && e.State != ledger.Cancelled:
			open[night] -= e.Amount
		case e.Type != ledger.Chargeback && e.Type != ledger.ChargebackReversal:
			open[night], net[night] = open[night]+e.Sign()*e.Amount, net[night]+e.Sign()*e.Amount
		}
	}
	var divided []ledger.Entry
	reversed, taken := pairReversals(entries), make([]int64, len(a.nights))
	for i, e := range a.entries {
		if _, isReversed := reversed[i]; e.Type != ledger.Chargeback || isReversed {
			divided = append(divided, e)
			continue
		}
		before, rest := slices.Clone(taken), e.Amount
		for _, limit := range [][]int64{replaced, open, net} {
			for night := range taken {
				more := max(min(rest, limit[night]-taken[night]), 0)
				taken[night], rest = taken[night]+more, rest-more
			}
		}
		taken[len(taken)-1] += rest
		for night, id := range a.nights {
			if e.EventID, e.Amount, e.Tax = id, taken[night]-before[night], nil; e.Amount > 0 {
				if a.trailOf(uint8(night)).payments != nil {
					e.Tax = a.sources.token(nil)
				}
				divided = append(divided, e)
			}
		}
	}
	a.entries = divided
}

// RefundedByExchanges returns what a night has refunded for tickets that went to cheaper nights. Its ledger has that as moves.
func RefundedByExchanges(v txn.View, booking uint32) (sum int64) {
	at := v.Seats().NightOf(v.No, booking)
	for _, r := range v.Office.JournalOfAll(at.Event, Payments(v.First(booking))) {
		if r.Reason == shard.RefundForExchange && r.Night == at.Index {
			sum += r.Amount
		}
	}
	return sum
}
