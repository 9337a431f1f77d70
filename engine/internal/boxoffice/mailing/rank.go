package mailing

import (
	"github.com/usherhq/usher/engine/internal/boxoffice/webhooks"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file orders the mail that waits to be sent. The feed lists each change of a booking, and each piece of "news" about an event,
// such as a postponement. A "resend" is a request by staff to send the tickets again.

// Rank returns how urgent the mail for an entry of the feed is: expiring offers go first, then the tickets of paid orders, then other
// mail about an order, and bulk mail last.
//
// The kind of an entry is not enough to find the buyers who are waiting for tickets. The feed keeps only a booking's last change, so a
// sale may appear as some later change. And a "change of details" may be a corrected address, or just news that goes to all buyers. So
// Rank also reads the booking's mail log, which records what the buyer was last told.
func (s *Service) Rank(o *boxoffice.Office, entry *inventory.FeedEntry) webhooks.MailRank {
	switch {
	case entry.Kind == inventory.NewsOffered:
		return webhooks.RankExpiring
	case entry.Kind.IsNews() || entry.Kind == inventory.ChangeImported:
		return webhooks.RankBulk
	case o.Seats().Archived(entry.Event) || o.IsCancelled(entry.Event): // nobody waits for tickets to such an event
		return webhooks.RankBulk
	}
	record := o.Seats().Event(entry.Event).Booking(entry.Booking)
	lacksTickets := s.awaitsTickets(o, entry) && record.State == inventory.BookingBooked
	switch {
	case lacksTickets && record.Amount > 0:
		return webhooks.RankPaid
	// A mere change of details may be news of the event, so it counts as bulk mail unless the buyer lacks tickets.
	case lacksTickets || entry.Kind != inventory.ChangeDetails:
		return webhooks.RankOrder
	}
	return webhooks.RankBulk
}

// awaitsTickets reports whether the buyer of an entry's booking is waiting for a message with the tickets.
func (s *Service) awaitsTickets(o *boxoffice.Office, entry *inventory.FeedEntry) bool {
	log := o.MailLog(entry.Event, entry.Booking)
	order := o.Order(entry.Event, entry.Booking)
	told, wasToldBefore := log.Told()
	switch {
	case order.Email == "":
		return false
	case log.Resends > told.Resends: // staff have asked for a resend
		return true
	case !wasToldBefore:
		return !order.Imported // the buyer of an imported booking already has tickets from the earlier system
	}
	return entry.Kind == inventory.ChangeDetails && s.hasOtherAddress(o, entry, told.Address)
}

// hasOtherAddress reports whether a booking's address was corrected since a message went to the address with the given hash.
func (s *Service) hasOtherAddress(o *boxoffice.Office, f *inventory.FeedEntry, told uint64) bool {
	ref := s.Catalog.Cached(o.Seats().Facts(f.Event).ID) // loading an event would take the lock again
	return ref != nil && addressHash(ref.BookingID(f.Booking), o.Order(f.Event, f.Booking).Email) != told
}
