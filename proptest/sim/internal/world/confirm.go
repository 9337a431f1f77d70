//go:build linux

package main

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
)

// confirmLate confirms an expired hold on the lawn, which never sells out. Sometimes a second hold uses up the holder's limit for
// a while, and the rejection must then stand when that hold has expired too.
func (b *buyer) confirmLate() {
	const ttl = time.Second
	onLawn := func(key string, quantity int, on []*event) (engine.Hold, error) {
		r := engine.HoldRequest{HolderID: b.holder, IdempotencyKey: b.holder + key, TTL: ttl}
		for _, ev := range on {
			r.Items = append(r.Items, engine.ItemRequest{EventID: ev.id, Areas: []engine.AreaRequest{{AreaID: "lawn", Quantity: quantity}}})
		}
		h, _, err := b.send(r)
		expect(r.IdempotencyKey, err, engine.ErrLimitExceeded, engine.ErrHoldExpired)
		return h, err
	}
	on := nights[:1+rand.N(2)]
	var err error
	b.hold, err = onLawn("-lawn", 1, on)
	if err != nil {
		return
	}
	time.Sleep(2 * ttl)
	hasRival := kernel.OneIn(2)
	if hasRival {
		_, _ = onLawn("-limit", holderLimit, on[:1]) // it fails if the first hold lasts longer than it should
	}

	r := b.newReceipt(b.hold.Amount)
	r.confirms = true
	b.booked.start = kernel.Now()
	r.booking, r.rejection = r.send()
	b.booked.end = kernel.Now()
	mayBeRefused := hasRival || len(on) > 1 || timeMayJump() // a hold over two groups is claimed again, for a limited time
	switch {
	case r.rejection == nil:
		b.status = engine.SeatBooked
		b.parts = holdParts(b.hold)
		b.update(r.whole())
		if r.booking.HoldID != b.hold.HoldID {
			count("expired hold confirmed")
		}
	case errors.Is(r.rejection, engine.ErrHoldExpired) && mayBeRefused:
		count("expired hold refused")
	default:
		expect(b.holder+"'s late confirmation", r.rejection)
	}
	time.Sleep(2 * ttl)
	r.checkRetry()
}

func (r *receipt) whole() engine.Booking {
	if !r.confirms {
		return r.booking
	}
	count("hold confirmed")
	return mustRead(r.buyer.holder+" reads the booking", func(ctx context.Context, e *engine.Engine) (engine.Booking, error) {
		return e.BookingByID(engine.WithConsistency(ctx, engine.Linearizable), r.booking.BookingID)
	})
}

// retryConfirmations sends the buyer's confirmations once more, after all that has happened to the booking, its event and the nodes.
func (b *buyer) retryConfirmations() {
	for _, r := range receipts {
		if r.buyer != b || !r.confirms {
			continue
		}
		if isEvicted(b.hold.EventID) {
			count("confirmation retried after eviction")
		}
		r.checkRetry()
	}
}
