package group

import (
	"slices"

	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// setCriteria fills in the criteria of attempt from a turn's request. A request may be for several events, so it names categories
// and ticket types by hashes. The result is false if the event has none of the wanted categories.
func setCriteria(attempt *boxoffice.QueueOffer, rules *inventory.OfferRules, turn *waitroom.Turn) bool {
	request := &turn.Request
	attempt.Party = boxoffice.Wish{
		Quantity:   uint32(request.Quantity),
		Accessible: uint32(request.Accessible),
		Companion:  uint32(request.Companion),
		Apart:      request.Apart,
	}
	if request.HasMaxPrice {
		attempt.MaxPrice = &request.MaxPrice
	}

	// Keep the wanted categories that this event has. 0 is an unused element, or an unknown name.
	for _, wanted := range request.Categories {
		category := rules.Category(turn.Names.Category(wanted))
		if wanted != 0 && category != 0 {
			attempt.Categories = append(attempt.Categories, category)
		}
	}
	attempt.Types, attempt.TypesLost = typesOf(rules, turn)

	takesAnyCategory := request.Categories[0] == 0
	return takesAnyCategory || len(attempt.Categories) > 0
}

// typesOf returns the ticket types of a turn's request. If the event no longer sells one of them, or this combination, all are
// lost, and the tickets get the standard price.
func typesOf(rules *inventory.OfferRules, turn *waitroom.Turn) (types []boxoffice.TicketType, lost bool) {
	// tickets counts the standard tickets, and then those of each type in rules.Types.
	const standard = 0
	tickets := [1 + inventory.MaxOfferTypes]uint32{standard: uint32(turn.Request.Quantity)}

	for _, wanted := range turn.Request.Types {
		count := uint32(wanted.Count)
		if count == 0 {
			break
		}
		index := slices.IndexFunc(rules.Types, func(name string) bool { return inventory.NameHash(name) == turn.Names.Type(wanted.Type) })
		if index < 0 {
			return nil, true
		}
		hiddenInChannel := rules.List(turn.Channel).Hidden>>index&1 != 0
		if hiddenInChannel || count > tickets[standard] {
			return nil, true
		}
		tickets[standard] -= count
		tickets[1+index] += count
		types = append(types, boxoffice.TicketType{Name: rules.Types[index], Count: count})
	}

	if !rules.Accompanied(&tickets) {
		return nil, true
	}
	return types, false
}

func withinLimits(event *inventory.Event, rules *inventory.OfferRules, turn *waitroom.Turn) bool {
	request := &turn.Request
	quantity := uint32(request.Quantity)

	tooFew := quantity < rules.Min
	tooMany := rules.Max != 0 && quantity > rules.Max
	companionAlone := rules.Paired && request.Companion > 0 && request.Accessible == 0
	if tooFew || tooMany || companionAlone {
		return false
	}

	// A limit of 0 means none.
	limit := event.Rules().PerHolder
	if turn.MaxSeats > 0 {
		limit = min(limit, turn.MaxSeats)
	}
	return limit == 0 || event.SeatsByHash(entrantOf(*turn.Key), turn.Entrant)+quantity <= limit
}
