//go:build slow

package highdemand

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/stripe"
	"github.com/usherhq/usher/internal/fakestripe"
)

// stripeScenario is a sale.
type stripeScenario struct {
	perSecond int
	lasts     time.Duration // how long buyers arrive
	bank      time.Duration // how long 3-D Secure takes on average; 0: there is none
	loseEvery int           // every nth webhook is lost; 0: none
	slow      bool          // a confirmation takes 1.5 s, a capture 0.8 s, other requests 0.3 s; otherwise all take 0.15 s
	restartAt time.Duration // when a process without memory takes over; 0: never
}

// stripeResult is what a sale has shown.
type stripeResult struct {
	sales, refused int // refused: responses with status 429
	requests       map[fakestripe.Op]int
	waits          []time.Duration // from the bank's approval to the booking, ascending
}

func (r *stripeResult) wait(percentile int) time.Duration {
	return r.waits[(len(r.waits)-1)*percentile/100].Round(time.Millisecond)
}

func (r *stripeResult) perSale(op fakestripe.Op) float64 {
	return float64(r.requests[op]) / float64(r.sales)
}

// TestStripeThreeDSecure: with 3-D Secure for every buyer, Stripe refuses no request, each sale creates one intent, and buyers
// are booked within 2 s of virtual time, whether or not webhooks arrive.
func TestStripeThreeDSecure(t *testing.T) {
	for name, loseEvery := range map[string]int{"with webhooks": 0, "without webhooks": 1} {
		t.Run(name, func(t *testing.T) {
			r := playStripe(t, stripeScenario{perSecond: 15, lasts: 8 * time.Second, bank: 5 * time.Second, loseEvery: loseEvery})
			if r.refused > 0 || r.perSale(fakestripe.Create) != 1 || r.wait(100) >= 2*time.Second {
				t.Errorf("%d requests were refused, and the longest wait was %v; requests: %v", r.refused, r.wait(100), r.requests)
			}
		})
	}
}

// TestStripeConcurrencyLimit: slow responses do not make Usher exceed the limit on requests in flight.
func TestStripeConcurrencyLimit(t *testing.T) {
	if r := playStripe(t, stripeScenario{perSecond: 20, lasts: 5 * time.Second, slow: true}); r.refused > 0 {
		t.Errorf("%d requests were refused", r.refused)
	}
}

// stripeSale is a scenario in progress.
type stripeSale struct {
	stripeScenario
	t      *testing.T
	engine atomic.Pointer[engine.Engine]
	fake   *fakestripe.Server

	mu       sync.Mutex
	requests map[fakestripe.Op]int
	approved map[string]time.Time // by intent
}

const webhookSecret = "whsec_of_this_test"

func playStripe(t *testing.T, c stripeScenario) (r stripeResult) {
	synctest.Test(t, func(t *testing.T) {
		s := &stripeSale{stripeScenario: c, t: t, requests: map[fakestripe.Op]int{}, approved: map[string]time.Time{}}
		r = s.run()
	})
	return r
}

func (s *stripeSale) run() stripeResult {
	s.fake = fakestripe.New(fakestripe.Config{
		Limits: fakestripe.Limits{PerSecond: 100, PerEndpoint: 25, AtOnce: 50}, Before: s.count,
		Webhook: fakestripe.Webhook{URL: "http://usher.test", Secret: webhookSecret, Client: clientOf(http.HandlerFunc(s.receive)), Sendings: s.sendings()},
	})
	defer s.fake.Close()
	open := s.opener()
	s.engine.Store(open())
	event, holds := s.holdSeats()
	var all sync.WaitGroup
	if s.restartAt > 0 {
		all.Go(func() {
			time.Sleep(s.restartAt)
			s.check(s.engine.Load().Close())
			s.engine.Store(open())
		})
	}
	dice := rand.New(rand.NewPCG(1, 2))
	for _, h := range holds {
		arrives, atBank := time.Duration(dice.Float64()*float64(s.lasts)), time.Duration((0.5+dice.Float64())*float64(s.bank))
		all.Go(func() {
			time.Sleep(arrives)
			s.buy(h, atBank)
		})
	}
	all.Wait()
	for start := time.Now(); s.fake.Totals().Captured.Count < int64(len(holds)); time.Sleep(time.Second) {
		if time.Since(start) > 5*time.Minute {
			s.t.Fatalf("of %d sales, Stripe has %+v", len(holds), s.fake.Totals())
		}
	}
	s.fake.Drain()
	return s.result(event)
}

// opener returns a function that opens the engine, each time with the same data.
func (s *stripeSale) opener() func() *engine.Engine {
	p, err := stripe.New(stripe.Config{APIKey: "sk_live_1", WebhookSecrets: []string{webhookSecret}, BaseURL: "http://stripe.test", HTTPClient: clientOf(s.fake)})
	s.check(err)
	cfg := engine.Config{Groups: 1, Payments: map[string]payment.Provider{"stripe": p}}
	open := enginetest.Open
	if s.restartAt > 0 {
		cfg.Dir = s.t.TempDir()
		open = enginetest.OpenOnDisk
	}
	return func() *engine.Engine { return open(s.t, enginetest.WithConfig(cfg)) }
}

