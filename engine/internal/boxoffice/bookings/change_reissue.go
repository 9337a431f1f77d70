package bookings

import (
	"context"

	"github.com/usherhq/usher/engine/internal/boxoffice/tickets"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// A reissue revokes the codes of tickets and gives them new codes, for example after they were lost. A booking over several events has
// a "part" in each event, and each part is reissued by a command of its own.

// Reissue returns the request that reissues the tickets of one event of a booking.
func Reissue(p tickets.Part) *Change {
	return &Change{Action: boxoffice.ActionReissue, Booking: p.Booking, Selection: Selection{TicketIDs: p.TicketIDs}}
}

// CheckReissues returns an error if the tickets of any event of a booking cannot be reissued. The events are changed one after the
// other, so without this check a request could invalidate the first event's tickets and then fail.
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
