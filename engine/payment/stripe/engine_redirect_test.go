package stripe_test

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/internal/fakestripe"
)

// redirectShop is an engine on a test clock that accepts iDEAL and Klarna.
type redirectShop struct {
	*testing.T
	e       *engine.Engine
	event   string
	fake    *fakestripe.Server
	clock   *enginetest.Clock
	mail    enginetest.Mailbox
	hooks   bool
	metrics *prometheus.Registry
}

func openRedirectShop(t *testing.T, hooks bool, as fakestripe.Config) *redirectShop {
	s := &redirectShop{T: t, clock: enginetest.NewClock(time.Now()), hooks: hooks, metrics: prometheus.NewRegistry()}
	cfg := fastStripe
	cfg.Methods = []string{"ideal", "klarna"}
	if !hooks {
		as.Webhook.Sendings = func(fakestripe.Event) []time.Duration { return nil }
	}
	s.e, s.event, s.fake = openEngine(t, cfg, as, enginetest.WithClock(s.clock), func(c *engine.Config) {
		c.Mail = &s.mail
		c.Registerer = s.metrics
	})
	return s
}

// eachRedirect runs a test with automatic and manual capture, each with and without Stripe's webhooks.
func eachRedirect(t *testing.T, test func(s *redirectShop, method string)) {
	for _, method := range []string{"ideal", "klarna"} {
		for _, hooks := range []bool{true, false} {
			t.Run(fmt.Sprintf("%s webhooks=%t", method, hooks), func(t *testing.T) {
				t.Parallel()
				test(openRedirectShop(t, hooks, fakestripe.Config{}), method)
			})
		}
	}
}

// hold holds for a minute, so that webhooks, which have the real time, are still accepted after its end.
func (s *redirectShop) hold(events ...string) engine.Hold {
	r := engine.HoldRequest{HolderID: "ada", TTL: time.Minute}
	for _, id := range events {
		r.Items = append(r.Items, engine.ItemRequest{EventID: id, SeatIDs: []string{"A-1", "A-2"}})
	}
	return must(s.e.Hold(s.Context(), r))(s)
}

func (s *redirectShop) book(h engine.Hold, method string) error {
	return errOf(s.e.Book(s.Context(), engine.BookRequest{
		HoldID: h.HoldID, PaymentMethod: "stripe", PaymentOptions: redirectOptions(method), Email: "ada@example.org",
	}))
}

// goToBank begins a payment, and returns its intent.
func (s *redirectShop) goToBank(h engine.Hold, method string) string {
	s.Helper()
	err := s.book(h, method)
	if pending, ok := errors.AsType[*engine.PaymentPendingError](err); !ok || len(pending.Next) == 0 {
		s.Fatal(err)
	}
	enginetest.Drain(s, s.e)
	all := s.fake.Payments()
	return all[len(all)-1].ID
}

func (s *redirectShop) advance(d time.Duration) {
	enginetest.Drain(s, s.e)
	s.clock.Advance(d)
	enginetest.Drain(s, s.e)
}

// learn waits for Stripe's webhooks, during which no poll is due. Without webhooks, it lets the time until the next poll pass.
func (s *redirectShop) learn(poll time.Duration) {
	s.fake.Drain()
	if !s.hooks {
		s.advance(poll)
	}
}

func (s *redirectShop) want(h engine.Hold, status engine.HoldStatus, paid engine.HoldPaymentStatus) engine.Hold {
	s.Helper()
	enginetest.Drain(s, s.e)
	h = must(s.e.HoldByID(s.Context(), h.HoldID))(s)
	if h.Status != status || h.Payment.Status != paid {
		s.Fatalf("the hold is %s with %+v, want %s and %s", h.Status, h.Payment, status, paid)
	}
	return h
}

