package waitroom

import (
	"math/bits"
	"slices"

	"github.com/usherhq/usher/shard/frame"
)

// Nights are the events of a room that an entrant wants: a set, with bit i for the room's event i, and the indexes of the first four
// in order of preference. The zero value means all events, without an order.
//
// High is 0 unless an event beyond the first NarrowNights is named, and then takes no space in memory, logs or snapshots.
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

// Prefer returns the Nights of an entrant who wants these events, best first. Each is an index in
// RoomInfo.Events; none means all. It returns false if an index is out of range, which ends at
// MaxNights, or is repeated.
func Prefer(events ...int) (Nights, bool) {
	var n Nights
	for i, e := range events {
		if e < 0 || e >= MaxNights || n.Set()>>e&1 != 0 {
			return Nights{}, false
		}
		if e < NarrowNights {
			n.Low |= 1 << e
		} else {
			n.High |= 1 << e
		}
		if i < maxPreferred {
			n.Low |= uint32(e&15) << (16 + 4*i)
			n.High |= uint64(e>>4) << (2 * i)
		}
	}
	return n, true
}

// choice returns the night at a rank in the order of preference, from 0.
func (n Nights) choice(rank int) int { return int(n.Low>>(16+4*rank)&15) | int(n.High>>(2*rank)&3)<<4 }

// Preferred returns the wanted nights that have an order, as indexes in RoomInfo.Events, best first.
func (n Nights) Preferred() []int {
	var list []int
	for i := range min(maxPreferred, bits.OnesCount64(n.Set())) {
		list = append(list, n.choice(i))
	}
	return list
}

// List returns the wanted nights of a room with so many events: first those that have an order, then the others in the room's order.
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

// Set returns the set of nights; 0 means all.
func (n Nights) Set() uint64 { return uint64(n.Low&0xffff) | n.High&^0xffff }

// within reports whether one of the nights is in a set of the room's events.
func (n Nights) within(set uint64) bool {
	return n.Set() == 0 && set != 0 || n.Set()&set != 0
}

// valid reports whether n is possible in a room with this set of events.
func (n Nights) valid(all uint64) bool {
	if n.Set()&^all != 0 {
		return false
	}
	ordered := min(maxPreferred, bits.OnesCount64(n.Set()))
	seen := uint64(0)
	for i := range ordered {
		e := uint64(1) << n.choice(i)
		if n.Set()&e == 0 || seen&e != 0 {
			return false
		}
		seen |= e
	}
	return n.Low>>(16+4*ordered) == 0 && uint16(n.High)>>(2*ordered) == 0
}

// wanted returns the nights of ticket n.
func (r *Room) wanted(n uint32) Nights {
	return r.pages[(n-1)>>ticketShift].wanted((n - 1) & (ticketsInPage - 1))
}

func (p *ticketPage) wanted(i uint32) Nights {
	if p.highNights == nil {
		return Nights{Low: p.tickets[i].lowNights}
	}
	return Nights{p.tickets[i].lowNights, p.highNights[i]}
}

// setWanted writes to a page that the room owns.
func (p *ticketPage) setWanted(i uint32, n Nights) {
	p.tickets[i].lowNights = n.Low
	if p.highNights == nil && n.High != 0 {
		p.highNights = new([ticketsInPage]uint64)
	}
	if p.highNights != nil {
		p.highNights[i] = n.High
	}
}

// highSum returns what the nights of a ticket add to ticket.sum.
func (n Nights) highSum(ticket uint32) uint64 {
	if n.High == 0 {
		return 0
	}
	return frame.Mix(uint64(ticket)^frame.K3, n.High^frame.K2)
}
