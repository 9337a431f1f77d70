package shard

import (
	"slices"
	"testing"

	"github.com/usherhq/usher/shard/inventory"
)

func TestCancelSomeSeats(t *testing.T) {
	w := worldIn(t, CheckoutCaptured)
	w.unchanged(func() {
		w.wantError(inventory.ErrNotOfBooking, w.trim(1, 0, 2))
		w.wantError(inventory.ErrNotOfBooking, w.trim(1, 0, 1, 2))
		w.wantError(inventory.ErrUnknownSeat, w.trim(1, 0, 10))
		w.wantError(ErrRefundTooHigh, w.trim(1, 12_51, 0))
		w.wantError(inventory.ErrBadRequest, w.trim(1, -1, 0))
		w.wantError(inventory.ErrUnknownBooking, w.trim(2, 0))
	})
	if out := w.ok(w.trim(1, 5_00, 0)); out.Checkout != CheckoutRefunding || out.Number != 1 {
		t.Fatalf("answered %+v", out)
	}
	w.wantSeats("020")
	b := w.wantBooking(1, inventory.BookingBooked, inventory.MoneyReturning, 0)
	if !slices.Equal(b.Seats, []uint32{1}) || b.Amount != 12_50 {
		t.Fatalf("the booking is %+v", b)
	}
	if c := w.wantCheckout(1, CheckoutRefunding); c.Refunding != 5_00 || c.Returned != 0 {
		t.Fatalf("the checkout is %+v", c)
	}
	w.wantError(inventory.ErrNotOfBooking, w.trim(1, 0, 0))
	w.unchanged(func() { w.ok(w.reportWith(Settle{Checkout: 1, Word: ReportRefunded, Step: 5_00})) }) // about another refund
	w.ok(w.report(1, ReportRefunded))
	w.wantCheckout(1, CheckoutCaptured)
	w.wantBooking(1, inventory.BookingBooked, inventory.MoneyTaken, 5_00)
	w.unchanged(func() { w.ok(w.report(1, ReportRefunded)) })
	w.wantError(ErrRefundTooHigh, w.trim(1, 7_51, 1))
	w.ok(w.trim(1, 0, 1)) // the last seat: this cancels the booking and refunds everything
	if c := w.wantCheckout(1, CheckoutRefunding); c.Refunding != 7_50 || c.Returned != 5_00 {
		t.Fatalf("the checkout is %+v", c)
	}
	w.ok(w.reportWith(Settle{Checkout: 1, Word: ReportRefunded, Step: 5_00}))
	w.wantCheckout(1, CheckoutRefunded)
	w.wantBooking(1, inventory.BookingCancelled, inventory.MoneyReturned, 12_50)
	w.reload()
	w.unchanged(func() { w.ok(w.trim(1, 0)) })
	w.ok(w.hold(0, 1))
}

// Money for seats that were cancelled before the capture is refunded after it, in one step.
func TestCancelSeatsBeforeCapture(t *testing.T) {
	w := tenSeats(t)
	w.ok(w.hold(0, 1, 2))
	w.ok(w.pay(1))
	w.ok(w.report(1, ReportAuthorized))
	w.ok(w.trim(1, 2_00, 0))
	w.ok(w.trim(1, 3_00, 1))
	w.wantBooking(1, inventory.BookingBooked, inventory.MoneyReserved, 0)
	w.wantError(ErrRefundTooHigh, w.trim(1, 7_51, 2))
	w.reload()
	w.ok(w.report(1, ReportCaptured))
	if c := w.wantCheckout(1, CheckoutRefunding); c.Refunding != 5_00 {
		t.Fatalf("the checkout is %+v", c)
	}
	w.ok(w.trim(1, 0)) // the rest is refunded after the current refund
	if c := w.wantCheckout(1, CheckoutRefunding); c.Refunding != 5_00 {
		t.Fatalf("the checkout is %+v", c)
	}
	w.ok(w.report(1, ReportRefunded))
	if c := w.wantCheckout(1, CheckoutRefunding); c.Refunding != 7_50 || c.Returned != 5_00 {
		t.Fatalf("the checkout is %+v", c)
	}
	w.wantBooking(1, inventory.BookingCancelled, inventory.MoneyReturning, 5_00)
	w.ok(w.reportWith(Settle{Checkout: 1, Word: ReportRefunded, Step: 5_00}))
	w.wantCheckout(1, CheckoutRefunded)
	w.wantBooking(1, inventory.BookingCancelled, inventory.MoneyReturned, 12_50)
}

