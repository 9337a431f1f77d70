package bookings

import (
	"errors"
	"fmt"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
)

// ErrResaleClosed means that the event's setting allows no listings now.
var ErrResaleClosed = errors.New("usher: resale is closed")

// WhyResaleIsClosed returns why an event's setting allows no listings now, or "". Existing listings stay on sale, because their
// buyers have given them up. The event may be evicted: it then no longer sells, so its seats are not counted.
func WhyResaleIsClosed(v txn.View) string {
	switch policy := v.Settings.Resale; {
	case policy == eventspec.ResaleOff:
		return v.ID + " allows no resale"
	case policy == eventspec.ResaleWhenSoldOut && !v.Head().SaleOver(v.Now) && v.Office.HasOwnUnsold(v.No):
		return v.ID + " allows resale only when it is sold out"
	}
	return ""
}

// checkResalePolicy rejects a listing that the event's setting forbids. The log rejects the command if the settings change first.
func checkResalePolicy(v txn.View, action boxoffice.Action) error {
	if action != boxoffice.ActionGiveBack || v.Head().SaleOver(v.Now) { // the log has the better error for a sale that is over
		return nil
	}
	if why := WhyResaleIsClosed(v); why != "" {
		return fmt.Errorf("%w: %s", ErrResaleClosed, why)
	}
	return nil
}

func resalePolicyWarnings(v txn.View, r *Change) []chart.Problem {
	if checkResalePolicy(v, r.Action) == nil || !v.Office.Resells(v.No, r.Booking) {
		return nil
	}
	return []chart.Problem{{Where: "resale", Problem: "overridden: " + WhyResaleIsClosed(v)}}
}
