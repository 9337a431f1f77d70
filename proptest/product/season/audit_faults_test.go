//go:build slow

package season

import (
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/internal/fakestripe"
)

// soundBooks returns books that agree. Ada has moved to a better seat and come in, and Bob has cancelled.
func soundBooks() *books {
	bookings := func() []booking {
		return []booking{
			{BookingID: "ada", EventID: "e", Status: "booked", Amount: euros(6000), Tickets: []ticket{
				{SeatID: "S1-1", Price: euros(4500), CheckedInAt: "19:00"}, {AreaID: pit, Price: euros(1500)},
			}},
			{BookingID: "bob", EventID: "e", Status: "cancelled", Amount: euros(4500), Refunded: euros(4500)},
		}
	}
	taken := func(hold string, cents, refunded int64) fakestripe.Payment {
		return fakestripe.Payment{Hold: hold, Status: "succeeded", Captures: 1, Currency: "eur", Amount: cents, Refunded: refunded}
	}
	return &books{
		ledger: []*sale{
			{bookingID: "ada", eventID: "e", holdID: "sale", paid: 6000, places: []place{{"S1-1", 4500, true}, {pit, 1500, false}}},
			{bookingID: "bob", eventID: "e", holdID: "other", paid: 4500, back: 4500, cancelled: true},
		},
		payments: []fakestripe.Payment{
			taken("sale", 4400, 0), taken("move", 1600, 0), taken("other", 4500, 4500),
			{Hold: "declined", Status: "requires_payment_method", Amount: 4500},
		},
		upgrades: map[string]string{"move": "ada"},
		bookings: bookings(),
		feed:     bookings(),
		maps: map[string]seatMap{"e": {
			Seats: []seatStatus{{"S1-1", "booked"}, {"S1-2", "available"}},
			Areas: []areaStatus{{AreaID: pit, Capacity: 10, Free: 9, Booked: 1}},
		}},
		attendees: map[string][]ticket{"e": {
			{TicketID: "t1", BookingID: "ada", SeatID: "S1-1", CheckedInAt: "19:00"}, {TicketID: "t2", BookingID: "ada", AreaID: pit},
		}},
	}
}

func TestAuditDetectsEveryFault(t *testing.T) {
	if f := soundBooks().audit(); len(f) > 0 {
		t.Fatalf("sound books have faults: %q", f)
	}
	for _, c := range []struct {
		name, book string
		inject     func(*books)
	}{
		{"a cent is not taken", "provider", func(b *books) { b.payments[1].Amount-- }},
		{"a cent is not returned", "provider", func(b *books) { b.payments[2].Refunded-- }},
		{"a cent goes to the wrong buyer", "provider", func(b *books) { b.payments[2].Refunded--; b.payments[0].Refunded++ }},
		{"a sale is paid twice", "provider", func(b *books) { b.payments = append(b.payments, b.payments[0]) }},
		{"a payment is taken twice", "provider", func(b *books) { b.payments[0].Captures++ }},
		{"money is taken without a sale", "provider", func(b *books) { b.payments[3].Captures = 1 }},
		{"money stays reserved", "provider", func(b *books) { b.payments[3].Status = "requires_capture" }},
		{"a booking is lost", "bookings", func(b *books) { b.bookings = b.bookings[1:] }},
		{"a booking is doubled", "bookings", func(b *books) { b.bookings = append(b.bookings, b.bookings[0]) }},
		{"a ticket is a cent cheaper", "bookings", func(b *books) { b.bookings[0].Tickets[0].Price.Amount-- }},
		{"the feed misses a refund", "feed", func(b *books) { b.feed[1].Refunded = money{} }},
		{"the feed misses a move", "feed", func(b *books) { b.feed[0].Tickets[0].SeatID = "C1-1" }},
		{"a sold seat is on sale", "seat maps", func(b *books) { b.maps["e"].Seats[0].Status = "available" }},
		{"a seat stays held", "seat maps", func(b *books) { b.maps["e"].Seats[1].Status = "held" }},
		{"a place in the pit is lost", "seat maps", func(b *books) { b.maps["e"].Areas[0].Free-- }},
		{"a seat is sold twice, and all other books agree", "seat maps", func(b *books) {
			b.ledger[1].places = []place{{id: "S1-1"}}
			b.bookings[1].Tickets = []ticket{{SeatID: "S1-1"}}
			b.feed[1].Tickets = []ticket{{SeatID: "S1-1"}}
			b.attendees["e"] = append(b.attendees["e"], ticket{TicketID: "t3", BookingID: "bob", SeatID: "S1-1"})
		}},
		{"a check-in is lost", "doors", func(b *books) { b.attendees["e"][0].CheckedInAt = "" }},
		{"two places have one ticket", "doors", func(b *books) { b.attendees["e"][1].TicketID = "t1" }},
	} {
		b := soundBooks()
		c.inject(b)
		if f := b.audit(); len(f) == 0 || slices.ContainsFunc(f, func(line string) bool { return !strings.HasPrefix(line, c.book+": ") }) {
			t.Errorf("%s: the audit says %q, want faults of the book %q alone", c.name, f, c.book)
		}
	}
}
