//go:build slow

package engine_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
)

// TestLeadChangesDuringCheckout: another of three replicas becomes the leader at each point of a checkout,
// also when the provider's answer is lost at the same time.
func TestLeadChangesDuringCheckout(t *testing.T) {
	t.Parallel()
	for _, lost := range []error{nil, errors.New("connection reset")} {
		for _, stop := range stops {
			t.Run(fmt.Sprintf("%s, lost %v", stop, lost), func(t *testing.T) {
				t.Parallel()
				p := newProvider()
				e, id := open(t, engine.Config{Groups: 1, Replicas: 3, Payments: sandbox(p)})
				h := hold(t, e, id, "A-1")
				p.interruptAt(stop, func(context.Context) error {
					transferLead(t, e, 1)
					return lost
				})
				b := book(t, e, h)
				awaitMoney(t, e, b.BookingID, engine.PaymentCaptured)
				must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID}))(t)
				wantSum(t, p, h, awaitMoney(t, e, b.BookingID, engine.PaymentRefunded))
			})
		}
	}
}

// TestManyCheckoutsAreFound: after the start an engine continues all open checkouts, even more than it
// reads at once, and its metric has the age of the oldest one.
func TestManyCheckoutsAreFound(t *testing.T) {
	t.Parallel()
	const buyers = 1100
	p := newProvider()
	well := make(chan struct{})
	clock := enginetest.NewRunningClock()
	var asked sync.Map // charges that the provider was asked about, by call and key
	away := func(call string, next func(context.Context, payment.Charge) (payment.Payment, error)) func(context.Context, payment.Charge) (payment.Payment, error) {
		return func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
			asked.Store(call+c.Key, true)
			select {
			case <-well:
				return next(ctx, c)
			case <-ctx.Done():
				return payment.Payment{}, ctx.Err()
			}
		}
	}
	p.authorize, p.lookup = away("authorize", p.Sandbox.Authorize), away("lookup", p.Sandbox.Lookup)
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1, Clock: clock, Payments: sandbox(p)}
	e, _ := open(t, cfg)
	event := onSale(t, e, 1, buyers, 1)[0]
	var holds []engine.Hold
	awaitAsked := func(call string) {
		t.Helper()
		for _, h := range holds {
			eventually(t, call+" "+h.HoldID, func() bool { _, ok := asked.Load(call + h.HoldID); return ok })
		}
	}
	var waiting sync.WaitGroup
	for i, seat := range seatIDs(1, buyers) {
		h := hold(t, e, event, seat)
		holds = append(holds, h)
		waiting.Go(func() { _, _ = e.Book(context.Background(), bookRequest(h, "")) }) // the engine is closed in the meantime
		if i == 0 {
			awaitAsked("authorize")
			clock.Advance(time.Minute)
		}
	}
	awaitAsked("authorize")
	if err := e.Snapshot(1); err != nil { // after a snapshot the replica starts without notifications of earlier changes
		t.Fatal(err)
	}
	reg := prometheus.NewRegistry()
	cfg.Registerer = reg
	e = reopen(t, e, cfg)
	waiting.Wait()
	awaitAsked("lookup")
	oldest := func() float64 { return metric(t, reg, "usher_checkout_oldest_seconds", "") }
	eventually(t, "the oldest is known", func() bool { return oldest() >= 60 })
	close(well)
	for _, h := range holds {
		awaitPayment(t, e, h.HoldID, engine.HoldPaymentSucceeded)
	}
	eventually(t, "none is open", func() bool { return oldest() == 0 })
}
