package stripe_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/stripe"
	"github.com/usherhq/usher/internal/fakestripe"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// TestTooManyRequestsIsNothingDone: after a rate limit the call can be repeated without a look-up.
func TestTooManyRequestsIsNothingDone(t *testing.T) {
	for name, tt := range map[string]struct {
		fault fakestripe.Fault
		after time.Duration
	}{
		"a rate limit":                    {fakestripe.Fault{Kind: fakestripe.Limited}, 0},
		"a rate limit that says how long": {fakestripe.Fault{Kind: fakestripe.Limited, After: 7 * time.Second}, 7 * time.Second},
		"a lock":                          {fakestripe.Fault{Kind: fakestripe.Locked}, 0},
	} {
		p, _ := start(t, fakestripe.Config{Before: func(fakestripe.Call) fakestripe.Fault { return tt.fault }})
		c := charge("hold_1", "pm_card_visa")
		for call, err := range everyCall(t.Context(), p, c) {
			var nothing *payment.NotDoneError
			if !errors.As(err, &nothing) || nothing.After != tt.after || errors.Is(err, payment.ErrRejected) {
				t.Errorf("%s, %s: %v; want a NotDoneError, after %v", name, call, err, tt.after)
			}
		}
	}
}

func everyCall(ctx context.Context, p *stripe.Provider, c payment.Charge) map[string]error {
	errs := map[string]error{}
	_, errs["authorize"] = p.Authorize(ctx, c)
	_, errs["lookup"] = p.Lookup(ctx, c)
	_, errs["capture"] = p.Capture(ctx, call(c, "pi_1", "capture"))
	_, errs["void"] = p.Void(ctx, call(c, "pi_1", "void"))
	_, errs["refund"] = p.Refund(ctx, call(c, "pi_1", "refund"))
	return errs
}

// TestNothingIsDoneWhereNobodyIsReached: a call has no effect if the connection is refused or the
// API key is wrong.
func TestNothingIsDoneWhereNobodyIsReached(t *testing.T) {
	closed := "http://" + testkit.ReservePort(t)
	_, there := serve(t)
	for name, cfg := range map[string]stripe.Config{
		"nobody listens": {APIKey: apiKey, BaseURL: closed},
		"a wrong key":    {APIKey: "rk_wrong", BaseURL: there},
	} {
		p, err := stripe.New(cfg)
		if err != nil {
			t.Fatal(err)
		}
		for call, err := range everyCall(t.Context(), p, charge("hold_1", "pm_card_visa")) {
			var nothing *payment.NotDoneError
			if !errors.As(err, &nothing) {
				t.Errorf("%s, %s: %v", name, call, err)
			}
		}
	}
}

// TestWhatMayHaveBeenDoneIsNotNothing: after an internal error of Stripe, a broken connection or a
// key in use, the outcome is unknown.
func TestWhatMayHaveBeenDoneIsNotNothing(t *testing.T) {
	for _, kind := range []fakestripe.Kind{fakestripe.Fail, fakestripe.Drop, fakestripe.Busy} {
		p, _ := start(t, fakestripe.Config{After: func(fakestripe.Call) fakestripe.Fault { return fakestripe.Fault{Kind: kind} }})
		var nothing *payment.NotDoneError
		if _, err := p.Authorize(t.Context(), charge("hold_1", "pm_card_visa")); err == nil || errors.As(err, &nothing) {
			t.Errorf("fault %d: %v", kind, err)
		}
	}
	p, _ := start(t, fakestripe.Config{After: func(fakestripe.Call) fakestripe.Fault {
		return fakestripe.Fault{Kind: fakestripe.Fail, After: 7 * time.Second}
	}})
	var busy *payment.BusyError
	if _, err := p.Authorize(t.Context(), charge("hold_1", "pm_card_visa")); !errors.As(err, &busy) || busy.After != 7*time.Second {
		t.Errorf("a failure that says how long to wait: %v", err)
	}
}
