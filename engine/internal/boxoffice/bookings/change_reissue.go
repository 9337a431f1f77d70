package bookings

import (
	"context"

	"github.com/usherhq/usher/engine/internal/boxoffice/tickets"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Reissue returns the request that reissues the tickets of one event of a booking.
func Reissue(p tickets.Part) *Change {
	return &Change{Action: boxoffice.ActionReissue, Booking: p.Booking, Selection: Selection{TicketIDs: p.TicketIDs}}
}

// CheckReissues returns why the tickets of some part cannot be reissued. The parts are changed one after the other, and a
// request that can never succeed must not end the codes of the first.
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
