package engine_test

import (
	"context"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/serving"
)

func prepaidRequest(holdID, reference string) engine.BookRequest {
	return engine.BookRequest{HoldID: holdID, PaymentMethod: "external", Receipt: engine.Receipt{Reference: reference}, IdempotencyKey: reference}
}

func withOwnCheckout(t *testing.T, groups int) engine.Config {
	return engine.Config{Groups: groups, Payments: map[string]payment.Provider{"external": must(payment.NewExternal())(t)}}
}

func TestStalledGroupDelaysNoBookingOfAnother(t *testing.T) {
	t.Parallel()
	e, first := open(t, withOwnCheckout(t, 2))
	byGroup := map[int]string{}
	for _, event := range append(moreEvents(t, e, 4), first) {
		byGroup[must(e.Parts().Catalog.Event(t.Context(), event))(t).Group] = event
	}
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	bookings := serving.NewBookings(e)
	_, quick := bookings.Begin(ctx, prepaidRequest(hold(t, e, byGroup[1], "A-1").HoldID, "quick"))
	_, slow := bookings.Begin(ctx, prepaidRequest(hold(t, e, byGroup[2], "A-1").HoldID, "slow"))

	resume := e.StallReplica(2)
	bookings.Propose(ctx)
	_, err := quick()
	resume()
	noError(t, err)
	if b := must(slow())(t); b.PaymentID != "slow" {
		t.Errorf("the stalled group has booked %+v", b)
	}
}

// A shop refunds after a rejection, so neither the end of its request nor that of the engine may look like one.
func TestEndBeforeProposeRejectsNoPayment(t *testing.T) {
	t.Parallel()
	e, event := open(t, withOwnCheckout(t, 1))
	request := prepaidRequest(hold(t, e, event, "A-1").HoldID, "left")
	ctx, cancel := context.WithCancel(t.Context())
	bookings := serving.NewBookings(e)
	_, finish := bookings.Begin(ctx, request)
	cancel()
	bookings.Propose(ctx)
	wantIs(t, "a cancelled request", errOf(finish()), context.Canceled)
	must(e.Book(t.Context(), request))(t)

	bookings = serving.NewBookings(e)
	_, finish = bookings.Begin(t.Context(), prepaidRequest(hold(t, e, event, "A-2").HoldID, "closed"))
	noError(t, e.Close())
	bookings.Propose(t.Context())
	wantIs(t, "a closed engine", errOf(finish()), engine.ErrClosed)
}
