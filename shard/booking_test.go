package shard

import (
	"bytes"
	"slices"
	"testing"

	"github.com/usherhq/usher/shard/inventory"
)

func TestBook(t *testing.T) {
	w := newWorld(t, 8)
	h := w.ok(w.hold(0, 1, 2, 5, 6))
	w.wait(10)
	b := w.ok(w.book(h.Number, h.Token))
	if b.Number != 1 || b.Token != h.Token || b.Version != 10 {
		t.Fatalf("answer is %+v", b)
	}
	w.wantSeats("22200220")
	got, ok := w.event().BookingInfo(1)
	want := inventory.BookingInfo{
		Number: 1, Hold: h.Number, State: inventory.BookingBooked, BookedAt: w.now, Amount: 12_50, Currency: [3]byte{'E', 'U', 'R'},
		Holder: "ann", Payment: "pay_1",
	}
	seats := got.Seats
	got.Seats = nil
	if !ok || !slices.Equal(seats, []uint32{0, 1, 2, 5, 6}) || got.Holder != want.Holder || got.Payment != want.Payment ||
		got.Hold != want.Hold || got.State != want.State || got.BookedAt != want.BookedAt || got.Amount != want.Amount || got.Currency != want.Currency {
		t.Fatalf("booking is %+v of %v, want %+v", got, seats, want)
	}
	if i := w.wantHold(h.Number, inventory.HoldBooked); i.Booking != 1 || i.Expires != 0 {
		t.Fatalf("hold is %+v", i)
	}
	w.wait(inventory.MaxTTL)
	w.expire(100)
	w.wantSeats("22200220") // bookings do not expire
}

func TestBookRefusals(t *testing.T) {
	for name, tc := range map[string]struct {
		c    Book
		want error
		no   uint32
	}{
		"unknown event":    {Book{Event: 1, Hold: 1}, ErrUnknownEvent, 0},
		"hold 0":           {Book{}, inventory.ErrUnknownHold, 0},
		"unknown hold":     {Book{Hold: 4}, inventory.ErrUnknownHold, 0},
		"wrong token":      {Book{Hold: 1, Token: 3}, inventory.ErrStaleFencingToken, 0},
		"booked":           {Book{Hold: 2, Token: 2}, inventory.ErrAlreadyBooked, 1},
		"released":         {Book{Hold: 3, Token: 3}, inventory.ErrHoldReleased, 0},
		"payment too long": {Book{Hold: 1, Payment: make([]byte, inventory.MaxPaymentLen+1)}, inventory.ErrBadRequest, 0},
		"negative amount":  {Book{Hold: 1, Amount: -1}, inventory.ErrBadRequest, 0},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 4)
			w.ok(w.hold(0))
			w.ok(w.book(w.ok(w.hold(1)).Number, 0))
			w.ok(w.release(w.ok(w.hold(2)).Number, 0))
			w.unchanged(func() {
				var out Result
				w.s.Apply(w.now, &tc.c, &out)
				w.wantError(tc.want, out)
				if out.Number != tc.no {
					t.Errorf("the answer names booking %d, want %d", out.Number, tc.no)
				}
			})
		})
	}
}

func TestCancelFreesTheSeats(t *testing.T) {
	w := newWorld(t, 3)
	h := w.ok(w.hold(0, 1))
	b := w.ok(w.book(h.Number, h.Token))
	w.wait(10)
	if out := w.ok(w.cancel(b.Number)); out.Number != b.Number || out.Token != h.Token || out.Version != 6 {
		t.Fatalf("answer is %+v", out)
	}
	w.wantSeats("000")
	i, _ := w.event().BookingInfo(b.Number)
	if i.State != inventory.BookingCancelled || i.CancelledAt != w.now {
		t.Fatalf("booking is %+v", i)
	}
	next := w.ok(w.hold(1))
	digest := w.s.Digest()
	w.wait(0)
	w.ok(w.cancel(b.Number)) // again: no error, and the new holder keeps the seat
	if w.s.Digest() != digest {
		t.Fatal("cancelling twice changed something")
	}
	w.wantSeats("010")
	w.wantError(inventory.ErrAlreadyBooked, w.release(h.Number, h.Token))
	w.ok(w.book(next.Number, next.Token))
	w.wantSeats("020")
}

func TestCancelRefusals(t *testing.T) {
	w := newWorld(t, 3)
	w.ok(w.book(w.ok(w.hold(0)).Number, 0))
	w.unchanged(func() {
		for _, n := range []uint32{0, 2, ^uint32(0)} {
			w.wantError(inventory.ErrUnknownBooking, w.cancel(n))
		}
		var out Result
		w.s.Apply(w.now, &Cancel{Event: 1, Booking: 1}, &out)
		w.wantError(ErrUnknownEvent, out)
	})
}

// Bookings on several pages keep their own seats and payment ids.
func TestManyBookings(t *testing.T) {
	const n = 3*booksInPage + 5
	w := newWorld(t, n)
	for i := range uint32(n) {
		h := w.ok(w.hold(i))
		var out Result
		w.s.Apply(w.now, &Book{Hold: h.Number, Token: h.Token, Payment: bytes.Repeat([]byte{byte('a' + i%26)}, int(i%20))}, &out)
		w.ok(out)
	}
	for i := range uint32(n) {
		b, ok := w.event().BookingInfo(i + 1)
		if !ok || b.Hold != i+1 || !slices.Equal(b.Seats, []uint32{i}) || b.Payment != string(bytes.Repeat([]byte{byte('a' + i%26)}, int(i%20))) {
			t.Fatalf("booking %d is %+v", i+1, b)
		}
	}
	if _, ok := w.event().BookingInfo(n + 1); ok {
		t.Fatal("there is one booking too many")
	}
	if w.event().Bookings() != n {
		t.Fatalf("bookings: %d", w.event().Bookings())
	}
}
