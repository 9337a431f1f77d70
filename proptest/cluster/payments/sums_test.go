//go:build slow

package payments

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/usherhq/usher/internal/fakestripe"
	"github.com/usherhq/usher/proptest/process"
)

// sums has bookings and seats as the API returns them, for a comparison with the records of others.
type sums struct {
	bookings map[string]booking        // by id
	seats    map[string]map[string]int // by event and status
}

func newSums() *sums {
	return &sums{bookings: map[string]booking{}, seats: map[string]map[string]int{}}
}

// read reads an event's bookings, as a shop exports them, and its map.
func (s *sums) read(n *process.Node, event string) error {
	export, err := n.Public().Expect(http.StatusOK, process.Get("/v1/bookings?format=ndjson&event_id="+url.QueryEscape(event)), nil)
	if err != nil {
		return err
	}
	for lines := json.NewDecoder(strings.NewReader(export.Body)); ; {
		var b booking
		if err := lines.Decode(&b); err == io.EOF {
			break
		} else if err != nil {
			return err
		}
		s.bookings[b.BookingID] = b
	}
	seats, err := n.Public().Seats(event)
	if err != nil {
		return err
	}
	s.seats[event] = map[string]int{}
	for _, seat := range seats {
		s.seats[event][seat.Status]++
	}
	return nil
}

// complainer is a test, or something that collects the errors of one.
type complainer interface {
	Helper()
	Errorf(format string, args ...any)
}

// ledger is the provider's side of one event, in minor units.
type ledger struct{ Captured, Refunded int64 }

// compare compares every payment with its booking, and every booking with its payment and the prices
// of its seats. It returns the payments' sums by event.
func (s *sums) compare(t complainer, payments []fakestripe.Payment, h *priceList) (byEvent map[string]ledger) {
	t.Helper()
	byEvent = map[string]ledger{}
	paid := map[string]booking{}
	for _, bk := range s.bookings {
		if other, twice := paid[bk.PaymentID]; twice {
			t.Errorf("bookings %s and %s were paid by the same payment", other.BookingID, bk.BookingID)
		}
		paid[bk.PaymentID] = bk
	}
	holds := map[string]int64{} // number of captures by hold
	for _, p := range payments {
		bk, booked := paid[p.ID]
		s.comparePayment(t, money(p), p.Amount, p.Captures, p.Refunded, booked, &bk)
		if p.Captures > 0 {
			holds[p.Hold] += int64(p.Captures)
			l := byEvent[bk.EventID]
			l.Captured += p.Amount
			l.Refunded += p.Refunded
			byEvent[bk.EventID] = l
		}
		if booked && p.Currency != strings.ToLower(bk.Amount.Currency) {
			t.Errorf("payment %s in %s, booking %+v", p.ID, p.Currency, bk)
		}
		delete(paid, p.ID)
	}
	for _, bk := range paid {
		t.Errorf("the provider does not know the payment of booking %+v", bk)
	}
	for hold, n := range holds {
		if n > 1 {
			t.Errorf("hold %s was paid %d times", hold, n)
		}
	}
	s.compareEvents(t, h, byEvent)
	return byEvent
}

// comparePayment checks that money is kept only for a booking, and that every booking that stands has its money.
func (s *sums) comparePayment(t complainer, said string, amount int64, captures int, refunded int64, booked bool, bk *booking) {
	t.Helper()
	kept := int64(0)
	if captures > 0 {
		kept = amount - refunded
	}
	switch {
	case captures > 1:
		t.Errorf("a payment may be captured only once, but was captured %d times; booking %+v", captures, *bk)
	case said == "requires_capture" || said == "requires_action":
		t.Errorf("a payment was left %s, booking %+v", said, *bk)
	case !booked && kept != 0:
		t.Errorf("the provider keeps %d of a payment without a booking: %s", kept, said)
	case booked && bk.PaymentStatus != "uncollected" && captures > 0 && (bk.Amount == nil || bk.Amount.Amount != amount || bk.kept() != kept):
		t.Errorf("the provider says %s and keeps %d of %d, but the booking is %+v", said, kept, amount, *bk)
	case booked && captures == 0 && bk.Status != "cancelled":
		t.Errorf("a payment was not captured but is %s, though its booking was not cancelled: %+v", said, *bk)
	}
}

// compareEvents checks for each event that payments and bookings have equal sums, that bookings and map have
// the same seats, and that the money is the price of these seats.
func (s *sums) compareEvents(t complainer, h *priceList, byEvent map[string]ledger) {
	t.Helper()
	kept := map[string]int64{}
	seats := map[string]int{}
	for _, bk := range s.bookings {
		if bk.Status != "booked" {
			continue
		}
		kept[bk.EventID] += bk.kept()
		seats[bk.EventID] += len(bk.SeatIDs)
		if want := h.priceOf(bk.EventID, bk.SeatIDs...); bk.kept() != want {
			t.Errorf("%d was paid for seats that cost %d: %+v", bk.kept(), want, bk)
		}
	}
	for _, event := range h.events {
		l := byEvent[event]
		if l.Captured-l.Refunded != kept[event] {
			t.Errorf("event %s: the provider has captured %d and refunded %d, but its bookings have paid %d", event, l.Captured, l.Refunded, kept[event])
		}
		if s.seats[event]["booked"] != seats[event] || s.seats[event]["held"] != 0 {
			t.Errorf("event %s: its bookings have %d seats, but its map counts %v", event, seats[event], s.seats[event])
		}
	}
}

// compare checks that the shop's database has every booking in its present state.
func (s *shop) compare(t complainer, all *sums) {
	t.Helper()
	if len(s.db) != len(all.bookings) {
		t.Errorf("the shop got %d bookings from the feed, but there are %d", len(s.db), len(all.bookings))
	}
	for _, id := range slices.Sorted(maps.Keys(all.bookings)) {
		want := all.bookings[id]
		got := s.db[id].Data
		if fmt.Sprint(got.fields()) != fmt.Sprint(want.fields()) {
			t.Errorf("the feed gave the shop\n%v\nbut the booking is\n%v", got.fields(), want.fields())
		}
	}
}

func (b *booking) fields() []any {
	return []any{b.BookingID, b.EventID, b.SeatIDs, b.HolderID, b.PaymentID, b.PaymentStatus, b.Status, b.kept()}
}
