package shard

import (
	"encoding/binary"
	"testing"

	"github.com/usherhq/usher/shard/inventory"
)

// keyOfBuyer returns key number n of a buyer, or of staff if buyer is 0.
func keyOfBuyer(buyer, n uint64) (k inventory.Key) {
	binary.LittleEndian.PutUint64(k.Hash[:], n+1)
	binary.LittleEndian.PutUint64(k.Hash[8:], buyer)
	if buyer != 0 {
		k.SetBuyer(buyer)
	}
	return k
}

func TestBuyersLeaveRoomInTheIdempotencyTable(t *testing.T) {
	const size = 1 << 14 // a buyer's share is 16, and 2 once buyers have half the table
	w := worldWith(t, 1, CreateEvent{MaxKeys: size})
	w.ok(w.hold(0))
	fill := func(buyer uint64) (n uint64, err error) {
		for out := new(Result); ; n++ {
			w.s.Apply(w.now, &Extend{Hold: 1, TTL: inventory.MaxTTL, Key: keyOfBuyer(buyer, n)}, out)
			if out.Err != nil {
				return n, out.Err
			}
		}
	}
	buyer := uint64(0)
	for _, phase := range []struct{ buyers, share uint64 }{{size / 2 / 16, 16}, {size / 4 / 2, 2}} {
		for range phase.buyers {
			buyer++
			if n, err := fill(buyer); n != phase.share || err != inventory.ErrKeyShare {
				t.Fatalf("buyer %d got %d keys, want %d: %v", buyer, n, phase.share, err)
			}
		}
	}
	w.s = restored(t, snapshotOf(t, w.s))
	if n, err := fill(buyer + 1); n != 0 || err != inventory.ErrIdempotencyFull {
		t.Errorf("one buyer too many got %d keys: %v", n, err)
	}
	if n, _ := fill(0); n != size/4 {
		t.Errorf("staff got %d keys, want %d", n, size/4)
	}
	w.check()
}

// BenchmarkHoldOfBuyer is BenchmarkHold with the limit of buyers. Each claim is by a new one.
func BenchmarkHoldOfBuyer(b *testing.B) {
	const seats = 100_000
	var s *State
	var out Result
	c := &Hold{TTL: inventory.MaxTTL, Holder: []byte("holder-1234567"), Seats: []uint32{0}, Buyer: true}
	b.ReportAllocs()
	for i := range b.N {
		c.Seats[0] = uint32(i % seats)
		if c.Seats[0] == 0 {
			b.StopTimer()
			s = newEvent(b, seats, 1)
			b.StartTimer()
		}
		binary.LittleEndian.PutUint32(c.Holder, uint32(i))
		s.Apply(2, c, &out)
		if out.Err != nil {
			b.Fatal(out.Err)
		}
	}
}
