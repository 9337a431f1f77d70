package inventory

import (
	"slices"

	"github.com/usherhq/usher/shard/seating"
)

// This file changes the seats of an existing booking (Rebook) or hold (Replace), and checks whether such a change is allowed.

// Rebook gives a booking other seats, under a new hold, so that fencing tokens only grow. It returns the hold's number.
// The caller has checked that the seats which the booking does not have yet are available, and has ended expired holds
// on them.
func (e *Event) Rebook(now int64, booking uint32, seats []uint32) uint32 {
	had := e.BookingSeats(booking)
	e.lots.Move(e.Booking(booking).Hold, e.lastHold+1) // the places of a channel stay with the booking
	e.Vacate(booking, had)
	holder := e.BookingHolder(booking)
	e.lastHold++
	n := e.lastHold
	_, p, i := e.newHold(n)
	p.state[i], p.heldAt[i], p.expires[i] = HoldBooked, now, int64(booking) // a booked hold has its booking's number in expires
	p.putSeats(i, seats)
	p.putHolder(i, holder)
	p.putBundle(i, 0)
	p.lastEnded = max(p.lastEnded, now)
	e.sum += p.sum(i, n)
	if p.active == 0 {
		e.lowerDue(n, now+Retention)
	}
	for _, seat := range seats {
		if seat >= areaBit {
			e.movePlaces(seat, Available, Booked)
		} else {
			e.setSeat(seat, Booked, n)
		}
	}
	e.returnToChannel(n, had, seats)
	e.addToHolder(holder, seats)
	e.KeepSeats(booking, seats)
	e.Amend(booking, func(r *Booking) { r.Hold = n })
	return n
}

// Unavailable appends to out the seats and places that cannot be granted at now. If there are any, it returns
// ErrSeatsUnavailable. Read-only.
func (e *Event) Unavailable(now int64, seats []uint32, out *Outcome) error {
	return e.conflicts(now, seats, Reach{}, out)
}

// UnavailableIn is Unavailable for a caller who may also have the seats and places of the channel with this name.
func (e *Event) UnavailableIn(channel string, now int64, seats []uint32, out *Outcome) error {
	return e.conflicts(now, seats, Reach{Channel: e.channelNamed(channel)}, out)
}

// HasFree reports whether a claim with this reach may have all of some seats and places. Read-only.
func (e *Event) HasFree(now int64, seats []uint32, r Reach) bool {
	return e.conflicts(now, seats, r, new(Outcome)) == nil
}

// FromChannel returns those of some free seats and places that would come from the channel with this name. Read-only.
func (e *Event) FromChannel(channel string, seats []uint32) (from []uint32) {
	for _, code := range seats {
		if no, n, inArea := SplitCode(code); inArea {
			n = min(n, e.ChannelPlaces(no, channel))
			if n > 0 {
				from = append(from, AreaCode(no, n))
			}
		} else if channel != "" && e.KeptFor(code) == channel {
			from = append(from, code)
		}
	}
	return from
}

