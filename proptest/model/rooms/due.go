package rooms

import (
	"fmt"
	"math"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/waitroom"
)

// This file checks shard.DueCache, which recomputes an event's due time only after a write to that event was noted in shard.Writes. A
// missed note leaves a stale time, which the comparison reveals. x.stock is the fake seat inventory. A Pool is the seats of one event and
// sales channel, and its Supply says whether any are left and on sale.

// cachedDue caches the time at which the waiting rooms next have work to do, as their group's leader does.
type cachedDue struct {
	of     *waitroom.Rooms // the rooms that the cache belongs to; a restore replaces them
	writes *shard.Writes
	cache  shard.DueCache
	left   map[Pool]waitroom.Supply // each pool's supply at the last check
}

// check compares the cached time with a walk over all rooms.
func (c *cachedDue) check(x *Run, rs *waitroom.Rooms) error {
	// Start afresh if the rooms were restored.
	if c.of != rs {
		c.of = rs
		c.writes = new(shard.Writes)
		c.left = make(map[Pool]waitroom.Supply)
		rs.OnWrite(c.writes.Note)
	}

	// The stock reports no writes, so note one for each event whose supply has changed.
	events := 0
	for _, m := range x.models {
		for _, e := range m.Events {
			events = max(events, int(e)+1)

			// Read the supply at the end of time, so that the start of a sale does not count as a write to the seats.
			pool := Pool{e, m.Channel}
			supply := x.stock.Supply(e, m.Channel, math.MaxInt64)
			if c.left[pool] != supply {
				c.left[pool] = supply
				c.writes.Note(e)
			}
		}
	}

	// Compare the cache with the uncached result.
	want := x.now
	if !rs.Due(x.now) {
		want = max(rs.NextDue(x.now), x.now+1)
	}
	got := c.cache.Earliest(c.writes, events, x.now, func(event uint32) shard.DueTimes {
		t := shard.NeverDue
		t.Rooms = rs.EventDue(event, x.now)
		return t
	})
	if got.Rooms != want {
		return fmt.Errorf("at %d the cached due time is %d, want %d", x.now, got.Rooms, want)
	}
	return nil
}
