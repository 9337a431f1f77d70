package shard

import (
	"strings"
	"testing"

	"github.com/usherhq/usher/shard/inventory"
)

// lapsedCheckout returns a world whose checkout 1, of hold 1 with seats 0 and 1, has expired.
func lapsedCheckout(t *testing.T, key inventory.Key) *world {
	t.Helper()
	w := tenSeats(t)
	w.ok(w.hold(0, 1))
	w.ok(w.payFor(Pay{Hold: 1, Key: key}))
	w.wait(10_000)
	w.ok(w.expire(100))
	w.wantCheckout(1, CheckoutLapsed)
	return w
}

func TestLateMoneyTakesTheSeatsAgain(t *testing.T) {
	w := lapsedCheckout(t, key(1, 1))
	if out := w.ok(w.report(1, ReportCaptured)); out.Number != 1 {
		t.Fatalf("answered %+v", out)
	}
	if c := w.wantCheckout(1, CheckoutCaptured); !c.Late || c.Hold != 1 || c.Booking != 1 {
		t.Errorf("the checkout is %+v", c)
	}
	if h := w.wantHold(2, inventory.HoldBooked); h.Booking != 1 || h.Holder != "ann" {
		t.Errorf("the new hold is %+v", h)
	}
	w.wantHold(1, inventory.HoldExpired)
	if b := w.wantBooking(1, inventory.BookingBooked, inventory.MoneyTaken, 0); b.Hold != 2 || b.Checkout != 1 {
		t.Errorf("the booking is %+v", b)
	}
	if out := w.ok(w.payFor(Pay{Hold: 1, Key: key(1, 1)})); !out.Replayed || out.Number != 1 || out.Token != w.event().Token(2) {
		t.Errorf("its key is answered with %+v", out)
	}
	w.wantSeats("220")
	w.reload()
}

func TestLateMoneyGoesBack(t *testing.T) {
	for name, c := range map[string]struct {
		before func(w *world)
		seats  string
	}{
		"held by another":   {func(w *world) { w.ok(w.hold(1)) }, "01"},
		"booked by another": {func(w *world) { w.ok(w.book(w.ok(w.hold(1)).Number, 0)) }, "02"},
		"blocked":           {func(w *world) { w.ok(w.block("camera", 0)) }, "30"},
		"purged":            {func(w *world) { w.forgetHold1() }, "00"},
		"of another currency": {func(w *world) {
			w.ok(w.reportWith(Settle{Checkout: 1, Word: ReportCaptured, Amount: 12_50, Currency: [3]byte{'U', 'S', 'D'}}))
		}, "00"},
	} {
		t.Run(name, func(t *testing.T) {
			w := lapsedCheckout(t, inventory.Key{})
			c.before(w)
			w.ok(w.report(1, ReportCaptured))
			k := w.wantCheckout(1, CheckoutUnwinding)
			if !k.Taken || !k.Late || k.Payment != "pi_1" || !strings.Contains(k.Reason, "paid") {
				t.Errorf("the checkout is %+v", k)
			}
			w.wantSeats(c.seats)
			w.ok(w.report(1, ReportRefunded))
			w.wantCheckout(1, CheckoutRefunded)
		})
	}
}

// forgetHold1 makes the event forget hold 1, while its checkout is still open.
func (w *world) forgetHold1() {
	for range holdsInPage {
		w.ok(w.release(w.ok(w.hold(9)).Number, 0))
	}
	w.wait(inventory.Retention + 1)
	w.ok(w.expire(1000))
	if _, ok := w.event().HoldInfo(1); ok {
		w.Fatal("hold 1 is still there")
	}
}

// Expired holds of others do not stop a late payment from getting the seats, whether or not they were swept.
func TestLateMoneyTakesWhatHasLapsedSince(t *testing.T) {
	w := lapsedCheckout(t, inventory.Key{})
	w.ok(w.holdFor(1000, 1))
	w.wait(1000)
	w.ok(w.report(1, ReportAuthorized))
	w.wantCheckout(1, CheckoutBooked)
	w.wantHold(2, inventory.HoldExpired)
	w.wantSeats("220")
}

