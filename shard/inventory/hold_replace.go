package inventory

import (
	"slices"

	"github.com/usherhq/usher/shard/seating"
)

// The seats of a stored hold are fixed, so a change replaces the hold. A rule refuses only what the change makes worse: a hold
// above a limit that was lowered after its grant can be replaced, as long as it does not grow.

// RefuseReplacement returns why hold n, which is held, cannot be replaced by a hold of the item's seats, or nil. The caller has
// ended expired holds.
func (e *Event) RefuseReplacement(now int64, n uint32, item *Item, terms *Terms, out *Outcome) error {
	hold, _ := e.Hold(n)
	held := hold.Seats()

	// During a presale, a change that adds no seats needs no key. CheckItem rejects an invalid list.
	if e.limits.Presales != nil && e.CheckSeats(item.Seats, seating.MaxSeatsPerHold) == nil {
		terms.early = len(beyond(item.Seats, held)) == 0
	}

	// A renewal needs neither an open sale nor an admission.
	if hold.Renewal() {
		terms.renewal = true
		terms.early = true
		terms.Admitted = true
	}
	if err := e.CheckItem(now, item, terms); err != nil {
		return err
	}

	// The added seats must be free.
	dropped, added := Difference(held, item.Seats)
	if len(dropped)+len(added) == 0 {
		return nil
	}
	if err := e.conflicts(now, added, terms.Reach(), out); err != nil {
		countOwnPlaces(out.Conflicts, held)
		return err
	}

	// The new hold must not mix two channels.
	kept, _ := Without(held, dropped)
	keptChannel := e.ChannelIn(kept)
	addedChannel := e.ChannelIn(added)
	if keptChannel != 0 && addedChannel != 0 && keptChannel != addedChannel {
		return ErrTwoChannels
	}
	if e.mixesChannels(n, held, item.Seats, terms.Channel) {
		return ErrTwoChannels
	}

	// The rules of a claim apply. Against the promises, only the net gain from the general sale counts.
	if err := e.refuseSplitWhole(item.Seats, out); err != nil {
		return err
	}
	if err := e.refuseGrowth(now, hold, countPeople(item.Seats), terms, out); err != nil {
		return err
	}
	if err := e.RefuseProducts(hold.Holder(), added, dropped, out); err != nil {
		return err
	}
	if e.Guarantees(now) && !terms.Override {
		more := e.generalAmong(added, terms.Channel) - e.GeneralOnReturn(n, held, dropped)
		if err := e.RefusePromised(now, terms.Holder, more, out); err != nil {
			return err
		}
	}
	return e.refuseNewOrphans(held, item.Seats, terms, out)
}

// RefuseShrink returns why hold n cannot be reduced to the seats and places in kept, or nil. Shrinking sells nothing, so the sale
// need not be open.
func (e *Event) RefuseShrink(n uint32, kept []uint32, allowOrphans bool, out *Outcome) error {
	hold, _ := e.Hold(n)
	if len(beyond(kept, hold.Seats())) > 0 {
		return ErrBadRequest
	}
	if e.holdsUsedUp() {
		return ErrTooManyHolds
	}

	// A table that is sold whole may be split only if the hold splits a table already.
	if e.refuseSplitWhole(hold.Seats(), new(Outcome)) == nil {
		if err := e.refuseSplitWhole(kept, out); err != nil {
			return err
		}
	}

	if allowOrphans {
		return nil
	}
	return e.refuseNewOrphans(hold.Seats(), kept, new(Terms), out)
}

