package mailing

import (
	"github.com/usherhq/usher/engine/internal/boxoffice/webhooks"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Rank returns how urgent an entry's mail is.
//
// The entry's kind is not enough to find the buyers who wait for tickets. The feed keeps only a booking's last change, which may
// hide its sale, and a change of details may be a corrected address or news for all buyers. So Rank also reads the mail log.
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
	case lacksTickets || entry.Kind != inventory.ChangeDetails:
		return webhooks.RankOrder
	}
	return webhooks.RankBulk
}

func (s *Service) awaitsTickets(o *boxoffice.Office, entry *inventory.FeedEntry) bool {
	log := o.MailLog(entry.Event, entry.Booking)
	order := o.Order(entry.Event, entry.Booking)
	told, wasToldBefore := log.Told()
	switch {
	case order.Email == "":
		return false
	case log.Resends > told.Resends:
		return true
	case !wasToldBefore:
		return !order.Imported // the earlier system has sent the tickets
	}
	return entry.Kind == inventory.ChangeDetails && s.hasOtherAddress(o, entry, told.Address)
}

func (s *Service) hasOtherAddress(o *boxoffice.Office, f *inventory.FeedEntry, told uint64) bool {
	ref := s.Catalog.Cached(o.Seats().Facts(f.Event).ID) // loading an event would take the lock again
	return ref != nil && addressHash(ref.BookingID(f.Booking), o.Order(f.Event, f.Booking).Email) != told
}
