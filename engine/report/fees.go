package report

import (
	"context"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/inventory"
)

// Fees returns what a booking adds to Figures.Fees of each of its events, by event id and in minor units. Errors:
// engine.ErrUnknownBooking, read errors.
func (svc *Service) Fees(ctx context.Context, bookingID string) (map[string]int64, error) {
	s := serviceOf(svc)
	if err := s.ready(ctx); err != nil {
		return nil, err
	}
	ctx = replicas.OneRead(ctx)
	ref, n, err := catalog.BookingID(bookingID)(ctx, s.catalog)
	if err != nil {
		return nil, err
	}
	if err := txn.Read(ctx, ref, func(v txn.View) error {
		if !v.Seats().BookingIsShown(v.No, n) {
			return inventory.ErrUnknownBooking
		}
		return nil
	}); err != nil {
		return nil, err
	}
	fees := map[string]int64{}
	return fees, records.EachPart(ctx, records.Ref{Event: ref, Number: n}, func(v txn.View, n uint32) error {
		b, err := readBooking(v, n)
		var sum int64
		for i := range b.tickets {
			sum += b.tickets[i].fees
		}
		fees[v.ID] = sum
		return err
	})
}
