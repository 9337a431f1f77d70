package waitroom

import (
	"cmp"
	"maps"
	"slices"

	"github.com/usherhq/usher/shard/network"
)

// The guests of one network may have only a share of the tickets that are queued or admitted. A further ticket is deferred: it is
// not in the draw, has no position, and delays nobody. It is promoted into the queue in one of three cases:
//
//   - Its network is below its share again: promoteWithin.
//   - The bound on networks is lifted: promoteIfLifted.
//   - The room has nobody else to admit: promoteToSpare.

// mustDefer reports whether a new ticket must be deferred. It may not overtake the deferred tickets with the same mark.
func (r *Room) mustDefer(mark network.Mark, rules network.Rules) bool {
	return r.shareIsUsedUp(mark, rules) || len(r.deferred.of(mark)) > 0
}

func (r *Room) shareIsUsedUp(mark network.Mark, rules network.Rules) bool {
	return r.byNetwork.of(mark.Network()) >= r.share(rules).For(mark)
}

// share returns how many tickets one network may have. It is a fraction of the crowd and not of the seats, because the crowd decides
// a ticket's chance in the draw.
func (r *Room) share(rules network.Rules) network.Share {
	crowd := r.inState[InLobby] + r.inState[Waiting] + r.countInside()
	return rules.Share(crowd, network.LeastEntries)
}

func (r *Room) shareRules(now int64) (rules network.Rules) {
	for _, event := range r.events {
		if !r.rooms.inv.Over(event, now) {
			rules.Percent = max(rules.Percent, r.rooms.guestRules(event).SharePercent())
		}
	}
	return rules
}

// NetworkShare returns how many tickets of one network may be in the lobby, in line or admitted. Read-only.
func (r *Room) NetworkShare(now int64) network.Share {
	if r.cfg.Invited {
		return r.share(invitedRules)
	}
	return r.share(r.shareRules(now))
}

// ShareTurnsVersion is the cluster version from which a guarantee promises a guest only places that the network may hold.
const ShareTurnsVersion = 19

// MaxDeferred is how many deferred tickets the anonymous guests of one network may have. Its confirmed guests may have as many again.
const MaxDeferred = 10_000

// promoteAtOnce bounds the promotions by one join, or by the end of one ticket.
const promoteAtOnce = 4

func confirmedMark(id network.ID) network.Mark { return network.NewMark(id, true) }

func anonymousMark(id network.ID) network.Mark { return network.NewMark(id, false) }

func (r *Room) promote(now int64, id network.ID) {
	if r.deferred.countOfNetwork(id) > 0 {
		r.promoteWithin(id, r.shareRules(now))
	}
}

// promoteWithin promotes a network's oldest deferred tickets, confirmed guests first.
func (r *Room) promoteWithin(id network.ID, rules network.Rules) {
	promoted := 0
	for _, mark := range [...]network.Mark{confirmedMark(id), anonymousMark(id)} {
		for promoted < promoteAtOnce && len(r.deferred.of(mark)) > 0 && !r.shareIsUsedUp(mark, rules) {
			r.promoteTicket(r.deferred.of(mark)[0])
			promoted++
		}
	}
}

func (r *Room) boundIsLifted(now int64) bool {
	return len(r.deferred.byMark) > 0 && r.share(r.shareRules(now)) == network.Unbounded
}

func (r *Room) promoteIfLifted(now int64, limit int) {
	if !r.boundIsLifted(now) {
		return
	}

	// The marks take turns, oldest ticket first. Sorting also removes the map's random order.
	oldest := make([]uint32, 0, len(r.deferred.byMark))
	for _, list := range r.deferred.byMark {
		oldest = append(oldest, list[0])
	}
	slices.SortFunc(oldest, r.compareArrivals)

	for ; len(oldest) > 0 && limit > 0; limit-- {
		ticket := oldest[0]
		oldest = oldest[1:]
		r.promoteTicket(ticket)
		if rest := r.deferred.of(r.mark(ticket)); len(rest) > 0 {
			oldest = append(oldest, rest[0])
		}
	}
}

// spareAdmissions returns how many deferred tickets the room could admit beyond their networks' shares. It admits them only until
// it is half full, or half of the free places are promised. The other half is the reserve for buyers who come later.
func (r *Room) spareAdmissions(now int64) uint32 {
	half := (r.cfg.MaxActive + 1) / 2
	if r.phase != Opened || len(r.deferred.byMark) == 0 || r.countInside() >= half {
		return 0
	}
	return min(half-r.countInside(), r.spaceInFamily(now, halfRoom), r.coveredByHalf(now))
}

// countActive returns how many tickets count against MaxActive.
func (r *Room) countActive() uint32 {
	if r.exemptsAboveShares() {
		return r.countInside() - min(r.byNetwork.aboveShares, r.cfg.MaxActive/2)
	}
	return r.countInside()
}

