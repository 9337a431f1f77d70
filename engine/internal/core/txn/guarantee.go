package txn

import (
	"fmt"

	"github.com/usherhq/usher/engine/chart"
)

// BrokenPromises returns a warning if the event has fewer free places than its waiting room has guaranteed to the buyers whom it
// has admitted. It returns nil if all promises can be kept.
func (v View) BrokenPromises() []chart.Problem {
	missing := v.Inventory().Shortage(v.Now)
	if missing == 0 {
		return nil
	}
	free := v.Inventory().FreePlaces()
	promised := free + missing
	return []chart.Problem{{
		Where:   "waiting_room.guarantee",
		Problem: fmt.Sprintf("overridden: %s has only %d of the %d places that are promised to admitted buyers", v.ID, free, promised),
	}}
}
