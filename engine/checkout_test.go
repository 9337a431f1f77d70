package engine_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
)

// TestACheckoutIsFiveSteps: if all goes well, no step is repeated and no payment is looked up.
func TestACheckoutIsFiveSteps(t *testing.T) {
	t.Parallel()
	e, id, p := withProvider(t)
	h := hold(t, e, id, "A-1", "B-1")
	b := book(t, e, h)
	if b.Status != engine.BookingBooked || b.PaymentMethod != "sandbox" || b.Amount == nil || b.Amount.Amount != 5000 || len(b.Tickets) != 2 {
		t.Errorf("%+v", b)
	}
	if b.PaymentStatus != engine.PaymentAuthorized && b.PaymentStatus != engine.PaymentCaptured {
		t.Errorf("money is %s", b.PaymentStatus)
	}
	awaitMoney(t, e, b.BookingID, engine.PaymentCaptured)
	if got := fmt.Sprint(p.callList()); got != "[authorize capture]" {
		t.Errorf("provider was told %v", got)
	}
	if paid := p.charge(t, h); paid.Status != payment.Captured || paid.ID != b.PaymentID {
		t.Errorf("%+v", paid)
	}
}

// TestFreeSeats: free seats take the same path, with nothing to pay.
func TestFreeSeats(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	ev, err := e.CreateEvent(t.Context(), engine.EventSpec{VenueID: "free", EventDate: "2094-05-01", ChartID: "small"})
	if err != nil {
		t.Fatal(err)
	}
	b := book(t, e, hold(t, e, ev.EventID, "A-1"))
	if b.Amount != nil || len(b.Tickets) != 1 || b.Tickets[0].Price != nil {
		t.Errorf("%+v", b)
	}
	awaitMoney(t, e, b.BookingID, engine.PaymentCaptured)
	b, err = e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID})
	if err != nil || b.Status != engine.BookingCancelled || b.Refunded != nil {
		t.Errorf("%+v, %v", b, err)
	}
}

// TestHoldTellsItsPayment: a hold shows its payment as long as the hold can be read, although the log
// forgets captured checkouts after 64 more.
func TestHoldTellsItsPayment(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 1})
	first := hold(t, e, id, "A-1")
	b := book(t, e, first)
	awaitMoney(t, e, b.BookingID, engine.PaymentCaptured)
	want := readHold(t, e, first.HoldID).Payment
	sellMany(t, e)
	got := readHold(t, e, first.HoldID).Payment
	if got == nil || got.Status != engine.HoldPaymentSucceeded || got.BookingID != b.BookingID || got.Method != want.Method || *got.Amount != *want.Amount {
		t.Errorf("%+v, was %+v", got, want)
	}
}

// sellMany makes so many sales that the log forgets the first checkouts.
func sellMany(t *testing.T, e *engine.Engine) {
	t.Helper()
	id := eventOn(t, e, "hall", smallChart(7))
	for _, seat := range seatIDs(7, 10) {
		book(t, e, hold(t, e, id, seat))
	}
	enginetest.Drain(t, e)
	eventually(t, "the first checkout is forgotten", func() bool { return e.Forgotten(1, 1) })
}

// TestTwoBooksOfOneHold: of several concurrent calls one books the hold. The others are told that it is
// being paid, or is booked. The money is taken once, and the payment of the booking is never voided.
func TestTwoBooksOfOneHold(t *testing.T) {
	t.Parallel()
	e, id, p := withProvider(t)
	h := hold(t, e, id, "A-1")
	goOn := make(chan struct{})
	p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		<-goOn
		return p.Sandbox.Authorize(ctx, c)
	}
	sold := make(chan error, 8)
	for range 8 {
		go func() {
			_, err := e.Book(context.Background(), bookRequest(h, ""))
			sold <- err
		}()
	}
	for range 7 {
		wantRefusal(t, "loser", <-sold, engine.ErrPaymentOpen)
	}
	close(goOn)
	noError(t, <-sold)
	awaitPayment(t, e, h.HoldID, engine.HoldPaymentSucceeded)
	eventually(t, "capture", func() bool { return p.charge(t, h).Status == payment.Captured })
	if p.count("authorize") != 1 || p.count("capture") != 1 || p.count("void") != 0 {
		t.Errorf("provider was told %v", p.callList())
	}
}

// TestSameKeyJoins: a retried request waits for the checkout that the first one started.
func TestSameKeyJoins(t *testing.T) {
	t.Parallel()
	e, id, p := withProvider(t)
	h := hold(t, e, id, "A-1")
	asked := make(chan struct{})
	goOn := make(chan struct{})
	p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		close(asked)
		<-goOn
		return p.Sandbox.Authorize(ctx, c)
	}
	r := bookRequest(h, "")
	r.IdempotencyKey = "order-1"
	answers := make(chan engine.Booking, 2)
	buy := func() {
		b, err := e.Book(context.Background(), r)
		wantIs(t, "Book", err, nil)
		answers <- b
	}
	go buy()
	<-asked
	go buy()
	if got := readHold(t, e, h.HoldID); got.Status != engine.HoldPaying || got.Payment == nil || got.Payment.Status != engine.HoldPaymentPending || !got.ExpiresAt.After(h.ExpiresAt) {
		t.Errorf("%+v, %+v", got, got.Payment)
	}
	close(goOn)
	if a, b := <-answers, <-answers; a.BookingID != b.BookingID || a.Version != b.Version {
		t.Errorf("%+v, %+v", a, b)
	}
	if b, err := e.Book(t.Context(), r); err != nil || b.HoldID != h.HoldID || p.count("authorize") != 1 {
		t.Errorf("%+v, %v, %v", b, err, p.callList())
	}
}

