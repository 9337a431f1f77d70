package chart

import (
	"hash/maphash"
	"math/bits"
)

// seatTable finds a seat's number by its id. It is an open-addressed hash table with linear probing. Under load,
// requests are spread over the whole chart, so cache misses dominate the cost of a lookup. This table takes one miss,
// because a slot holds the id itself, or the suffix of a longer one. A Go map takes several, the last one in the chart.
type seatTable struct {
	seed  maphash.Seed
	seats []*Seat    // by number, for comparing ids that do not fit in a slot
	slots []seatSlot // its length is a power of two
}

// seatSlot is 16 bytes, so that no slot spans two cache lines.
type seatSlot struct {
	number uint32
	length uint8    // of the id, or 0 if the slot is free
	end    [11]byte // the last bytes of the id
}

// newSeatTable returns a table of seats with valid ids, numbered by their index in the slice. If ids repeat, the first
// seat wins. Nil entries are skipped. The load factor is at most three quarters.
func newSeatTable(seats []*Seat) *seatTable {
	size := 1 << bits.Len(uint(len(seats)+len(seats)/3)) // the next power of two above 4/3 of the seats
	t := &seatTable{seed: maphash.MakeSeed(), seats: seats, slots: make([]seatSlot, size)}
	for i, s := range seats {
		if s == nil {
			continue
		}
		if slot := t.locate(s.SeatID); slot.length == 0 {
			slot.number = uint32(i)
			slot.length = uint8(len(s.SeatID))
			copy(slot.end[:], s.SeatID[max(0, len(s.SeatID)-len(slot.end)):])
		}
	}
	return t
}

// find returns the number of the seat with this id.
func (t *seatTable) find(id string) (uint32, bool) {
	s := t.locate(id)
	return s.number, s.length != 0
}

const (
	findAtOnce = 32 // how many seats findMany looks up together
	fewToFind  = 4  // up to this many ids are looked up one by one, which is faster than findMany
)

// findAll writes the number of the seat ids[i] to numbers[i], or NoSeat if there is no such seat.
func (t *seatTable) findAll(ids []string, numbers []uint32) {
	if len(ids) > fewToFind {
		t.findMany(ids, numbers)
		return
	}
	for i, id := range ids {
		if n, ok := t.find(id); ok {
			numbers[i] = n
		} else {
			numbers[i] = NoSeat
		}
	}
}

// findMany looks up ids in batches. Each step is a loop of its own, whose memory accesses are independent, so that the CPU overlaps
// their cache misses.
func (t *seatTable) findMany(ids []string, numbers []uint32) {
	var at [findAtOnce]uint64
	var slots [findAtOnce]seatSlot
	mask := uint64(len(t.slots) - 1)
	for len(ids) > 0 {
		n := min(len(ids), findAtOnce)

		// Read the first byte of each id, only to bring the id into the cache. The value is overwritten in the next step.
		for i, id := range ids[:n] {
			if id != "" {
				at[i] = uint64(id[0])
			}
		}

		// Hash each id, and then load the slot that its hash points to.
		for i, id := range ids[:n] {
			at[i] = maphash.String(t.seed, id) & mask
		}
		for i := range n {
			slots[i] = t.slots[at[i]]
		}

		// If that slot holds another id, probe the slots after it.
		for i, id := range ids[:n] {
			s := &slots[i]
			if s.length != 0 && !t.has(s, id) {
				s = t.probe(at[i]+1, id)
			}
			numbers[i] = s.number
			if s.length == 0 {
				numbers[i] = NoSeat
			}
		}
		ids = ids[n:]
		numbers = numbers[n:]
	}
}

// locate returns the slot of an id, or the free one where it belongs.
func (t *seatTable) locate(id string) *seatSlot { return t.probe(maphash.String(t.seed, id), id) }

// probe searches from slot i on, and returns the slot that holds the id, or the first free slot.
func (t *seatTable) probe(i uint64, id string) *seatSlot {
	for mask := uint64(len(t.slots) - 1); ; i++ {
		if s := &t.slots[i&mask]; s.length == 0 || t.has(s, id) {
			return s
		}
	}
}

// has reports whether a slot holds this id. Only an id that is longer than the slot's suffix needs a look at the chart.
func (t *seatTable) has(s *seatSlot, id string) bool {
	if int(s.length) != len(id) {
		return false
	}
	if len(id) <= len(s.end) {
		return string(s.end[:len(id)]) == id
	}
	return string(s.end[:]) == id[len(id)-len(s.end):] && t.seats[s.number].SeatID == id
}
