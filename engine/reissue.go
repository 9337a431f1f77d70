package engine

import (
	"context"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/bookings"
	"github.com/usherhq/usher/engine/internal/boxoffice/tickets"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
)

// ReissueRequest names tickets of a booking that get new ids. If none are given, it means all of them, except
// those for the cancelled events of a multi-event booking.
type ReissueRequest struct {
	BookingID      string
	TicketIDs      []string
	IdempotencyKey string
}

// ReissueTickets gives tickets new ids and codes, and ends the old ones: a phone was lost, or a ticket has a new owner. Seats, names
// and check-ins stay. The events of a multi-event booking are changed one after the other, so retry after an error.
//
// Errors: ErrUnknownBooking, ErrNotOfBooking, ErrTicketEnded, ErrEventCancelled, ErrPaymentOpen while a move of the booking is being
// paid, *InvalidError, idempotency errors, and consensus errors.
func (eng *Engine) ReissueTickets(ctx context.Context, r ReissueRequest) (Booking, error) {
	e := instanceOf(eng)
	named := bookings.Selection{TicketIDs: r.TicketIDs}
	ref, n, err := e.find(ctx, catalog.BookingID(r.BookingID), named.Check())
	if err != nil {
		return Booking{}, err
	}
	parts, err := tickets.ByPart(ctx, ref, n, r.TicketIDs)
	if err != nil {
		return Booking{}, err
	}
	var version uint64
	for i, p := range parts {
		var checkRest func(*catalog.Event) error
		if i == 0 {
			checkRest = func(*catalog.Event) error {
				return bookings.CheckReissues(WithConsistency(ctx, Linearizable), parts[1:])
			}
		}
		changed, err := changeTickets(ctx, e, bookings.Reissue(p), checkRest, txn.Op[uint64]{
			Event: p.Event, Key: idempotencyKey(ctx, "reissue", r.IdempotencyKey),
			Fields:   append([]string{r.BookingID}, slices.Sorted(slices.Values(r.TicketIDs))...),
			ReadBack: func(_ *catalog.Event, res *shard.Result) (uint64, error) { return res.Version, nil },
		})
		switch {
		case err != nil && i > 0:
			return Booking{}, replicas.Applied(err)
		case err != nil:
			return Booking{}, err
		case p.Event.ID == ref.ID:
			version = changed
		}
	}
	b, err := readBooking(ctx, ref, n, txn.AsIs, false)
	b.Version = version
	return b, replicas.Applied(err)
}
