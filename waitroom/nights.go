package waitroom

import (
	"math/bits"
	"slices"

	"github.com/usherhq/usher/shard/frame"
)

// Nights holds the nights that a buyer wants: a set, with bit i for night i, and the indexes of the best four in order of preference.
// The zero value means all nights, in no order.
//
// The bits are divided between two fields so that the common case stays small. High is 0 unless a night beyond the first NarrowNights
// is named, and then takes no space in tickets, logs or snapshots.
type Nights struct {
	Low  uint32 // bits 0–15 of the set, and then the low 4 bits of each index
	High uint64 // the high 2 bits of each index, 8 zeros, and then bits 16–63 of the set
}

// NarrowNights is how many events Nights.Low can name. It is the limit of a room before cluster version 17.
const NarrowNights = 16

// seasonsSince is the cluster version from which a room has up to MaxNights events.
const seasonsSince = 17

// maxPreferred is how many of the wanted nights have an order.
const maxPreferred = 4

// Prefer returns the Nights of a buyer who wants these nights, best first. No arguments mean all nights. It returns false if an index
// is repeated, or is outside 0…MaxNights-1.
func Prefer(events ...int) (Nights, bool) {
	var n Nights
	for rank, night := range events {
		if night < 0 || night >= MaxNights || n.Set()>>night&1 != 0 {
			return Nights{}, false
		}

		if night < NarrowNights {
			n.Low |= 1 << night
		} else {
			n.High |= 1 << night
		}

		if rank < maxPreferred {
			n.Low |= uint32(night&15) << (16 + 4*rank)
			n.High |= uint64(night>>4) << (2 * rank)
		}
	}
	return n, true
}

// Set returns the wanted nights as a bit set. The result 0 means all nights.
func (n Nights) Set() uint64 { return uint64(n.Low&0xffff) | n.High&^0xffff }

func (n Nights) explicitSet() uint64 {
	if set := n.Set(); set != 0 {
		return set
	}
	return everyNight
}

const everyNight = 1<<MaxNights - 1

// within reports whether at least one wanted night is in a set.
func (n Nights) within(set uint64) bool {
	return n.explicitSet()&set != 0
}

// choice returns the preferred night of a rank, from 0 for the best.
func (n Nights) choice(rank int) int {
	lowBits := int(n.Low >> (16 + 4*rank) & 15)
	highBits := int(n.High >> (2 * rank) & 3)
	return highBits<<4 | lowBits
}

// Preferred returns the wanted nights that have an order, as indexes in RoomInfo.Events, best first.
func (n Nights) Preferred() []int {
	var list []int
	for rank := range min(maxPreferred, bits.OnesCount64(n.Set())) {
		list = append(list, n.choice(rank))
	}
	return list
}

// List returns all wanted nights, given the number of the room's events: first the preferred nights, and then the others in the
// room's order.
func (n Nights) List(events int) []int {
	preferred := n.Preferred()
	list := append(make([]int, 0, events), preferred...)
	for night := range events {
		if n.within(1<<night) && !slices.Contains(preferred, night) {
			list = append(list, night)
		}
	}
	return list
}

func (n Nights) without(night int) Nights {
	rest, _ := Prefer(slices.DeleteFunc(n.List(MaxNights), func(other int) bool { return other == night })...)
	return rest
}

func (n Nights) valid(all uint64) bool {
	if n.Set()&^all != 0 {
		return false
	}

	// The preferred nights must be distinct members of the set.
	ordered := min(maxPreferred, bits.OnesCount64(n.Set()))
	seen := uint64(0)
	for rank := range ordered {
		bit := uint64(1) << n.choice(rank)
		if n.Set()&bit == 0 || seen&bit != 0 {
			return false
		}
		seen |= bit
	}

	// The bits of unused ranks must be zero.
	return n.Low>>(16+4*ordered) == 0 && uint16(n.High)>>(2*ordered) == 0
}

// highSum returns what High adds to the digest. The ticket's own hash covers Low.
func (n Nights) highSum(ticket uint32) uint64 {
	if n.High == 0 {
		return 0
	}
	return frame.Mix(uint64(ticket)^frame.K3, n.High^frame.K2)
}
