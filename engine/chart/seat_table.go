package chart

import (
	"hash/maphash"
	"math/bits"
)

// seatTable finds a seat's number by its id, with open addressing and linear probing. Cache misses dominate a lookup under load.
// This table takes one, because a slot holds the id or its suffix, where a Go map takes several.
type seatTable struct {
	seed  maphash.Seed
	seats []*Seat    // by number, for comparing ids that do not fit in a slot
	slots []seatSlot // the length is a power of two
}

// seatSlot is 16 bytes, so that no slot spans two cache lines.
type seatSlot struct {
	number uint32
	length uint8    // of the id, or 0 if the slot is free
	end    [11]byte // the last bytes of the id
}

// newSeatTable numbers seats by their index, and skips nil ones. Of equal ids, the first wins. The ids must be valid. The load
// factor is at most three quarters.
func newSeatTable(seats []*Seat) *seatTable {
	size := 1 << bits.Len(uint(len(seats)+len(seats)/3))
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

func (t *seatTable) find(id string) (uint32, bool) {
	s := t.locate(id)
	return s.number, s.length != 0
}

const (
	findAtOnce = 32
	fewToFind  = 4 // up to this many ids are faster one by one
)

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

// findMany runs each step as a loop of independent memory accesses, so that the CPU overlaps their cache misses.
func (t *seatTable) findMany(ids []string, numbers []uint32) {
	var at [findAtOnce]uint64
	var slots [findAtOnce]seatSlot
	mask := uint64(len(t.slots) - 1)
	for len(ids) > 0 {
		n := min(len(ids), findAtOnce)

		// This read only brings each id into the cache.
		for i, id := range ids[:n] {
			if id != "" {
				at[i] = uint64(id[0])
			}
		}

		for i, id := range ids[:n] {
			at[i] = maphash.String(t.seed, id) & mask
		}
		for i := range n {
			slots[i] = t.slots[at[i]]
		}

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

func (t *seatTable) locate(id string) *seatSlot { return t.probe(maphash.String(t.seed, id), id) }

func (t *seatTable) probe(i uint64, id string) *seatSlot {
	for mask := uint64(len(t.slots) - 1); ; i++ {
		if s := &t.slots[i&mask]; s.length == 0 || t.has(s, id) {
			return s
		}
	}
}

func (t *seatTable) has(s *seatSlot, id string) bool {
	if int(s.length) != len(id) {
		return false
	}
	if len(id) <= len(s.end) {
		return string(s.end[:len(id)]) == id
	}
	return string(s.end[:]) == id[len(id)-len(s.end):] && t.seats[s.number].SeatID == id
}
