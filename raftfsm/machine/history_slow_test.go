//go:build slow && !race

package machine

import (
	"bytes"
	"io"
	"runtime"
	"testing"

	"github.com/usherhq/usher/shard"
)

// historyCost is counted work and bytes, so it does not depend on the machine.
type historyCost struct{ startAllocations, snapshotAllocations, parses, checkedHeap uint64 }

func costOfHistory(t *testing.T, events int, bookings uint32) (c historyCost) {
	f, now := manyEnded(t, Archiving{}, events, bookings)
	f.Change(func(m Machine) {
		m.(*Seats).State.Apply(now, &shard.Upgrade{Version: shard.HistoryVersion}, new(shard.Result))
	})
	var raw bytes.Buffer
	if n, err := f.ArchiveEnded(now); n != events || err != nil || compress(&raw, f.machine.Freeze()) != nil {
		t.Fatalf("%d events are evicted: %v", n, err)
	}
	f.Release(nil)

	read := func() (stats runtime.MemStats) {
		runtime.GC()
		runtime.GC() // pools are emptied in two steps
		runtime.ReadMemStats(&stats)
		return stats
	}
	allocations := func(do func() error) uint64 {
		before := read().Mallocs
		if err := do(); err != nil {
			t.Fatal(err)
		}
		return read().Mallocs - before
	}
	m := NewOffline(1, 1).(*Seats)
	empty := read().HeapAlloc
	m.archiving.OnParse = func(bool) {
		c.parses++
		if c.parses%50 == 0 {
			c.checkedHeap = max(c.checkedHeap, max(read().HeapAlloc, empty)-empty)
		}
	}
	c.startAllocations = allocations(func() error { return Load(bytes.NewReader(raw.Bytes()), m) })
	c.snapshotAllocations = allocations(func() error { return compress(io.Discard, m.Freeze()) })
	if err := m.BeginEra([32]byte{1}, now); err != nil || c.parses > 0 || TotalsOf(m).Bookings != uint64(events)*uint64(bookings) {
		t.Errorf("a start, a snapshot and a restore have parsed %d events: %v", c.parses, err)
	}
	if err := m.Check(); err != nil {
		t.Fatal(err)
	}
	runtime.KeepAlive(&raw) // it is part of empty
	return c
}

func TestHistoryCostsOnlyItsBytes(t *testing.T) {
	few := costOfHistory(t, 100, 30)
	moreBookings := costOfHistory(t, 100, 300)
	moreEvents := costOfHistory(t, 1000, 300)
	if moreEvents.checkedHeap == 0 {
		t.Error("the heap was not measured")
	}
	t.Logf("%+v; with ten times the bookings %+v; and ten times the events %+v", few, moreBookings, moreEvents)
	if 2*moreBookings.startAllocations > 3*few.startAllocations || 2*moreBookings.snapshotAllocations > 3*few.snapshotAllocations {
		t.Error("a start or a snapshot works on each booking")
	}
	if moreEvents.parses != 1000 {
		t.Errorf("a check has parsed 1000 events %d times", moreEvents.parses)
	}
	// An event of 300 bookings takes 70 KB in memory.
	if grown := int64(moreEvents.checkedHeap) - int64(moreBookings.checkedHeap); grown > 900*1000 {
		t.Errorf("a check needs %d bytes more for 900 more events", grown)
	}
}