// wantKept checks the cents that the shop has, and that no payment can still take more.
func (s *redirectShop) wantKept(cents int64) {
	s.Helper()
	enginetest.Drain(s, s.e)
	if n := s.fake.Totals(); n.Captured.Cents-n.Refunded.Cents != cents || n.Pending.Count+n.Authorized.Count+n.Declined.Count > 0 {
		s.Errorf("%+v, want %d", n, cents)
	}
	if open := openPayments(s.T, s.e); len(open.Items) > 0 {
		s.Errorf("still open: %+v", open.Items)
	}
}

func (s *redirectShop) finishRefunds(intent string) {
	enginetest.Drain(s, s.e)
	for _, r := range s.fake.Refunds(intent) {
		noError(s, s.fake.SetRefund(r.ID, "succeeded", ""))
	}
	s.fake.Drain()
	s.advance(2 * time.Hour)
}

func TestRedirectBuyerNeverReturns(t *testing.T) {
	eachRedirect(t, func(s *redirectShop, method string) {
		h := s.hold(enginetest.Hall(s, s.e, func(e *engine.EventSpec) {
			e.ShowTime = "21:00"
			e.MailTo = "everyone"
		}))
		noError(s, s.fake.Authenticate(s.goToBank(h, method), true))
		s.learn(time.Second)
		s.want(h, engine.HoldBooked, engine.HoldPaymentSucceeded)
		s.wantKept(12000)
		s.advance(time.Minute)
		if sent := s.mail.Take(); len(sent) != 1 || sent[0].To != "ada@example.org" || len(sent[0].Orders[0].Events[0].Tickets) != 2 {
			s.Errorf("mail: %+v", sent)
		}
	})
}

func TestRedirectOutlastsTheHold(t *testing.T) {
	for _, tt := range []struct {
		nights int
		taken  bool
	}{{1, false}, {1, true}, {2, false}, {2, true}} {
		t.Run(fmt.Sprintf("%+v", tt), func(t *testing.T) {
			eachRedirect(t, func(s *redirectShop, method string) {
				events := []string{s.event, enginetest.Hall(s, s.e, func(e *engine.EventSpec) { e.EventDate = "2099-12-30" })}[:tt.nights]
				h := s.hold(events...)
				intent := s.goToBank(h, method)
				s.advance(3 * time.Minute)
				due := s.want(h, engine.HoldExpired, engine.HoldPaymentLate).Payment.Amount.Amount
				if tt.taken {
					hold(s.T, s.e, events[tt.nights-1], "A-2")
				}
				noError(s, s.fake.Authenticate(intent, true))
				s.learn(30 * time.Second)
				if !tt.taken {
					s.want(h, engine.HoldExpired, engine.HoldPaymentSucceeded)
					s.wantKept(due)
					return
				}
				if method == "ideal" {
					s.want(h, engine.HoldExpired, engine.HoldPaymentReturning)
					s.finishRefunds(intent)
				}
				s.want(h, engine.HoldExpired, engine.HoldPaymentReturned)
				s.wantKept(0)
			})
		})
	}
}

func TestRedirectIsAbandoned(t *testing.T) {
	s := openRedirectShop(t, false, fakestripe.Config{})
	h := s.hold(s.event)
	s.goToBank(h, "ideal")
	s.advance(16 * time.Minute)
	age := -1.0
	for _, m := range must(s.metrics.Gather())(t) {
		if m.GetName() == "usher_checkout_oldest_seconds" {
			age = m.GetMetric()[0].GetGauge().GetValue()
		}
	}
	if age != 0 {
		t.Errorf("the oldest checkout has waited %v s, which would alert operators", age)
	}
	s.want(h, engine.HoldExpired, engine.HoldPaymentLate)
	s.advance(time.Minute)
	s.want(h, engine.HoldExpired, engine.HoldPaymentReturned)
	s.wantKept(0)

	h = s.hold(s.event) // a buyer who is back need not wait so long
	s.goToBank(h, "ideal")
	s.advance(2 * time.Minute)
	noError(t, s.e.CancelPayment(t.Context(), h.HoldID))
	s.want(h, engine.HoldExpired, engine.HoldPaymentReturned)
	s.wantKept(0)
}