// ChannelsOf returns the names of the channels that some seats and places of a hold, or of its booking, come from. Read-only.
func (e *Event) ChannelsOf(hold uint32, seats []uint32) (names []string) {
	for _, code := range seats {
		var name string
		if no, _, inArea := SplitCode(code); inArea {
			_, name = e.lots.Of(hold, no)
		} else {
			name = e.KeptFor(code)
		}
		if name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// TakePlaces deducts the places that a hold was just granted from the named channel's free places, as far as those suffice.
func (e *Event) TakePlaces(channel string, hold uint32, seats []uint32) {
	e.takeOfChannel(hold, seats, e.channelNamed(channel))
}

// PassPlaces passes a booking's share of the places of channels on to the booking that is about to get its places.
func (e *Event) PassPlaces(from, to uint32) { e.lots.Move(e.Booking(from).Hold, e.Booking(to).Hold) }

// BestForChange returns the best seats for a hold or booking, within a reach. It counts the seats in
// freed as free, and those in taken as not. Errors: ErrNoPlan, ErrBadRequest, ErrSeatsUnavailable. Read-only.
func (e *Event) BestForChange(best *seating.Best, r Reach, freed, taken []uint32) ([]uint32, error) {
	if e.plan == nil {
		return nil, ErrNoPlan
	}
	if !best.Fits(e.plan) {
		return nil, ErrBadRequest
	}
	free := e.FreeIn(nil, r)
	for _, seat := range seatsOnly(freed) {
		free.Add(seat)
	}
	for _, seat := range seatsOnly(taken) {
		free.Remove(seat)
	}
	seats, found := e.plan.FindBest(best, free, e.rules.Orphans, nil)
	if !found {
		return nil, ErrSeatsUnavailable
	}
	return seats, nil
}

// HoldsUsedUp reports whether no number is left for another hold.
func (e *Event) HoldsUsedUp() bool { return e.holdsUsedUp() }

// People returns the number of seats and places in a list.
func People(seats []uint32) uint32 { return countPeople(seats) }

// Difference returns the seats and places that only the first list has, and those that only the second has.
func Difference(before, after []uint32) (dropped, added []uint32) {
	return beyond(before, after), beyond(after, before)
}

// beyond returns the seats and places of a that are not in b.
func beyond(a, b []uint32) (more []uint32) {
	for _, seat := range a {
		no, n, places := SplitCode(seat)
		if !places {
			if _, both := slices.BinarySearch(b, seat); !both {
				more = append(more, seat)
			}
			continue
		}
		if i, _ := slices.BinarySearch(b, AreaCode(no, 0)); i < len(b) {
			if area, m, _ := SplitCode(b[i]); area == no {
				n -= min(n, m)
			}
		}
		if n > 0 {
			more = append(more, AreaCode(no, n))
		}
	}
	return more
}

// RefuseReplacement returns why hold n, which is held, cannot be replaced by one with the item's seats, or nil. The caller has ended
// expired holds. A rule rejects only what the change makes worse, so a hold can still get a voucher after a limit was lowered.
func (e *Event) RefuseReplacement(now int64, n uint32, it *Item, t *Terms, out *Outcome) error {
	h, _ := e.Hold(n)
	held := h.Seats()
	if e.limits.Presales != nil && e.CheckSeats(it.Seats, seating.MaxSeatsPerHold) == nil {
		t.early = len(beyond(it.Seats, held)) == 0 // a hold from a presale can change its terms without the key
	}
	if h.Renewal() {
		t.renewal = true
		t.early = true
		t.Admitted = true
	}
	if err := e.CheckItem(now, it, t); err != nil {
		return err
	}
	dropped, added := Difference(held, it.Seats)
	if len(dropped)+len(added) == 0 {
		return nil
	}
	if err := e.conflicts(now, added, t.Reach(), out); err != nil {
		countOwnPlaces(out.Conflicts, held)
		return err
	}
	if kept, _ := Without(held, dropped); e.ChannelIn(kept) != 0 && e.ChannelIn(added) != 0 && e.ChannelIn(kept) != e.ChannelIn(added) {
		return ErrTwoChannels
	}
	if e.mixesChannels(n, held, it.Seats, t.Channel) {
		return ErrTwoChannels
	}
	if err := e.refusePart(it.Seats, out); err != nil {
		return err
	}
	if err := e.refuseGrowth(h, countPeople(it.Seats), t, out); err != nil {
		return err
	}
	if e.Guarantees(now) && !t.Override {
		more := e.generalAmong(added, t.Channel) - e.GeneralOnReturn(n, held, dropped)
		if err := e.RefusePromised(now, t.Holder, more, out); err != nil {
			return err
		}
	}
	return e.refuseNewOrphans(held, it.Seats, t, out)
}

// RefuseShrink is RefuseReplacement for a hold that keeps only some of its seats and places. That sells nothing, so the sale need not
// be open. It may split a table only if the hold has a part of one already.
func (e *Event) RefuseShrink(n uint32, kept []uint32, allowOrphans bool, out *Outcome) error {
	h, _ := e.Hold(n)
	if len(beyond(kept, h.Seats())) > 0 {
		return ErrBadRequest
	}
	if e.holdsUsedUp() {
		return ErrTooManyHolds
	}
	if e.refusePart(h.Seats(), new(Outcome)) == nil {
		if err := e.refusePart(kept, out); err != nil {
			return err
		}
	}
	if allowOrphans {
		return nil
	}
	return e.refuseNewOrphans(h.Seats(), kept, new(Terms), out)
}

// mixesChannels reports whether hold n, if it had the wanted seats, would take seats or places of a channel (0: none) while it
// keeps some of another. It is false if no places are off general sale: the caller's check of the seats is then enough.
func (e *Event) mixesChannels(n uint32, held, wanted []uint32, channel uint8) bool {
	if channel == 0 || !e.lots.Any() {
		return false
	}
	dropped, added := Difference(held, wanted)
	kept, _ := Without(held, dropped)
	isOther := func(name string) bool { return name != "" && name != e.channels[channel-1].name }
	takes := e.ChannelIn(added) != 0 || e.hasPlacesFor(added, channel)
	return takes && slices.ContainsFunc(kept, func(code uint32) bool {
		if no, _, inArea := SplitCode(code); inArea {
			_, name := e.lots.Of(n, no)
			return isOther(name)
		}
		return isOther(e.Channel(code))
	})
}

// countOwnPlaces adds a hold's own places to those that are left in the areas of some conflicts.
func countOwnPlaces(conflicts []Conflict, own []uint32) {
	for _, code := range own[len(seatsOnly(own)):] {
		area, n, _ := SplitCode(code)
		for i := range conflicts {
			if no, left, places := SplitCode(conflicts[i].Seat); places && no == area {
				conflicts[i].Seat = AreaCode(no, left+n)
			}
		}
	}
}

// refuseGrowth returns an error if growing h to so many seats and places would exceed its holder's limits.
func (e *Event) refuseGrowth(h Hold, people uint32, t *Terms, out *Outcome) error {
	had := countPeople(h.Seats())
	if people <= had {
		return nil
	}
	if err := e.RefuseLimit(t, people-had, out); err != nil || !t.Buyer {
		return err
	}
	if h.page.flags[h.slot]&HoldBuyer != 0 {
		people -= had // these are counted already
	}
	if err := e.refuseBuyer(t, people, out); err != nil {
		return err
	}
	return e.RefuseNetwork(&Terms{Holder: t.Holder, Mark: h.Mark()}, people) // the new hold stays in the old one's network
}

// refuseNewOrphans judges the wanted seats as a claim would be judged after the release of those that the hold has. It tolerates the
// orphans that the hold leaves already.
func (e *Event) refuseNewOrphans(held, wanted []uint32, t *Terms, out *Outcome) (err error) {
	if e.rules.Orphans == seating.OrphansAllow {
		return nil
	}
	if e.plan == nil {
		return ErrNoPlan
	}
	held = seatsOnly(held)
	free := func(seat uint32) bool {
		_, own := slices.BinarySearch(held, seat)
		return own || e.isFreeFor(seat, t.Reach())
	}
	before := e.plan.NewOrphans(free, held, seating.OrphansForbid, nil)
	for _, seat := range e.plan.NewOrphans(free, seatsOnly(wanted), e.rules.Orphans, nil) {
		if !slices.Contains(before, seat) {
			out.Conflicts = append(out.Conflicts, Conflict{Seat: seat, Status: Available})
			err = ErrOrphanSeats
		}
	}
	return err
}

// ReplaceIn releases hold n, and grants its holder these seats in a new hold, whose number it writes to out. The new hold has the
// old one's time of grant, expiry, flags and mark, so it gains no time. Seats that are in both holds are never free in between.
// RefuseReplacement or RefuseShrink has accepted the change. bundle is as for Grant.
func (e *Event) ReplaceIn(now int64, n uint32, it *Item, buyer bool, bundle uint32, out *Outcome) {
	seats := it.Seats
	old, _ := e.HoldInfo(n)
	if e.Guarantees(now) {
		defer e.noteTaken([]byte(old.Holder), e.FreePlaces())
	}
	p, i := e.hold(n)
	flags := p.flags[i]
	mark := p.mark(i)
	for _, seat := range old.Seats {
		if seat >= areaBit {
			e.movePlaces(seat, Held, Available)
		} else if _, kept := slices.BinarySearch(seats, seat); !kept {
			e.freeSeat(seat, n)
		}
	}
	e.countFor([]byte(old.Holder), -1, old.Seats)
	if len(beyond(old.Seats, seats)) > 0 {
		e.NoteFreed()
	}
	e.finishHold(now, n, HoldReleased, now)
	t := Terms{TTL: old.Expires - old.HeldAt, Holder: []byte(old.Holder), Lease: old.Lease, Buyer: buyer || flags&HoldBuyer != 0, Mark: mark}
	t.Replaces = true
	e.Grant(old.HeldAt, seats, &t, bundle, out)
	if e.lots.Any() {
		e.lots.Move(n, out.Number)
		e.returnToChannel(out.Number, old.Seats, seats)
		e.takeOfChannel(out.Number, beyond(seats, old.Seats), e.ChannelOfPlaces(it))
	}
	if flags&HoldOffer != 0 {
		e.MarkOffer(out.Number)
	}
	if old.Renewal {
		e.MarkRenewal(out.Number)
	}
}
