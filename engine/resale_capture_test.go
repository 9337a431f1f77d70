package engine_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
)

func TestResaleAwaitsTheCapture(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ groups, events int }{{1, 1}, {1, 2}, {2, 2}} {
		for _, fails := range []bool{false, true} {
			t.Run(fmt.Sprintf("%+v, capture fails: %v", c, fails), func(t *testing.T) {
				t.Parallel()
				resellSlowly(t, c.groups, c.events, fails)
			})
		}
	}
}

// resellSlowly sells a listed seat as the last part of a booking of so many events.
func resellSlowly(t *testing.T, groups, events int, fails bool) {
	p := newProvider()
	captures := make(chan struct{}, 1)
	p.capture = func(ctx context.Context, c payment.Call) (payment.Payment, error) {
		select {
		case <-captures:
		case <-ctx.Done():
		}
		return p.Sandbox.Capture(ctx, c)
	}
	priced := engine.EventSpec{Prices: map[string]engine.Money{"stalls": euros(5000), "circle": euros(0)}}
	e, ids := openHouse(t, engine.Config{Groups: groups, Payments: sandbox(p)}, priced, priced)
	ids = ids[:events]
	captures <- struct{}{}
	seller := bookFor(t, e, "sam", ids[events-1], "A-1").BookingID
	awaitMoney(t, e, seller, engine.PaymentCaptured)
	listing := engine.ResaleRequest{BookingID: seller}
	must(e.GiveBack(t.Context(), listing))(t)
	wantListing := func(want engine.ResaleStatus) {
		t.Helper()
		got := must(e.Resale(t.Context(), seller))(t).Items[0].Status
		if refunds := p.count("refund"); got != want || (refunds == 1) != (want == engine.ResaleSold) {
			t.Fatalf("the listing is %s after %d refunds, want %s", got, refunds, want)
		}
	}

	options := ""
	outcome := engine.PaymentCaptured
	if fails {
		options = `{"outcome":"capture_fail"}`
		outcome = engine.PaymentUncollected
	}
	buyer := must(e.Book(t.Context(), bookRequest(claim(t, e, engine.HoldRequest{Items: items(ids, "A-1")}), options)))(t)
	wantListing(engine.ResaleOnSale)
	wantIs(t, "a withdrawal before the capture", errOf(e.TakeBack(t.Context(), listing)), engine.ErrSeatsUnavailable)

	close(captures)
	awaitMoney(t, e, buyer.BookingID, outcome)
	enginetest.Drain(t, e)
	if !fails {
		wantListing(engine.ResaleSold)
		return
	}
	wantListing(engine.ResaleOnSale)
	must(e.TakeBack(t.Context(), listing))(t)
	wantHeld(t, e, ids, 0, 1)
}
