package events

import (
	"context"
	"encoding/binary"
	"math/bits"
	"slices"
	"sort"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/onsale"
	"github.com/usherhq/usher/shard/inventory"
)

const (
	recentWindow = 5 * time.Minute
	day          = inventory.Retention * time.Millisecond
	// latencyWindow is the period over which raftfsm.Group.ClaimLatency measures.
	latencyWindow = 5 * time.Second
	// leaderWait keeps a leader that has failed from delaying the other figures.
	leaderWait = 500 * time.Millisecond
)

// ReadFigures returns a sale's live metrics from this replica, without places and categories. Under the group's lock it only
// reads counters and does binary searches. latency asks a group's leader for its p99.
func ReadFigures(ctx context.Context, ref *catalog.Event, latency func(ctx context.Context, group int) (time.Duration, error)) (onsale.Figures, error) {
	hasRecentClaim := false
	figures, err := txn.Get(ctx, ref, func(v txn.View) (onsale.Figures, error) {
		ev := v.Inventory()
		now := time.UnixMilli(max(v.Now, v.Seats().Now())).UTC()
		newest, ok := ev.Hold(ev.LastHold())
		hasRecentClaim = ok && now.Sub(time.UnixMilli(newest.HeldAt())) < latencyWindow
		return onsale.Figures{
			EventID: v.ID, ServerTime: now, Bookings: int(ev.Bookings()), BookingsLastMinute: bookedSince(ev, now.Add(-time.Minute)),
			Recent: countCheckouts(v, now.Add(-recentWindow)), LastDay: countCheckouts(v, now.Add(-day)),
		}, nil
	})
	// Latency is measured per group. For an event without recent claims, it would only reveal another organizer's sale.
	if err != nil || !hasRecentClaim {
		return figures, err
	}
	ctx, cancel := context.WithTimeout(ctx, leaderWait)
	defer cancel()
	if p99, err := latency(ctx, ref.Group); err == nil && p99 > 0 {
		figures.Latency = &onsale.Latency{P99MS: float64(p99.Microseconds()) / 1000, WindowSeconds: int(latencyWindow / time.Second)}
	}
	return figures, nil
}

// countCheckouts counts from the first whole minute after from.
func countCheckouts(v txn.View, from time.Time) onsale.Checkouts {
	since := from.Truncate(time.Minute).Add(time.Minute)
	failures := v.Seats().FailuresSince(v.No, since.UnixMilli())
	return onsale.Checkouts{Since: since, Booked: bookedSince(v.Inventory(), since), Declined: failures.Declined, Failed: failures.Failed}
}

// bookedSince counts by binary search, since bookings are numbered in the order of the log's monotonic time.
func bookedSince(ev *inventory.Event, since time.Time) int {
	all := int(ev.Bookings())
	return all - sort.Search(all, func(i int) bool { return ev.Booking(uint32(i+1)).BookedAt >= since.UnixMilli() })
}

// FiguresByCategory counts places by status, in total and for each category that has any. packed has two bits for each seat. Both
// packed and areas are in chart order.
func FiguresByCategory(x *chart.Index, packed []byte, areas []onsale.Places) (all onsale.Places, list []onsale.Category) {
	byName := map[string]int{}
	category := func(name string) *onsale.Category {
		i, known := byName[name]
		if !known {
			i = len(list)
			byName[name] = i
			list = append(list, onsale.Category{Name: name})
		}
		return &list[i]
	}

	for _, c := range x.Chart().Categories {
		category(c.Name)
	}
	for from, to := range x.CategoryRuns() {
		addPlaces(&category(x.Category(from)).Places, countSeats(packed, from, to))
	}

	for i, places := range areas {
		c := category(x.Areas()[i].Category)
		addPlaces(&c.Places, places)
		c.Standing += places.Total
	}
	for _, c := range list {
		addPlaces(&all, c.Places)
	}
	return all, append([]onsale.Category{}, slices.DeleteFunc(list, func(c onsale.Category) bool { return c.Total == 0 })...)
}

// countSeats counts the seats from ≤ i < to by status.
func countSeats(packed []byte, from, to uint32) onsale.Places {
	const seatsInWord = 32
	const lowBits uint64 = 0x5555555555555555
	var counts [4]int
	for first := from - from%seatsInWord; first < to; first += seatsInWord {
		var bytes [8]byte // the map may end within the word
		copy(bytes[:], packed[first/4:])
		word := binary.LittleEndian.Uint64(bytes[:])
		before := max(from, first) - first
		after := first + seatsInWord - min(to, first+seatsInWord)
		inRange := (lowBits << (2 * before)) & (lowBits >> (2 * after))
		for status := range counts {
			differs := word ^ uint64(status)*lowBits
			counts[status] += bits.OnesCount64(inRange &^ (differs | differs>>1))
		}
	}
	return onsale.Places{
		Total: int(to - from), Free: counts[inventory.Available], Held: counts[inventory.Held], Booked: counts[inventory.Booked], Blocked: counts[inventory.Blocked],
	}
}

func addPlaces(to *onsale.Places, p onsale.Places) {
	to.Total += p.Total
	to.Free += p.Free
	to.Held += p.Held
	to.Booked += p.Booked
	to.Blocked += p.Blocked
}