func TestRedirectIsCancelledAndRetried(t *testing.T) {
	eachRedirect(t, func(s *redirectShop, method string) {
		h := s.hold(s.event)
		noError(s, s.fake.Authenticate(s.goToBank(h, method), false))
		s.learn(time.Second)
		s.want(h, engine.HoldHeld, engine.HoldPaymentFailed)

		s.goToBank(h, method) // and leaves it with Back
		noError(s, s.e.CancelPayment(s.Context(), h.HoldID))
		s.want(h, engine.HoldHeld, engine.HoldPaymentFailed)

		noError(s, s.book(h, "card"))
		s.wantKept(10000)
	})
}

func TestRedirectIsPaidJustBeforeItsCancellation(t *testing.T) {
	var fake atomic.Pointer[fakestripe.Server]
	s := openRedirectShop(t, false, fakestripe.Config{Before: func(c fakestripe.Call) fakestripe.Fault {
		if c.Op == fakestripe.Cancel {
			wantIs(t, "Authenticate", fake.Load().Authenticate(c.Intent, true), nil)
		}
		return fakestripe.Fault{}
	}})
	fake.Store(s.fake)
	h := s.hold(s.event)
	s.goToBank(h, "ideal")
	noError(t, s.e.CancelPayment(t.Context(), h.HoldID))
	s.want(h, engine.HoldBooked, engine.HoldPaymentSucceeded)
	s.wantKept(10000)
}

func TestRedirectCancellationSurvivesAnOutage(t *testing.T) {
	var voids atomic.Int32
	s := openRedirectShop(t, false, fakestripe.Config{Before: func(c fakestripe.Call) (f fakestripe.Fault) {
		if c.Op == fakestripe.Cancel && voids.Add(1) == 1 {
			f.Kind = fakestripe.Fail
		}
		return f
	}})
	h := s.hold(s.event)
	s.goToBank(h, "ideal")
	noError(t, s.e.CancelPayment(t.Context(), h.HoldID))
	s.want(h, engine.HoldPaying, engine.HoldPaymentPending)
	s.advance(time.Second)
	s.advance(10 * time.Second)
	s.want(h, engine.HoldHeld, engine.HoldPaymentFailed)
	s.wantKept(0)
}

func TestRedirectIsRefundedInParts(t *testing.T) {
	eachRedirect(t, func(s *redirectShop, method string) {
		h := s.hold(s.event)
		intent := s.goToBank(h, method)
		noError(s, s.fake.Authenticate(intent, true))
		s.learn(time.Second)
		b := engine.Booking{BookingID: s.want(h, engine.HoldBooked, engine.HoldPaymentSucceeded).BookingID}
		for i, status := range []engine.PaymentStatus{engine.PaymentCaptured, engine.PaymentRefunded} {
			done := make(chan error, 1) // the call waits for the refund
			go func() {
				done <- errOf(s.e.CancelBooking(s.Context(), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: []string{fmt.Sprint("A-", i+1)}}))
			}()
			awaitMoney(s.T, s.e, b.BookingID, engine.PaymentRefunding)
			s.finishRefunds(intent)
			noError(s, <-done)
			wantMoney(s.T, s.e, b, status, int64(i+1)*5000)
		}
		s.wantKept(0)
	})
}

func TestRedirectMethodDoesNotSuitThePrice(t *testing.T) {
	for method, price := range map[string]engine.Money{"ideal": {Amount: 5000, Currency: "GBP"}, "klarna": euros(900_000)} {
		s := openRedirectShop(t, false, fakestripe.Config{})
		h := s.hold(enginetest.Hall(t, s.e, func(e *engine.EventSpec) {
			e.ShowTime = "21:00"
			e.Prices = map[string]engine.Money{"seated": price, "standing": price}
		}))
		if err := s.book(h, method); !errors.As(err, new(*engine.PaymentFailedError)) {
			t.Fatal(method, err)
		}
		noError(t, s.book(h, "card"))
		s.wantKept(2 * price.Amount)
	}
}
