package txn

import (
	"fmt"

	"github.com/usherhq/usher/engine/chart"
)

func (v View) BrokenPromises() []chart.Problem {
	missing := v.Inventory().Shortage(v.Now)
	if missing == 0 {
		return nil
	}
	free := v.Inventory().Promisable()
	promised := free + missing
	return []chart.Problem{{
		Where:   "waiting_room.guarantee",
		Problem: fmt.Sprintf("overridden: %s has only %d of the %d places that are promised to admitted buyers", v.ID, free, promised),
	}}
}
