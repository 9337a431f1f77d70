package changes

import (
	"context"

	"github.com/usherhq/usher/engine/internal/tickets"
	"github.com/usherhq/usher/engine/internal/txn"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Reissue returns the request that reissues the tickets of one event of a booking.
func Reissue(p tickets.Part) *Request {
	return &Request{Action: boxoffice.ActionReissue, Booking: p.Booking, TicketIDs: p.TicketIDs}
}

// CheckReissues returns why the tickets of some part cannot be reissued. The parts are changed one after the other, and a
// request that can never succeed must not end the codes of the first.
func CheckReissues(ctx context.Context, parts []tickets.Part) error {
	for _, p := range parts {
		if err := txn.Read(ctx, p.Event, func(v txn.View) error {
			_, err := Plan(v, Reissue(p), inventory.Key{})
			return err
		}); err != nil {
			return err
		}
	}
	return nil
}
