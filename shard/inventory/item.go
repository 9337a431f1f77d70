package inventory

import (
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/seating"
)

// Item is what a claim wants of one event.
type Item struct {
	// Event is the event's number in its group.
	Event uint32
	// Seats lists the wanted seats, strictly ascending, and then the codes of standing places (see AreaCode). With Best, it lists
	// only standing places, or nothing.
	Seats []uint32
	// Versions is nil, or lists the version that each of the Seats must still be at. The claim is refused if a seat has changed
	// since the holder read it.
	Versions []uint64
	// If IfSince is set, the claim is refused if any of the Seats has changed after the event's version Since.
	Since   uint64
	IfSince bool
	// IfGone says what happens if some of the Seats are taken.
	IfGone IfGone
	// Best, if not nil, asks for the best available seats that meet its criteria.
	Best *seating.Best
	// Orphans says whether the claim may leave single free seats. The stricter of this policy and the event's applies.
	Orphans seating.Orphans
	// Channel is the hash of a channel's key, or zero.
	Channel [16]byte
}

// IfGone says what happens when wanted seats are gone.
type IfGone uint8

// The values of IfGone. The numbers are in the log and never change.
const (
	GoneRefuse  IfGone = 0 // the claim is refused
	GoneReplace IfGone = 1 // other seats replace them, see Plan.Substitute
	GoneSuggest IfGone = 2 // the claim is refused, and the result suggests other seats
)

// Check returns how many people the item is for. It returns ErrBadRequest if the item's fields are out of range or contradict each
// other.
func (it *Item) Check() (people uint32, err error) {
	named := seatsOnly(it.Seats)
	people = countPeople(it.Seats)
	if it.Best != nil {
		people += uint32(it.Best.Quantity)
	}

	if it.Best != nil {
		checksVersions := it.Versions != nil || it.IfSince
		aboutNamedSeats := len(named) > 0 || it.IfGone != GoneRefuse || checksVersions

		tooManyApart := it.Best.Apart && it.Best.Quantity > MaxApart
		if aboutNamedSeats || tooManyApart {
			return 0, ErrBadRequest
		}
	} else if len(it.Seats) == 0 {
		return 0, ErrBadRequest
	}

	if !it.encodable() || people > seating.MaxSeatsPerHold {
		return 0, ErrBadRequest
	}
	return people, nil
}

func (it *Item) encodable() bool {
	versionsMatch := it.Versions == nil || len(it.Versions) == len(it.Seats)
	return versionsMatch && it.IfGone <= GoneSuggest && it.Orphans <= seating.OrphansForbid
}

// AsksLike reports whether two items differ at most in their events.
func (it *Item) AsksLike(other *Item) bool {
	sameBest := it.Best == other.Best || it.Best != nil && other.Best != nil && *it.Best == *other.Best
	unconditional := it.Versions == nil && other.Versions == nil && !it.IfSince && !other.IfSince
	samePolicies := it.IfGone == other.IfGone && it.Orphans == other.Orphans && it.Channel == other.Channel
	return sameBest && unconditional && samePolicies && slices.Equal(it.Seats, other.Seats)
}

func (it *Item) searches() bool { return it.Best != nil || it.IfGone != GoneRefuse }

func (it *Item) chosen() uint32 {
	if it.Best != nil {
		return uint32(it.Best.Quantity)
	}
	return uint32(len(seatsOnly(it.Seats)))
}

// An encoded item has one byte of flags. The low four bits say which optional fields follow, and the high four hold two policies
// of two bits each.
const (
	itemVersions = 1 << iota
	itemSince
	itemBest
	itemChannel

	itemIfGoneShift  = 4
	itemOrphansShift = 6
	itemPolicyMask   = 0b11
)

// ItemFields encodes an item for the log or, if f is reading, decodes it.
func ItemFields(f *fields.Fields, item *Item) {
	fields.Fixed32(f, &item.Event)
	f.Seats(&item.Seats, seating.MaxSeatsPerHold)
	f.Limit(item.encodable())

	flags := fields.Pack(item.Versions != nil, item.IfSince, item.Best != nil, item.Channel != [16]byte{}) |
		uint8(item.IfGone)<<itemIfGoneShift | uint8(item.Orphans)<<itemOrphansShift
	fields.Fixed8(f, &flags)
	if f.Reading() {
		item.IfSince = flags&itemSince != 0
		item.IfGone = IfGone(flags >> itemIfGoneShift & itemPolicyMask)
		item.Orphans = seating.Orphans(flags >> itemOrphansShift)
		if flags&itemVersions != 0 {
			item.Versions = make([]uint64, len(item.Seats))
		}
		if flags&itemBest != 0 {
			item.Best = new(seating.Best)
		}
	}

	for i := range item.Versions {
		fields.Fixed64(f, &item.Versions[i])
	}
	if item.IfSince {
		fields.Fixed64(f, &item.Since)
	}
	if item.Best != nil {
		bestFields(f, item.Best)
	}
	if flags&itemChannel != 0 {
		f.Array(item.Channel[:])
		f.Require(item.Channel != [16]byte{}, "the channel's hash is all zeros")
	}
}

func bestFields(f *fields.Fields, best *seating.Best) {
	fields.Fixed16(f, &best.Quantity)
	fields.Fixed16(f, &best.Category)
	fields.Fixed16(f, &best.Section)
	fields.Fixed32(f, &best.NearSeat)
	f.Flags(&best.NearPoint, &best.Apart, &best.AcrossAisle)
	fields.Fixed32(f, &best.X)
	fields.Fixed32(f, &best.Y)
	fields.Fixed16(f, &best.Accessible)
	fields.Fixed16(f, &best.Companion)
}