// ReplaceIn releases hold n, and grants its holder the item's seats in a new hold, whose number it writes to out. The new hold
// has the old one's time of grant, expiry and flags, and its mark unless a turn has another. Seats that are in both holds are
// never free in between.
//
// RefuseReplacement or RefuseShrink must have accepted the change. buyer says whether a buyer asks for it, and bundle is the new
// hold's bundle, or 0.
func (e *Event) ReplaceIn(now int64, n uint32, item *Item, buyer bool, bundle uint32, out *Outcome) {
	seats := item.Seats
	old, _ := e.HoldInfo(n)

	if e.Guarantees(now) {
		defer e.noteTaken([]byte(old.Holder), e.Promisable())
	}

	// Release the old hold, but free only the numbered seats that the new hold does not have.
	page, slot := e.hold(n)
	flags := page.flags[slot]
	mark := e.turnOf(now, []byte(old.Holder)).markFor(page.mark(slot))
	for _, seat := range old.Seats {
		if isAreaCode(seat) {
			e.movePlaces(seat, Held, Available)
		} else if _, kept := slices.BinarySearch(seats, seat); !kept {
			e.freeSeat(seat, n)
		}
	}
	e.countFor([]byte(old.Holder), countDown, old.Seats)
	if len(beyond(old.Seats, seats)) > 0 {
		e.NoteFreed()
	}
	e.finishHold(now, n, HoldReleased, now)

	// Grant the new hold as of the old one's time, so that it gains none.
	terms := Terms{
		TTL:      old.Expires - old.HeldAt,
		Holder:   []byte(old.Holder),
		Lease:    old.Lease,
		Buyer:    buyer || flags&HoldBuyer != 0,
		Mark:     mark,
		Replaces: true,
	}
	e.Grant(old.HeldAt, seats, &terms, bundle, out)

	// The new hold inherits the old one's places from channels.
	if e.lots.Any() {
		e.lots.Move(n, out.Number)
		e.returnToChannel(out.Number, old.Seats, seats)
		e.takeOfChannel(out.Number, beyond(seats, old.Seats), e.ChannelOfPlaces(item))
	}

	if flags&HoldOffer != 0 {
		e.MarkOffer(out.Number)
	}
	if old.Renewal {
		e.MarkRenewal(out.Number)
	}
}

// mixesChannels reports whether a change of hold n adds seats or places of the given channel while the hold keeps some of
// another. Without lots, only numbered seats can belong to a channel, and the caller checks those.
func (e *Event) mixesChannels(n uint32, held, wanted []uint32, channel uint8) bool {
	if channel == 0 || !e.lots.Any() {
		return false
	}
	dropped, added := Difference(held, wanted)
	kept, _ := Without(held, dropped)

	isOther := func(name string) bool { return name != "" && name != e.channels[channel-1].name }
	takesFromChannel := e.ChannelIn(added) != 0 || e.hasPlacesFor(added, channel)
	return takesFromChannel && slices.ContainsFunc(kept, func(code uint32) bool {
		if areaNo, _, inArea := SplitCode(code); inArea {
			_, name := e.lots.Of(n, areaNo)
			return isOther(name)
		}
		return isOther(e.Channel(code))
	})
}

// countOwnPlaces adds a hold's own places to the places that its conflicts report as left.
func countOwnPlaces(conflicts []Conflict, own []uint32) {
	for _, code := range placesOnly(own) {
		area, ownPlaces, _ := SplitCode(code)
		for i := range conflicts {
			if conflictArea, left, isArea := SplitCode(conflicts[i].Seat); isArea && conflictArea == area {
				conflicts[i].Seat = AreaCode(conflictArea, left+ownPlaces)
			}
		}
	}
}

func (e *Event) refuseGrowth(now int64, hold Hold, people uint32, terms *Terms, out *Outcome) error {
	had := countPeople(hold.Seats())
	if people <= had {
		return nil
	}
	if err := e.RefuseLimit(terms, people-had, out); err != nil || !terms.Buyer {
		return err
	}

	// If a buyer got the old hold, the buyer's limits count its seats already.
	counted := people
	if hold.page.flags[hold.slot]&HoldBuyer != 0 {
		counted -= had
	}
	return e.refuseHoarding(now, terms, hold.Mark(), people-had, counted, out)
}

// refuseNewOrphans checks the wanted seats for orphans, as if they were claimed after the release of the held seats. It tolerates
// the orphans that the hold leaves already.
func (e *Event) refuseNewOrphans(held, wanted []uint32, terms *Terms, out *Outcome) (err error) {
	if e.rules.Orphans == seating.OrphansAllow {
		return nil
	}
	if e.plan == nil {
		return ErrNoPlan
	}

	held = seatsOnly(held)
	free := func(seat uint32) bool {
		_, own := slices.BinarySearch(held, seat)
		return own || e.isFreeFor(seat, terms.Reach())
	}
	tolerated := e.plan.NewOrphans(free, held, seating.OrphansForbid, nil)
	for _, seat := range e.plan.NewOrphans(free, seatsOnly(wanted), e.rules.Orphans, nil) {
		if !slices.Contains(tolerated, seat) {
			out.Conflicts = append(out.Conflicts, Conflict{Seat: seat, Status: Available})
			err = ErrOrphanSeats
		}
	}
	return err
}
