package inventory

import (
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/seating"
)

// This file chooses the seats for one item of a shard.Claim: named seats, the best available ones, or substitutes. The simpler
// shard.Hold has only named seats of one event, and needs only hold.go.

// Item is the part of a claim that concerns one event.
type Item struct {
	Event uint32
	// Seats are the wanted seats, strictly ascending, then places in areas. With Best there
	// are places only, or none.
	Seats []uint32
	// Versions, if any, are the versions that the Seats must still be at, one each. The claim
	// is refused if a seat has changed since the holder read it.
	Versions []uint64
	// Since, with IfSince, is a version of the event after which none of the Seats may have
	// changed.
	Since   uint64
	IfSince bool
	IfGone  IfGone
	Best    *seating.Best
	Orphans seating.Orphans // policy on leaving single free seats; the stricter of this and the event's applies
	Channel [16]byte        // hash of the channel's key; zero: none
}

// The bits of an encoded item's flags. itemIfGone and itemOrphans are not masks, but the shifts of two-bit fields.
const (
	itemVersions = 1 << iota
	itemSince
	itemBest
	itemChannel

	itemIfGone  = 4
	itemOrphans = 6
)

// ItemFields lists the fields of an item in the log.
func ItemFields(f *fields.Fields, it *Item) {
	fields.Fixed32(f, &it.Event)
	f.Seats(&it.Seats, seating.MaxSeatsPerHold)
	f.Limit((it.Versions == nil || len(it.Versions) == len(it.Seats)) && it.IfGone <= GoneSuggest && it.Orphans <= seating.OrphansForbid)
	bits := fields.Pack(it.Versions != nil, it.IfSince, it.Best != nil, it.Channel != [16]byte{}) |
		uint8(it.IfGone)<<itemIfGone | uint8(it.Orphans)<<itemOrphans
	fields.Fixed8(f, &bits)
	if f.Reading() {
		it.IfSince = bits&itemSince != 0
		it.IfGone = IfGone(bits >> itemIfGone & 3)
		it.Orphans = seating.Orphans(bits >> itemOrphans)
		if bits&itemVersions != 0 {
			it.Versions = make([]uint64, len(it.Seats))
		}
		if bits&itemBest != 0 {
			it.Best = new(seating.Best)
		}
	}
	for i := range it.Versions {
		fields.Fixed64(f, &it.Versions[i])
	}
	if it.IfSince {
		fields.Fixed64(f, &it.Since)
	}
	if it.Best != nil {
		bestFields(f, it.Best)
	}
	if bits&itemChannel != 0 {
		f.Array(it.Channel[:])
		f.Require(it.Channel != [16]byte{}, "the channel's hash is all zeros")
	}
}

func bestFields(f *fields.Fields, b *seating.Best) {
	fields.Fixed16(f, &b.Quantity)
	fields.Fixed16(f, &b.Category)
	fields.Fixed16(f, &b.Section)
	fields.Fixed32(f, &b.NearSeat)
	f.Flags(&b.NearPoint, &b.Apart, &b.AcrossAisle)
	fields.Fixed32(f, &b.X)
	fields.Fixed32(f, &b.Y)
	fields.Fixed16(f, &b.Accessible)
	fields.Fixed16(f, &b.Companion)
}

// IfGone says what happens when wanted seats are gone.
type IfGone uint8

// The values of IfGone. The numbers are in the log and never change.
const (
	GoneRefuse  IfGone = 0 // the claim is refused
	GoneReplace IfGone = 1 // other seats replace them, see Plan.Substitute
	GoneSuggest IfGone = 2 // the claim is refused, and the result suggests other seats
)

// chosen returns how many seats a search has to find.
func (it *Item) chosen() uint32 {
	if it.Best != nil {
		return uint32(it.Best.Quantity)
	}
	return uint32(len(seatsOnly(it.Seats)))
}

func (it *Item) searches() bool { return it.Best != nil || it.IfGone != GoneRefuse }