func TestCancelBeforeCapture(t *testing.T) {
	for report, want := range map[Report]struct {
		st       CheckoutState
		refunded int64
	}{ReportVoided: {CheckoutVoided, 0}, ReportRefunded: {CheckoutRefunded, 12_50}} {
		w := worldIn(t, CheckoutBooked)
		if out := w.ok(w.trim(1, 0)); out.Checkout != CheckoutUnwinding {
			t.Fatalf("answered %+v", out)
		}
		w.wantBooking(1, inventory.BookingCancelled, inventory.MoneyReturning, 0)
		if report == ReportRefunded {
			w.ok(w.report(1, ReportCaptured)) // captured in the meantime
		}
		w.ok(w.report(1, report))
		w.wantCheckout(1, want.st)
		w.wantBooking(1, inventory.BookingCancelled, inventory.MoneyReturned, want.refunded)
		w.wantSeats("00")
		w.reload()
	}
}

func TestCancelPlacesInAreas(t *testing.T) {
	w := theatre(t, inventory.Rules{PerHolder: 9}, 1, "......")
	w.ok(w.claim(items(night(0, 0, 1, inventory.AreaCode(0, 4), inventory.AreaCode(1, 2)))))
	w.ok(w.pay(1))
	w.ok(w.report(1, ReportCaptured))
	w.wantError(inventory.ErrNotOfBooking, w.trim(1, 0, inventory.AreaCode(0, 5)))
	w.ok(w.trim(1, 1_00, 1, inventory.AreaCode(0, 3), inventory.AreaCode(1, 2)))
	b := w.wantBooking(1, inventory.BookingBooked, inventory.MoneyReturning, 0)
	if !slices.Equal(b.Seats, []uint32{0, inventory.AreaCode(0, 1)}) {
		t.Fatalf("left are %x", b.Seats)
	}
	if a, o := w.event().Area(0), w.event().Area(1); a.Booked != 1 || o.Booked != 0 || w.event().HolderSeats("ann") != 2 {
		t.Fatalf("areas are %+v and %+v, ann has %d", a, o, w.event().HolderSeats("ann"))
	}
	w.reload()
	w.wantError(inventory.ErrNotOfBooking, w.trim(1, 0, inventory.AreaCode(1, 1)))
	w.ok(w.trim(1, 0, 0, inventory.AreaCode(0, 1)))
	w.wantBooking(1, inventory.BookingCancelled, inventory.MoneyReturning, 0)
	if a := w.event().Area(0); a.Booked != 0 || w.event().HolderSeats("ann") != 0 {
		t.Fatalf("the area is %+v", a)
	}
}

// A booking without a checkout gets a new one: it is older than checkouts, or its checkout was forgotten.
func TestCancelWithoutACheckout(t *testing.T) {
	w := tenSeats(t)
	w.ok(w.book(w.ok(w.hold(0, 1)).Number, 0))
	var out Result
	w.s.Apply(w.now, &Book{Hold: w.ok(w.hold(4, 5)).Number, Amount: 9_00, Currency: eur, Payment: []byte("stripe:pi:7")}, &out)
	w.ok(out)
	w.ok(w.book(w.ok(w.hold(7)).Number, 0))
	w.ok(w.trim(2, 4_00, 4))
	c := w.wantCheckout(1, CheckoutRefunding)
	if c.Method != "stripe" || c.Payment != "pi:7" || c.Hold != 2 || c.Booking != 2 || c.Amount != 9_00 || c.Refunding != 4_00 {
		t.Fatalf("the checkout is %+v", c)
	}
	w.ok(w.trim(1, 0))
	if c := w.wantCheckout(2, CheckoutRefunding); c.Method != "" || c.Payment != "pay_1" || c.Refunding != 12_50 {
		t.Fatalf("the checkout is %+v", c)
	}
	w.ok(w.trim(3, 0, 7))
	w.wantCheckout(3, CheckoutRefunding)
	w.reload()
	w.ok(w.cancel(2)) // also with the command of older releases
	w.wantBooking(2, inventory.BookingCancelled, inventory.MoneyReturning, 0)
}

func TestCancelIsAnsweredFromItsKey(t *testing.T) {
	w := worldIn(t, CheckoutCaptured)
	c := CancelSeats{Booking: 1, Seats: []uint32{0}, Refund: 1_00, Key: key(5, 5)}
	var first, again Result
	w.s.Apply(w.now, &c, &first)
	w.ok(first)
	w.ok(w.reportWith(Settle{Checkout: 1, Word: ReportRefunded}))
	w.unchanged(func() {
		w.s.Apply(w.now, &c, &again)
		w.ok(again)
		if !again.Replayed || again.Number != 1 || again.Checkout != CheckoutCaptured {
			t.Errorf("the second time: %+v", again)
		}
	})
}
