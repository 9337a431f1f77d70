package engine_test

import (
	"context"
	"errors"
	"sync"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
)

// stops are the points of a checkout at which a test interferes: before and after the provider has handled
// each call.
var stops = []string{"authorize before", "authorize after", "capture before", "capture after", "refund before", "refund after"}

// interruptAt makes the provider call happens once, at one of stops, and then return its error.
func (p *provider) interruptAt(stop string, happens func(context.Context) error) {
	var once sync.Once
	around := func(name string, ctx context.Context, do func() (payment.Payment, error)) (payment.Payment, error) {
		var err error
		advance := func(when string) {
			if name+" "+when == stop {
				once.Do(func() { err = happens(ctx) })
			}
		}
		advance("before")
		if err != nil {
			return payment.Payment{}, err
		}
		got, doErr := do()
		advance("after")
		if err != nil {
			return payment.Payment{}, err
		}
		return got, doErr
	}
	p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		return around("authorize", ctx, func() (payment.Payment, error) { return p.Sandbox.Authorize(context.WithoutCancel(ctx), c) })
	}
	p.capture = func(ctx context.Context, c payment.Call) (payment.Payment, error) {
		return around("capture", ctx, func() (payment.Payment, error) { return p.Sandbox.Capture(context.WithoutCancel(ctx), c) })
	}
	p.refund = func(ctx context.Context, c payment.Call) (payment.Payment, error) {
		return around("refund", ctx, func() (payment.Payment, error) { return p.Sandbox.Refund(context.WithoutCancel(ctx), c) })
	}
}

// wantSum checks that the booking was paid once and refunded once.
func wantSum(t *testing.T, p *provider, h engine.Hold, b engine.Booking) {
	t.Helper()
	got := p.charge(t, h)
	if b.Status != engine.BookingCancelled || b.Refunded == nil || b.Refunded.Amount != 5000 ||
		got.Status != payment.Refunded || got.Refunded != 5000 || got.ID != b.PaymentID {
		t.Errorf("booking %+v, payment %+v, provider was told %v", b, got, p.callList())
	}
	wantIs(t, "a second charge", errOf(p.Sandbox.Lookup(t.Context(), payment.Charge{Key: h.HoldID + ".1"})), payment.ErrUnknownPayment)
}

// TestReopenedDuringCheckout: the engine is closed at each point of a checkout. After it is opened again,
// the checkout continues without a further call.
func TestReopenedDuringCheckout(t *testing.T) {
	t.Parallel()
	for _, stop := range stops {
		t.Run(stop, func(t *testing.T) {
			t.Parallel()
			p := newProvider()
			cfg := engine.Config{Dir: t.TempDir(), Groups: 1, Payments: sandbox(p)}
			e, id := open(t, cfg)
			h := hold(t, e, id, "A-1")
			reached := make(chan struct{})
			p.interruptAt(stop, func(ctx context.Context) error {
				close(reached)
				<-ctx.Done()
				return ctx.Err()
			})
			left := make(chan error, 1)
			go func() { left <- sellAndCancel(e, h) }()
			<-reached
			e2 := reopen(t, e, cfg)
			if err := <-left; err != nil && !errors.Is(err, engine.ErrClosed) {
				t.Errorf("who waited was told %v", err)
			}
			got := awaitPayment(t, e2, h.HoldID, engine.HoldPaymentSucceeded)
			b := awaitCaptured(t, e2, got.BookingID)
			if b.Status == engine.BookingBooked {
				must(e2.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID}))(t)
			}
			wantSum(t, p, h, awaitMoney(t, e2, b.BookingID, engine.PaymentRefunded))
		})
	}
}

func sellAndCancel(e *engine.Engine, h engine.Hold) error {
	b, err := e.Book(context.Background(), bookRequest(h, ""))
	if err != nil {
		return err
	}
	for b.PaymentStatus == engine.PaymentAuthorized && err == nil { // a cancellation after the capture refunds the money; an earlier one would void it
		b, err = e.BookingByID(context.Background(), b.BookingID)
		if err == nil {
			err = e.Err()
		}
	}
	if err == nil {
		_, err = e.CancelBooking(context.Background(), engine.CancelRequest{BookingID: b.BookingID})
	}
	return err
}

// awaitCaptured waits until a booking's money was captured, whatever has happened to it since.
func awaitCaptured(t *testing.T, e *engine.Engine, id string) engine.Booking {
	t.Helper()
	return await(t, id+" captured", id, e.BookingByID, func(b engine.Booking) bool { return b.PaymentStatus != engine.PaymentAuthorized })
}

// TestBookAfterClose: Book on a closed engine starts no payment.
func TestBookAfterClose(t *testing.T) {
	t.Parallel()
	p := newProvider()
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1, Payments: sandbox(p)}
	e, id := open(t, cfg)
	h := hold(t, e, id, "A-1")
	e2 := reopen(t, e, cfg)
	_, err := e.Book(t.Context(), bookRequest(h, ""))
	wantRefusal(t, "book after close", err, engine.ErrClosed)
	if got := readHold(t, e2, h.HoldID); got.Status != engine.HoldHeld || got.Payment != nil || len(p.callList()) != 0 {
		t.Errorf("%+v, provider was told %v", got, p.callList())
	}
}
