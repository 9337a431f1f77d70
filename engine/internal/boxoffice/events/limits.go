package events

import (
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/shard/inventory"
)

func holdLimits(set *settings.Settings) inventory.HoldLimits {
	l := set.LimitsToStore()
	l.Guests = set.GuestRules()
	return l
}

func limitsOn(set *settings.Settings, x *chart.Index) inventory.HoldLimits {
	l := holdLimits(set)
	l.Offers = offerRules(set, x)
	l.Products = set.ProductLimits(x)
	return l
}

func offerRules(set *settings.Settings, x *chart.Index) *inventory.OfferRules {
	if set.WaitingRoom == nil {
		return nil
	}
	return set.OfferRules(x)
}
