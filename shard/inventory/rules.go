package inventory

import (
	"math"

	"github.com/usherhq/usher/shard/seating"
)

// Rules apply to every claim of an event.
type Rules struct {
	PerHolder uint32          // most seats and places that one holder may have, held plus booked; 0: no limit
	Orphans   seating.Orphans // policy on orphans, the single free seats that a claim leaves; a claim can ask for a stricter one
	Gated     bool            // only holders who were admitted get a hold
}

// CountHolders is a value of Rules.PerHolder that sets no limit, but makes the event count each holder's seats. An event needs
// that if its claims may have a Terms.MaxSeats.
const CountHolders = math.MaxUint32

// Valid reports whether all values are in range.
func (r Rules) Valid() bool { return r.Orphans <= seating.OrphansForbid }

// needWholeEvent reports whether the rules depend on more than the claim's own seats.
func (r Rules) needWholeEvent() bool { return r.PerHolder > 0 || r.Orphans != seating.OrphansAllow }

// Rules returns the event's rules.
func (e *Event) Rules() Rules { return e.rules }

// MustSweepFirst reports whether the result of a claim of these seats depends on the whole event. Then the caller has
// to end all expired holds of the event first. Claims of places in an area are such a case: places are only counted, so
// it is unknown which expired holds have some. So are all claims of buyers, see Terms.Buyer.
func (e *Event) MustSweepFirst(seats []uint32) bool {
	return e.rules.needWholeEvent() || len(seats) > 0 && seats[len(seats)-1] >= areaBit
}

// refuseRules returns why the rules forbid a claim of exactly these seats, which are free, or nil. The caller has ended
// expired holds, see MustSweepFirst. Without a scratch the call is read-only, and does not check for orphans.
func (e *Event) refuseRules(now int64, t *Terms, seats []uint32, s *Scratch, out *Outcome) error {
	if err := e.refusePart(seats, out); err != nil {
		return err
	}
	if err := e.RefuseLimit(t, countPeople(seats), out); err != nil {
		return err
	}
	if t.Buyer {
		if err := e.refuseBuyer(t, countPeople(seats), out); err != nil {
			return err
		}
	}
	if t.Mark != 0 {
		if err := e.RefuseNetwork(t, countPeople(seats)); err != nil {
			return err
		}
	}
	if err := e.refusePromisedSeats(now, seats, t, out); err != nil {
		return err
	}
	policy := max(e.rules.Orphans, t.Orphans)
	seats = seatsOnly(seats)
	if policy == seating.OrphansAllow || t.orphansChecked || len(seats) == 0 || s == nil {
		return nil
	}
	if e.plan == nil {
		return ErrNoPlan
	}
	s.orphans = e.plan.NewOrphans(func(seat uint32) bool { return e.isFreeFor(seat, t.Reach()) }, seats, policy, s.orphans)
	for _, seat := range s.orphans {
		out.Conflicts = append(out.Conflicts, Conflict{Seat: seat, Status: Available})
	}
	if len(s.orphans) > 0 {
		return ErrOrphanSeats
	}
	return nil
}

// RefuseLimit returns ErrLimitExceeded if a holder may not have so many more seats and places. out.Count is then what the holder
// has, and out.Number the limit, if it is the holder's own. Read-only.
func (e *Event) RefuseLimit(t *Terms, more uint32, out *Outcome) error {
	n := e.limitOf(t)
	if n == 0 {
		return nil
	}
	has := e.holders.of(t.Holder)
	if has+more <= n {
		return nil
	}
	out.Count = has
	if n < e.rules.PerHolder {
		out.Number = n
	}
	return ErrLimitExceeded
}

// limitOf returns the maximum number of seats and places that a claim's holder may have, held plus booked; 0: no limit.
func (e *Event) limitOf(t *Terms) uint32 {
	if t.MaxSeats > 0 {
		return min(t.MaxSeats, e.rules.PerHolder)
	}
	return e.rules.PerHolder
}

// isFreeFor reports whether a claim with this reach may have a seat.
func (e *Event) isFreeFor(seat uint32, r Reach) bool {
	st := e.Status(seat)
	return st == Available && !r.Only || st == Blocked && r.Channel != 0 && e.seatChannel(seat) == r.Channel
}

// FreeFor returns the set of seats that a claim with this channel (0: none) may have, in buf if buf is large enough.
// Read-only.
func (e *Event) FreeFor(buf seating.SeatSet, channel uint8) seating.SeatSet {
	return e.FreeIn(buf, Reach{Channel: channel})
}

// FreeIn is FreeFor for any reach.
func (e *Event) FreeIn(buf seating.SeatSet, r Reach) seating.SeatSet {
	buf = e.available(buf)
	if r.Only {
		clear(buf)
	}
	if r.Channel == 0 {
		return buf
	}
	for i, p := range e.seatPages {
		if p.channel != nil {
			p.addFreeOfChannel(buf[i*seatsInPage/64:], r.Channel)
		}
	}
	return buf
}

// SeatsIn returns the size of FreeIn. Read-only.
func (e *Event) SeatsIn(r Reach) uint32 {
	if r.Only {
		return e.allottedTo(r.Channel).free
	}
	return e.allottedTo(r.Channel).free + e.counts.Available
}

// FreeForKey returns the set of seats that a claim with this channel's key (hash; zero: none) may have: seat s is bit
// s%64 of word s/64. Read-only. The caller owns the result.
func (e *Event) FreeForKey(channel [16]byte) []uint64 {
	return e.FreeFor(nil, e.channelOf(channel))
}

// hasWhole reports whether the event has tables or boxes that are sold only whole.
func (e *Event) hasWhole() bool { return e.plan != nil && e.plan.HasWhole() }

// refusePart returns ErrPartOfWhole if the seats are only a part of a table or box that is sold whole, and adds its
// other seats to out as conflicts. Read-only.
func (e *Event) refusePart(seats []uint32, out *Outcome) error {
	if !e.hasWhole() {
		return nil
	}
	rest := e.plan.RestOfWhole(seatsOnly(seats), nil)
	for _, seat := range rest {
		out.Conflicts = append(out.Conflicts, Conflict{Seat: seat, Status: e.Status(seat)})
	}
	if len(rest) > 0 {
		return ErrPartOfWhole
	}
	return nil
}
