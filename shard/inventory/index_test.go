package inventory

import (
	"math/rand/v2"
	"strconv"
	"testing"
)

// The hashes have few values, so that records collide, and their runs wrap around the end of the slots.
func TestHashIndexIsAsAMap(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for range 200 {
		var x hashIndex
		records := 1 + r.Uint32N(100)
		values := 1 + r.Uint32N(40)
		has := make(map[uint32]bool)
		hash := func(record uint32) uint32 { return ^(record%values)*3 | 1<<31 }
		x.add(hash(0), 0)
		has[0] = true
		for range 200 {
			if record := r.Uint32N(records); has[record] || r.IntN(5) == 0 {
				x.remove(hash(record), record)
				delete(has, record)
			} else {
				x.add(hash(record), record)
				has[record] = true
			}
			for record := range records {
				if found := x.find(hash(record), func(n uint32) bool { return n == record }) != nil; found != has[record] || x.len() != len(has) {
					t.Fatalf("record %d found: %v, %d records; want %v", record, found, x.len(), has)
				}
			}
		}
	}
}

func TestHolderCountsAreAsAMap(t *testing.T) {
	r := rand.New(rand.NewPCG(2, 2))
	var h holderCounts
	want := make(map[string]int)
	for range 20_000 {
		holder := strconv.Itoa(r.IntN(300))
		n := 1 + r.IntN(3)
		if got := h.of([]byte(holder)); int(got) != want[holder] || len(h.list) != len(want) {
			t.Fatalf("%s has %d, of %d holders; want %d, of %d", holder, got, len(h.list), want[holder], len(want))
		}
		if r.IntN(2) == 0 {
			n = -min(n, want[holder])
		}
		h.add([]byte(holder), n)
		if len(h.text) > 2*len("299")*len(h.list) {
			t.Fatalf("%d bytes are kept for %d holders", len(h.text), len(h.list))
		}
		want[holder] += n
		if want[holder] == 0 {
			delete(want, holder)
		}
	}
}

// Among this many keys, some have the same hash in the index.
func TestKeysWithEqualHashesStayApart(t *testing.T) {
	e := newEvent(1)
	h := new(holderCounts)
	const n = 300_000
	nth := func(i uint32) *Key { return &Key{Hash: [16]byte{1, byte(i), byte(i >> 8), byte(i >> 16)}} }
	for i := range uint32(n) {
		e.Remember(start, nth(i), &Outcome{Number: i})
		h.add(nth(i).Hash[:], int(i+1))
	}
	for i := range uint32(n) {
		var out Outcome
		if !e.Replay(start, nth(i), &out) || out.Number != i || h.of(nth(i).Hash[:]) != i+1 {
			t.Fatalf("key %d has the response %d and the count %d", i, out.Number, h.of(nth(i).Hash[:]))
		}
	}
}
