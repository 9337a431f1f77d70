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
	Look   int                    // the largest number of bookings to scan; ScanBookings counts it down
	Most   int                    // how many bookings to return, at most
}

// ScanBookings appends the numbers of the matching bookings. The scan is complete once After equals the
// event's Bookings().
func (s *State) ScanBookings(scan *BookingScan, buf []uint32) []uint32 {
	e := s.Event(scan.Event)
	if e == nil {
		return buf
	}
	for found := 0; scan.After < e.Bookings() && scan.Look > 0 && found < scan.Most; scan.Look-- {
		scan.After++
		wrongState := scan.State != 0 && e.Booking(scan.After).State != scan.State
		if wrongState || scan.Holder != "" && string(e.BookingHolder(scan.After)) != scan.Holder {
			continue
		}
		wantedAsPart := scan.Parts && s.PaidFor(scan.Event, scan.After) == 0 // any record but an extra payment
		if wantedAsPart || s.bookingIsShown(e, scan.After) {
			buf = append(buf, scan.After)
			found++
		}
	}
	return buf
}

// BookingIsShown reports whether booking record n is shown to callers. An extra payment is never shown. A record of a bundle is
// shown only if it is the bundle's first record. A bundle whose events are in several Raft groups is shown only by the group of its
// first event.
func (s *State) BookingIsShown(event, n uint32) bool {
	e := s.Event(event)
	return e != nil && n > 0 && n <= e.Bookings() && s.bookingIsShown(e, n)
}
