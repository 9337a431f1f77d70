package waitroom

import (
	"cmp"
	"maps"
	"slices"

	"github.com/usherhq/usher/shard/network"
)

// The guests of one network may have only a share of the tickets that are in the lobby, in line or admitted. A further ticket is
// deferred: it takes no part in the draw, has no place, and delays nobody. It is promoted to the lobby or to the end of the line when
// its network is below its share again, when the bound is lifted, or when the room has nobody else to admit.

// MaxDeferred is how many deferred tickets the anonymous guests of one network may have, and how many its confirmed guests.
const MaxDeferred = 10_000

// promoteAtOnce is how many deferred tickets one join, or the end of one ticket, promotes at most.
const promoteAtOnce = 4

// shareRules returns the rules with the largest share among the room's events whose sale has not ended.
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

// share is a part of the crowd and not of the seats, because the crowd decides a ticket's chance in the draw.
func (r *Room) share(rules network.Rules) network.Share {
	return rules.Share(r.inState[InLobby]+r.inState[Waiting]+r.countInside(), network.LeastEntries)
}

// hasShare reports whether a guest's network has as many tickets as it may.
func (r *Room) shareIsUsedUp(m network.Mark, rules network.Rules) bool {
	return r.byNetwork.of(m.Network()) >= r.share(rules).For(m)
}

// mustDefer reports whether a new ticket with a mark is deferred. It does not overtake those that are deferred already.
func (r *Room) mustDefer(m network.Mark, rules network.Rules) bool {
	return r.shareIsUsedUp(m, rules) || len(r.deferred.of(m)) > 0
}

// promote is promoteWithin for a network one of whose tickets has ended.
func (r *Room) promote(now int64, id network.ID) {
	if len(r.deferred.of(network.NewMark(id, true)))+len(r.deferred.of(network.NewMark(id, false))) > 0 {
		r.promoteWithin(id, r.shareRules(now))
	}
}

// promoteWithin promotes the oldest deferred tickets of a network, as far as its share allows. Confirmed guests come first.
func (r *Room) promoteWithin(id network.ID, rules network.Rules) {
	left := promoteAtOnce
	for _, m := range [...]network.Mark{network.NewMark(id, true), network.NewMark(id, false)} {
		for ; left > 0 && len(r.deferred.of(m)) > 0 && !r.shareIsUsedUp(m, rules); left-- {
			r.promoteTicket(r.deferred.of(m)[0])
		}
	}
}

// boundIsLifted reports whether tickets are still deferred although networks have no share any more.
func (r *Room) boundIsLifted(now int64) bool {
	return r.inState[Deferred] > 0 && r.share(r.shareRules(now)) == network.Unbounded
}

// promoteIfLifted promotes up to limit tickets if boundIsLifted. The networks take turns, the one with the oldest ticket first.
func (r *Room) promoteIfLifted(now int64, limit int) {
	if !r.boundIsLifted(now) {
		return
	}
	oldest := make([]uint32, 0, len(r.deferred.byMark))
	for _, list := range r.deferred.byMark {
		oldest = append(oldest, list[0])
	}
	slices.Sort(oldest)
	for ; len(oldest) > 0 && limit > 0; limit-- {
		n := oldest[0]
		oldest = oldest[1:]
		r.promoteTicket(n)
		if rest := r.deferred.of(r.mark(n)); len(rest) > 0 {
			oldest = append(oldest, rest[0])
		}
	}
}

// spare returns for how many deferred tickets the room has space beyond their shares. They may fill half of MaxActive, and be
// promised half of the free places, so that the buyers of other networks are still admitted when they come.
func (r *Room) spareAdmissions(now int64) uint32 {
	half := (r.cfg.MaxActive + 1) / 2
	if r.phase != Opened || r.inState[Deferred] == 0 || r.countInside() >= half {
		return 0
	}
	return min(half-r.countInside(), r.coveredByHalf(now))
}

// promoteToSpare promotes as many deferred tickets as can be admitted at once, if nobody in line can. The networks take turns.
func (r *Room) promoteToSpare(now int64, limit int) {
	spare := r.spareAdmissions(now)
	if spare == 0 {
		return
	}
	spare = min(spare, r.allowedAdmissions(now), uint32(limit))
	left := r.eventsWithSeats(now)
	if spare == 0 || r.anyPossible(left) || !r.deferred.sets.anyWithin(left) {
		return
	}

	// The network with the fewest tickets has the first turn, and in a network the confirmed guests, whose mark is the higher one.
	turns := slices.SortedFunc(maps.Keys(r.deferred.byMark), func(a, b network.Mark) int {
		return cmp.Or(cmp.Compare(r.byNetwork.of(a.Network()), r.byNetwork.of(b.Network())), cmp.Compare(b, a))
	})
	skipped := make(map[network.Mark]int) // how many at the front of each list want only events without seats
	for len(turns) > 0 && spare > 0 {
		m := turns[0]
		turns = turns[1:]
		rest := r.deferred.of(m)[skipped[m]:]
		i := slices.IndexFunc(rest, func(n uint32) bool { return r.wanted(n).within(left) })
		if i < 0 {
			continue
		}
		skipped[m] += i
		r.promoteTicket(rest[i])
		spare--
		turns = append(turns, m)
	}
}

// promoteTicket puts a deferred ticket into the lobby, or at the end of its lane.
func (r *Room) promoteTicket(n uint32) {
	mark := r.mark(n)
	wanted := r.wanted(n)
	request := r.request(n)
	r.deferred.remove(mark, n, wanted)

	t := r.ticketForWrite(n)
	r.sum -= t.sum(n)
	r.inState[Deferred]--
	r.enqueue(n, t, wanted, &request, mark)
	r.inState[t.current()]++
	r.sum += t.sum(n)

	r.noteChange(n)
	r.version++
}

// deferredTickets lists the tickets in state Deferred. It is derived. The zero value is empty.
type deferredTickets struct {
	byMark map[network.Mark][]uint32 // oldest first; no list is empty
	sets   *setCounts                // by the nights that they want
}

func (d *deferredTickets) of(m network.Mark) []uint32 { return d.byMark[m] }

// add adds a ticket that is newer than all others.
func (d *deferredTickets) add(m network.Mark, n uint32, wanted Nights) {
	if d.byMark == nil {
		d.byMark = make(map[network.Mark][]uint32)
		d.sets = &setCounts{index: make(map[uint64]uint32)}
	}
	d.byMark[m] = append(d.byMark[m], n)
	d.sets.add(wanted.Set(), 1)
}

func (d *deferredTickets) remove(m network.Mark, n uint32, wanted Nights) {
	list := d.byMark[m]
	switch i, _ := slices.BinarySearch(list, n); {
	case len(list) == 1:
		delete(d.byMark, m)
	case i == 0:
		d.byMark[m] = list[1:]
	default:
		d.byMark[m] = slices.Delete(list, i, i+1)
	}
	d.sets.add(wanted.Set(), -1)
}
