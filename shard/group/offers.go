package group

import (
	"encoding/hex"
	"errors"
	"math"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

type seller struct {
	seatsView
	office *boxoffice.Office
}

const noMiss waitroom.Miss = 0

// The costs of preparing an offer at one event, in the unit of boxoffice.QueueOffer.Work.
const (
	eventWork = 4
	typesWork = 12 // of looking up a request's ticket types and their prices
)

// Offer tries a turn's events in the buyer's order of preference, and holds seats at the first that has them. The room counts the
// work against its budget.
func (s seller) Offer(now int64, turn *waitroom.Turn) (missed waitroom.Offer, work int) {
	missed.Miss = waitroom.MissNotOnSale
	for i, event := range turn.Events {
		// At least one event is always tried. Older cluster versions try all events at once, and their logs must apply as they did.
		budgetSpent := i > 0 && work >= turn.Budget
		if budgetSpent && s.state.Version() >= shard.PartialSearchVersion {
			turn.Postponed = turn.Events[i:]
			break
		}

		attempt := boxoffice.QueueOffer{Event: event, Channel: turn.Channel, Holder: PendingHolder(turn.Entrant), Mark: turn.Mark, TTL: turn.TTL}
		miss := s.offerAt(now, turn, &attempt)
		work += eventWork + attempt.Work
		if namesTypes := turn.Request.Types[0].Count > 0; namesTypes {
			work += typesWork
		}
		if miss == noMiss {
			return waitroom.Offer{Event: event, Hold: attempt.Hold, Pending: true, TypesLost: attempt.TypesLost}, work
		}

		// If all events miss, the buyer is told the reason with the highest number.
		missed.Miss = max(missed.Miss, miss)
	}
	return missed, work
}

func (s seller) offerAt(now int64, turn *waitroom.Turn, attempt *boxoffice.QueueOffer) waitroom.Miss {
	// Expired holds must not count towards a tour's limit, and BeforeOffers has ended them only in the events that are still on sale.
	if s.state.Event(attempt.Event).InTour(now) {
		s.state.EndExpired(now, attempt.Event)
	}

	// The event must be on sale to this buyer, and take requests. byLine does not affect whether the sale has begun.
	const byLine = false
	event := s.state.Event(attempt.Event)
	rules := event.HoldLimits().Offers
	_, saleHasBegun := event.ReachOf(now, event.KeyOf(turn.Channel), byLine)
	onSaleToBuyer := saleHasBegun && event.HoldLimits().Guests.Allow(turn.Mark)
	takesRequests := rules != nil && !rules.Hidden && event.Plan() != nil
	if !onSaleToBuyer || !takesRequests {
		return waitroom.MissNotOnSale
	}

	if !withinLimits(event, rules, turn) || !s.withinTour(attempt.Event, turn) {
		return waitroom.MissLimit
	}
	if !turn.Promised && event.RefuseNetwork(&inventory.Terms{Holder: attempt.Holder, Mark: turn.Mark}, uint32(turn.Request.Quantity)) != nil {
		return waitroom.MissNetwork
	}

	if hasCategory := setCriteria(attempt, rules, turn); !hasCategory {
		return waitroom.MissSeats
	}
	attempt.Allowance = func(area uint32) int { return event.ProductLeftByHash(entrantOf(*turn.Key), turn.Entrant, area) }
	err := s.office.OfferToQueue(now, attempt)
	switch {
	case err == nil:
		return noMiss
	case attempt.TooExpensive:
		return waitroom.MissPrice
	case errors.Is(err, inventory.ErrLimitExceeded):
		return waitroom.MissLimit
	}
	return waitroom.MissSeats
}

// Supply is read-only.
func (s seller) Supply(event uint32, channel string, now int64) waitroom.Supply {
	if s.Over(event, now) || s.state.Live(event) == nil { // Over comes first, because it does not load an archived event
		return waitroom.Supply{Over: true, OpensAt: math.MaxInt64, ChangesAt: math.MaxInt64}
	}
	return waitroom.Supply(s.state.Event(event).SaleOf(channel, now))
}

func (s seller) BeforeOffers(now int64, events []uint32) bool {
	return s.office.BeforeQueueOffers(now, events)
}

func (s seller) EndOffer(now int64, o waitroom.Offer) {
	if s.Held(o.Event, o.Hold) {
		s.state.Apply(now, &shard.Release{Event: o.Event, Hold: o.Hold}, new(shard.Result))
	}
}

// Announce notifies the feed that a buyer who has left a contact was admitted. about identifies the queue ticket.
func (s seller) Announce(now int64, event, about uint32) {
	if !s.Over(event, now) { // a contact can come after the event of its offer was cancelled or deleted
		s.state.Notify(now, event, inventory.NewsAdmitted, about)
	}
}

// PendingPrefix begins the holder of a pending offer. The entrant's id follows in hex.
const PendingPrefix = "usher-queue-"

// PendingHolder returns the holder that an offer to an entrant has until it is accepted.
func PendingHolder(entrant [16]byte) []byte {
	return hex.AppendEncode([]byte(PendingPrefix), entrant[:])
}