func (s *stripeSale) holdSeats() (event string, holds []engine.Hold) {
	e := s.engine.Load()
	ctx := s.t.Context()
	n := s.perSecond * int(s.lasts.Seconds())
	seats := enginetest.Chart(enginetest.Layout{Seats: n})
	_, _, err := e.PutChart(ctx, "hall", seats)
	s.check(err)
	ev, err := e.CreateEvent(ctx, engine.EventSpec{VenueID: "hall", EventDate: "2099-01-01", ChartID: "hall", Prices: map[string]engine.Money{"seated": {Amount: 4500, Currency: "EUR"}}})
	s.check(err)
	for i := range n {
		h, err := e.Hold(ctx, engine.HoldRequest{EventID: ev.EventID, Best: &engine.BestRequest{Quantity: 1}, HolderID: fmt.Sprint("buyer", i)})
		s.check(err)
		holds = append(holds, h)
	}
	return ev.EventID, holds
}

// buy pays for a hold, and authenticates at the bank if that is required. It retries while the engine restarts.
func (s *stripeSale) buy(h engine.Hold, atBank time.Duration) {
	card := "pm_card_visa"
	if s.bank > 0 {
		card = "pm_card_authenticationRequired"
	}
	r := engine.BookRequest{HoldID: h.HoldID, IdempotencyKey: h.HoldID, PaymentMethod: "stripe", PaymentOptions: json.RawMessage(`{"payment_method":"` + card + `"}`)}
	for range 100 {
		_, err := s.engine.Load().Book(s.t.Context(), r)
		if err == nil {
			return
		}
		if pending, ok := errors.AsType[*engine.PaymentPendingError](err); ok && len(pending.Next) > 0 {
			var next struct {
				Secret string `json:"client_secret"`
			}
			s.check(json.Unmarshal(pending.Next, &next))
			intent, _, _ := strings.Cut(next.Secret, "_secret")
			time.Sleep(atBank)
			s.mu.Lock()
			s.approved[intent] = time.Now()
			s.mu.Unlock()
			s.check(s.fake.Authenticate(intent, true))
			return
		}
		time.Sleep(500 * time.Millisecond)
	}
	s.t.Errorf("hold %s could not be paid", h.HoldID)
}

func (s *stripeSale) result(event string) (r stripeResult) {
	s.mu.Lock()
	defer s.mu.Unlock()
	page, err := s.engine.Load().Bookings(s.t.Context(), engine.BookingQuery{EventID: event, Limit: 1000})
	for s.check(err); ; s.check(err) {
		for _, b := range page.Items {
			r.sales++
			if s.bank > 0 {
				r.waits = append(r.waits, b.BookedAt.Sub(s.approved[b.PaymentID]))
			}
		}
		if page.Next == "" {
			break
		}
		page, err = s.engine.Load().Bookings(s.t.Context(), engine.BookingQuery{EventID: event, Limit: 1000, After: page.Next})
	}
	if total := s.fake.Totals(); int(total.Captured.Count) != r.sales || total.Twice > 0 || len(s.fake.Payments()) != r.sales {
		s.t.Errorf("there are %d bookings, and Stripe has %+v", r.sales, total)
	}
	slices.Sort(r.waits)
	for _, n := range s.fake.Limited() {
		r.refused += n
	}
	r.requests = s.requests
	return r
}

// count counts a request, and returns its latency.
func (s *stripeSale) count(c fakestripe.Call) fakestripe.Fault {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.requests[c.Op]++
	switch {
	case s.slow && c.Op == fakestripe.Confirm:
		return fakestripe.Fault{Delay: 1500 * time.Millisecond}
	case s.slow && c.Op == fakestripe.Capture:
		return fakestripe.Fault{Delay: 800 * time.Millisecond}
	case s.slow:
		return fakestripe.Fault{Delay: 300 * time.Millisecond}
	}
	return fakestripe.Fault{Delay: 150 * time.Millisecond}
}

func (s *stripeSale) sendings() func(fakestripe.Event) []time.Duration {
	n := 0
	return func(fakestripe.Event) []time.Duration {
		n++
		if s.loseEvery > 0 && n%s.loseEvery == 0 {
			return nil
		}
		return []time.Duration{0}
	}
}

func (s *stripeSale) receive(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err == nil {
		_, err = s.engine.Load().PaymentNotice(r.Context(), "stripe", r.Header, body)
	}
	if err != nil {
		w.WriteHeader(http.StatusServiceUnavailable)
	}
}

func (s *stripeSale) check(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Error(err)
	}
}

// clientOf returns a client that calls a handler directly, since virtual time does not pass while a socket is read.
func clientOf(h http.Handler) *http.Client { return &http.Client{Transport: direct{h}} }

type direct struct{ http.Handler }

func (d direct) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	d.ServeHTTP(w, r.Clone(r.Context()))
	if err := context.Cause(r.Context()); err != nil {
		return nil, err
	}
	return w.Result(), nil
}
