package inventory

import (
	"math"
	"slices"

	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/seating"
)

// refuseRules checks a claim of free seats. If MustSweepFirst is true for them, the caller must have ended expired holds. With a
// nil scratch, the call is read-only, and does not check for orphans.
func (e *Event) refuseRules(now int64, terms *Terms, seats []uint32, scratch *Scratch, out *Outcome) error {
	if err := e.refuseSplitWhole(seats, out); err != nil {
		return err
	}

	// The holder must stay within the event's limits, and a buyer within further ones.
	if err := e.RefuseLimit(terms, countPeople(seats), out); err != nil {
		return err
	}
	if e.limits.Products != nil { // spares other claims the call
		if err := e.RefuseProducts(terms.Holder, seats, nil, out); err != nil {
			return err
		}
	}
	if terms.Buyer {
		if err := e.refuseHoarding(now, terms, terms.Mark, countPeople(seats), countPeople(seats), out); err != nil {
			return err
		}
	}

	if err := e.refusePromisedSeats(now, seats, terms, out); err != nil {
		return err
	}

	// The claim must leave no orphans, if its own policy or the event's forbids them.
	policy := max(e.rules.Orphans, terms.Orphans)
	seats = seatsOnly(seats)
	if policy == seating.OrphansAllow || len(seats) == 0 {
		return nil
	}
	if terms.orphansChecked || scratch == nil {
		return nil
	}
	if e.plan == nil {
		return ErrNoPlan
	}
	isFree := func(seat uint32) bool { return e.isFreeFor(seat, terms.Reach()) }
	scratch.orphans = e.plan.NewOrphans(isFree, seats, policy, scratch.orphans)
	for _, seat := range scratch.orphans {
		out.Conflicts = append(out.Conflicts, Conflict{Seat: seat, Status: Available})
	}
	if len(scratch.orphans) > 0 {
		return ErrOrphanSeats
	}
	return nil
}

// refuseHoarding applies RefuseBuyer and RefuseNetwork, unless the gained places are promised to the buyer. counted is how many
// more places both limits would count, and mark is the hold's. Read-only.
func (e *Event) refuseHoarding(now int64, terms *Terms, mark network.Mark, gained, counted uint32, out *Outcome) error {
	turn := e.turnOf(now, terms.Holder)
	if turn.Admitted && gained <= turn.Promised {
		return nil
	}
	if err := e.RefuseBuyer(terms, counted, out); err != nil || mark == 0 {
		return err
	}
	return e.RefuseNetwork(&Terms{Holder: terms.Holder, Mark: turn.markFor(mark)}, counted)
}

// Rules apply to every claim of an event.
type Rules struct {
	PerHolder uint32          // the most places that one holder may have, held plus booked; 0 means no limit
	Orphans   seating.Orphans // whether a claim may leave single free seats; a claim can ask for a stricter policy
	Gated     bool            // only holders with an admission get a hold
}

// CountHolders is a value of Rules.PerHolder that sets no limit but, unlike 0, makes the event count each holder's seats, as
// Terms.MaxSeats requires.
const CountHolders = math.MaxUint32

// Valid reports whether all values are in range.
func (r Rules) Valid() bool { return r.Orphans <= seating.OrphansForbid }

func (r Rules) needWholeEvent() bool { return r.PerHolder > 0 || r.Orphans != seating.OrphansAllow }

// Rules returns the event's rules.
func (e *Event) Rules() Rules { return e.rules }

// MustSweepFirst reports whether the caller must end all expired holds of the event before it checks a claim of these seats.
// Other seats' holds matter under a limit per holder or a policy on orphans, and the holds of standing places cannot be looked
// up.
//
// The caller must also sweep before any claim with Terms.Buyer, which this method does not see.
func (e *Event) MustSweepFirst(seats []uint32) bool {
	hasStandingPlaces := len(seats) > 0 && isAreaCode(seats[len(seats)-1]) // they come last in a list
	return e.rules.needWholeEvent() || hasStandingPlaces
}

// RefuseLimit returns ErrLimitExceeded if more places, added to what the holder has, would exceed the holder's limit. out.Count is
// then what the holder has. out.Number is the limit, if the holder has an individual one. Read-only.
func (e *Event) RefuseLimit(terms *Terms, more uint32, out *Outcome) error {
	limit := e.limitOf(terms)
	if limit == 0 {
		return nil
	}
	has := e.holders.of(terms.Holder)
	if has+more <= limit {
		return nil
	}
	out.Count = has
	if limit < e.rules.PerHolder {
		out.Number = limit
	}
	return ErrLimitExceeded
}

// limitOf returns 0 if there is no limit.
func (e *Event) limitOf(terms *Terms) uint32 {
	if terms.MaxSeats > 0 {
		return min(terms.MaxSeats, e.rules.PerHolder)
	}
	return e.rules.PerHolder
}

// refuseSplitWhole refuses a part of a table or box that is sold whole, and adds its other seats to out.Conflicts.
func (e *Event) refuseSplitWhole(seats []uint32, out *Outcome) error {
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

// SplitsWhole reports whether a seat belongs to a table or box that is sold whole, and that has a seat which is not in the list.
func (e *Event) SplitsWhole(seat uint32, list []uint32) bool {
	if !e.hasWhole() {
		return false
	}
	rest := e.plan.RestOfWhole(seatsOnly([]uint32{seat}), nil)
	return slices.ContainsFunc(rest, func(other uint32) bool { return !slices.Contains(list, other) })
}

func (e *Event) hasWhole() bool { return e.plan != nil && e.plan.HasWhole() }
