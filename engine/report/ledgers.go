package report

import (
	"cmp"
	"context"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/shard/spelling"
)

// LedgerQuery selects ledgers among those of the events that the caller may see.
type LedgerQuery struct {
	VenueID string    // empty: all venues
	Since   time.Time // only ledgers with an entry or a payout at this time or later; zero: all
	Seller  string    // only ledgers in which this person, in any letter case, has taken or paid out money; empty: all
}

// Share is one event's share of a booking's ledger.
//
// The ledger's ForResale can be too low. A share sees only its own event's tickets, and may deduct a chargeback that really
// covers another event's.
type Share struct {
	EventID, BookingID string
	Tickets            int // the booking's valid tickets for this event
	Sold               int // those that it was sold for this event, including cancelled and resold ones
	*ledger.Ledger         // with all its entries, also those before LedgerQuery.Since
}

// Ledgers calls fn once for each selected ledger, event by event. fn runs under no lock, and may keep its argument. Bookings that
// are made meanwhile may be left out. Errors: *engine.InvalidError, read errors.
func (svc *Service) Ledgers(ctx context.Context, q LedgerQuery, fn func(Share)) error {
	s := serviceOf(svc)
	if err := s.ready(ctx, input.CheckOptionalID("venue_id", q.VenueID)); err != nil {
		return err
	}
	ctx = replicas.OneRead(ctx)
	since := q.Since.UnixMilli()
	q.Seller = spelling.Caseless(q.Seller)
	wanted := sellerBit(q.Seller)
	return s.eachEvent(ctx, catalog.Filter{VenueID: q.VenueID}, func(t *tally) error {
		// The tally knows when money last moved in each block, and who moved any, so most blocks are skipped unread.
		if t.lastMovedAt < since || !t.sellers.mayHave(wanted) {
			return nil
		}
		for i := 0; uint32(i)*blockSize < t.records; i++ {
			if t.blocks != nil && (t.blocks[i].lastMovedAt < since || !t.blocks[i].sellers.mayHave(wanted)) {
				continue
			}
			if err := cmp.Or(ctx.Err(), s.sharesOf(ctx, t, i, &q, fn)); err != nil {
				return err
			}
		}
		return nil
	})
}

// sharesOf calls fn for each ledger of a block that q selects. q.Seller must be caseless.
func (s *service) sharesOf(ctx context.Context, t *tally, block int, q *LedgerQuery, fn func(Share)) error {
	event, err := s.catalog.Event(ctx, t.id)
	if err != nil {
		return err
	}

	bookings, err := txn.Get(ctx, event, func(v txn.View) ([]booking, error) { return readBlock(v, block, t.records) })
	if err == nil {
		bookings, err = s.complete(ctx, event, bookings, make(sources))
	}
	if err != nil {
		return err
	}

	for _, b := range bookings {
		if b.ledger == nil || lastMovement(b.ledger) < q.Since.UnixMilli() || !hasSeller(b.ledger, q.Seller) {
			continue
		}
		share := Share{EventID: event.ID, BookingID: event.BookingID(b.number), Ledger: b.ledger}
		share.Sold, share.Tickets = b.count()
		if b.Link != nil {
			share.BookingID = b.Link.BookingID
		}
		fn(share)
	}
	return nil
}
