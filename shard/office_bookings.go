package shard

import "github.com/usherhq/usher/shard/inventory"

// NoteChange moves a booking to the end of the feed.
func (s *State) NoteChange(now int64, event, booking uint32, kind inventory.ChangeKind) {
	s.beginFeed()

	// Readers of the feed see only a bundle's first record. Cluster versions before TicketsVersion always published the named record.
	bundle := s.at(event).Booking(booking).Bundle
	r := s.bundles.Get(bundle)
	firstRecordIsHere := r != nil && r.home == 0
	if firstRecordIsHere && s.Version() >= TicketsVersion {
		event, booking = r.parts[0].Event, r.parts[0].Booking
	}
	s.noteChange(now, s.own(event), booking, kind, nil)
	if r != nil && r.home != 0 {
		s.revise(bundle, kind)
	}
}

// Trim cancels seats of a booking without validating the command. The caller has checked the seats and the refund.
func (s *State) Trim(now int64, c *CancelSeats) {
	left, _ := inventory.Without(s.at(c.Event).BookingSeats(c.Booking), c.Seats)
	s.beginFeed()
	s.cancelSeats(now, c, left)
}

// GiveBack puts seats of a booking on sale again for resale, and refunds nothing. left are the seats that the booking keeps.
func (s *State) GiveBack(now int64, event, booking uint32, seats, left []uint32) {
	s.beginFeed()
	e := s.own(event)
	e.Vacate(booking, seats)
	e.KeepSeats(booking, left)
	s.NoteSeats(now, event, booking, inventory.ChangeResale)
}

// TakeBack undoes a GiveBack for some of its seats, which must not be held or booked. The booking gets a new hold,
// because others may have held the seats meanwhile, and fencing tokens only grow.
func (s *State) TakeBack(now int64, event, booking uint32, seats []uint32) {
	s.beginFeed()
	e := s.own(event)
	e.Rebook(now, booking, inventory.Union(e.BookingSeats(booking), seats))
	s.NoteSeats(now, event, booking, inventory.ChangeResale)
}

// RefundResold refunds a booking's money for seats that were given back and have been sold, as far as it has not been
// refunded before. It returns how much that is.
func (s *State) RefundResold(now int64, event, booking uint32, amount int64) int64 {
	amount = min(amount, s.RefundableFor(event, booking))
	s.Refund(now, event, booking, amount, RefundForResale)
	s.NoteSeats(now, event, booking, inventory.ChangeResale)
	return amount
}

// CancelAnyBooking cancels a booking with its bundle, whichever of the bundle's bookings it is, and refunds all money that is
// left. It returns false if another group decides about the bundle, which must then be asked.
func (s *State) CancelAnyBooking(now int64, event, n uint32) bool {
	e := s.own(event)
	b := e.Booking(n)
	if b.State != inventory.BookingBooked {
		return true
	}
	if b.Bundle == 0 && !s.bookingIsShown(e, n) {
		return true // an extra payment, which is cancelled with its booking
	}
	if r := s.bundles.Get(b.Bundle); r != nil {
		if r.home != 0 {
			return false
		}
		e = s.own(r.parts[0].Event)
		n = r.parts[0].Booking
	}
	s.beginFeed()
	s.cancelAndRefund(now, e, n)
	return true
}