// exemptsAboveShares reports whether admissions above a network's share are left out of MaxActive. Only one cluster version does
// that, and its logs must replay as they were applied.
func (r *Room) exemptsAboveShares() bool { return r.rooms.version() == ShareTurnsVersion }

// anyDeferredPossible reports whether a deferred ticket could be admitted if the room had space. Read-only.
func (r *Room) anyDeferredPossible(now int64, withSeats uint64) bool {
	if !r.deferred.sets.anyWithin(withSeats) {
		return false
	}
	for _, list := range r.deferred.byMark {
		if !r.mustPark(now, list[0]) {
			return true
		}
	}
	return false
}

// promoteToSpare promotes deferred tickets only if no waiting ticket can be admitted.
func (r *Room) promoteToSpare(now int64, limit int) {
	spare := r.spareAdmissions(now)
	if spare == 0 {
		return
	}
	spare = min(spare, r.allowedAdmissions(now), uint32(limit))

	withSeats := r.eventsWithSeats(now)
	if spare == 0 || r.anyPossible(withSeats) || !r.anyDeferredPossible(now, withSeats) {
		return
	}

	// The network with the fewest tickets has the first turn, and its confirmed guests, whose mark is higher, go first.
	turns := slices.SortedFunc(maps.Keys(r.deferred.byMark), func(a, b network.Mark) int {
		return cmp.Or(cmp.Compare(r.byNetwork.of(a.Network()), r.byNetwork.of(b.Network())), cmp.Compare(b, a))
	})

	// In its turn, a mark promotes its oldest ticket that wants an event with seats, or drops out.
	rules := r.shareRules(now)
	skipped := make(map[network.Mark]int) // the tickets at the front of each list that want only events without seats
	for len(turns) > 0 && spare > 0 {
		mark := turns[0]
		turns = turns[1:]
		rest := r.deferred.of(mark)[skipped[mark]:]
		i := slices.IndexFunc(rest, func(n uint32) bool { return r.wanted(n).within(withSeats) })
		if i < 0 || r.mustPark(now, rest[i]) {
			continue
		}
		skipped[mark] += i
		if r.exemptsAboveShares() && r.shareIsUsedUp(mark, rules) {
			r.setFlag(rest[i], aboveShare)
		}
		r.promoteTicket(rest[i])
		spare--

		// The network may have room for only one promise. Further tickets would be parked, and later overtake the line.
		if !r.keepsSharesOfPlaces() {
			turns = append(turns, mark)
		}
	}
}

func (r *Room) promoteTicket(n uint32) {
	mark := r.mark(n)
	wanted := r.wanted(n)
	request := r.request(n)
	r.deferred.remove(mark, n, wanted, r.compareArrivals)

	t := r.ticketForWrite(n)
	r.sum -= t.sum(n)
	r.inState[Deferred]--
	r.enqueue(n, t, wanted, &request, mark)
	r.inState[t.current()]++
	r.sum += t.sum(n)

	r.noteChange(n)
	r.version++
}

// deferredTickets lists the tickets in the state Deferred that are not parked. Snapshots leave it out.
type deferredTickets struct {
	byMark map[network.Mark][]uint32 // oldest first; no list is empty
	sets   *setCounts
}

func (d *deferredTickets) of(m network.Mark) []uint32 { return d.byMark[m] }

func (d *deferredTickets) countOfNetwork(id network.ID) int {
	return len(d.of(confirmedMark(id))) + len(d.of(anonymousMark(id)))
}

// add requires that n is newer than all listed tickets.
func (d *deferredTickets) add(mark network.Mark, n uint32, wanted Nights) {
	if d.byMark == nil {
		d.byMark = make(map[network.Mark][]uint32)
		d.sets = &setCounts{index: make(map[uint64]uint32)}
	}
	d.byMark[mark] = append(d.byMark[mark], n)
	d.sets.add(wanted.Set(), 1)
}

// remove requires that n is listed.
func (d *deferredTickets) remove(mark network.Mark, n uint32, wanted Nights, byArrival func(a, b uint32) int) {
	unlist(d.byMark, mark, n, byArrival)
	d.sets.add(wanted.Set(), -1)
}

func unlist(byMark map[network.Mark][]uint32, mark network.Mark, n uint32, order func(a, b uint32) int) {
	list := byMark[mark]
	switch i, _ := slices.BinarySearchFunc(list, n, order); {
	case len(list) == 1:
		delete(byMark, mark)
	case i == 0: // the usual case, which need not move the others
		byMark[mark] = list[1:]
	default:
		byMark[mark] = slices.Delete(list, i, i+1)
	}
}