func TestLateMoneyObeysTheLimit(t *testing.T) {
	w := theatre(t, inventory.Rules{PerHolder: 3}, 1, "......")
	w.ok(w.claim(items(night(0, 0, 1, inventory.AreaCode(1, 1)))))
	w.ok(w.pay(1))
	w.ok(w.release(1, 0)) // released, not expired: the money is returned even if the seats are free
	w.ok(w.report(1, ReportCaptured))
	w.wantCheckout(1, CheckoutUnwinding)

	w.ok(w.claim(items(night(0, 0, 1, inventory.AreaCode(1, 1)))))
	w.ok(w.pay(2))
	w.ok(w.report(2, ReportDeclined))
	w.ok(w.claim(items(night(0, 4))))
	w.ok(w.report(2, ReportAuthorized))
	if c := w.wantCheckout(2, CheckoutUnwinding); !strings.Contains(c.Reason, "allowed") {
		t.Errorf("the checkout is %+v", c)
	}
	w.ok(w.report(2, ReportVoided))

	w.ok(w.release(3, 0))
	w.ok(w.claim(items(night(0, 0, 1, inventory.AreaCode(1, 1)))))
	w.ok(w.pay(4))
	w.wait(15_000)
	w.ok(w.report(3, ReportAuthorized)) // without a sweep: expired holds end first
	w.wantCheckout(3, CheckoutBooked)
	if a := w.event().Area(1); a.Booked != 1 || a.Held != 0 || w.event().HolderSeats("ann") != 3 {
		t.Errorf("the area is %+v, ann has %d", a, w.event().HolderSeats("ann"))
	}
}

// After a channel's seats come back, they are blocked for everybody else, but still free for a buyer who has
// shown the channel's key.
func TestLateMoneyTakesSeatsOfTheChannel(t *testing.T) {
	for name, c := range map[string]struct {
		before func(w *world)
		want   CheckoutState
		seats  string
	}{
		"free":              {func(*world) {}, CheckoutCaptured, "220200"},
		"sold to others":    {func(w *world) { w.ok(w.claimWith(fans, 1)) }, CheckoutUnwinding, "310000"},
		"of another one":    {func(w *world) { w.ok(w.allot("sponsors", [16]byte{5}, 1)) }, CheckoutUnwinding, "330000"},
		"the others' now":   {func(w *world) { w.ok(w.allot("sponsors", [16]byte{5}, 3)) }, CheckoutUnwinding, "330300"},
		"blocked":           {func(w *world) { w.ok(w.block("camera", 1)) }, CheckoutUnwinding, "330000"},
		"everybody's again": {func(w *world) { w.ok(w.unblock(0, 1)) }, CheckoutCaptured, "220200"},
	} {
		t.Run(name, func(t *testing.T) {
			w := theatre(t, inventory.Rules{}, 1, "......")
			w.ok(w.allot("fans", fans, 0, 1))
			w.ok(w.claimWith(fans, 0, 1, 3))
			w.ok(w.pay(1))
			w.wait(15_000)
			w.ok(w.expire(100))
			w.reload()
			c.before(w)
			w.ok(w.report(1, ReportCaptured))
			w.wantCheckout(1, c.want)
			w.wantSeats(c.seats)
		})
	}
}

func TestLateMoneyFindsNoPlaceInTheArea(t *testing.T) {
	w := theatre(t, inventory.Rules{}, 1, "......")
	w.ok(w.claim(items(night(0, inventory.AreaCode(1, 2)))))
	w.ok(w.pay(1))
	w.wait(15_000)
	w.ok(w.claim(items(night(0, inventory.AreaCode(1, 2)))))
	w.wantCheckout(1, CheckoutLapsed) // a claim of places ends all expired holds
	w.ok(w.report(1, ReportAuthorized))
	w.wantCheckout(1, CheckoutUnwinding)
}

func TestReleaseWhilePaying(t *testing.T) {
	w := worldIn(t, CheckoutUnwinding)
	if c := w.wantCheckout(1, CheckoutUnwinding); !strings.Contains(c.Reason, "released") || c.Taken {
		t.Errorf("the checkout is %+v", c)
	}
	w.ok(w.report(1, ReportCaptured))
	if c := w.wantCheckout(1, CheckoutUnwinding); !c.Taken || c.Payment != "pi_1" {
		t.Errorf("the checkout is %+v", c)
	}
	w.wantError(ErrOtherPayment, w.reportWith(Settle{Checkout: 1, Word: ReportAuthorized, Payment: []byte("pi_2")}))
}

// The checkout expires in every way in which its hold can expire.
func TestEveryWayToLapse(t *testing.T) {
	for name, end := range map[string]func(w *world){
		"sweep":             func(w *world) { w.ok(w.expire(100)) },
		"claim of its seat": func(w *world) { w.ok(w.hold(0)) },
		"block of its seat": func(w *world) { w.ok(w.block("camera", 1)) },
		"late extend":       func(w *world) { w.wantError(inventory.ErrHoldExpired, w.extend(1, 0, 5000)) },
		"late book":         func(w *world) { w.wantError(inventory.ErrHoldExpired, w.book(1, 0)) },
		"late pay":          func(w *world) { w.wantError(inventory.ErrHoldExpired, w.pay(1)) },
		"late release":      func(w *world) { w.ok(w.release(1, 0)) },
	} {
		t.Run(name, func(t *testing.T) {
			w := worldIn(t, CheckoutPaying)
			w.wait(15_000)
			end(w)
			w.wantCheckout(1, CheckoutLapsed)
			w.wantHold(1, inventory.HoldExpired)
			w.reload()
		})
	}
}
