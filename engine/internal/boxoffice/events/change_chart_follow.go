package events

import (
	"context"
	"maps"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/inventory"
)

// renamedWithKept adds to the caller's renamings the seats and areas that are blocked, in a channel or priced individually, and
// that only change their id. As new places, they would go on general sale at their category's price. For held and booked seats,
// the log rejects the move instead.
func renamedWithKept(ctx context.Context, ref *catalog.Event, next *chart.Index, given map[string]string) (map[string]string, error) {
	successors := ref.Chart.Successors(next)
	chosen := make(map[string]bool, len(given))
	for _, newID := range given {
		chosen[newID] = true
	}
	maps.DeleteFunc(successors, func(oldID, newID string) bool { return given[oldID] != "" || chosen[newID] })
	if len(successors) == 0 {
		return given, nil
	}

	err := txn.Read(ctx, ref, func(v txn.View) error {
		if v.Version != ref.Version { // the move is rejected, and planned again
			clear(successors)
			return nil
		}
		keptAreas := make(map[string]bool)
		for _, lot := range v.Inventory().Lots() {
			keptAreas[ref.Chart.Areas()[lot.Area].AreaID] = true
		}
		maps.DeleteFunc(successors, func(oldID, _ string) bool { return !keptAreas[oldID] && !isKeptSeat(v, oldID) })
		return nil
	})
	maps.Copy(successors, given)
	return successors, err
}

func isKeptSeat(v txn.View, id string) bool {
	seat, isSeat := v.Chart.Find(id)
	if !isSeat {
		return false
	}
	_, hasOwnPrice := v.Settings.SeatPrices[id]
	ev := v.Inventory()
	return hasOwnPrice || ev.KeptFor(seat) != "" || ev.Status(seat) == inventory.Blocked
}
