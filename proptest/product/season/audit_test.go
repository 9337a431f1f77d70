//go:build slow

package season

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// faults lists how books differ from the ledger. Each line begins with the name of a book.
type faults []string

func (f *faults) add(book, format string, args ...any) {
	*f = append(*f, book+": "+fmt.Sprintf(format, args...))
}

// firstOfEachBook returns a few lines about each book.
func (f faults) firstOfEachBook() string {
	var text strings.Builder
	shown := map[string]int{}
	for _, line := range f {
		book, _, _ := strings.Cut(line, ":")
		shown[book]++
		if shown[book] <= 10 {
			fmt.Fprintln(&text, line)
		}
	}
	return text.String()
}

// audit compares every book with the ledger, in both directions: nothing may be missing, and nothing may be extra.
func (b *books) audit() (f faults) {
	b.auditProvider(&f)
	b.auditBookings(&f, "bookings", b.bookings)
	b.auditBookings(&f, "feed", b.feed)
	b.auditSeats(&f)
	b.auditAttendees(&f)
	return f
}

// auditProvider checks that the provider took and returned the cents of each sale, and keeps no other money.
func (b *books) auditProvider(f *faults) {
	byHold := map[string]*sale{}
	byBooking := map[string]*sale{}
	for _, s := range b.ledger {
		byHold[s.holdID] = s
		byBooking[s.bookingID] = s
	}
	for hold, booking := range b.upgrades {
		byHold[hold] = byBooking[booking]
	}
	took := map[*sale]int64{}
	returned := map[*sale]int64{}
	for _, p := range b.payments {
		switch s := byHold[p.Hold]; {
		case p.Captures == 0 && (p.Status == "canceled" || p.Status == "requires_payment_method"): // voided or declined
		case s == nil || p.Captures != 1 || p.Currency != "eur":
			f.add("provider", "%+v is not a sale's payment that was taken once", p)
		default:
			took[s] += p.Amount
			returned[s] += p.Refunded
		}
	}
	for _, s := range b.ledger {
		if took[s] != s.paid || returned[s] != s.back {
			f.add("provider", "took %d and returned %d cents for %+v", took[s], returned[s], *s)
		}
	}
}

// auditBookings checks that a list has each sale once, as the ledger has it.
func (b *books) auditBookings(f *faults, book string, list []booking) {
	var got, want []string
	for _, s := range b.ledger {
		want = append(want, s.line())
	}
	for _, listed := range list {
		got = append(got, listed.sale().line())
	}
	f.compare(book, got, want)
}

// sale returns the booking as the ledger would have it.
func (b booking) sale() *sale {
	s := &sale{
		bookingID: b.BookingID, eventID: b.EventID, holderID: b.HolderID,
		paid: b.Amount.Amount, back: b.Refunded.Amount, cancelled: b.Status != "booked",
	}
	for _, t := range b.Tickets {
		s.places = append(s.places, place{t.place(), t.Price.Amount, t.CheckedInAt != ""})
	}
	return s
}

// line returns all about a sale that a booking shows too.
func (s *sale) line() string {
	var places []string
	for _, p := range s.places {
		places = append(places, fmt.Sprintf("%+v", p))
	}
	slices.Sort(places)
	return fmt.Sprintf("%s of %s for %s: paid %d, back %d, cancelled %v, %v", s.bookingID, s.holderID, s.eventID, s.paid, s.back, s.cancelled, places)
}

// auditSeats checks that the seat maps have exactly the ledger's places booked, and all others on sale, or blocked at the
// cancelled gala. A seat that the ledger has twice is missing once.
func (b *books) auditSeats(f *faults) {
	var got, want []string
	for _, s := range b.ledger {
		for _, p := range s.places {
			want = append(want, s.eventID+" "+p.id+" booked")
		}
	}
	for event, m := range b.maps {
		isCancelled := event == galaNight.id()
		unsold := "available"
		if isCancelled {
			unsold = "blocked"
		}
		for _, seat := range m.Seats {
			if seat.Status != unsold {
				got = append(got, event+" "+seat.SeatID+" "+seat.Status)
			}
		}
		for _, a := range m.Areas {
			got = append(got, slices.Repeat([]string{event + " " + a.AreaID + " booked"}, a.Booked)...)
			left := a.Free
			if isCancelled {
				left = a.Blocked
			}
			if left+a.Booked != a.Capacity {
				f.add("seat maps", "%s has lost places: %+v", event, a)
			}
		}
	}
	f.compare("seat maps", got, want)
}

// auditAttendees checks that the lists for the doors have one ticket for each place, and know who came in.
func (b *books) auditAttendees(f *faults) {
	const form = "%s %s of %s, came in: %v"
	var got, want []string
	for _, s := range b.ledger {
		for _, p := range s.places {
			want = append(want, fmt.Sprintf(form, s.eventID, p.id, s.bookingID, p.cameIn))
		}
	}
	seen := map[string]bool{}
	for event, tickets := range b.attendees {
		for _, t := range tickets {
			got = append(got, fmt.Sprintf(form, event, t.place(), t.BookingID, t.CheckedInAt != ""))
			if seen[t.TicketID] {
				f.add("doors", "two places have the ticket %s", t.TicketID)
			}
			seen[t.TicketID] = true
		}
	}
	f.compare("doors", got, want)
}

// compare adds the lines that a book has more or less often than the ledger.
func (f *faults) compare(book string, got, want []string) {
	extra := map[string]int{}
	for _, line := range got {
		extra[line]++
	}
	for _, line := range want {
		extra[line]--
	}
	for _, line := range slices.Sorted(maps.Keys(extra)) {
		if n := extra[line]; n > 0 {
			f.add(book, "%s: %d more than in the ledger", line, n)
		} else if n < 0 {
			f.add(book, "%s: %d fewer than in the ledger", line, -n)
		}
	}
}
