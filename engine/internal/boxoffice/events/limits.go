package events

import (
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/shard/inventory"
)

// holdLimits returns the limits to store with an event, without the rules for offers, which depend on its chart.
func holdLimits(set *settings.Settings) inventory.HoldLimits {
	l := set.LimitsToStore()
	l.Guests = set.GuestRules()
	return l
}

// offerRules returns the rules by which an event's waiting room holds seats for requests, or nil if it has no room.
func offerRules(set *settings.Settings, x *chart.Index) *inventory.OfferRules {
	if set.WaitingRoom == nil {
		return nil
	}
	return set.OfferRules(x)
}
