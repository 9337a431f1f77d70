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
//
// A bundle's "home" is the Raft group of its first event. In a bundle's Home and in a part's Group, 0 means the group that stores the
// value. A bundle is "split" once its nights can change alone. v is a locked view of one event and its group's state: v.No is the
// event's number, v.Seats() holds the group's bookings, and v.Office holds the terms of their sales.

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
func LoadShare(v txn.View, n uint32) (share Share, err error) {
	// If the booking has other events, note where its bundle is stored.
	record := v.Inventory().Booking(n)
	bundle := v.Bundle(n)
	if record.Bundle != 0 {
		share.Link = &Link{Group: v.Group, bundle: record.Bundle, hold: record.Hold}
	}
	if bundle.Home != 0 { // the home is another group, where the bundle has the number At
		share.Link.Group = int(bundle.Home)
		share.Link.bundle = bundle.At
	} else if len(bundle.Parts) > 0 && bundle.Parts[0].Booking != 0 { // the home is this group, and the first part is booked
		share.Night = int(v.Seats().NightOf(v.No, n).Index)
		share.Link.Digest = v.Seats().DigestOf(bundle.Parts[0].Event)
		share.Link.hold = bundle.Parts[share.Night].Hold // a move gives the record another hold
	}

	// For a bundle that is not split, load only the tickets now; Follow loads the money later. In any other booking this night can
	// change on its own. Its tickets and its money must then be read under the same lock, or they might not match.
	if record.Bundle != 0 && !bundle.IsSplit() {
		share.Detail, err = loadDetail(v, n)
		return share, err
	}
	share.Booking, err = Load(v, n)
	if err != nil {
		return share, err
	}
	share.Detail = share.Booking.Nights[share.Night].Detail
	return share, nil
}

// Find looks the booking up in state, which must be that of Link.Group, and sets Link.First if the booking is there. event is the
// event that the share was loaded from.
func (s *Share) Find(state *shard.State, event *catalog.Event) {
	link := s.Link
	bundle, _ := state.Bundle(link.bundle)

	// Find this event's part. Its hold must match too, because after a recovery another booking may have the bundle's number.
	night := slices.IndexFunc(bundle.Parts, func(p shard.Part) bool {
		group := int(p.Group)
		if group == 0 {
			group = link.Group
		}
		return group == event.Group && p.Event == event.No && p.Hold == link.hold
	})
	if night >= 0 && bundle.Parts[0].Booking != 0 {
		s.Night = night
		link.First = catalog.Key{Group: link.Group, No: bundle.Parts[0].Event}
		link.record = bundle.Parts[0].Booking
	}
}

// Follow completes the share with the booking's payments. first is the view of the event Link.First, and eventID is the id of the
// share's own event. Find and Follow may read different replicas. If the replica behind first lags and does not have the booking yet,
// Follow does nothing.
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
