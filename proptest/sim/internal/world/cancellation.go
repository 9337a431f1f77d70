//go:build linux

package main

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
)

// An event is cancelled while its buyers claim and pay. Most of them also want a place on the terrace of another event, which
// they keep only if both events are in one series.

const cancelledBuyers = 12

// cancelBegun is set before the first attempt to cancel the event.
var cancelBegun bool

func cancelEvent() {
	cancelAfter := kernel.Between(script.Length/4, script.Length)
	var wg sync.WaitGroup
	var affected []*buyer
	for i := range cancelledBuyers {
		b := newBuyer()
		affected = append(affected, b)
		wg.Go(func() {
			window := cancelAfter
			if i%2 == 1 {
				window = time.Second / 2
			}
			time.Sleep(cancelAfter - rand.N(window))
			b.buyBeforeCancellation(seatID(firstShared + i))
		})
	}
	time.Sleep(cancelAfter)
	cancelBegun = true
	mustCall("cancel "+cancelledEvent.id, func(ctx context.Context, e *engine.Engine) (engine.Event, error) {
		return e.CancelEvent(ctx, engine.EventCancellation{EventID: cancelledEvent.id, Reason: "The singer is ill."})
	})
	wg.Wait()
	for _, b := range affected {
		b.loseCancelledEvent()
	}
}

func (b *buyer) buyBeforeCancellation(seat string) {
	r := engine.HoldRequest{HolderID: b.holder, IdempotencyKey: b.holder, TTL: time.Hour}
	r.Items = []engine.ItemRequest{{EventID: cancelledEvent.id, SeatIDs: []string{seat}}}
	if !kernel.OneIn(4) {
		other := engine.ItemRequest{EventID: oneOf(onSale()).id, Areas: []engine.AreaRequest{{AreaID: "terrace", Quantity: 1}}}
		r.Items = slices.Insert(r.Items, rand.N(2), other)
	}
	h, times, err := b.send(r)
	// A claim of two events can lose against itself: an attempt that timed out may still hold its seat in one group.
	metOwnAttempt := len(r.Items) > 1 && times.lastAttempt > times.start && errors.Is(err, engine.ErrSeatsUnavailable)
	if metOwnAttempt || b.isTooLate(err) {
		return
	}
	b.hold = h
	think()

	booking, _, err := b.sendPayment(oneOf([]string{"", "", "pending", "late"}))
	if b.isTooLate(err) {
		count("payment met a cancellation")
		return
	}
	b.parts = holdParts(h)
	b.status = engine.SeatBooked
	if cancelBegun && len(booking.Tickets) < len(b.parts) { // the event was cancelled before the response was built
		b.loseCancelledEvent()
	}
	b.update(booking)
}

// isTooLate reports whether the cancellation has rejected a call. Any other error fails the run.
func (b *buyer) isTooLate(err error) bool {
	if cancelBegun && isAny(err, engine.ErrEventCancelled, engine.ErrHoldReleased) {
		return true
	}
	expect(b.holder+"'s purchase", err)
	return false
}

func (b *buyer) loseCancelledEvent() {
	if b.parts == nil {
		return
	}
	kept := slices.IndexFunc(b.parts, func(p engine.HoldItem) bool { return slices.Contains(series, eventByID(p.EventID)) })
	if kept < 0 {
		b.parts = nil
		count("cancelled event refunded")
		return
	}
	b.parts = b.parts[kept : kept+1]
	count("booking outlived a night")
}
