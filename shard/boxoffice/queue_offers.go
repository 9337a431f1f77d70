package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
)

// lotsInWork is how many lots an offer scans per unit of entryWork, in all its passes.
const lotsInWork = 64

// BeforeQueueOffers ends the expired holds of some events, and serves their waiting lists, as far as the budgets of the log entry allow.
// It reports whether that is complete. If not, a call in the next entry gets further.
func (o *Office) BeforeQueueOffers(now int64, events []uint32) bool {
	o.After(now) // the command may have sold seats, which count against the caps of ticket types
	for _, event := range events {
		if o.seats.Archived(event) || o.seats.Event(event).SaleOver(now) {
			continue
		}
		o.swept += o.seats.Sweep(now, event, shard.ExpireLimit-o.swept)
		if o.swept >= shard.ExpireLimit {
			return false
		}
	}
	offering := func(event uint32) bool { return o.BeforeClaim(now, event) != nil }
	if slices.ContainsFunc(events, offering) && o.worked < entryWork {
		o.continueRounds(now) // the leader proposes a Step only after many entries for the rooms
	}
	return !slices.ContainsFunc(events, offering)
}

// QueueOffer is an offer for the request of a buyer whom a waiting room admits. It finds its seats as the waiting list does.
type QueueOffer struct {
	Event      uint32 // which has inventory.OfferRules and a plan
	Party      Wish   // without categories
	Categories []uint32
	Types      []TicketType
	MaxPrice   *int64
	Channel    string // of the buyer's line
	Holder     []byte
	Mark       network.Mark // that of a guest, for whose network the caller has checked that it may hold the seats
	TTL        int64        // ms

	// The results.
	Hold         uint32
	TypesLost    bool // as in Party
	TooExpensive bool // there is no hold because every category costs more than MaxPrice
	Work         int  // in the unit of entryWork
}

// OfferToQueue makes a hold with inventory.HoldPending. The errors are those of a claim.
func (o *Office) OfferToQueue(now int64, q *QueueOffer) (err error) {
	e := o.seats.Event(q.Event)
	if o.refuseTypes(now, q.Event, q.Types, nil, true, new(inventory.Outcome)) != nil {
		q.Types = o.availableTypes(now, q.Event, q.Types)
		q.TypesLost = true
	}
	wish, ok := q.Wish(e.HoldLimits().Offers, e.Plan().Categories())
	q.TooExpensive = !ok
	if !ok {
		return inventory.ErrSeatsUnavailable
	}
	key := e.KeyOf(q.Channel)
	byLine := q.Channel != ""
	reach, _ := e.ReachOf(now, key, byLine)
	q.Hold, q.Work, err = wish.hold(e, reach, func(it inventory.Item, out *shard.Result) {
		it.Channel = key
		o.seats.Apply(now, &shard.Claim{
			Items: []inventory.Item{it}, Admitted: true, Buyer: true, ByLine: byLine, Holder: q.Holder, TTL: offerTTL(now, e, q.TTL),
		}, out)
	})
	q.Work += e.LotCount() / lotsInWork
	if err != nil {
		return err
	}
	o.seats.Own(q.Event).MarkPending(q.Hold)
	o.seats.Own(q.Event).MarkHold(q.Hold, q.Mark)
	if len(q.Types) > 0 || byLine {
		o.storeTerms(now, q.Hold, &EventTerms{Event: q.Event, HoldTerms: HoldTerms{Types: q.Types}})
	}
	return nil
}

// Wish returns Party with those categories that are within MaxPrice, in a plan with so many; false: there is none.
func (q *QueueOffer) Wish(rules *inventory.OfferRules, categories uint16) (Wish, bool) {
	w, ranked := q.Party, q.Categories
	if q.MaxPrice != nil {
		var types []string
		typed := uint32(0)
		for _, t := range q.Types {
			types = append(types, t.Name)
			typed += t.Count
		}
		if typed < w.Quantity {
			types = append(types, "")
		}
		affordable := rules.Affordable(new(rules.List(q.Channel)), types, *q.MaxPrice)
		ranked = slices.DeleteFunc(slices.Clone(ranked), func(c uint32) bool { return affordable>>(c-1)&1 == 0 })
		if affordable == 0 || len(ranked) == 0 && len(q.Categories) > 0 {
			return w, false
		}
		if len(ranked) == 0 && affordable != 1<<categories-1 { // otherwise it shares the search of those without a maximum
			w.Among = affordable
		}
	}
	w.SetCategories(ranked)
	return w, true
}
