package shard

import (
	"iter"

	"github.com/usherhq/usher/shard/inventory"
)

// This file is the interface between the seats and package boxoffice, which keeps prices, tickets, resale and waiting lists. Office
// is what the State asks of the box office, and the methods after it are what the box office's commands call.
//
// A bundle is a reservation over several events, with one hold or booking record in each. An extra payment is a booking record that
// only holds the money paid for changing another booking.

// Office provides what a sale must know of the box office. It is replicated by the same log as the state, and locked
// with it.
type Office interface {
	// PaidFor returns the booking that a record is an extra payment for, or 0 if the record is not an extra payment.
	PaidFor(event, record uint32) uint32
	// PaymentsOf returns the extra payments of a booking, the oldest first.
	PaymentsOf(event, booking uint32) []uint32
	// IsUnspent reports whether an extra payment without seats of its own is for an exchange that was not made, or not yet.
	IsUnspent(event, booking, extra uint32) bool
	// RefusePositional returns an error if a booking's tickets cannot be changed by naming places alone.
	RefusePositional(event, booking uint32) error
	// Resells reports whether a booking has seats for resale that are still unsold.
	Resells(event, booking uint32) bool
	// VoucherIsGone reports whether an ended hold had a voucher that others have used up since.
	VoucherIsGone(event, hold uint32) bool
	// Record adds an entry to an event's journal.
	Record(event uint32, e JournalEntry)
	// Journal returns the entries about a booking record, the oldest first. Callers must not change them.
	Journal(event, payment uint32) iter.Seq[*JournalEntry]

	// TypesAreGone reports whether too few tickets are left of the ticket types that an ended hold had.
	TypesAreGone(event, hold uint32) bool
	// HoldEnded is called when a hold is booked, released or has expired.
	HoldEnded(event, hold uint32)
	// BookingChanged is called when a booking is made or cancelled.
	BookingChanged(event, booking uint32)
}

// noOffice is the Office of a state that has none.
type noOffice struct{}

func (noOffice) IsUnspent(_, _, _ uint32) bool      { return false }
func (noOffice) RefusePositional(_, _ uint32) error { return nil }
func (noOffice) PaidFor(_, _ uint32) uint32         { return 0 }
func (noOffice) PaymentsOf(_, _ uint32) []uint32    { return nil }
func (noOffice) Resells(_, _ uint32) bool           { return false }
func (noOffice) VoucherIsGone(_, _ uint32) bool     { return false }
func (noOffice) TypesAreGone(_, _ uint32) bool      { return false }
func (noOffice) HoldEnded(_, _ uint32)              {}
func (noOffice) BookingChanged(_, _ uint32)         {}
func (noOffice) Record(uint32, JournalEntry)        {}

func (noOffice) Journal(_, _ uint32) iter.Seq[*JournalEntry] {
	return func(func(*JournalEntry) bool) {}
}

// SetOffice connects the box office. From then on the state lists its sales for TakeSales, which must be called after each command.
func (s *State) SetOffice(o Office) {
	s.office = o
	s.watchSales = true
}

func (s *State) holdEnded(event, hold uint32) { s.office.HoldEnded(event, hold) }

// WatchBookings makes the state call amended after each change of a booking's record or of its seats.
func (s *State) WatchBookings(amended func(event, booking uint32)) { s.amended = amended }

func (s *State) bookingAmended(event, booking uint32) {
	if s.amended != nil {
		s.amended(event, booking)
	}
}

// Once runs a command about an event, unless the event already has a result for its idempotency key. do gets the event
// for writing, and writes the result to out. A result without an error is remembered.
func (s *State) Once(now int64, event uint32, key *inventory.Key, out *Result, do func(e *inventory.Event)) {
	if _, ok := s.startCommand(now, event, key, out); !ok {
		return
	}
	e := s.own(event)
	do(e)
	out.Version = e.Version()
	if out.Err == nil {
		s.own(event).Remember(now, key, &out.Outcome)
	}
}

