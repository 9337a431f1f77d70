//go:build slow

package payments

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/usherhq/usher/internal/fakestripe"
	"github.com/usherhq/usher/proptest/process"
)

// complaints collects the errors that a test would get.
type complaints []string

func (c *complaints) Helper() {}

func (c *complaints) Errorf(format string, args ...any) {
	*c = append(*c, fmt.Sprintf(format, args...))
}

// smallBooks are records in which everything agrees: a booking that stands, one with a cancelled seat,
// one that was cancelled, one whose money could not be captured, and a declined payment.
type smallBooks struct {
	prices   *priceList
	all      *sums
	payments map[string]*fakestripe.Payment
	shop     *shop
}

func newSmallBooks() *smallBooks {
	b := &smallBooks{prices: newPriceList(1, 2, 4), all: newSums(), payments: map[string]*fakestripe.Payment{}, shop: newFeedShop()}
	event := b.prices.events[0]
	b.all.seats[event] = map[string]int{"booked": 3, "available": 5}
	add := func(id, status, money string, seats []string, amount, refunded int64, p fakestripe.Payment) {
		bk := booking{BookingID: id, HoldID: "hold_" + id, EventID: event, SeatIDs: seats, HolderID: "h", PaymentID: "pi_" + id, PaymentStatus: money, Amount: &cash{amount, "EUR"}, Status: status}
		if refunded > 0 {
			bk.Refunded = &cash{refunded, "EUR"}
		}
		p.ID = bk.PaymentID
		p.Hold = bk.HoldID
		p.Amount = amount
		p.Currency = "eur"
		p.Refunded = refunded
		b.all.bookings[id] = bk
		b.payments[id] = &p
		b.shop.db[id] = change{ID: "msg", Type: "booking.captured", Data: bk}
	}
	taken := fakestripe.Payment{Status: "succeeded", Captures: 1}
	add("stands", "booked", "captured", []string{process.Seat(0, 0), process.Seat(0, 1)}, 9100, 0, taken)
	add("trimmed", "booked", "captured", []string{process.Seat(1, 0)}, 2999+4550, 4550, taken)
	add("cancelled", "cancelled", "refunded", []string{process.Seat(0, 3)}, 4550, 4550, taken)
	add("unpaid", "cancelled", "uncollected", []string{process.Seat(0, 3)}, 4550, 0, fakestripe.Payment{Status: "canceled"})
	b.payments["declined"] = &fakestripe.Payment{ID: "pi_declined", Hold: "hold_declined", Status: "requires_payment_method", Declined: true, Amount: 4550, Currency: "eur"}
	return b
}

func (b *smallBooks) complaints() (c complaints) {
	var payments []fakestripe.Payment
	for _, id := range slices.Sorted(maps.Keys(b.payments)) {
		payments = append(payments, *b.payments[id])
	}
	b.all.compare(&c, payments, b.prices)
	b.shop.compare(&c, b.all)
	return c
}

// change edits a booking in the API's response and in the shop's database, as the feed comes from the same log.
func (b *smallBooks) change(id string, edit func(*booking)) {
	bk := b.all.bookings[id]
	edit(&bk)
	b.all.bookings[id] = bk
	b.shop.db[id] = change{Data: bk}
}

// TestSumsDetectEveryFault: records that agree cause no error, and any single fault causes one.
func TestSumsDetectEveryFault(t *testing.T) {
	t.Parallel()
	if c := newSmallBooks().complaints(); len(c) > 0 {
		t.Fatalf("books that agree: %q", c)
	}
	for what, spoil := range map[string]func(*smallBooks){
		"taken twice":                   func(b *smallBooks) { b.payments["stands"].Captures = 2 },
		"two payments taken for a hold": func(b *smallBooks) { p := *b.payments["stands"]; p.ID = "pi_again"; b.payments["again"] = &p },
		"a cent more":                   func(b *smallBooks) { b.payments["stands"].Amount++ },
		"a cent less, on both sides": func(b *smallBooks) {
			b.payments["stands"].Amount--
			b.change("stands", func(k *booking) { k.Amount = &cash{9099, "EUR"} })
		},
		"another currency":                 func(b *smallBooks) { b.payments["stands"].Currency = "usd" },
		"a cent refunded and not told":     func(b *smallBooks) { b.payments["stands"].Refunded = 1 },
		"a refund told and not made":       func(b *smallBooks) { b.payments["trimmed"].Refunded = 0 },
		"a cancelled booking's money kept": func(b *smallBooks) { b.payments["cancelled"].Refunded = 0 },
		"an authorization left":            func(b *smallBooks) { b.payments["unpaid"].Status = "requires_capture" },
		"an authorization of nobody left":  func(b *smallBooks) { b.payments["declined"].Status = "requires_capture" },
		"booked and not taken": func(b *smallBooks) {
			b.payments["stands"].Status = "canceled"
			b.payments["stands"].Captures = 0
		},
		"taken and not booked": func(b *smallBooks) {
			delete(b.all.bookings, "stands")
			delete(b.shop.db, "stands")
			b.all.seats[b.prices.events[0]]["booked"] = 1
		},
		"a booking without payment": func(b *smallBooks) { delete(b.payments, "stands") },
		"uncollected and taken": func(b *smallBooks) {
			b.payments["unpaid"].Status = "succeeded"
			b.payments["unpaid"].Captures = 1
		},
		"two bookings of one payment":          func(b *smallBooks) { b.change("trimmed", func(k *booking) { k.PaymentID = "pi_stands" }) },
		"a seat stuck":                         func(b *smallBooks) { b.all.seats[b.prices.events[0]]["held"] = 1 },
		"a seat booked by none":                func(b *smallBooks) { b.all.seats[b.prices.events[0]]["booked"] = 4 },
		"the feed skips a booking":             func(b *smallBooks) { delete(b.shop.db, "trimmed") },
		"the feed's last word is an older one": func(b *smallBooks) { c := b.shop.db["cancelled"]; c.Data.Status = "booked"; b.shop.db["cancelled"] = c },
	} {
		b := newSmallBooks()
		spoil(b)
		if len(b.complaints()) == 0 {
			t.Errorf("%s: no complaint", what)
		}
	}
}
