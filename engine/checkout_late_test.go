package engine_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
)

// TestSameKeyWhileTheMoneyIsLate: the hold has expired, and the fate of the money is unknown. A repeated
// request must not report an expired hold, because the seats may still be booked.
func TestSameKeyWhileTheMoneyIsLate(t *testing.T) {
	t.Parallel()
	e, p, clock, short := shortLived(t)
	h := short("A-1")
	away := errors.New("away")
	back := make(chan struct{})
	p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		_, err := p.Sandbox.Authorize(context.WithoutCancel(ctx), c)
		return payment.Payment{}, errors.Join(away, err)
	}
	p.lookup = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		select {
		case <-back:
			return p.Sandbox.Lookup(ctx, c)
		default:
			return payment.Payment{}, away
		}
	}
	r := bookRequest(h, "")
	r.IdempotencyKey = "order-1"
	for _, elapsed := range []time.Duration{time.Hour, 0} {
		ctx, leave := context.WithCancel(t.Context())
		left := make(chan error)
		go func() {
			_, err := e.Book(ctx, r)
			left <- err
		}()
		eventually(t, "it waits for the provider", func() bool { return e.Waited(1) == 1 && p.count("lookup") > 0 })
		leave()
		wantErr(t, "nobody knows", <-left, engine.ErrPaymentPending, engine.OutcomeUnknown)
		clock.Advance(elapsed)
		awaitPayment(t, e, h.HoldID, engine.HoldPaymentLate)
	}
	_, err := e.Book(t.Context(), bookRequest(h, ""))
	wantRefusal(t, "another request", err, engine.ErrHoldExpired)
	close(back)
	if b, err := e.Book(t.Context(), r); err != nil || len(b.SeatIDs) != 1 {
		t.Errorf("%+v, %v", b, err)
	}
}

// TestSameKeyWhenTheMoneyComes: a retried request finds the hold expired. Then the money arrives and buys
// the seats before the request looks for its checkout.
func TestSameKeyWhenTheMoneyComes(t *testing.T) {
	t.Parallel()
	e, p, clock, short := shortLived(t)
	h := short("A-1")
	back := make(chan struct{})
	p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		clock.Advance(time.Hour)
		<-back
		return p.Sandbox.Authorize(context.WithoutCancel(ctx), c)
	}
	r := bookRequest(h, "")
	r.IdempotencyKey = "order-1"
	first := make(chan engine.Booking, 1)
	go func() {
		b, err := e.Book(context.Background(), r)
		wantIs(t, "Book", err, nil)
		first <- b
	}()
	awaitPayment(t, e, h.HoldID, engine.HoldPaymentLate)
	again, err := e.BookOver(t.Context(), r, func() {
		close(back)
		awaitPayment(t, e, h.HoldID, engine.HoldPaymentSucceeded)
	})
	if b := <-first; err != nil || again.BookingID != b.BookingID || again.BookingID == "" {
		t.Errorf("told %+v, and again %+v, %v", b, again, err)
	}
}

// shortLived returns an engine without a grace period, with a clock that the test controls, and a function
// that makes holds which end within an hour. On a busy machine a test can take minutes until it lets that
// hour pass.
func shortLived(t *testing.T) (*engine.Engine, *provider, *enginetest.Clock, func(seats ...string) engine.Hold) {
	t.Helper()
	p := newProvider()
	clock := enginetest.NewRunningClock()
	e, id := open(t, engine.Config{Groups: 1, Clock: jumping{clock}, PaymentGrace: -1, Payments: sandbox(p)})
	return e, p, clock, func(seats ...string) engine.Hold {
		return must(e.Hold(t.Context(), engine.HoldRequest{EventID: id, SeatIDs: seats, HolderID: "ada", TTL: 30 * time.Minute}))(t)
	}
}

// TestHoldEndsDuringCheckout: the provider does not answer before the hold ends. A later payment is
// prevented, and the buyer gets ErrHoldExpired.
func TestHoldEndsDuringCheckout(t *testing.T) {
	t.Parallel()
	e, p, clock, short := shortLived(t)
	h := short("A-1")
	p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		clock.Advance(time.Hour)
		return p.Sandbox.Authorize(ctx, c)
	}
	_, err := e.Book(t.Context(), bookRequest(h, `{"method":"sandbox","outcome":"timeout"}`))
	wantRefusal(t, "never answered", err, engine.ErrHoldExpired)
	if got := awaitPayment(t, e, h.HoldID, engine.HoldPaymentReturned); got.Status != engine.HoldExpired {
		t.Errorf("%+v", got)
	}
	if p.charge(t, h).Status != payment.Voided || p.count("capture") != 0 {
		t.Errorf("provider was told %v", p.callList())
	}
}

