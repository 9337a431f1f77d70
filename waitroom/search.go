package waitroom

import (
	"slices"

	"github.com/usherhq/usher/shard/fields"
)

// The search for an offer tries one event after the other, which can cost more than the budget of a log entry. It is then continued
// in the next entry. Its ticket waits meanwhile, and cannot change its request, since each change would hold up the line again.

// partialSearch says how far an interrupted search has come. The zero value means that there is none.
type partialSearch struct {
	ticket uint32
	tried  []uint32 // events; it is replaced and never changed, because snapshots share it
	miss   Miss     // the highest of the reasons at those events
}

func (s *partialSearch) list(f *fields.Fields) {
	f.U32(&s.ticket)
	f.U32s(&s.tried, MaxNights)
	fields.Enum(f, &s.miss, MissNetwork)
}

// searchOffer begins or continues the search for ticket n, whose turn has come, until the entry's work reaches budget. It returns
// false if the search was interrupted. A ticket without a request needs none. left is the set of events with seats.
func (r *Room) searchOffer(now int64, n uint32, left uint64, budget int) (_ Offer, complete bool) {
	before := r.search
	r.search = partialSearch{}
	if r.ticket(n).quantity() == 0 {
		return Offer{}, true
	}
	if before.ticket != n {
		before = partialSearch{}
	}

	wanted := r.wantedEvents(n, left)
	untried := slices.DeleteFunc(slices.Clone(wanted), func(event uint32) bool { return slices.Contains(before.tried, event) })
	request := r.request(n)
	id := r.ticket(n).id
	turn := &Turn{
		Request: request.Unpack(), Names: r.names, Events: untried, Channel: r.channel, Entrant: id, Key: &r.entrantKey,
		MaxSeats: r.general().invited.byEntrant[id].limit(), Mark: r.mark(n), TTL: r.cfg.FirstUse, Budget: budget - r.rooms.entryWork,
	}
	o, work := r.rooms.seller.Offer(now, turn)
	r.rooms.entryWork += work
	if o.Hold == 0 {
		o.Miss = max(o.Miss, before.miss)
	}
	if len(turn.Postponed) == 0 {
		return o, true
	}

	tried := slices.DeleteFunc(wanted, func(event uint32) bool { return slices.Contains(turn.Postponed, event) })
	r.search = partialSearch{n, tried, o.Miss}
	return Offer{}, false
}

// dropStalledSearch forgets an interrupted search if the room has stopped admitting. Seats may return before it admits again.
func (r *Room) dropStalledSearch(now int64) {
	if r.search.ticket != 0 && !r.mayAdmit(now) {
		r.search = partialSearch{}
	}
}
