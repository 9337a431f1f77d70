package rooms

import (
	"fmt"
	"math"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/waitroom"
)

// cachedDue checks shard.DueCache, as a group's leader uses it. A write that is not noted leaves a stale time, which a walk over
// all rooms reveals.
type cachedDue struct {
	of     *waitroom.Rooms // a restore replaces them
	writes *shard.Writes
	cache  shard.DueCache
	left   map[Pool]waitroom.Supply // each pool's supply at the last check
}

func (c *cachedDue) check(x *Run, rs *waitroom.Rooms) error {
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
