package bookings

import (
	"context"

	"github.com/usherhq/usher/engine/internal/boxoffice/tickets"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

func Reissue(p tickets.Part) *Change {
	return &Change{Action: boxoffice.ActionReissue, Booking: p.Booking, Selection: Selection{TicketIDs: p.TicketIDs}}
}

// CheckReissues checks all events of a booking beforehand. They are changed one after the other, so a request could otherwise
// invalidate the first event's tickets and then fail.
func CheckReissues(ctx context.Context, parts []tickets.Part) error {
	for _, p := range parts {
		if err := txn.Read(ctx, p.Event, func(v txn.View) error {
			_, err := PlanChange(v, Reissue(p), inventory.Key{})
			return err
		}); err != nil {
			return err
		}
	}
	return nil
}
