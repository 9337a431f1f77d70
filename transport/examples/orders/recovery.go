package main

import (
	"context"
	"log"
	"time"

	"github.com/usherhq/usher/transport/client"
)

// keepInStep runs from the start of the process, so recovery needs no code of its own.
func (s *shop) keepInStep(ctx context.Context) {
	for {
		if err := s.followFeed(ctx); err != nil {
			log.Print("feed: ", err)
		}
		if err := s.finishAll(ctx); err != nil {
			log.Print(err)
		}
		time.Sleep(time.Second)
	}
}

// finishAll finishes the orders that a crash or an error has interrupted.
func (s *shop) finishAll(ctx context.Context) error {
	ids, err := s.selectIDs(ctx, `SELECT id FROM orders WHERE state IN ('new', 'held', 'paid', 'checking', 'refunding') ORDER BY id`)
	for _, id := range ids {
		if _, err := s.finish(ctx, id); err != nil {
			log.Printf("order %s: %v", id, err)
		}
	}
	return err
}

// followFeed marks the orders whose bookings were cancelled for a refund.
func (s *shop) followFeed(ctx context.Context) error {
	// An order is still 'paid' if its confirmation has succeeded, but is not recorded yet.
	const cancel = `UPDATE orders SET state = 'refunding' WHERE id = $1 AND state IN ('paid', 'confirmed', 'checking')`
	for {
		var after string
		if err := s.db.QueryRowContext(ctx, `SELECT next FROM feed`).Scan(&after); err != nil {
			return err
		}
		page, err := s.usher.Feed(ctx, client.FeedParams{After: after})
		if client.Code(err) == "feed_reset" {
			return s.startOver(ctx)
		}
		if err != nil {
			return err
		}
		for _, change := range page.Items {
			b := change.Booking
			if b.EventID != s.stock || b.Status != "cancelled" {
				continue
			}
			if _, err := s.db.ExecContext(ctx, cancel, b.PaymentID); err != nil {
				return err
			}
		}
		// The cursor is saved last, so a crash repeats a page and skips none.
		if _, err := s.db.ExecContext(ctx, `UPDATE feed SET next = $1`, page.Next); err != nil || !page.More {
			return err
		}
	}
}

// startOver handles a restore of Usher from a backup, which may have lost any sale or cancellation.
func (s *shop) startOver(ctx context.Context) error {
	for _, statement := range []string{
		`UPDATE orders SET state = 'checking' WHERE state = 'confirmed'`,
		`UPDATE orders SET state = 'refunding' WHERE state = 'refunded' AND booking_id <> ''`,
		`UPDATE feed SET next = ''`, // last, so that a crash repeats the others
	} {
		if _, err := s.db.ExecContext(ctx, statement); err != nil {
			return err
		}
	}
	return nil
}

func (s *shop) selectIDs(ctx context.Context, query string) (ids []string, err error) {
	rows, err := s.db.QueryContext(ctx, query)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var id string
		if err := rows.Scan(&id); err != nil {
			return nil, err
		}
		ids = append(ids, id)
	}
	return ids, rows.Err()
}