// Check checks the item's form, and returns how many people it is for.
func (it *Item) Check() (people uint32, err error) {
	named := seatsOnly(it.Seats)
	people = countPeople(it.Seats)
	if it.Best != nil {
		people += uint32(it.Best.Quantity)
	}
	switch {
	case it.Best != nil && (len(named) > 0 || it.IfGone != GoneRefuse || it.Versions != nil || it.IfSince),
		it.Best == nil && len(it.Seats) == 0,
		it.Best != nil && it.Best.Apart && it.Best.Quantity > MaxApart,
		it.IfGone > GoneSuggest || it.Orphans > seating.OrphansForbid,
		it.Versions != nil && len(it.Versions) != len(it.Seats),
		people > seating.MaxSeatsPerHold:
		return 0, ErrBadRequest
	}
	return people, nil
}

// MustSweepFirstFor is MustSweepFirst for an item. A search, too, depends on the whole event.
func (e *Event) MustSweepFirstFor(it *Item) bool {
	return it.searches() || it.Orphans != seating.OrphansAllow || e.MustSweepFirst(it.Seats)
}

// MayRefuseLater reports whether an item can still be refused for reasons that RefuseItem does not check.
func (e *Event) MayRefuseLater(it *Item) bool {
	return it.searches() || max(it.Orphans, e.rules.Orphans) != seating.OrphansAllow
}

// RefuseItem returns why an item cannot be granted, as far as that is known without a search, or
// nil. It consults what earlier searches have left in the scratch. Read-only.
func (e *Event) RefuseItem(now int64, it *Item, t *Terms, s *Scratch, out *Outcome) error {
	err := e.CheckItem(now, it, t)
	switch {
	case err != nil:
	case it.Best == nil && (it.IfGone == GoneRefuse || len(seatsOnly(it.Seats)) == 0):
		err = e.refuseWanted(now, it, t, nil, out)
	case t.Channel == 0 && e.counts.Available < it.chosen():
		err = e.refuseSoldOut(now, it, out)
	case it.Best != nil && e.exhausted(it, t.Reach(), s):
		err = e.refuseUnavailable(now, it.Seats, t.Reach(), out)
	}
	return err
}

// ChooseItem returns the seats that an item gets, or why it gets none. The caller has ended expired holds, see
// MustSweepFirstFor. together, if not nil, are seats that the caller has already found. The result is valid until the
// scratch is next used for this event.
func (e *Event) ChooseItem(now int64, it *Item, t *Terms, together []uint32, s *Scratch, out *Outcome) (seats []uint32, err error) {
	if err := e.CheckItem(now, it, t); err != nil {
		return nil, err
	}
	switch {
	case together != nil:
		seats = append(slices.Clone(together), it.Seats...)
		err = e.refuseExactly(now, seats, t, s, out)
	case it.Best != nil:
		seats, err = e.findBest(now, it, t, s, out)
	case it.IfGone != GoneRefuse && len(seatsOnly(it.Seats)) > 0:
		seats, err = e.substitute(now, it, t, s, out)
	default:
		err = e.refuseWanted(now, it, t, s, out)
		seats = it.Seats
	}
	return seats, err
}

// refuseSoldOut refuses an item whose search wants more seats than are available. It checks for changed versions first;
// an item with Best names none.
func (e *Event) refuseSoldOut(now int64, it *Item, out *Outcome) error {
	if err := e.refuseChanged(it, out); err != nil {
		return err
	}
	return e.refuseUnavailable(now, it.Seats, Reach{}, out)
}

// CheckItem checks everything that does not depend on which seats are free, and sets the reach of t.
func (e *Event) CheckItem(now int64, it *Item, t *Terms) error {
	if len(it.Seats) > 0 {
		if err := e.CheckSeats(it.Seats, seating.MaxSeatsPerHold); err != nil {
			return err
		}
	}
	t.channelOnly = t.ByLine
	if e.limits.Presales != nil && it.Channel != [16]byte{} {
		reach, begun := e.ReachOf(now, it.Channel, t.ByLine)
		if reach.Channel != 0 && !begun && !t.early {
			return ErrNotOnSale
		}
		t.channelOnly, t.early = reach.Only && !t.renewal, true // a wrong key is rejected as such below
	}
	if err := e.checkTerms(now, t); err != nil {
		return err
	}
	if it.Channel != [16]byte{} {
		t.Channel = e.channelOf(it.Channel)
		if t.Channel == 0 {
			return ErrUnknownChannel
		}
	}
	if it.searches() {
		if e.plan == nil {
			return ErrNoPlan
		}
		if it.Best != nil && !it.Best.Fits(e.plan) {
			return ErrBadRequest
		}
	}
	return nil
}

