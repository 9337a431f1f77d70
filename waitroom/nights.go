package waitroom

import (
	"cmp"
	"math/bits"
	"slices"
)

// Nights are the events of a room that an entrant wants. The low 16 bits are a set, with bit i for
// the room's event i. The high 16 bits are the first four events in order of preference, four bits
// each, from the lowest on. An empty set means all events, without an order.
type Nights uint32

// maxPreferred is how many of the wanted nights have an order.
const maxPreferred = 4

// Prefer returns the Nights of an entrant who wants these events, best first. Each is an index in
// RoomInfo.Events; none means all. It returns false if an index is out of range, which ends at
// MaxNights, or is repeated.
func Prefer(events ...int) (Nights, bool) {
	var n Nights
	for i, e := range events {
		if e < 0 || e >= MaxNights || n>>e&1 != 0 {
			return 0, false
		}
		n |= 1 << e
		if i < maxPreferred {
			n |= Nights(e) << (16 + 4*i)
		}
	}
	return n, true
}

// Preferred returns the wanted nights that have an order, as indexes in RoomInfo.Events, best first.
func (n Nights) Preferred() []int {
	var list []int
	for i := range min(maxPreferred, bits.OnesCount16(n.Set())) {
		list = append(list, int(n>>(16+4*i)&15))
	}
	return list
}

// List returns the wanted nights of a room with so many events: first those that have an order, then the others in the room's order.
func (n Nights) List(events int) []int {
	list := n.Preferred()
	for night := range events {
		if n.within(1<<night) && !slices.Contains(list, night) {
			list = append(list, night)
		}
	}
	return list
}

// Set returns the set of nights; 0 means all.
func (n Nights) Set() uint16 { return uint16(n) }

// within reports whether one of the nights is in a set of the room's events.
func (n Nights) within(set uint16) bool {
	return n.Set() == 0 && set != 0 || n.Set()&set != 0
}

// valid reports whether n is possible in a room with this set of events.
func (n Nights) valid(all uint16) bool {
	if n.Set()&^all != 0 {
		return false
	}
	ordered := min(maxPreferred, bits.OnesCount16(n.Set()))
	seen := uint16(0)
	for i := range ordered {
		e := uint16(1) << (n >> (16 + 4*i) & 15)
		if n.Set()&e == 0 || seen&e != 0 {
			return false
		}
		seen |= e
	}
	return n>>(16+4*ordered) == 0
}

// setCount is how many waiting tickets want the same set of nights.
type setCount struct {
	set   uint16
	count uint32
}

// countSet adds by to the number of waiting tickets that want a set of nights.
func (r *Room) countSet(set uint16, by int32) {
	at, known := slices.BinarySearchFunc(r.sets, set, func(s setCount, set uint16) int { return cmp.Compare(s.set, set) })
	if !known {
		r.sets = slices.Insert(r.sets, at, setCount{set: set})
	}
	r.sets[at].count += uint32(by)
}

// countPossible returns how many waiting tickets want one of the nights in left.
func (r *Room) countPossible(left uint16) (n uint32) {
	for _, s := range r.sets {
		if Nights(s.set).within(left) {
			n += s.count
		}
	}
	return n
}
