//go:build slow

package engine_test

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/shard/boxoffice"
)

func TestDeliveryCountsOnceBeyondTheHistory(t *testing.T) {
	t.Parallel()
	e, shop, clock := openShop(t)
	ctx := t.Context()
	ref := refOf(t, e, "shop")
	all := engine.Counts{}
	for i := range engine.MaxStockItems - 3 {
		all[fmt.Sprint("item", i)] = 1
	}
	must(shop.Adjust(ctx, "range", all))(t)

	// The commands bypass the engine, whose checks of so many items would take seconds.
	night := boxoffice.AdjustNight{Event: ref.No}
	for area := range uint32(engine.MaxStockItems) {
		night.Lines = append(night.Lines, boxoffice.AdjustLine{Area: area})
	}
	for range 520 {
		must(e.Parts().Replicas.Commit(ctx, ref.Group, &boxoffice.Adjust{Nights: []boxoffice.AdjustNight{night}}))(t)
	}

	passDays(t, e, clock, 3)
	must(shop.Adjust(ctx, "delivery-1", engine.Counts{"air.42": 3, "air.43": 2, "socks": 50}))(t)
	wantLevel(t, shop, "socks", engine.Level{Free: 50})
}