// Own returns an event for writing, until the next snapshot. The event must exist.
func (s *State) Own(event uint32) *inventory.Event { return s.own(event) }

// EndExpired ends all holds of an event that have expired, so that their seats are free.
func (s *State) EndExpired(now int64, event uint32) { s.endAllExpired(now, s.at(event)) }

// Offer holds an item for a party of a waiting list, for ttl milliseconds. The result is that of a Claim. The seats count
// as a buyer's, and a buyer cannot extend the hold.
func (s *State) Offer(now int64, it inventory.Item, holder []byte, ttl int64, out *Result) {
	c := Claim{
		Items: []inventory.Item{it}, Admitted: true, Buyer: s.version >= IsolationVersion, Holder: holder,
		TTL: min(max(ttl, inventory.MinTTL), inventory.MaxLongTTL),
	}
	c.apply(s, now, out)
	if out.Err == inventory.ErrHeldLimit || out.Err == inventory.ErrTourLimit {
		out.Err = inventory.ErrLimitExceeded // a waiting list skips the party, whichever limit it has reached
	}
	if out.Err == nil && c.Buyer {
		s.own(it.Event).MarkOffer(out.Number)
	}
}

// Accept gives a hold that is marked inventory.HoldPending to a holder, if the holder's limits allow that. The caller has ended
// expired holds.
func (s *State) Accept(now int64, event, hold uint32, holder []byte, out *inventory.Outcome) error {
	e := s.own(event)
	h, _ := e.Hold(hold)
	if err := s.refuseSeatsInTour(event, holder, h.Seats(), out); err != nil {
		return err
	}
	return e.Accept(now, hold, &inventory.Terms{Holder: holder, MaxSeats: s.allowed(e, holder)}, out)
}

// OfferAgain replaces an offer by a new hold with the same seats and expiry, and returns its number. The offer must be held at
// now and not being paid, and the event must have a hold number left.
func (s *State) OfferAgain(now int64, event, offer uint32) uint32 {
	e := s.own(event)
	h, _ := e.HoldInfo(offer)
	e.EndHold(now, offer, inventory.HoldReleased)
	ended, _ := e.Hold(offer)
	var out inventory.Outcome
	e.Grant(now, h.Seats, &inventory.Terms{TTL: h.Expires - now, Holder: []byte(h.Holder), Buyer: true, Mark: ended.Mark()}, 0, &out)
	e.MarkOffer(out.Number)
	return out.Number
}

// NoteChange moves a booking to the end of the feed. change may be nil; otherwise it also changes the booking's record.
func (s *State) NoteChange(now int64, event, booking uint32, kind inventory.ChangeKind, change func(*inventory.Booking)) {
	s.beginFeed()
	if r := s.bundles.Get(s.at(event).Booking(booking).Bundle); r != nil && r.home == 0 && change == nil && s.Version() >= TicketsVersion {
		event, booking = r.parts[0].Event, r.parts[0].Booking // readers of the feed see only a bundle's first booking
	}
	s.noteChange(now, s.own(event), booking, kind, change)
}

// Sale is a hold that has become a booking.
type Sale struct{ Event, Hold, Booking uint32 }

// TakeSales returns the sales since the last call, in order. They are valid until the next sale.
func (s *State) TakeSales() []Sale {
	sales := s.sales
	s.sales = s.sales[:0]
	return sales
}

// SellerOf returns Pay.Seller of a sale that TakeSales has just returned. Read-only.
func (s *State) SellerOf(sale Sale) string {
	if r := s.checkouts.Get(s.at(sale.Event).Booking(sale.Booking).Checkout); r != nil {
		return r.seller
	}
	return ""
}

// sell books a hold, and returns the booking's number.
func (s *State) sell(now int64, e *inventory.Event, hold uint32, c *inventory.Sale) uint32 {
	n := e.Sell(now, hold, c)
	s.office.BookingChanged(e.No(), n)
	if s.watchSales {
		s.sales = append(s.sales, Sale{e.No(), hold, n})
	}
	return n
}