// refuseWanted returns why exactly the wanted seats cannot be granted, or nil.
func (e *Event) refuseWanted(now int64, it *Item, t *Terms, s *Scratch, out *Outcome) error {
	if err := e.refuseChanged(it, out); err != nil {
		return err
	}
	return e.refuseExactly(now, it.Seats, t, s, out)
}

// refuseExactly returns why exactly these seats cannot be granted, or nil.
func (e *Event) refuseExactly(now int64, seats []uint32, t *Terms, s *Scratch, out *Outcome) error {
	if err := e.conflicts(now, seats, t.Reach(), out); err != nil {
		return err
	}
	return e.refuseRules(now, t, seats, s, out)
}

// refuseChanged adds to out the seats that are not at the version that the claim requires. If there
// are any, it returns ErrVersionConflict.
func (e *Event) refuseChanged(it *Item, out *Outcome) (err error) {
	if it.Versions == nil && !it.IfSince {
		return nil
	}
	for i, seat := range it.Seats {
		at, st := e.versionOf(seat)
		if it.Versions != nil && it.Versions[i] != at || it.IfSince && at > it.Since {
			out.Conflicts = append(out.Conflicts, Conflict{Seat: seat, Status: st, Version: at})
			err = ErrVersionConflict
		}
	}
	return err
}

// versionOf returns the version and status of a seat, or of the area that a code names.
func (e *Event) versionOf(code uint32) (uint64, Status) {
	if no, _, ok := SplitCode(code); ok {
		return e.areas[no].version, Available
	}
	return e.SeatVersion(code), e.Status(code)
}

// findBest finds the best seats, and appends the wanted places in areas.
func (e *Event) findBest(now int64, it *Item, t *Terms, s *Scratch, out *Outcome) ([]uint32, error) {
	f := e.finder(s, t.Reach())
	found, ok := f.FindBest(it.Best, max(e.rules.Orphans, it.Orphans), &s.search)
	s.account(f)
	if !ok {
		return nil, e.refuseUnavailable(now, it.Seats, t.Reach(), out)
	}
	t.orphansChecked = true
	seats := append(found, it.Seats...)
	return seats, e.refuseExactly(now, seats, t, s, out)
}

// substitute returns the wanted seats, with others in place of those that are gone.
func (e *Event) substitute(now int64, it *Item, t *Terms, s *Scratch, out *Outcome) ([]uint32, error) {
	if err := e.refuseChanged(it, out); err != nil {
		return nil, err
	}
	wanted := seatsOnly(it.Seats)
	f := e.finder(s, t.Reach())
	got, ok := f.Substitute(wanted, max(e.rules.Orphans, it.Orphans), &s.search)
	s.account(f)
	if !ok {
		return nil, e.refuseUnavailable(now, it.Seats, t.Reach(), out)
	}
	if slices.Equal(got, wanted) {
		return it.Seats, e.refuseExactly(now, it.Seats, t, s, out)
	}
	t.orphansChecked = true
	seats := append(got, it.Seats[len(wanted):]...)
	if it.IfGone == GoneSuggest {
		out.Granted = append(out.Granted, Granted{Event: e.no, Version: e.version, Seats: seats})
		return nil, e.refuseUnavailable(now, it.Seats, t.Reach(), out)
	}
	return seats, e.refuseExactly(now, seats, t, s, out)
}

// refuseUnavailable returns ErrSeatsUnavailable, and adds to out which of the seats and places are taken.
// That may be none: a search can fail although no seat was named.
func (e *Event) refuseUnavailable(now int64, seats []uint32, r Reach, out *Outcome) error {
	_ = e.conflicts(now, seats, r, out)
	return ErrSeatsUnavailable
}
