package queue

import (
	"math"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/engine/onsale"
	"github.com/usherhq/usher/waitroom"
)

const (
	SampleEvery = 5 * time.Second
	// A room keeps up to maxSamples samples, of 32 bytes each. The last newestSamples of them are never dropped.
	maxSamples, newestSamples = 400, 140
)

// Sample holds a room's counts from a moment until the next sample.
type Sample struct {
	At int64 // unix seconds
	onsale.Line
}

// samples is the history of a room's counts, for the graph of a sale. Each node keeps its own in memory, so it is lost when the
// process ends.
type samples struct {
	mu   sync.Mutex
	list []Sample
}

func (q *Queues) Sample() {
	if q.Ready() != nil {
		return
	}
	for group := 1; q.Replicas.Has(group); group++ {
		g := q.Replicas.Reader(group)
		var used []waitroom.RoomInfo
		var now int64
		_ = g.ViewRooms(func(rs *waitroom.Rooms) { // nothing changes in a replica that has halted
			now = g.Now()
			for no := range uint32(rs.Len()) {
				if _, archived := rs.Archived(no); archived {
					continue
				}
				if rs.Room(no).Joined() > 0 {
					used = append(used, rs.Room(no).Info(now))
				}
			}
		})
		for i := range used {
			q.cacheRoom(group, &used[i]).samples.add(sampleOf(&used[i], now))
		}
	}
}

// Samples returns the room's history, the oldest first. The last sample has the current counts, from info.
func (r *Room) Samples(info *waitroom.RoomInfo, now int64) []Sample {
	r.samples.mu.Lock()
	defer r.samples.mu.Unlock()
	return withSample(slices.Clone(r.samples.list), sampleOf(info, now))
}

func sampleOf(info *waitroom.RoomInfo, now int64) Sample {
	counts := onsale.Line{
		Waiting:        int(info.InLobby + info.Waiting + info.Deferred),
		Inside:         int(info.Admitted + info.InShop),
		AdmittedMinute: int(info.AdmittedMinute),
	}
	return Sample{At: now / 1000, Line: counts}
}

func withSample(list []Sample, s Sample) []Sample {
	var last Sample
	if len(list) > 0 {
		last = list[len(list)-1]
	}
	if s.Line == last.Line {
		return list
	}
	return append(list, Sample{max(s.At, last.At), s.Line})
}

// add appends a sample. A full history drops the one whose loss changes the area under the curves least, so that a rush is still
// visible after weeks of quiet.
func (s *samples) add(next Sample) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.list = withSample(s.list, next)
	if len(s.list) <= maxSamples {
		return
	}

	drop := 0
	least := int64(math.MaxInt64)
	diff := func(a, b int) int64 { return int64(max(a-b, b-a)) }
	for i := 1; i < len(s.list)-newestSamples; i++ {
		before := s.list[i-1]
		sample := s.list[i]
		seconds := s.list[i+1].At - sample.At
		change := diff(before.Waiting, sample.Waiting) + diff(before.Inside, sample.Inside) + diff(before.AdmittedMinute, sample.AdmittedMinute)
		if area := seconds * change; area < least {
			drop = i
			least = area
		}
	}
	s.list = slices.Delete(s.list, drop, drop+1)
}
