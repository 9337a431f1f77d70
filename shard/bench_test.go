package shard

import (
	"testing"
	"time"

	"github.com/usherhq/usher/shard/inventory"
)

// BenchmarkHold measures claims of one free seat.
func BenchmarkHold(b *testing.B) { benchHold(b, 1) }

// BenchmarkHoldFour measures claims of four free seats.
func BenchmarkHoldFour(b *testing.B) { benchHold(b, 4) }

func benchHold(b *testing.B, per int) {
	const seats = 1_000_000
	s := newEvent(b, seats, 1)
	var out Result
	c := &Hold{TTL: inventory.MaxTTL, Holder: []byte("holder-1234567"), Seats: make([]uint32, per)}
	b.ReportAllocs()
	b.ResetTimer()
	next := uint32(0)
	for range b.N {
		if next+uint32(per) > seats {
			b.StopTimer()
			s = newEvent(b, seats, 1)
			next = 0
			b.StartTimer()
		}
		for j := range c.Seats {
			c.Seats[j] = next
			next++
		}
		s.Apply(2, c, &out)
		if out.Err != nil {
			b.Fatal(out.Err)
		}
	}
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "claims/s")
}

// BenchmarkRefuse measures the refusal of a claim for held seats.
func BenchmarkRefuse(b *testing.B) {
	s := newEvent(b, 1000, 1)
	var out Result
	c := &Hold{TTL: inventory.MaxTTL, Holder: []byte("holder"), Seats: []uint32{1, 2, 3, 4}}
	s.Apply(2, c, &out)
	b.ReportAllocs()
	for b.Loop() {
		if !s.RefuseHold(3, c, &out) {
			b.Fatal("not refused")
		}
	}
}

// fullEvent returns an event with all seats held, four by each hold.
func fullEvent(b *testing.B, seats uint32, holder string) *State {
	b.Helper()
	s := newEvent(b, seats, 1)
	var out Result
	for at := uint32(0); at < seats; at += 4 {
		s.Apply(2, &Hold{TTL: inventory.MaxTTL, Holder: []byte(holder), Seats: []uint32{at, at + 1, at + 2, at + 3}}, &out)
		if out.Err != nil {
			b.Fatal(out.Err)
		}
	}
	return s
}

// BenchmarkFreeze measures the part of a Raft snapshot during which claims must wait, for 100 events of
// 90,000 seats. BenchmarkHoldAfterFreeze measures what a snapshot costs the next claims.
func BenchmarkFreeze(b *testing.B) {
	s := newEvent(b, 90_000, 100)
	b.ReportAllocs()
	for b.Loop() {
		s.Freeze()
	}
}

// BenchmarkHoldAfterFreeze measures the most expensive claim: the first one after a snapshot. It copies the
// event's page lists, one page of seats and one page of holds.
func BenchmarkHoldAfterFreeze(b *testing.B) {
	s := newEvent(b, 90_000, 1)
	var out Result
	c := &Hold{TTL: inventory.MinTTL, Holder: []byte("h"), Seats: []uint32{1}}
	now := int64(2)
	b.ReportAllocs()
	for b.Loop() {
		s.Freeze()
		now += inventory.MinTTL // the previous hold has expired
		s.Apply(now, c, &out)
		if out.Err != nil {
			b.Fatal(out.Err)
		}
	}
}

// BenchmarkRestore measures reading a snapshot at a node's start: one event of 90,000 seats, all held, four
// by each hold. Check is part of this; its time is also reported separately.
func BenchmarkRestore(b *testing.B) {
	snapshot := snapshotOf(b, fullEvent(b, 90_000, "holder-1234567"))
	b.SetBytes(int64(len(snapshot)))
	var check time.Duration
	for b.Loop() {
		s := restored(b, snapshot)
		begin := time.Now()
		if err := s.Check(); err != nil {
			b.Fatal(err)
		}
		check += time.Since(begin)
	}
	b.ReportMetric(float64(check.Microseconds())/1000/float64(b.N), "check-ms/op")
}

// BenchmarkOpenCheckouts measures how long claims wait while a group's leader looks for open checkouts, with
// 100,000 buyers whose payment provider is down.
func BenchmarkOpenCheckouts(b *testing.B) {
	const open = 100_000
	s := newEvent(b, open, 1)
	var out Result
	for n := range uint32(open) {
		s.Apply(2, &Hold{TTL: inventory.MaxTTL, Holder: []byte("holder"), Seats: []uint32{n}}, &out)
		if out.Err == nil {
			s.Apply(2, &Pay{Hold: n + 1, Amount: 12_50, Currency: eur, Method: []byte("sandbox")}, &out)
		}
		if out.Err != nil {
			b.Fatal(out.Err)
		}
	}
	b.ReportAllocs()
	for b.Loop() {
		n := 0
		for range s.OpenCheckouts(0) {
			n++
			if n == 512 { // as many as engine takes at once
				break
			}
		}
	}
}

// BenchmarkRefuseBest measures the refusal of a claim for the best pair when only single seats are left.
func BenchmarkRefuseBest(b *testing.B) {
	w := theatre(b, inventory.Rules{PerHolder: 6}, 1, ".x.x.x.")
	c := &Claim{Items: []inventory.Item{bestOf(0, 2)}, TTL: inventory.MaxTTL, Holder: []byte("holder"), Key: key(1, 1)}
	out := w.claim(*c)
	b.ReportAllocs()
	for b.Loop() {
		if !w.s.RefuseClaim(w.now, c, &out) {
			b.Fatal("not refused")
		}
	}
}
