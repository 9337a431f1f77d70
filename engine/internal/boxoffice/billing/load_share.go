package billing

import (
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
)

// Share is one event's part of a booking, for a reader that goes through one event. A bundle stores its payments with its first
// event, so a share is loaded in three steps: LoadShare, Find and Follow.
type Share struct {
	Detail  *account.Detail
	Booking *account.Booking // nil until Link is followed
	Night   int
	Link    *Link // nil if the booking has no other events
}

// Link says where a bundle's payments are. A reader collects the links of many bookings, calls Find under one lock for each
// Group, and then Follow under one lock for each First.
type Link struct {
	Group int         // the bundle's home
	First catalog.Key // the first event; zero until Find has found it
	// Digest is that of the first event's state when this event's tickets were read. It is 0 unless both events are in one group.
	Digest    uint64
	BookingID string // empty until Follow has found the booking

	bundle uint32
	hold   uint32
	record uint32
}

// LoadShare reads booking record n of v's event. The record must not be that of a surcharge.
func LoadShare(v txn.View, n uint32) (share Share, err error) {
	record := v.Inventory().Booking(n)
	bundle := v.Bundle(n)
	if record.Bundle != 0 {
		share.Link = &Link{Group: v.Group, bundle: record.Bundle, hold: record.Hold}
	}
	if bundle.Home != 0 { // the home is another group
		share.Link.Group = int(bundle.Home)
		share.Link.bundle = bundle.At
	} else if len(bundle.Parts) > 0 && bundle.Parts[0].Booking != 0 { // the home is this group, and the first part is booked
		share.Night = int(v.Seats().NightOf(v.No, n).Index)
		share.Link.Digest = v.Seats().DigestOf(bundle.Parts[0].Event)
		share.Link.hold = bundle.Parts[share.Night].Hold // a move gives the record another hold
	}

	// Unless the booking is an unsplit bundle, this night can change alone, so its tickets and its money must be read under one lock.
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

// Find sets Link.First if state, which must be that of Link.Group, has the booking. event is the share's own.
func (s *Share) Find(state *shard.State, event *catalog.Event) {
	link := s.Link
	bundle, _ := state.Bundle(link.bundle)

	// The part's hold must match as well as its event, because after a recovery another booking may have the bundle's number.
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

// Follow completes the share with the payments in first, the view of Link.First. eventID is the share's own event. Follow does
// nothing if its replica lags behind Find's and lacks the booking.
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
