package shard

import (
	"strings"
	"testing"

	"github.com/usherhq/usher/shard/inventory"
)

func payingThreeNights(t *testing.T) *world {
	t.Helper()
	w, a := threeNights(t)
	w.ok(w.payFor(Pay{Hold: a.Number, Token: a.Token, Amount: 12_50, Parts: []int64{5_00, 6_00, 1_50}, Grace: 5000}))
	w.wantCheckout(1, CheckoutPaying)
	return w
}

// wantBookings fails the test unless the bookings of a stay have these states and refunds.
func (w *world) wantBookings(st inventory.BookingState, m inventory.MoneyState, refunded ...int64) {
	w.Helper()
	for i, want := range []int64{5_00, 6_00, 1_50} {
		b, ok := w.s.Event(uint32(i)).BookingInfo(1)
		if !ok || b.State != st || b.Money != m || b.Amount != want || b.Checkout != 1 || b.Refunded != refunded[i] {
			w.Fatalf("the booking of night %d is %+v", i, b)
		}
	}
	w.reload()
}

func TestBundleIsPaidAsOne(t *testing.T) {
	w := payingThreeNights(t)
	w.wait(12_000)
	w.wantBundle(1, BundleHeld)
	w.ok(w.report(1, ReportAuthorized))
	w.wantBookings(inventory.BookingBooked, inventory.MoneyReserved, 0, 0, 0)
	w.wantError(inventory.ErrBadRequest, w.trim(1, 0, 1)) // a bundle cannot be cancelled in part
	w.ok(w.report(1, ReportCaptured))
	w.wantBookings(inventory.BookingBooked, inventory.MoneyTaken, 0, 0, 0)
	w.ok(w.trim(1, 0))
	if c := w.wantCheckout(1, CheckoutRefunding); c.Refunding != 12_50 {
		t.Errorf("the checkout is %+v", c)
	}
	w.wantBookings(inventory.BookingCancelled, inventory.MoneyReturning, 0, 0, 0)
	w.ok(w.report(1, ReportRefunded))
	w.wantCheckout(1, CheckoutRefunded)
	w.wantBookings(inventory.BookingCancelled, inventory.MoneyReturned, 5_00, 6_00, 1_50)
	w.wantBundle(1, BundleCancelled)
	w.wantNights([3]string{"0000", "0000", "0000"}, 0, 0)
}

func TestBundleUncollected(t *testing.T) {
	w := payingThreeNights(t)
	w.ok(w.report(1, ReportAuthorized))
	w.ok(w.report(1, ReportUncollected))
	w.wantCheckout(1, CheckoutUncollected)
	w.wantBookings(inventory.BookingCancelled, inventory.MoneyUncollected, 0, 0, 0)
}

func TestBundleEndsWhilePaying(t *testing.T) {
	for name, c := range map[string]struct {
		end  func(w *world)
		want CheckoutState
	}{
		"expired":                   {func(w *world) { w.wait(15_000); w.ok(w.expire(100)) }, CheckoutLapsed},
		"a seat elsewhere is taken": {func(w *world) { w.wait(15_000); w.ok(w.claim(items(night(1, 2)))) }, CheckoutLapsed},
		"released":                  {func(w *world) { w.ok(w.release(1, 0)) }, CheckoutUnwinding},
	} {
		t.Run(name, func(t *testing.T) {
			w := payingThreeNights(t)
			c.end(w)
			w.wantCheckout(1, c.want)
			w.wantBundle(1, BundleEnded)
			w.ok(w.report(1, ReportCaptured))
			if c.want == CheckoutLapsed {
				w.wantCheckout(1, CheckoutLapsed) // it waits until the seats are reserved again, or found to be gone
				w.ok(w.reportWith(Settle{Checkout: 1, Word: ReportCaptured, Gone: true}))
			}
			if k := w.wantCheckout(1, CheckoutUnwinding); !k.Taken || k.Late != (c.want == CheckoutLapsed) {
				t.Errorf("the checkout is %+v", k)
			}
		})
	}
}

// lateThreeNights returns a stay that was paid after its holds had expired or were declined, and its original claim.
func lateThreeNights(t *testing.T, declined bool) (*world, Claim) {
	t.Helper()
	w := payingThreeNights(t)
	if declined {
		w.ok(w.report(1, ReportDeclined))
	} else {
		w.wait(15_000)
		w.ok(w.expire(100))
	}
	w.reload()
	w.ok(w.report(1, ReportAuthorized))
	if c := w.wantCheckout(1, CheckoutLapsed); c.Payment != "pi_1" || len(c.Parts) != 3 || c.Late || c.EndedAt != 0 {
		t.Errorf("the checkout is %+v", c)
	}
	w.wantNights([3]string{"0000", "0000", "0000"}, 0, 0)
	w.reload()
	return w, items(night(0, 1), night(1, 2), night(2, inventory.AreaCode(0, 2)))
}

