package bookings

import (
	"errors"
	"fmt"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
)

// This file enforces an event's setting Resale. The setting decides only whether tickets can be listed. Listed tickets stay on sale,
// because their buyers have already given them up.

// ErrResaleClosed means that the event's setting allows no listings now. Package engine exports it.
var ErrResaleClosed = errors.New("usher: resale is closed")

// WhyResaleIsClosed returns the reason why an event's setting allows no listings now, or "" if it allows them. The event's seats need
// not be in memory: an evicted event no longer sells, so its seats are not counted.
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

// resalePolicyWarnings returns a warning if staff have overridden the event's setting to list tickets of a booking.
func resalePolicyWarnings(v txn.View, r *Change) []chart.Problem {
	if checkResalePolicy(v, r.Action) == nil || !v.Office.Resells(v.No, r.Booking) {
		return nil
	}
	return []chart.Problem{{Where: "resale", Problem: "overridden: " + WhyResaleIsClosed(v)}}
}