// TestTwoMethodsOfOneHold: a second payment with another method is refused while the first is in flight,
// and charges nothing.
func TestTwoMethodsOfOneHold(t *testing.T) {
	t.Parallel()
	a, b := newProvider(), newProvider()
	e, id := open(t, engine.Config{Groups: 1, Payments: map[string]payment.Provider{"a": a, "b": b}})
	h := hold(t, e, id, "A-1")
	reserved := make(chan struct{})
	goOn := make(chan struct{})
	b.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		p, err := b.Sandbox.Authorize(ctx, c)
		close(reserved)
		<-goOn
		return p, err
	}
	first := make(chan error)
	go func() {
		_, err := e.Book(context.Background(), engine.BookRequest{HoldID: h.HoldID, PaymentMethod: "b"})
		first <- err
	}()
	<-reserved
	_, err := e.Book(t.Context(), engine.BookRequest{HoldID: h.HoldID, PaymentMethod: "a"})
	wantRefusal(t, "second method", err, engine.ErrPaymentOpen)
	close(goOn)
	noError(t, <-first)
	eventually(t, "capture", func() bool { return b.count("capture") == 1 })
	if len(a.callList()) != 0 || b.count("void") != 0 {
		t.Errorf("a: %v, b: %v", a.callList(), b.callList())
	}
}

func TestDeclineReleases(t *testing.T) {
	t.Parallel()
	e, id, p := withProvider(t)
	h := hold(t, e, id, "A-1")
	r := bookRequest(h, `{"method":"sandbox","outcome":"decline"}`)
	r.IdempotencyKey = "order-1"
	for range 2 {
		_, err := e.Book(t.Context(), r)
		var declined *engine.PaymentDeclinedError
		if !errors.As(err, &declined) || !strings.Contains(declined.Reason, "sandbox") || engine.OutcomeOf(err) != engine.OutcomeNotApplied {
			t.Errorf("%v", err)
		}
	}
	if got := readHold(t, e, h.HoldID); got.Status != engine.HoldReleased || got.Payment.Status != engine.HoldPaymentDeclined || got.Payment.Reason == "" {
		t.Errorf("%+v", got)
	}
	if got := fmt.Sprint(p.callList()); got != "[authorize]" {
		t.Errorf("provider was told %v", got)
	}
	_, err := e.Book(t.Context(), engine.BookRequest{HoldID: h.HoldID, PaymentMethod: "cash"})
	wantInvalid(t, "method", err, "payment.method")
	_, err = e.Book(t.Context(), bookRequest(h, `{"method":"sandbox","tip":1}`))
	wantInvalid(t, "options", err, "payment.tip")
	_, err = e.Book(t.Context(), bookRequest(h, `{"method":"sandbox"`))
	wantInvalid(t, "half an object", err, "payment")
}

// TestCallerLeavesCheckout: the checkout continues after the caller has left; the caller's error has the
// outcome unknown.
func TestCallerLeavesCheckout(t *testing.T) {
	t.Parallel()
	e, id, p := withProvider(t)
	h := hold(t, e, id, "A-1")
	ctx, cancel := context.WithCancel(t.Context())
	left := make(chan struct{})
	p.authorize = func(pctx context.Context, c payment.Charge) (payment.Payment, error) {
		cancel()
		<-left
		return p.Sandbox.Authorize(pctx, c)
	}
	_, err := e.Book(ctx, bookRequest(h, ""))
	wantErr(t, "cancelled", err, engine.ErrPaymentPending, engine.OutcomeUnknown)
	close(left)
	eventually(t, "the booking", func() bool {
		got, err := e.HoldByID(t.Context(), h.HoldID)
		return err == nil && got.Status == engine.HoldBooked && p.charge(t, h).Status == payment.Captured
	})
}

// TestNoExtensionDuringCheckout: a hold cannot be extended while it is being paid.
func TestNoExtensionDuringCheckout(t *testing.T) {
	t.Parallel()
	e, id, p := withProvider(t)
	h := hold(t, e, id, "A-1")
	p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		_, err := e.Extend(ctx, engine.ExtendRequest{HoldID: h.HoldID, FencingToken: h.FencingToken, TTL: time.Minute})
		wantRefusal(t, "extend", err, engine.ErrPaymentOpen)
		return p.Sandbox.Authorize(ctx, c)
	}
	book(t, e, h)
}

// TestReleaseDuringCheckout: a holder can release a hold while it is being paid, and the money is returned.
func TestReleaseDuringCheckout(t *testing.T) {
	t.Parallel()
	e, id, p := withProvider(t)
	h := hold(t, e, id, "A-1")
	p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		ctx = context.WithoutCancel(ctx) // the release cancels this call, and its answer no longer counts
		wantIs(t, "Release", e.Release(ctx, engine.ReleaseRequest{HoldID: h.HoldID, FencingToken: h.FencingToken}), nil)
		return p.Sandbox.Authorize(ctx, c)
	}
	_, err := e.Book(t.Context(), bookRequest(h, ""))
	wantRefusal(t, "released", err, engine.ErrHoldReleased)
	awaitPayment(t, e, h.HoldID, engine.HoldPaymentReturned)
	if p.charge(t, h).Status != payment.Voided {
		t.Errorf("provider was told %v", p.callList())
	}
}

func TestPaymentGraceIsBounded(t *testing.T) {
	t.Parallel()
	_, err := engine.Open(t.Context(), engine.Config{Dir: t.TempDir(), PaymentGrace: 2 * time.Hour})
	wantInvalid(t, "two hours", err, "PaymentGrace")
}
