package inventory

import (
	"slices"

	"github.com/usherhq/usher/shard/seating"
)

// ChooseItem returns the seats that an item gets, or the reason why it gets none. It takes no seat: Event.Grant does. If together
// is not nil, it lists seats that the caller has already found, and no search is run. The result is valid until scratch is next
// used for this event.
//
// The caller has ended expired holds if [Event.MustSweepFirstFor] asks for that.
func (e *Event) ChooseItem(now int64, item *Item, terms *Terms, together []uint32, scratch *Scratch, out *Outcome) (seats []uint32, err error) {
	if err := e.CheckItem(now, item, terms); err != nil {
		return nil, err
	}

	switch {
	case together != nil:
		seats = append(slices.Clone(together), item.Seats...)
		err = e.refuseExactly(now, seats, terms, scratch, out)
	case item.Best != nil:
		seats, err = e.findBest(now, item, terms, scratch, out)
	case item.IfGone != GoneRefuse && len(seatsOnly(item.Seats)) > 0:
		seats, err = e.substitute(now, item, terms, scratch, out)
	default:
		err = e.refuseWanted(now, item, terms, scratch, out)
		seats = item.Seats
	}
	return seats, err
}

// RefuseItem returns why an item cannot be granted, as far as that is known without a search, or nil. It consults what earlier
// searches have left in scratch. Read-only.
func (e *Event) RefuseItem(now int64, item *Item, terms *Terms, scratch *Scratch, out *Outcome) error {
	if err := e.CheckItem(now, item, terms); err != nil {
		return err
	}

	maySubstitute := item.IfGone != GoneRefuse && len(seatsOnly(item.Seats)) > 0
	if item.Best == nil && !maySubstitute {
		return e.refuseWanted(now, item, terms, nil, out)
	}

	// Refuse a search that is bound to fail.
	if terms.Channel == 0 && e.counts.Available < item.chosen() {
		return e.refuseSoldOut(now, item, out)
	}
	if item.Best != nil && e.exhausted(item, terms.Reach(), scratch) {
		return e.refuseUnavailable(now, item.Seats, terms.Reach(), out)
	}
	return nil
}

// CheckItem checks everything that does not depend on which seats are free. It also records in terms which seats the claim may
// have, for [Terms.Reach].
func (e *Event) CheckItem(now int64, item *Item, terms *Terms) error {
	if len(item.Seats) > 0 {
		if err := e.CheckSeats(item.Seats, seating.MaxSeatsPerHold); err != nil {
			return err
		}
	}

	// A buyer from a channel's own line gets only its seats, unless a presale decides otherwise.
	terms.channelOnly = terms.ByLine
	if e.limits.Presales != nil && item.Channel != [16]byte{} {
		reach, begun := e.ReachOf(now, item.Channel, terms.ByLine)
		keyIsKnown := reach.Channel != 0
		if keyIsKnown && !begun && !terms.early {
			return ErrNotOnSale
		}

		// A subscriber who changes a renewal is never restricted to the channel's seats.
		terms.channelOnly = reach.Only && !terms.renewal

		// The presale's start, checked above, replaces that of the event's sale.
		terms.early = true // an unknown key gets ErrUnknownChannel below, and not ErrNotOnSale
	}
	if err := e.checkTerms(now, terms); err != nil {
		return err
	}

	if item.Channel != [16]byte{} {
		terms.Channel = e.channelOf(item.Channel)
		if terms.Channel == 0 {
			return ErrUnknownChannel
		}
	}

	if item.searches() {
		if e.plan == nil {
			return ErrNoPlan
		}
		if item.Best != nil && !item.Best.Fits(e.plan) {
			return ErrBadRequest
		}
	}
	return nil
}

// MustSweepFirstFor reports whether the caller must first end all expired holds of the event, because the result for an item
// depends on the whole event, as with a search or a rule against orphans.
func (e *Event) MustSweepFirstFor(item *Item) bool {
	return item.searches() || item.Orphans != seating.OrphansAllow || e.MustSweepFirst(item.Seats)
}

