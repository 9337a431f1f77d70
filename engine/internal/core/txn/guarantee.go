package txn

import (
	"fmt"

	"github.com/usherhq/usher/engine/chart"
)

// BrokenPromises returns a warning if the event has fewer free places than its waiting room has promised.
func (v View) BrokenPromises() []chart.Problem {
	short := v.Inventory().Shortage(v.Now)
	if short == 0 {
		return nil
	}
	free := v.Inventory().FreePlaces()
	return []chart.Problem{{
		Where:   "waiting_room.guarantee",
		Problem: fmt.Sprintf("overridden: %s has only %d of the %d places that are promised to admitted buyers", v.ID, free, free+short),
	}}
}