// TestLateMoney: the money arrives after the hold has expired. If the seats are free, they are booked; if
// not, the money is returned. The buyer gets the right response in both cases.
func TestLateMoney(t *testing.T) {
	t.Parallel()
	for _, gone := range []bool{false, true} {
		t.Run(fmt.Sprint("gone ", gone), func(t *testing.T) {
			t.Parallel()
			e, p, clock, short := shortLived(t)
			h := short("A-1", "A-2")
			p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
				clock.Advance(time.Hour) // the log's time is ahead of the checkout's, and the log decides
				got, err := p.Sandbox.Authorize(context.WithoutCancel(ctx), c)
				if gone {
					short("A-2")
				}
				return got, err
			}
			b, err := e.Book(t.Context(), bookRequest(h, ""))
			if gone {
				wantRefusal(t, "late", err, engine.ErrHoldExpired)
				got := awaitPayment(t, e, h.HoldID, engine.HoldPaymentReturned)
				if got.Payment.Reason == "" || p.charge(t, h).Status != payment.Voided || p.count("capture") != 0 {
					t.Errorf("%+v, provider was told %v", got.Payment, p.callList())
				}
				return
			}
			if err != nil || b.HoldID == h.HoldID || len(b.SeatIDs) != 2 {
				t.Fatalf("%+v, %v", b, err)
			}
			got := awaitPayment(t, e, h.HoldID, engine.HoldPaymentSucceeded)
			if got.Status != engine.HoldExpired || !got.Payment.Late || got.Payment.BookingID != b.BookingID {
				t.Errorf("%+v, %+v", got, got.Payment)
			}
			awaitMoney(t, e, b.BookingID, engine.PaymentCaptured)
			if again := readHold(t, e, b.HoldID); again.Status != engine.HoldBooked || again.BookingID != b.BookingID {
				t.Errorf("%+v", again)
			}
		})
	}
}

// answerLost is an external provider whose first response is lost while the hold expires.
type answerLost struct {
	*payment.External
	clock *enginetest.Clock
}

func (u answerLost) Authorize(context.Context, payment.Charge) (payment.Payment, error) {
	u.clock.Advance(time.Hour)
	return payment.Payment{}, errors.New("no answer")
}

// TestLateMoneyOfAShop: only the buyer's request has the payment's reference. The log must keep it until
// the payment is found.
func TestLateMoneyOfAShop(t *testing.T) {
	t.Parallel()
	shop := must(payment.NewExternal())(t)
	clock := enginetest.NewRunningClock()
	e, id := open(t, engine.Config{Groups: 1, Clock: jumping{clock}, PaymentGrace: -1, Payments: map[string]payment.Provider{"external": answerLost{shop, clock}}})
	r := bookRequest(hold(t, e, id, "A-1"), `{"method":"external","reference":"A-17"}`)
	r.PaymentMethod = "external"
	if b, err := e.Book(t.Context(), r); err != nil || b.PaymentID != "A-17" {
		t.Errorf("%+v, %v", b, err)
	}
}

// TestLateCapture: a provider that cannot authorize has captured the money at once. It is refunded in full.
func TestLateCapture(t *testing.T) {
	t.Parallel()
	e, p, clock, short := shortLived(t)
	h := short("A-1")
	p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		clock.Advance(time.Hour)
		ctx = context.WithoutCancel(ctx)
		got, err := p.Sandbox.Authorize(ctx, c)
		if err == nil {
			got, err = p.Sandbox.Capture(ctx, payment.Call{PaymentID: got.ID, Amount: c.Amount})
		}
		short("A-1")
		return got, err
	}
	_, err := e.Book(t.Context(), bookRequest(h, ""))
	wantRefusal(t, "late", err, engine.ErrHoldExpired)
	awaitPayment(t, e, h.HoldID, engine.HoldPaymentReturned)
	if got := p.charge(t, h); got.Status != payment.Refunded || got.Refunded != 5000 {
		t.Errorf("%+v", got)
	}
}

