package inventory

import (
	"runtime"
	"testing"

	"github.com/usherhq/usher/shard/seating"
)

// BenchmarkMemory reports the bytes for each seat, with every index, when all 90,000 seats are
// held in holds of four. It reports the holders' ids separately. It makes one event whatever
// b.N is, because it measures no time.
func BenchmarkMemory(b *testing.B) {
	const seats, holder = 90_000, "holder-1234567"
	before := heap()
	e := newEvent(seats)
	t := Terms{TTL: MaxTTL, Holder: []byte(holder)}
	out := Outcome{}
	for at := uint32(0); at < seats; at += 4 {
		e.Grant(start, []uint32{at, at + 1, at + 2, at + 3}, &t, 0, &out)
	}
	total := float64(heap() - before)
	ids := 0
	for _, k := range e.holdBlocks {
		for _, p := range k.pages {
			if p != nil {
				ids += cap(p.text)
			}
		}
	}
	b.ResetTimer()
	for range b.N {
		runtime.KeepAlive(e)
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric((total-float64(ids))/seats, "B/seat")
	b.ReportMetric(float64(ids)/(seats/4), "holder-B/hold")
}

func heap() uint64 {
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapAlloc
}

// BenchmarkFreeSeats finds the free seats among 90,000, as a finder does when it cannot catch up.
func BenchmarkFreeSeats(b *testing.B) {
	e := newEvent(90_000)
	var free seating.SeatSet
	b.ReportAllocs()
	for b.Loop() {
		free = e.FreeFor(free, 0)
	}
}
