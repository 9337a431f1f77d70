package waitroom

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/shard/network"
)

// A promise is always kept, so a room with a guarantee applies a network's share of unpaid places before it promises anything. A
// ticket whose network has no room at its turn is parked: it leaves its lane, and holds nobody up. Once the network has room, it
// is admitted before all tickets in the lanes.
//
// A parked ticket is Deferred, but keeps its slot, and still counts towards its network's share of the tickets. If a shop's buyer
// takes it over, it loses its mark, and waits only for space in the room.

// keepsSharesOfPlaces reports whether the room's promises stay within the networks' shares, and are exempt from them afterwards.
func (r *Room) keepsSharesOfPlaces() bool {
	return r.Guarantees() && r.rooms.version() >= ShareTurnsVersion
}

// mustPark reports whether an unparked ticket must wait for its network. It may not overtake the parked ones with the same mark.
// The event must be on sale.
func (r *Room) mustPark(now int64, n uint32) bool {
	if !r.keepsSharesOfPlaces() {
		return false
	}
	mark := r.mark(n)
	return mark.Network() != 0 && (len(r.parked[mark]) > 0 || !r.networkHasRoom(now, n))
}

// networkHasRoom reports whether ticket n's promise fits beside what its network holds and is promised already. One full limit
// always fits, so that the share never excludes a large party.
func (r *Room) networkHasRoom(now int64, n uint32) bool {
	mark := r.mark(n)
	if mark == 0 {
		return true
	}
	held, share := r.rooms.stock.PlacesOfNetwork(r.events[0], mark)
	_, limit := r.unpromised(now)
	wanted := held + r.byNetwork.inside[mark.Network()].promised + r.unusedAllowance(n, limit)
	return wanted <= max(share, limit) && r.rooms.stock.NetworkHasKeys(r.events[0], mark)
}

func (r *Room) park(n uint32) {
	r.takeTurnOfLane(n)
	r.setTicketState(n, Deferred)
	r.setFlag(n, wasDeferred)
	r.parked.add(r.mark(n), n, r.compareOrdinals)
	r.noteMoved() // a waiting list does not wait for tickets that were deferred
	r.rooms.entryWork++
	r.version++
}

// nextParked returns the parked ticket to admit next, if any network has room. Only a network that nearly fills a share has
// parked tickets, which bounds the search. Read-only.
func (r *Room) nextParked(now int64, withSeats uint64) (next uint32, ok bool) {
	if withSeats == 0 {
		return 0, false
	}
	for _, list := range r.parked {
		first := list[0]
		isEarlier := next == 0 || r.compareOrdinals(first, next) < 0
		if isEarlier && r.networkHasRoom(now, first) {
			next = first
		}
	}
	return next, next != 0
}

// compareOrdinals needs tickets that have slots.
func (r *Room) compareOrdinals(a, b uint32) int {
	first := r.ticket(a)
	second := r.ticket(b)
	byOrdinal := cmp.Compare(r.lanes[first.lane].ordinal(first), r.lanes[second.lane].ordinal(second))
	return cmp.Or(byOrdinal, cmp.Compare(first.lane, second.lane))
}

func (t *ticket) isParked() bool { return t.current() == Deferred && t.slot != noSlot }

// parkedTickets lists the parked tickets by their marks, in the order of their turns. No list is empty. Snapshots leave it out.
type parkedTickets map[network.Mark][]uint32

func (p *parkedTickets) add(mark network.Mark, n uint32, byTurn func(a, b uint32) int) {
	if *p == nil {
		*p = make(parkedTickets)
	}
	list := (*p)[mark]
	i, _ := slices.BinarySearchFunc(list, n, byTurn)
	(*p)[mark] = slices.Insert(list, i, n)
}

func (p parkedTickets) countOfNetwork(id network.ID) int {
	return len(p[confirmedMark(id)]) + len(p[anonymousMark(id)])
}
