package mailing

import (
	"github.com/usherhq/usher/engine/internal/boxoffice/webhooks"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Rank returns how urgent the mail for an entry of the feed is: expiring offers go first, then the tickets of paid orders, then other
// mail about an order, and bulk mail last.
//
// The kind of an entry does not tell who waits for its message. A later change replaces the sale in the feed, and news of an event
// appears there as a change of each booking's details. So Rank consults the booking's mail log, which records what the buyer was last
// told.
func (s *Service) Rank(o *boxoffice.Office, f *inventory.FeedEntry) webhooks.MailRank {
	switch {
	case f.Kind == inventory.NewsOffered:
		return webhooks.RankExpiring
	case f.Kind.IsNews() || f.Kind == inventory.ChangeImported || o.Seats().Archived(f.Event) || o.IsCancelled(f.Event):
		return webhooks.RankBulk
	}
	b := o.Seats().Event(f.Event).Booking(f.Booking)
	log := o.MailLog(f.Event, f.Booking)
	order := o.Order(f.Event, f.Booking)
	told, wasToldBefore := log.Told()
	wasRequested := log.Resends > told.Resends || wasToldBefore && f.Kind == inventory.ChangeDetails && s.hasOtherAddress(o, f, told.Address)
	needsFirstMail := !wasToldBefore && !order.Imported
	lacksTickets := order.Email != "" && b.State == inventory.BookingBooked && (needsFirstMail || wasRequested)
	switch {
	case lacksTickets && b.Amount > 0:
		return webhooks.RankPaid
	case lacksTickets || f.Kind != inventory.ChangeDetails:
		return webhooks.RankOrder
	}
	return webhooks.RankBulk
}

// hasOtherAddress reports whether a booking's address was corrected since a message went to the address with the given hash.
func (s *Service) hasOtherAddress(o *boxoffice.Office, f *inventory.FeedEntry, told uint64) bool {
	ref := s.Catalog.Cached(o.Seats().Facts(f.Event).ID) // loading an event would take the lock again
	return ref != nil && addressHash(ref.BookingID(f.Booking), o.Order(f.Event, f.Booking).Email) != told
}
