package boxoffice

import (
	"testing"

	"github.com/usherhq/usher/shard"
)

// Most commands write to the event's seats too, which would hide a write to its file that is not counted.
func TestWriteToAFileRefreshesItsDueTime(t *testing.T) {
	w := newWorld(t)
	var cache shard.DueCache
	cached := func() int64 {
		return cache.Earliest(w.s.Writes(), w.s.Events(), w.now, func(event uint32) shard.DueTimes {
			return shard.DueTimes{Seats: never, Rooms: never, Office: w.o.EventDue(event)}
		}).Office
	}
	before := cached()
	w.o.write(0).waitlist.setRound(w.o.gen, round{State: roundInterrupted})
	if after := cached(); before != never || after > w.now {
		t.Errorf("the file is due at %d, and with an interrupted round at %d", before, after)
	}
}
