package group

import (
	"slices"

	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// This file compares the request for seats that a buyer has left in a waiting room with the rules of one event. A request may be
// for several events, so it refers to categories and ticket types by the hashes of their names, and each event resolves them.
//
// A turn is the room's call to serve one buyer. It carries the request, and the entrant, which is the hash by which the room knows
// the buyer. The request has short numbers for its names, and turn.Names maps them to the hashes.

// setCriteria fills in the criteria of attempt, by which the box office searches one event's seats, from the request of a turn. It
// returns false if the request names categories, and the event has none of them.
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

	// Keep the wanted categories that this event has. The request's list has a fixed length, with 0 in its unused elements, and
	// rules.Category returns 0 for a name that the event does not know.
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

// typesOf returns the ticket types of a turn's request. If the event no longer sells one of them, or not in this combination, all
// types are lost, and the tickets get the standard price.
func typesOf(rules *inventory.OfferRules, turn *waitroom.Turn) (types []boxoffice.TicketType, lost bool) {
	// tickets counts the standard tickets first, and then those of each type in rules.Types. All tickets begin as standard.
	const standard = 0
	tickets := [1 + inventory.MaxOfferTypes]uint32{standard: uint32(turn.Request.Quantity)}

	for _, wanted := range turn.Request.Types {
		count := uint32(wanted.Count)
		if count == 0 {
			break // the remaining elements are unused
		}
		index := slices.IndexFunc(rules.Types, func(name string) bool { return inventory.NameHash(name) == turn.Names.Type(wanted.Type) })
		if index < 0 {
			return nil, true
		}
		// Hidden has a bit for each type that the buyers of this channel cannot have.
		hiddenInChannel := rules.List(turn.Channel).Hidden>>index&1 != 0
		if hiddenInChannel || count > tickets[standard] {
			return nil, true
		}
		tickets[standard] -= count
		tickets[1+index] += count
		types = append(types, boxoffice.TicketType{Name: rules.Types[index], Count: count})
	}

	// Some types are sold only together with another, such as a child's ticket with an adult's.
	if !rules.Accompanied(&tickets) {
		return nil, true
	}
	return types, false
}

// withinLimits reports whether an event's rules allow the request of a turn, given the seats that the buyer has there already.
func withinLimits(event *inventory.Event, rules *inventory.OfferRules, turn *waitroom.Turn) bool {
	request := &turn.Request
	quantity := uint32(request.Quantity)

	// Check the request by itself.
	tooFew := quantity < rules.Min
	tooMany := rules.Max != 0 && quantity > rules.Max
	companionAlone := rules.Paired && request.Companion > 0 && request.Accessible == 0
	if tooFew || tooMany || companionAlone {
		return false
	}

	// Check the limit per holder, which the turn may lower. A limit of 0 means that the event has none.
	limit := event.Rules().PerHolder
	if turn.MaxSeats > 0 {
		limit = min(limit, turn.MaxSeats)
	}
	return limit == 0 || event.SeatsByHash(entrantOf(*turn.Key), turn.Entrant)+quantity <= limit
}
