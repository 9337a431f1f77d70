package stripe_test

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"go.uber.org/goleak"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/stripe"
	"github.com/usherhq/usher/internal/fakestripe"
)

// The files named engine_* test the provider with a real engine. They are not in package engine, because all that its tests import
// gets into the go.sum of every program that embeds it.

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// fastStripe has limits that no test waits for.
var fastStripe = stripe.Config{APIKey: "sk_live_1", Rate: 10_000}

// openHall returns an engine with one event on sale, and the event's id. Its seats cost 50.00 EUR.
func openHall(t *testing.T, providers map[string]payment.Provider, options ...enginetest.Option) (*engine.Engine, string) {
	t.Helper()
	e := enginetest.Open(t, append(options, func(c *engine.Config) {
		c.Groups = 1
		c.Payments = providers
	})...)
	return e, enginetest.Hall(t, e, func(s *engine.EventSpec) { s.Prices["seated"] = euros(5000) })
}

// openEngine is openHall with a fake Stripe of its own, which sends webhooks to the engine.
func openEngine(t *testing.T, cfg stripe.Config, as fakestripe.Config, options ...enginetest.Option) (*engine.Engine, string, *fakestripe.Server) {
	t.Helper()
	var opened atomic.Pointer[engine.Engine]
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if e := opened.Load(); err == nil && e != nil {
			_, err = e.PaymentNotice(r.Context(), "stripe", r.Header, body)
		}
		if err != nil {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	t.Cleanup(receiver.Close)
	as.Webhook.URL = receiver.URL
	as.Webhook.Secret = secretNew
	fake := fakestripe.New(as)
	server := httptest.NewServer(fake)
	t.Cleanup(server.Close)
	t.Cleanup(fake.Close)
	cfg.HTTPClient = server.Client()
	cfg.BaseURL = server.URL
	cfg.WebhookSecrets = []string{secretNew}
	p := must(stripe.New(cfg))(t)
	e, id := openHall(t, map[string]payment.Provider{"stripe": p}, options...)
	opened.Store(e)
	return e, id, fake
}

// hold has an idempotency key, so that it survives a stall of the machine that changes the leader.
func hold(t *testing.T, e *engine.Engine, event string, seats ...string) engine.Hold {
	t.Helper()
	return must(e.Hold(t.Context(), engine.HoldRequest{EventID: event, SeatIDs: seats, HolderID: "ada", IdempotencyKey: rand.Text()}))(t)
}

func payWith(h engine.Hold, method string) engine.BookRequest {
	return engine.BookRequest{HoldID: h.HoldID, FencingToken: h.FencingToken, PaymentMethod: "stripe", PaymentOptions: charge("", method).Options}
}

// awaitMoney waits until a booking's money has this status.
func awaitMoney(t *testing.T, e *engine.Engine, id string, want engine.PaymentStatus) (b engine.Booking) {
	t.Helper()
	enginetest.Eventually(t, fmt.Sprintf("money of %s %s", id, want), func() bool {
		var err error
		b, err = e.BookingByID(t.Context(), id)
		return err == nil && b.PaymentStatus == want
	})
	return b
}

// sell sells a seat for 50.00 and waits until the money is captured.
func sell(t *testing.T, e *engine.Engine, id, seat, method string) engine.Booking {
	t.Helper()
	b := must(e.Book(t.Context(), payWith(hold(t, e, id, seat), method)))(t)
	return awaitMoney(t, e, b.BookingID, engine.PaymentCaptured)
}

// refundOf waits for the refund of a payment and returns the refund's id.
func refundOf(t *testing.T, fake *fakestripe.Server, paymentID string) (id string) {
	t.Helper()
	enginetest.Eventually(t, "a refund is made", func() bool {
		all := fake.Refunds(paymentID)
		if len(all) > 0 {
			id = all[0].ID
		}
		return id != ""
	})
	return id
}

func openPayments(t *testing.T, e *engine.Engine) engine.OpenPaymentPage {
	t.Helper()
	page, err := e.OpenPayments(t.Context(), engine.PaymentQuery{})
	if err != nil || page.FailedRefundsProblem != "" {
		t.Fatal(err, page.FailedRefundsProblem)
	}
	return page
}

// wantMoney waits until the background work is done, and checks a booking's payment.
func wantMoney(t *testing.T, e *engine.Engine, b engine.Booking, status engine.PaymentStatus, refunded int64) {
	t.Helper()
	enginetest.Drain(t, e)
	b = must(e.BookingByID(t.Context(), b.BookingID))(t)
	got := int64(0)
	if b.Refunded != nil {
		got = b.Refunded.Amount
	}
	if b.PaymentStatus != status || got != refunded {
		t.Errorf("the payment is %s with %d refunded, want %s with %d; disputes: %+v", b.PaymentStatus, got, status, refunded, b.Disputes)
	}
}

func cancelSeats(t *testing.T, e *engine.Engine, b engine.Booking, seats ...string) engine.Booking {
	t.Helper()
	return must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: seats}))(t)
}

// must returns a call's result, and ends the test if the call failed: must(e.Event(ctx, id))(t).
func must[T any](value T, err error) func(testing.TB) T {
	return func(t testing.TB) T {
		t.Helper()
		noError(t, err)
		return value
	}
}

func noError(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// errOf drops a call's result.
func errOf[T any](_ T, err error) error { return err }

// wantIs checks errors.Is(err, want). want may be nil. Unlike noError it may be called from any goroutine.
func wantIs(t testing.TB, what string, err, want error) {
	t.Helper()
	if !errors.Is(err, want) {
		t.Errorf("%s: %v, want %v", what, err, want)
	}
}

func euros(cents int64) engine.Money { return engine.Money{Amount: cents, Currency: "EUR"} }