// MayRefuseLater reports whether an item can still be refused for reasons that RefuseItem does not check.
func (e *Event) MayRefuseLater(item *Item) bool {
	return item.searches() || max(item.Orphans, e.rules.Orphans) != seating.OrphansAllow
}

func (e *Event) findBest(now int64, item *Item, terms *Terms, scratch *Scratch, out *Outcome) ([]uint32, error) {
	finder := e.finder(scratch, terms.Reach())
	found, ok := finder.FindBest(item.Best, max(e.rules.Orphans, item.Orphans), &scratch.search)
	scratch.account(finder)
	if !ok {
		return nil, e.refuseUnavailable(now, item.Seats, terms.Reach(), out)
	}

	terms.orphansChecked = true
	seats := append(found, item.Seats...)
	return seats, e.refuseExactly(now, seats, terms, scratch, out)
}

// substitute replaces the wanted seats that are gone. With GoneSuggest, it refuses the item, and reports the replacements in
// out.Granted.
func (e *Event) substitute(now int64, item *Item, terms *Terms, scratch *Scratch, out *Outcome) ([]uint32, error) {
	if err := e.refuseChanged(item, out); err != nil {
		return nil, err
	}

	wanted := seatsOnly(item.Seats)
	finder := e.finder(scratch, terms.Reach())
	found, ok := finder.Substitute(wanted, max(e.rules.Orphans, item.Orphans), &scratch.search)
	scratch.account(finder)
	if !ok {
		return nil, e.refuseUnavailable(now, item.Seats, terms.Reach(), out)
	}
	if slices.Equal(found, wanted) {
		return item.Seats, e.refuseExactly(now, item.Seats, terms, scratch, out)
	}

	terms.orphansChecked = true
	seats := append(found, item.Seats[len(wanted):]...)
	if item.IfGone == GoneSuggest {
		out.Granted = append(out.Granted, Granted{Event: e.no, Version: e.version, Seats: seats})
		return nil, e.refuseUnavailable(now, item.Seats, terms.Reach(), out)
	}
	return seats, e.refuseExactly(now, seats, terms, scratch, out)
}

func (e *Event) refuseWanted(now int64, item *Item, terms *Terms, scratch *Scratch, out *Outcome) error {
	if err := e.refuseChanged(item, out); err != nil {
		return err
	}
	return e.refuseExactly(now, item.Seats, terms, scratch, out)
}

func (e *Event) refuseExactly(now int64, seats []uint32, terms *Terms, scratch *Scratch, out *Outcome) error {
	if err := e.conflicts(now, seats, terms.Reach(), out); err != nil {
		return err
	}
	return e.refuseRules(now, terms, seats, scratch, out)
}

// refuseSoldOut refuses a search for more seats than are available. A version conflict takes precedence.
func (e *Event) refuseSoldOut(now int64, item *Item, out *Outcome) error {
	if err := e.refuseChanged(item, out); err != nil {
		return err
	}
	return e.refuseUnavailable(now, item.Seats, Reach{}, out)
}

// refuseUnavailable returns ErrSeatsUnavailable with the conflicts. There may be none, because a search can fail although no seat
// was named.
func (e *Event) refuseUnavailable(now int64, seats []uint32, reach Reach, out *Outcome) error {
	_ = e.conflicts(now, seats, reach, out)
	return ErrSeatsUnavailable
}

func (e *Event) refuseChanged(item *Item, out *Outcome) (err error) {
	if item.Versions == nil && !item.IfSince {
		return nil
	}
	for i, seat := range item.Seats {
		version, status := e.versionOf(seat)
		atOtherVersion := item.Versions != nil && item.Versions[i] != version
		changedSince := item.IfSince && version > item.Since
		if atOtherVersion || changedSince {
			out.Conflicts = append(out.Conflicts, Conflict{Seat: seat, Status: status, Version: version})
			err = ErrVersionConflict
		}
	}
	return err
}

func (e *Event) versionOf(code uint32) (uint64, Status) {
	if areaNo, _, isArea := SplitCode(code); isArea {
		return e.areas[areaNo].version, Available
	}
	return e.SeatVersion(code), e.Status(code)
}
