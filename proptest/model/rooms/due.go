package rooms

import (
	"fmt"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/waitroom"
)

// cachedDue caches the time at which the waiting rooms next have work to do, as their group's leader does.
type cachedDue struct {
	of     *waitroom.Rooms
	writes *shard.Writes
	cache  shard.DueCache
	left   map[uint32]bool // whether each event had seats left at the last check
}

// check compares the cached time with a walk over all rooms.
func (c *cachedDue) check(x *Run, rs *waitroom.Rooms) error {
	if c.of != rs {
		c.of, c.writes, c.left = rs, new(shard.Writes), make(map[uint32]bool)
		rs.OnWrite(c.writes.Note)
	}
	events := 0
	for _, m := range x.models {
		for _, e := range m.Events {
			events = max(events, int(e)+1)
			if was, known := c.left[e]; !known || was != x.stock.Left(e, x.now) { // a write to the seats
				c.left[e] = x.stock.Left(e, x.now)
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
