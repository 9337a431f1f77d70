package billing

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
)

// This file loads bookings for a reader that goes through one event, as a report does. A booking over several events, a "bundle",
// stores its payments with its first event. Its share in any other event is therefore loaded in three steps: LoadShare, Find and
// Follow. The tickets of the other events ("nights") are not loaded.

// Share is one event's part of a booking.
type Share struct {
	Detail  *account.Detail  // of this event
	Booking *account.Booking // nil until Link is followed
	Night   int              // the index of this event in Booking.Nights
	Link    *Link            // nil if the booking has no other events
}

// Link says where the payments of a booking over several events are: with its first event, which may be in another group. A reader
// collects the links of many bookings, calls Find under one lock for each Group, and then Follow under one lock for each First.
type Link struct {
	Group int         // the group that coordinates the booking
	First catalog.Key // the first event; zero until Find has found it
	// Digest is the digest of the first event's state at the moment when this event's tickets were read. It is 0 unless both events
	// are in one group.
	Digest    uint64
	BookingID string // empty until Follow has found the booking

	bundle uint32 // the number of the bundle in Group
	hold   uint32 // the hold of this event's part
	record uint32 // the booking's number in the first event
}

// LoadShare reads booking record n of v's event. The record must not be that of a surcharge.
func LoadShare(v txn.View, n uint32) (s Share, err error) {
	// If the booking has other events, note where its bundle is stored.
	record := v.Inventory().Booking(n)
	bundle := v.Bundle(n)
	if record.Bundle != 0 {
		s.Link = &Link{Group: v.Group, bundle: record.Bundle, hold: record.Hold}
	}
	if bundle.Home != 0 {
		s.Link.Group = int(bundle.Home)
		s.Link.bundle = bundle.At
	} else if len(bundle.Parts) > 0 && bundle.Parts[0].Booking != 0 {
		s.Night = int(v.Seats().NightOf(v.No, n).Index)
		s.Link.Digest = v.Seats().DigestOf(bundle.Parts[0].Event)
		s.Link.hold = bundle.Parts[s.Night].Hold // a move gives the record another hold
	}

	// An unsplit bundle leaves its money to Follow. In any other booking the night can change alone, so its tickets and its money must
	// be read at one moment.
	if record.Bundle != 0 && !bundle.IsSplit() {
		s.Detail, err = loadDetail(v, n)
		return s, err
	}
	s.Booking, err = Load(v, n)
	if err != nil {
		return s, err
	}
	s.Detail = s.Booking.Nights[s.Night].Detail
	return s, nil
}

// Find looks the booking up in the state of Link.Group, and sets Link.First if it is there. event is that of the share.
func (s *Share) Find(state *shard.State, event *catalog.Event) {
	link := s.Link
	bundle, _ := state.Bundle(link.bundle)
	night := slices.IndexFunc(bundle.Parts, func(p shard.Part) bool { // after a recovery, another booking may have this number
		inGroup := int(p.Group) == event.Group || p.Group == 0 && link.Group == event.Group
		return inGroup && p.Event == event.No && p.Hold == link.hold
	})
	if night >= 0 && bundle.Parts[0].Booking != 0 {
		s.Night = night
		link.First = catalog.Key{Group: link.Group, No: bundle.Parts[0].Event}
		link.record = bundle.Parts[0].Booking
	}
}

// Follow completes the share from the view of Link.First. It does nothing if that replica is behind the one that Find has read.
func (s *Share) Follow(first txn.View, eventID string) error {
	link := s.Link
	bundle, _ := first.Seats().Bundle(link.bundle)
	if link.record > first.Inventory().Bookings() || s.Night >= len(bundle.Parts) {
		return nil
	}
	link.BookingID = first.BookingID(link.record)
	if s.Booking != nil {
		return nil
	}
	b, err := LoadMoney(first, link.record)
	if err != nil {
		return err
	}
	b.Nights[s.Night].EventID = eventID
	b.Nights[s.Night].Detail = s.Detail
	s.Booking = b
	return nil
}
