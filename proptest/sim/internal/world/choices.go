//go:build linux

package main

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
)

// claimAnyOf claims a seat on any night while a rival holds the first choice. When the rival has gone, it retries at every node.
// A node that lags does not know the first result, and could grant the first choice as well.
func (b *buyer) claimAnyOf() bool {
	r := engine.HoldRequest{Items: sharedSeats(), AnyOf: true, TTL: time.Hour}
	rival := newBuyer()
	rivalHolds := rival.claim(engine.HoldRequest{Items: r.Items[:1], TTL: time.Hour})
	held := b.claim(r)
	if rivalHolds {
		rival.release()
	}
	if !held {
		return false
	}
	gotRivalsSeat := rivalHolds && b.hold.EventID == rival.hold.EventID
	if len(b.parts) != 1 || gotRivalsSeat {
		fail("any_of", "%s asked for one of %v, and got %v", b.holder, r.Items, b.parts)
	}
	count("any_of retried")
	for _, n := range members() {
		go b.retryAt(n)
	}
	return true
}

func (b *buyer) retryAt(n *node) {
	again, err := attempt(n, func(ctx context.Context, e *engine.Engine) (engine.Hold, error) { return e.Hold(ctx, b.request) })
	if !isAny(err, retryable...) {
		b.checkRetry(again, err)
	}
}

func (b *buyer) claimSameSeats() bool {
	r := engine.HoldRequest{SameSeats: true, TTL: time.Hour}
	for _, item := range sharedSeats() {
		r.Items = append(r.Items, engine.ItemRequest{EventID: item.EventID, Best: &engine.BestRequest{Quantity: 1, Category: "shared"}})
	}
	if !b.claim(r) {
		return false
	}
	differs := func(p engine.HoldItem) bool { return !slices.Equal(p.SeatIDs, b.parts[0].SeatIDs) }
	if len(b.parts) != len(nights) || slices.ContainsFunc(b.parts, differs) {
		fail("same_seats", "%s asked for the same seat on all nights, and got %v", b.holder, b.parts)
	}
	count("same seats")
	return true
}

func sharedSeats() (items []engine.ItemRequest) {
	for _, i := range rand.Perm(len(nights)) {
		items = append(items, engine.ItemRequest{EventID: nights[i].id, SeatIDs: []string{seatID(firstShared + rand.N(seatsPerRow))}})
	}
	return items
}