func TestLateMoneyForSeveralEvents(t *testing.T) {
	for name, declined := range map[string]bool{"expired": false, "declined": true} {
		t.Run(name, func(t *testing.T) {
			w, again := lateThreeNights(t, declined)
			anew := w.ok(w.claim(again)).Number
			if out := w.ok(w.reportWith(Settle{Checkout: 1, Word: ReportAuthorized, Anew: anew})); out.Number != 1 {
				t.Errorf("answered %+v", out)
			}
			if c := w.wantCheckout(1, CheckoutBooked); !c.Late || c.Reason != "" || c.Hold != 1 || c.Booking != 1 {
				t.Errorf("the checkout is %+v", c)
			}
			w.wantBookings(inventory.BookingBooked, inventory.MoneyReserved, 0, 0, 0)
			w.wantBundle(1, BundleEnded)
			w.wantBundle(2, BundleBooked)
			w.ok(w.report(1, ReportCaptured))
			w.wantBookings(inventory.BookingBooked, inventory.MoneyTaken, 0, 0, 0)
		})
	}
}

// A late payment buys only a hold that is still held by the same holder and has the same seats.
func TestLateMoneyWantsTheSameOfSeveralEvents(t *testing.T) {
	for name, anew := range map[string]func(w *world, c Claim) uint32{
		"somebody else's": func(w *world, c Claim) uint32 { c.Holder = []byte("bob"); return w.ok(w.claim(c)).Number },
		"other seats":     func(w *world, c Claim) uint32 { c.Items[1] = night(1, 3); return w.ok(w.claim(c)).Number },
		"fewer places": func(w *world, c Claim) uint32 {
			c.Items[2] = night(2, inventory.AreaCode(0, 1))
			return w.ok(w.claim(c)).Number
		},
		"fewer events":  func(w *world, c Claim) uint32 { c.Items = c.Items[:2]; return w.ok(w.claim(c)).Number },
		"one event":     func(w *world, c Claim) uint32 { c.Items = c.Items[:1]; return w.ok(w.claim(c)).Number },
		"the old one":   func(*world, Claim) uint32 { return 1 },
		"none there is": func(*world, Claim) uint32 { return 99 },
		"expired": func(w *world, c Claim) uint32 {
			n := w.ok(w.claim(c)).Number
			w.wait(15_000)
			return n
		},
		"released": func(w *world, c Claim) uint32 {
			n := w.ok(w.claim(c)).Number
			w.ok(w.release(n, 0))
			return n
		},
		"being paid otherwise": func(w *world, c Claim) uint32 {
			n := w.ok(w.claim(c)).Number
			w.ok(w.pay(n))
			return n
		},
	} {
		t.Run(name, func(t *testing.T) {
			w, again := lateThreeNights(t, false)
			n := anew(w, again)
			w.ok(w.reportWith(Settle{Checkout: 1, Word: ReportAuthorized, Anew: n}))
			if c := w.wantCheckout(1, CheckoutUnwinding); !c.Late || !strings.Contains(c.Reason, "several events") {
				t.Errorf("the checkout is %+v", c)
			}
		})
	}
}

// While the seats are being reserved again, another payment is refused. Otherwise it would replace the first
// one, and nobody would return that money.
func TestAnotherPaymentWhileSeatsAreTriedFor(t *testing.T) {
	w, _ := lateThreeNights(t, false)
	w.wantError(ErrOtherPayment, w.reportWith(Settle{Checkout: 1, Word: ReportCaptured, Payment: []byte("pi_2")}))
	if c := w.wantCheckout(1, CheckoutLapsed); c.Payment != "pi_1" {
		t.Errorf("the checkout is %+v", c)
	}
}

// An outdated report of a decline or failure changes nothing: the buyer has paid since, and that money must
// still be handled.
func TestOldNewsWhileSeatsAreTriedFor(t *testing.T) {
	for _, old := range []Report{ReportDeclined, ReportFailed} {
		for _, declined := range []bool{false, true} {
			w, _ := lateThreeNights(t, declined)
			w.unchanged(func() { w.ok(w.report(1, old)) })
			w.ok(w.reportWith(Settle{Checkout: 1, Word: ReportAuthorized, Gone: true}))
			w.wantCheckout(1, CheckoutUnwinding)
		}
	}
}

// The payment was voided before seats were found for it.
func TestLateMoneyForSeveralEventsGoesAway(t *testing.T) {
	w, _ := lateThreeNights(t, true)
	w.ok(w.report(1, ReportVoided))
	w.wantCheckout(1, CheckoutVoided)
	w.reload()
}
