package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
)

// lotsInWork is how many lots an offer scans per unit of work, counting all its scans.
const lotsInWork = 64

// QueueOffer is the request of a buyer whom a waiting room admits, and receives the result of OfferToQueue.
type QueueOffer struct {
	Event      uint32   // must have inventory.OfferRules and a plan
	Party      Wish     // how many places, and of which kind; without categories
	Categories []uint32 // the acceptable categories, the preferred first; empty for any
	Types      []TicketType
	MaxPrice   *int64
	Channel    string // set if the buyer waits in a channel's line
	Holder     []byte
	Mark       network.Mark // set for a guest; the caller has checked the network's limit
	TTL        int64        // ms
	Allowance  allowance    // of the buyer, for whom Holder only stands in

	// OfferToQueue sets the remaining fields.
	Hold         uint32
	TypesLost    bool // some ticket types were unavailable, and were dropped from Types
	TooExpensive bool // there is no hold because every category costs more than MaxPrice
	Work         int  // in the unit of entryWork
}

// OfferToQueue holds seats for a request, as the waiting list would, and stores the result in q. The hold is
// inventory.HoldPending until the buyer accepts it. The errors are those of a claim.
func (o *Office) OfferToQueue(now int64, q *QueueOffer) (err error) {
	e := o.seats.Event(q.Event)
	if o.refuseTypes(now, q.Event, q.Types, nil, checkDates, new(inventory.Outcome)) != nil {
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
	q.Hold, q.Work, err = wish.hold(e, reach, q.Allowance, func(it inventory.Item, out *shard.Result) {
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
		o.storeTerms(now, q.Hold, &EventTerms{Event: q.Event, Types: q.Types})
	}
	return nil
}

// Wish returns the criteria for the search: Party, restricted to the acceptable categories that are within MaxPrice. categories
// is how many the event's chart has. It returns false if no category is left.
func (q *QueueOffer) Wish(rules *inventory.OfferRules, categories uint16) (Wish, bool) {
	wish, ranked := q.Party, q.Categories
	if q.MaxPrice != nil {
		var types []string
		withType := uint32(0)
		for _, t := range q.Types {
			types = append(types, t.Name)
			withType += t.Count
		}
		if withType < wish.Quantity {
			types = append(types, "") // the remaining tickets have the standard price
		}

		affordable := rules.Affordable(new(rules.List(q.Channel)), types, *q.MaxPrice)
		ranked = slices.DeleteFunc(slices.Clone(ranked), func(c uint32) bool { return affordable>>(c-1)&1 == 0 })
		allChoicesTooExpensive := len(q.Categories) > 0 && len(ranked) == 0
		if affordable == 0 || allChoicesTooExpensive {
			return wish, false
		}

		// If every category is affordable, Among stays 0, so that the buyer shares the search of buyers without a maximum price.
		allAffordable := affordable == 1<<categories-1
		if len(ranked) == 0 && !allAffordable {
			wish.Among = affordable
		}
	}
	wish.SetCategories(ranked)
	return wish, true
}

// BeforeQueueOffers must be called before offers are made for these events. It ends their expired holds, and lets their waiting
// lists choose first, as far as the budgets of the log entry allow. It reports whether that is complete. If not, a call in the next
// entry gets further.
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

	// Continue the waiting lists' offers here if the entry has work to spare, because the leader proposes Step only after many
	// entries for the waiting rooms.
	offering := func(event uint32) bool { return o.BeforeClaim(now, event) != nil }
	if slices.ContainsFunc(events, offering) && o.worked < entryWork {
		o.continueRounds(now)
	}
	return !slices.ContainsFunc(events, offering)
}
