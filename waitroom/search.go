package waitroom

import (
	"slices"

	"github.com/usherhq/usher/shard/fields"
)

// searchOffer searches event by event for the seats that ticket n has requested. If the log entry's work reaches budget, it
// returns false, and continues in the next entry. A ticket without a request gets the zero Offer.
func (r *Room) searchOffer(now int64, n uint32, withSeats uint64, budget int) (_ Offer, complete bool) {
	earlier := r.search
	r.search = partialSearch{}
	if r.ticket(n).quantity() == 0 {
		return Offer{}, true
	}
	if earlier.ticket != n {
		earlier = partialSearch{}
	}

	wanted := r.wantedEvents(n, withSeats)
	wasTried := func(event uint32) bool { return slices.Contains(earlier.tried, event) }
	request := r.request(n)
	id := r.ticket(n).id
	turn := &Turn{
		Request:  request.Unpack(),
		Names:    r.names,
		Events:   slices.DeleteFunc(slices.Clone(wanted), wasTried),
		Channel:  r.channel,
		Entrant:  id,
		Key:      &r.entrantKey,
		MaxSeats: r.general().invited.byEntrant[id].limit(),
		Mark:     r.mark(n),
		Promised: r.keepsSharesOfPlaces(),
		TTL:      r.cfg.FirstUse,
		Budget:   budget - r.rooms.entryWork,
	}
	offer, work := r.rooms.seller.Offer(now, turn)
	r.rooms.entryWork += work
	if offer.Hold == 0 {
		offer.Miss = max(offer.Miss, earlier.miss)
	}
	if len(turn.Postponed) == 0 {
		return offer, true
	}

	isPostponed := func(event uint32) bool { return slices.Contains(turn.Postponed, event) }
	r.search = partialSearch{ticket: n, tried: slices.DeleteFunc(wanted, isPostponed), miss: offer.Miss}
	return Offer{}, false
}

// partialSearch is an interrupted search, or zero if there is none. Its ticket waits, and cannot change its request, because each
// change would hold up the queue again.
type partialSearch struct {
	ticket uint32
	tried  []uint32 // the events where nothing fitted; replaced and never changed, because snapshots share the list
	miss   Miss     // the highest of the reasons why nothing fitted there
}

func (s *partialSearch) list(f *fields.Fields) {
	f.U32(&s.ticket)
	f.U32s(&s.tried, MaxNights)
	fields.Enum(f, &s.miss, MissNetwork)
}

// dropStalledSearch forgets an interrupted search if the room has stopped admitting. Seats may return before it admits again.
func (r *Room) dropStalledSearch(now int64) {
	if r.search.ticket != 0 && !r.mayAdmit(now) {
		r.search = partialSearch{}
	}
}
