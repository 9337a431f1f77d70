package stripe_test

import (
	"errors"
	"sync/atomic"
	"testing"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/fakestripe"
)

// TestTemporaryDeclines: only a decline that may pass has the reason that keeps the hold.
func TestTemporaryDeclines(t *testing.T) {
	p, _ := start(t, fakestripe.Config{})
	for code, want := range map[string]bool{
		"ProcessingError": true, "IssuerNotAvailable": true, "TryAgainLater": true, "ReenterTransaction": true, "ApproveWithId": true,
		"": false, "DoNotTryAgain": false, "StolenCard": false, "InsufficientFunds": false,
	} {
		got, err := p.Authorize(t.Context(), charge("hold_"+code, "pm_card_chargeDeclined"+code))
		if err != nil || got.Status != payment.Declined || (got.Reason == payment.ReasonTryAgain) != want {
			t.Errorf("%s: %+v, %v", code, got, err)
		}
	}
}

// TestTemporaryRefusalsAreNotReplayed: Stripe stores a refusal under the call's key. The retry of a capture or refund gets past it,
// and moves the money once.
func TestTemporaryRefusalsAreNotReplayed(t *testing.T) {
	for _, kind := range []fakestripe.Kind{fakestripe.Unprocessed, fakestripe.LockedKept} {
		var refuse atomic.Bool
		p, fake := start(t, fakestripe.Config{Before: func(c fakestripe.Call) fakestripe.Fault {
			if (c.Op == fakestripe.Capture || c.Op == fakestripe.Refund) && refuse.Swap(false) {
				return fakestripe.Fault{Kind: kind}
			}
			return fakestripe.Fault{}
		}})
		c := charge("hold_1", "pm_card_visa")
		paid, err := p.Authorize(t.Context(), c)
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{"capture", "refund"} {
			step := p.Capture
			if name == "refund" {
				step = p.Refund
			}
			refuse.Store(true)
			_, err := step(t.Context(), call(c, paid.ID, name))
			if _, later := errors.AsType[*payment.NotDoneError](err); !later || errors.Is(err, payment.ErrRejected) {
				t.Errorf("fault %d, %s: %v", kind, name, err)
			}
			for range 2 {
				if _, err := step(t.Context(), call(c, paid.ID, name)); err != nil {
					t.Errorf("fault %d, %s again: %v", kind, name, err)
				}
			}
		}
		if got := fake.Payments()[0]; got.Captures != 1 || got.Refunded != price.Amount {
			t.Errorf("fault %d: %+v", kind, got)
		}
	}
}
