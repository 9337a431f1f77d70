package shard

import "github.com/usherhq/usher/shard/inventory"

// This file lists the bookings of an event. Not every booking record is a booking that callers see. A bundle, which is a booking
// over several events, has a record in each event, and only its first record is shown. An extra payment is a record that only holds
// the money paid for changing another booking, and is never shown.

// BookingScan is a scan of an event's bookings in the order of their numbers, in bounded steps.
type BookingScan struct {
	Event  uint32
	After  uint32                 // start after this number; ScanBookings sets it to the last number it scanned
	Holder string                 // empty for any holder
	State  inventory.BookingState // 0 for any state
	Parts  bool                   // also return the booking records of a bundle that callers do not otherwise see
	Look   int                    // the budget of lookup.Search.After; ScanBookings counts it down
	Most   int                    // how many bookings to return, at most; at least 1
}

// ScanBookings appends the numbers of the matching bookings. The scan is complete once After equals the
// event's Bookings(). A look-up.
func (s *State) ScanBookings(scan *BookingScan, buf []uint32) []uint32 {
	e := s.Event(scan.Event)
	if e == nil {
		return buf
	}
	found := 0
	for n := range s.SearchBookings(scan.Holder).After(scan.Event, &scan.After, e.Bookings(), &scan.Look) {
		if s.scanMatches(scan, e, n) {
			buf = append(buf, n)
			found++
		}
		if found == scan.Most {
			break
		}
	}
	return buf
}

// Selects reports whether booking record n of the scan's event e has the scan's state and holder.
func (scan *BookingScan) Selects(e *inventory.Event, n uint32) bool {
	if scan.State != 0 && e.Booking(n).State != scan.State {
		return false
	}
	return scan.Holder == "" || string(e.BookingHolder(n)) == scan.Holder
}

// scanMatches reports whether a scan returns booking record n of its event e.
func (s *State) scanMatches(scan *BookingScan, e *inventory.Event, n uint32) bool {
	if !scan.Selects(e, n) {
		return false
	}
	if scan.Parts && s.PaidFor(scan.Event, n) == 0 { // PaidFor is 0 for any record but an extra payment
		return true
	}
	return s.bookingIsShown(e, n)
}

// BookingIsShown reports whether booking record n is shown to callers. An extra payment is never shown. A record of a bundle is
// shown only if it is the bundle's first record. A bundle whose events are in several Raft groups is shown only by the group of its
// first event.
func (s *State) BookingIsShown(event, n uint32) bool {
	e := s.Event(event)
	exists := e != nil && n > 0 && n <= e.Bookings()
	return exists && s.bookingIsShown(e, n)
}
