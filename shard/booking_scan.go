package shard

import "github.com/usherhq/usher/shard/inventory"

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

func (s *State) scanMatches(scan *BookingScan, e *inventory.Event, n uint32) bool {
	if !scan.Selects(e, n) {
		return false
	}
	if scan.Parts && s.PaidFor(scan.Event, n) == 0 {
		return true
	}
	return s.bookingIsShown(e, n)
}

// BookingIsShown reports whether callers see booking record n. They see only the first record of a bundle, in its home group, and
// never an extra payment, which only holds the money paid for changing another booking.
func (s *State) BookingIsShown(event, n uint32) bool {
	e := s.Event(event)
	exists := e != nil && n > 0 && n <= e.Bookings()
	return exists && s.bookingIsShown(e, n)
}
