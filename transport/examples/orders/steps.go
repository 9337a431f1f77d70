package main

import (
	"context"
	"errors"
	"strings"

	"github.com/usherhq/usher/transport/client"
)

// order is a row of the table orders. It is for one unit of an item.
type order struct{ id, customer, item, card, state, holdID, bookingID string }

// finish takes an order's remaining steps, and returns its final state.
func (s *shop) finish(ctx context.Context, id string) (string, error) {
	const load = `SELECT customer, item, card, state, hold_id, booking_id FROM orders WHERE id = $1`
	const save = `UPDATE orders SET state = $1, hold_id = $2, booking_id = $3 WHERE id = $4 AND state = $5`
	for {
		o := order{id: id}
		err := s.db.QueryRowContext(ctx, load, id).Scan(&o.customer, &o.item, &o.card, &o.state, &o.holdID, &o.bookingID)
		if err != nil {
			return "", err
		}
		var next string
		switch o.state {
		case "new":
			next, err = s.hold(ctx, &o)
		case "held":
			next, err = s.charge(ctx, &o)
		case "paid":
			next, err = s.confirm(ctx, &o)
		case "checking":
			next, err = s.check(ctx, &o)
		case "refunding":
			next, err = s.refund(ctx, &o)
		default:
			return o.state, nil
		}
		if err != nil {
			return "", err
		}
		if _, err := s.db.ExecContext(ctx, save, next, o.holdID, o.bookingID, id, o.state); err != nil {
			return "", err
		}
	}
}

func (s *shop) hold(ctx context.Context, o *order) (next string, err error) {
	request := client.HoldRequest{StockID: s.stock, HolderID: o.customer, Counts: client.Counts{o.item: 1}}
	hold, err := s.usher.Reserve(ctx, request, client.IdempotencyKey(o.id))
	if refused(err) {
		return "rejected", nil
	}
	if err != nil {
		return "", err
	}
	o.holdID = hold.HoldID
	return "held", nil
}

func (s *shop) charge(ctx context.Context, o *order) (next string, err error) {
	paid, err := s.provider.charge(ctx, o.id, o.card)
	if err != nil {
		return "", err
	}
	if !paid {
		_ = s.usher.Release(ctx, o.holdID) // if this fails, the hold expires
		return "declined", nil
	}
	return "paid", nil
}

func (s *shop) confirm(ctx context.Context, o *order) (next string, err error) {
	booking, err := s.usher.Confirm(ctx, o.holdID, client.ConfirmRequest{Reference: o.id})
	if refused(err) {
		return "refunding", nil
	}
	if err != nil {
		return "", err
	}
	o.bookingID = booking.BookingID
	return "confirmed", nil
}

// refused reports whether Usher has decided against a request. After any other error, an earlier attempt may have succeeded.
func refused(err error) bool {
	e, ok := errors.AsType[*client.Error](err)
	if !ok || e.Retryable || strings.HasPrefix(e.Code, "http_") { // such codes come from a proxy
		return false
	}
	return e.Status == 400 || e.Status == 404 || e.Status == 409 || e.Status == 410
}

// check sends an order whose booking a restore has lost back to its confirmation, which books it again or is refused.
func (s *shop) check(ctx context.Context, o *order) (next string, err error) {
	_, err = s.usher.Booking(ctx, o.bookingID)
	if refused(err) {
		return "paid", nil
	}
	return "confirmed", err
}

// refund cancels the booking first, because a restore may have undone its cancellation.
func (s *shop) refund(ctx context.Context, o *order) (next string, err error) {
	if o.bookingID != "" {
		if _, err := s.usher.CancelAll(ctx, o.bookingID); err != nil && !refused(err) {
			return "", err
		}
	}
	return "refunded", s.provider.refund(ctx, o.id)
}
