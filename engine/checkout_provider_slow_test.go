//go:build slow

package engine_test

import (
	"errors"
	"sync"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
)

// TestProviderPanics: a payment provider that panics crashes neither the leader's process nor that of the
// next leader. Its checkouts stay open, an alarm is raised, and all checkouts continue once the provider
// works.
func TestProviderPanics(t *testing.T) {
	t.Parallel()
	p := newPanicking()
	logger, said := newLog()
	var metrics []prometheus.Registerer
	alarmed := 0.0
	e := openCluster(t, 1, func(c *engine.Config) {
		c.Payments = sandbox(p)
		c.Logger = logger
		c.Registerer = prometheus.NewRegistry()
		metrics = append(metrics, c.Registerer)
	})[0]
	putHall(t, e)
	ev := must(e.CreateEvent(t.Context(), engine.EventSpec{
		VenueID: "hall", EventDate: "2094-05-01", ChartID: "hall", Prices: map[string]engine.Money{"stalls": {Amount: 2500, Currency: "EUR"}, "circle": {Amount: 2500, Currency: "EUR"}},
	}))(t)
	seats := seatIDs(8, 10)
	next := func() engine.Hold {
		h := hold(t, e, ev.EventID, seats[0])
		seats = seats[1:]
		return h
	}
	sold := book(t, e, next()) // also waits until all nodes can read the commands of checkouts
	// broken makes one method panic, changes the leader in the meantime, and repairs the method.
	broken := func(t *testing.T, method string, act func(), done func()) {
		p.set(method)
		act()
		eventually(t, "it panics in "+method, func() bool { return p.crashed(method) > 0 })
		transferLead(t, e, 1)
		crashes := p.crashed(method)
		eventually(t, "it panics there too", func() bool { return p.crashed(method) > crashes })
		if open, err := e.OpenPayments(t.Context(), engine.PaymentQuery{}); err != nil || len(open.Items) != 1 {
			t.Errorf("%s: %+v, %v: want the checkout open", method, open, err)
		}
		alarms := 0.0
		for _, reg := range metrics {
			alarms += metric(t, reg, "usher_checkout_alarms_total", "")
		}
		if alarms <= alarmed {
			t.Errorf("%s: %v alarms after %v", method, alarms, alarmed)
		}
		alarmed = alarms
		p.set()
		done()
	}
	var callers sync.WaitGroup
	defer callers.Wait()
	for _, method := range []string{"authorize", "lookup"} {
		h := next()
		broken(t, method, func() {
			if method == "lookup" {
				p.set("authorize", "lookup") // lookups follow a call whose outcome is unknown
			}
			callers.Go(func() {
				if _, err := e.Book(t.Context(), bookRequest(h, "")); err != nil && !errors.Is(err, engine.ErrPaymentPending) {
					t.Errorf("book: %v", err)
				}
			})
		}, func() {
			h = awaitPayment(t, e, h.HoldID, engine.HoldPaymentSucceeded)
			sold = awaitMoney(t, e, h.BookingID, engine.PaymentCaptured)
		})
	}
	refunded := sold
	broken(t, "refund", func() {
		callers.Go(func() {
			wantIs(t, "cancel", errOf(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: refunded.BookingID})), nil)
		})
	}, func() { awaitMoney(t, e, refunded.BookingID, engine.PaymentRefunded) })
	captured := next()
	broken(t, "capture", func() { sold = book(t, e, captured) }, func() { awaitMoney(t, e, sold.BookingID, engine.PaymentCaptured) })
	given := next()
	broken(t, "void", func() {
		_, err := e.Book(t.Context(), bookRequest(given, `{"method":"sandbox","outcome":"pending","delay_ms":60000}`))
		wantErr(t, "pending", err, engine.ErrPaymentPending, engine.OutcomeUnknown)
		wantIs(t, "Release", e.Release(t.Context(), engine.ReleaseRequest{HoldID: given.HoldID, FencingToken: given.FencingToken}), nil)
	}, func() { awaitPayment(t, e, given.HoldID, engine.HoldPaymentReturned) })

	p.set("check", "notice")
	h := next()
	if _, err := e.Book(t.Context(), bookRequest(h, "")); err == nil || errors.Is(err, engine.ErrPaymentPending) || engine.OutcomeOf(err) != engine.OutcomeNotApplied {
		t.Errorf("a check that panics: %v (%s)", err, engine.OutcomeOf(err))
	}
	if _, err := e.PaymentNotice(t.Context(), "sandbox", nil, nil); err == nil || errors.Is(err, payment.ErrBadNotice) {
		t.Errorf("a notice that cannot be read for a panic is %v: it would not be sent again", err)
	}
	p.set()
	book(t, e, h)
	for _, want := range []string{"brittle in authorize", "engine_test.(*panicking).Authorize", "level=ERROR"} {
		if logged(said, want) == 0 {
			t.Errorf("the log does not have %q", want)
		}
	}
}
