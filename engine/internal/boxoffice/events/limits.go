package events

import (
	"context"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/shard"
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

// awaitProducts fails while some node is too old to enforce limits on products. The commands' own gate is not enough: a limit may
// have no areas yet, and any node may finish an event's creation.
func (m *Manager) awaitProducts(ctx context.Context, set *settings.Settings) error {
	if len(set.PerProduct()) == 0 {
		return nil
	}
	return m.Replicas.AwaitVersion(ctx, shard.ProductsVersion)
}

func offerRules(set *settings.Settings, x *chart.Index) *inventory.OfferRules {
	if set.WaitingRoom == nil {
		return nil
	}
	return set.OfferRules(x)
}