// WatchFreed makes the state list an event for TakeFreed whenever seats of it come back on sale. TakeFreed must then be
// called after each command.
func (s *State) WatchFreed(event uint32) { s.watchFreed(event) }

// TakeFreed removes and returns one of the events whose seats have come back on sale. It returns false if no such event is left.
func (s *State) TakeFreed() (event uint32, ok bool) {
	last := len(s.freed) - 1
	if last < 0 {
		return 0, false
	}
	event, s.freed = s.freed[last], s.freed[:last]
	return event, true
}

// Trim cancels seats of a booking without validating the command. The caller has checked the seats and the refund.
func (s *State) Trim(now int64, c *CancelSeats) {
	left, _ := inventory.Without(s.at(c.Event).BookingSeats(c.Booking), c.Seats)
	s.beginFeed()
	s.cancelSeats(now, c, left)
}

// RefuseMore returns inventory.ErrLimitExceeded if more additional places would take a holder beyond the per-holder limit.
// Read-only.
func (s *State) RefuseMore(event uint32, holder []byte, more uint32, out *inventory.Outcome) error {
	e := s.Event(event)
	return e.RefuseLimit(&inventory.Terms{Holder: holder, MaxSeats: s.allowed(e, holder)}, more, out)
}

// RefuseReplacement returns why a hold's seats cannot be replaced by the item's, or nil. It applies the holder's own limit.
// Read-only.
func (s *State) RefuseReplacement(now int64, hold uint32, it *inventory.Item, t *inventory.Terms, out *Result) error {
	e := s.at(it.Event)
	t.MaxSeats = s.allowed(e, t.Holder)
	err := e.RefuseReplacement(now, hold, it, t, &out.Outcome)
	s.markUndecided(nil, out)
	return err
}

// GiveBack puts seats of a booking on sale again, and refunds nothing. left are the seats that the booking keeps.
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

// EndSale ends an event's sale now, unless it has ended before. now must not be 0.
func (s *State) EndSale(now int64, event uint32) {
	if e := s.own(event); !e.SaleOver(now) {
		e.ChangeSettings(e.Meta(), e.OnsaleAt(), now, e.Rules())
	}
}

// ReleaseNextUnless finds the first hold of an event whose number is above after, and releases it unless stays returns true for
// it. The holds of other events that it is bundled with are released too, and a payment in progress is refunded. The result is
// the hold's number, or 0 if no hold is left. The search skips holds about which another group decides, and those of bundles
// that are not complete yet: they can still be booked.
func (s *State) ReleaseNextUnless(now int64, event, after uint32, stays func(inventory.Hold) bool) uint32 {
	for {
		e := s.own(event)
		n := e.NextHeld(after)
		if n == 0 {
			return 0
		}
		h, _ := e.Hold(n)
		if r := s.bundles.Get(h.Bundle()); r != nil && (r.home != 0 || r.state == BundleOpen) {
			after = n
			continue
		}
		if !stays(h) {
			e.EndHold(now, n, inventory.HoldReleased)
			s.endDependents(now, e)
		}
		return n
	}
}

// CancelAnyBooking cancels a booking with its bundle, whichever of the bundle's bookings it is, and refunds all money that is
// left. It returns false if another group decides about the bundle, which must then be asked.
func (s *State) CancelAnyBooking(now int64, event, n uint32) bool {
	e := s.own(event)
	b := e.Booking(n)
	if b.State != inventory.BookingBooked || b.Bundle == 0 && !s.bookingIsShown(e, n) {
		return true // already cancelled, or an extra payment, which is cancelled with its booking
	}
	if r := s.bundles.Get(b.Bundle); r != nil {
		if r.home != 0 { // another group decides
			return false
		}
		e = s.own(r.parts[0].Event)
		n = r.parts[0].Booking
	}
	s.beginFeed()
	s.cancelAndRefund(now, e, n)
	return true
}