// lateNights makes a hold of one minute over three nights, whose payment takes an hour.
func lateNights(t *testing.T, series string, meanwhile func(e *engine.Engine, ids []string)) (*engine.Engine, *provider, []string, engine.Hold) {
	t.Helper()
	p := newProvider()
	clock := enginetest.NewRunningClock()
	var e *engine.Engine
	var ids []string
	p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		clock.Advance(time.Hour)
		got, err := p.Sandbox.Authorize(context.WithoutCancel(ctx), c)
		if meanwhile != nil {
			meanwhile(e, ids)
		}
		return got, err
	}
	e, ids = nights(t, engine.Config{Groups: 3, Clock: jumping{clock}, PaymentGrace: -1, Payments: sandbox(p)}, series)
	h := claim(t, e, engine.HoldRequest{Items: items(ids, "A-1", "A-2"), HolderID: "ada", TTL: 30 * time.Minute})
	return e, p, ids, h
}

// TestLateMoneyForSeveralNights is TestLateMoney for seats in one group, and in three.
func TestLateMoneyForSeveralNights(t *testing.T) {
	t.Parallel()
	for where, series := range map[string]string{"one group": "run", "three groups": ""} {
		for _, gone := range []bool{false, true} {
			t.Run(fmt.Sprint(where, ", gone ", gone), func(t *testing.T) {
				t.Parallel()
				e, p, ids, h := lateNights(t, series, func(e *engine.Engine, ids []string) {
					if gone {
						// Until a group knows of the hold's end, it refuses claims for these seats with the
						// advice to retry.
						eventually(t, "the last night's seat", func() bool {
							_, err := e.Hold(t.Context(), engine.HoldRequest{EventID: ids[2], SeatIDs: []string{"A-2"}, HolderID: "bob"})
							return err == nil
						})
					}
				})
				b, err := e.Book(t.Context(), bookRequest(h, ""))
				if gone {
					wantRefusal(t, "late", err, engine.ErrHoldExpired)
					got := awaitPayment(t, e, h.HoldID, engine.HoldPaymentReturned)
					if got.Payment.Reason == "" || !got.Payment.Late || p.charge(t, h).Status != payment.Voided || p.count("capture") != 0 {
						t.Errorf("%+v, provider was told %v", got.Payment, p.callList())
					}
					wantHeld(t, e, ids, 1, 0)
					return
				}
				if err != nil || b.HoldID == h.HoldID || len(b.Items) != 3 || len(b.Tickets) != 6 {
					t.Fatalf("%+v, %v", b, err)
				}
				got := awaitPayment(t, e, h.HoldID, engine.HoldPaymentSucceeded)
				if got.Status != engine.HoldExpired || !got.Payment.Late || got.Payment.BookingID != b.BookingID {
					t.Errorf("%+v, %+v", got, got.Payment)
				}
				if done := awaitMoney(t, e, b.BookingID, engine.PaymentCaptured); done.Amount == nil || done.Amount.Amount != p.charge(t, h).Amount.Amount {
					t.Errorf("%+v, at the provider %+v", done, p.charge(t, h))
				}
				wantHeld(t, e, ids, 0, 6)
			})
		}
	}
}

// TestSeveralNightsPaidAfterADecline: after a decline the buyer pays in another way that only the provider
// knows of. The provider sends a notice.
func TestSeveralNightsPaidAfterADecline(t *testing.T) {
	t.Parallel()
	p := newProvider()
	notify := notices(t, p)
	p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		got, err := p.Sandbox.Authorize(ctx, c)
		got.Status = payment.Declined
		return got, err
	}
	e, ids := nights(t, engine.Config{Groups: 3, Payments: sandbox(p)}, "")
	h := claim(t, e, engine.HoldRequest{Items: items(ids, "A-1", "A-2"), HolderID: "ada"})
	_, err := e.Book(t.Context(), bookRequest(h, ""))
	wantRefusal(t, "declined", err, engine.ErrPaymentDeclined)
	if res, err := notify(e, "n1", h.HoldID, p.charge(t, h)); err != nil || !res.Known {
		t.Fatalf("%+v, %v", res, err)
	}
	got := awaitPayment(t, e, h.HoldID, engine.HoldPaymentSucceeded)
	if got.Status != engine.HoldReleased || !got.Payment.Late {
		t.Errorf("%+v, %+v", got, got.Payment)
	}
	awaitMoney(t, e, got.Payment.BookingID, engine.PaymentCaptured)
	wantHeld(t, e, ids, 0, 6)
}
