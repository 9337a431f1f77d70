package engine

import (
	"context"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/shard"
)

// This file is the first step of a claim: it finds the events that a HoldRequest names, and gives the claim a part for each.
// A request names its events in one of three ways: a single EventID, a list of Items with one event each, or the nights of a
// package or span, which are sold together with the same seats.
//
// A part is what the claim asks of one event, and its ref is this node's copy of that event's settings and chart.

// findEvents gives the claim one part for each event of the request. For a single event, it also looks up the seats' numbers.
func (c *claim) findEvents(ctx context.Context, r *HoldRequest) error {
	if r.hasNights() {
		return c.findNights(ctx, r)
	}

	if len(r.Items) == 0 {
		ref, err := c.findEvent(ctx, r.EventID)
		if err != nil {
			return err
		}
		seats := c.setEvent(ref, r)
		ref.Chart.FindAll(r.seatsToFind(), seats)
		return nil
	}

	// Each item must name a different event.
	if err := r.checkItems(); err != nil {
		return err
	}
	for i := range r.Items {
		ref, err := c.findEvent(ctx, r.Items[i].EventID)
		if err != nil {
			return err
		}
		earlier := slices.IndexFunc(c.parts, func(p claimPart) bool { return p.ref.ID == ref.ID })
		if earlier >= 0 {
			return input.Invalid(fmt.Sprintf("items[%d].event_id", i), "duplicates that of items[%d]", earlier)
		}
		c.parts = append(c.parts, claimPart{ref: ref})
	}
	return nil
}

// findEvent returns the event with this id. An event whose sale is long over may have been evicted from memory. The log would have to
// load that event just to reject the claim, and other sales would wait meanwhile. So findEvent loads it in advance, on this node and on
// the leader.
func (c *claim) findEvent(ctx context.Context, id string) (*catalog.Event, error) {
	ref, err := c.e.catalog.Event(ctx, id)
	if err == nil && ref.Evicted {
		c.e.replicas.Preload(ctx, ref.Group, ref.No)
	}
	return ref, err
}

// setEvent gives the claim a single part, for the event ref. It returns the part's list of seat numbers, which has an element for
// each id of r.seatsToFind, and which the caller must fill in.
func (c *claim) setEvent(ref *catalog.Event, r *HoldRequest) []uint32 {
	// The claim has room for one part and a few seats inside its own struct, which saves two allocations.
	part := &c.firstPart[0]
	n := len(r.seatsToFind())
	c.parts = c.firstPart[:]
	part.ref = ref
	part.item.Seats = slices.Grow(c.fewSeats[:0], n)[:n]
	return part.item.Seats
}

// seatsToFind returns the seat ids to look up in the chart. It returns nil if they are too many, since the claim is rejected then.
func (r *HoldRequest) seatsToFind() []string {
	if len(r.SeatIDs) > MaxSeatsPerHold {
		return nil
	}
	return r.SeatIDs
}

// items returns what the request asks of each event. A request without Items counts as a single item. The function is inlined, so
// the slice for that item needs no allocation.
func (r *HoldRequest) items() []ItemRequest {
	if len(r.Items) > 0 {
		return r.Items
	}
	return []ItemRequest{{
		EventID: r.EventID, SeatIDs: r.SeatIDs, Areas: r.Areas, Best: r.Best, Expected: r.Expected, IfVersion: r.IfVersion,
		ChannelKey: r.ChannelKey, Tickets: r.Tickets, Voucher: r.Voucher,
	}}
}

// pathOf returns the prefix for the field names of item i in error messages, such as "items[2].". It is empty for a request
// without Items.
func (r *HoldRequest) pathOf(i int) string {
	if len(r.Items) == 0 {
		return ""
	}
	return fmt.Sprintf("items[%d].", i)
}

// MaxItems is the most events in one hold.
const MaxItems = shard.MaxItems // 64
