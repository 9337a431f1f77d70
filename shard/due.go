package shard

import "math"

// A [DueCache] tells the leader when it next has timed work, without reading every event. Commands read neither the cache nor the
// [Writes], so no replicated state depends on them.

const blockSize = 16

// DueTimes holds the times, in unix ms, before which nothing is due in a group's seats, its waiting rooms and its box office.
type DueTimes struct{ Seats, Rooms, Office int64 }

// NeverDue means that nothing is scheduled.
var NeverDue = DueTimes{math.MaxInt64, math.MaxInt64, math.MaxInt64}

// Min returns the earlier time for each field.
func (t DueTimes) Min(u DueTimes) DueTimes {
	return DueTimes{min(t.Seats, u.Seats), min(t.Rooms, u.Rooms), min(t.Office, u.Office)}
}

// Writes counts the writes to the events of one state, including those to their waiting rooms and box office records.
type Writes struct{ blocks []uint64 }

// Note counts a write. It must also be called for each new event.
func (w *Writes) Note(event uint32) {
	for int(event/blockSize) >= len(w.blocks) {
		w.blocks = append(w.blocks, 0)
	}
	w.blocks[event/blockSize]++
}

// DueCache caches the due times of each block of events until an event in the block is written. The zero value is empty. Not for
// concurrent use.
type DueCache struct {
	of     *Writes // a restored state has new ones
	blocks []block
}

type block struct {
	DueTimes
	writes uint64 // the block's count of writes when the times were read
	readAt int64  // unix ms
}

// isValid reports whether the cached times can still be used. A clock that has gone back makes them stale too, because a waiting
// room's due time depends on when it was read.
func (b *block) isValid(writes uint64, now int64) bool {
	return b.writes == writes && b.readAt <= now && now+1 < min(b.Seats, b.Rooms, b.Office)
}

// Earliest returns the earliest due times of the events 0…events-1, and calls read only for stale blocks. A time later than now+1
// is cached, so it must stay correct until the event is next written.
func (c *DueCache) Earliest(w *Writes, events int, now int64, read func(event uint32) DueTimes) DueTimes {
	if c.of != w {
		*c = DueCache{of: w}
	}

	// New blocks have the time 0, and so are not valid.
	c.blocks = append(c.blocks, make([]block, len(w.blocks)-len(c.blocks))...)

	earliest := NeverDue
	for i, writes := range w.blocks {
		b := &c.blocks[i]
		if !b.isValid(writes, now) {
			times := NeverDue
			for event := i * blockSize; event < min((i+1)*blockSize, events); event++ {
				times = times.Min(read(uint32(event)))
			}
			*b = block{DueTimes: times, writes: writes, readAt: now}
		}
		earliest = earliest.Min(b.DueTimes)
	}
	return earliest
}
