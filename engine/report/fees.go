package report

import (
	"context"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
)

// Fees returns what a booking adds to Figures.Fees of each of its events, by event id and in minor units. Errors:
// engine.ErrUnknownBooking, read errors.
func (svc *Service) Fees(ctx context.Context, bookingID string) (map[string]int64, error) {
	s := serviceOf(svc)
	if err := s.ready(ctx); err != nil {
		return nil, err
	}

	// OneRead makes the reads wait only once for each group's replica to be current.
	ctx = replicas.OneRead(ctx)
	event, number, err := catalog.BookingID(bookingID)(ctx, s.catalog)
	if err != nil {
		return nil, err
	}
	whole, err := billing.Read(ctx, event, number, txn.Fresh, nil)
	if err != nil {
		return nil, err
	}

	fees := map[string]int64{}
	for i, night := range whole.Nights {
		if night.Detail == nil {
			continue
		}
		for _, ticket := range whole.TicketFigures(i, nil) {
			fees[night.EventID] += ticket.Fees
		}
	}
	return fees, nil
}
