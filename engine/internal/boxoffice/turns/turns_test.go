package turns_test

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/turns"
	"github.com/usherhq/usher/engine/payment"
)

var limits = payment.Limits{
	PerSecond: 80, PerKind: 20,
	Kinds: map[string][]string{"authorize": {"make", "confirm"}, "refund": {"see", "refund"}, "lookup": {"see"}},
}

func whole() float64 { return 1 }

// TestBelowTheLimits: calls are spread evenly at the permitted rate and never exceed it.
func TestBelowTheLimits(t *testing.T) {
	for _, tt := range []struct {
		share      float64
		first, all time.Duration // earliest and latest time at which 101 calls have had their turn
	}{{1, 5 * time.Second, 5100 * time.Millisecond}, {0.5, 10 * time.Second, 10200 * time.Millisecond}, {0, 100 * time.Second, 102 * time.Second}} {
		synctest.Test(t, func(t *testing.T) {
			w := turns.New(limits, func() float64 { return tt.share })
			var wg sync.WaitGroup
			began := time.Now()
			for range 101 {
				wg.Go(func() {
					if _, err := w.Wait(t.Context(), "authorize", true); err != nil {
						t.Error(err)
					}
				})
			}
			wg.Wait()
			if took := time.Since(began); took < tt.first || took > tt.all {
				t.Errorf("share %v: 101 in %v; want %v to %v", tt.share, took, tt.first, tt.all)
			}
		})
	}
}

// TestBuyersFirst: while an event is refunded, buyers wait almost only for each other, and the refunds continue.
func TestBuyersFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := turns.New(payment.Limits{PerSecond: 10}, whole)
		var refunds atomic.Int64
		var wg sync.WaitGroup
		ctx, stop := context.WithCancel(t.Context())
		for range 1000 {
			wg.Go(func() {
				if _, err := w.Wait(ctx, "refund", false); err == nil {
					refunds.Add(1)
				}
			})
		}
		time.Sleep(time.Second)
		before := refunds.Load()
		began := time.Now()
		var bought sync.WaitGroup
		for range 90 {
			bought.Go(func() {
				if _, err := w.Wait(ctx, "authorize", true); err != nil {
					t.Error(err)
				}
			})
		}
		bought.Wait()
		if took := time.Since(began); took > 11*time.Second {
			t.Errorf("90 buyers, 10 a second: %v", took)
		}
		if n := refunds.Load() - before; n < 5 || n > 15 {
			t.Errorf("%d refunds beside 90 buyers", n)
		}
		stop()
		wg.Wait()
		if n := w.Waiting(); n != 0 {
			t.Errorf("%d wait still", n)
		}
	})
}

// TestIdleCallsDelayNoOther: they came first, but get no turn until all captures have had theirs.
func TestIdleCallsDelayNoOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := turns.New(payment.Limits{PerSecond: 10}, whole)
		var refunds atomic.Int64
		var idle, captures sync.WaitGroup
		for range 50 {
			idle.Go(func() {
				if _, err := w.Take(t.Context(), "refund", turns.Idle); err == nil {
					refunds.Add(1)
				}
			})
		}
		synctest.Wait()
		before := refunds.Load()
		for range 50 {
			captures.Go(func() { _, _ = w.Take(t.Context(), "capture", turns.Background) })
		}
		captures.Wait()
		if n := refunds.Load() - before; n != 0 {
			t.Errorf("%d idle calls went before a capture", n)
		}
		idle.Wait()
	})
}

// TestOneKindHoldsUpNoOther: look-ups wait for each other, but a capture does not wait for them.
func TestOneKindHoldsUpNoOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := turns.New(limits, whole)
		ctx, stop := context.WithCancel(t.Context())
		var wg sync.WaitGroup
		for range 100 {
			wg.Go(func() { _, _ = w.Wait(ctx, "lookup", true) })
		}
		synctest.Wait()
		for _, buyer := range []bool{true, false} {
			if waited, err := w.Wait(ctx, "capture", buyer); waited || err != nil {
				t.Errorf("waited: %v, %v", waited, err)
			}
			time.Sleep(100 * time.Millisecond)
		}
		stop()
		wg.Wait()
		if _, err := w.Wait(ctx, "lookup", true); !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
	})
}

// TestSmallCallsDoNotStarveGreatOnes: a call that makes two requests gets its turn, although many calls that
// make one are waiting.
func TestSmallCallsDoNotStarveGreatOnes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := turns.New(payment.Limits{PerSecond: 10, Kinds: limits.Kinds}, whole)
		ctx, stop := context.WithCancel(t.Context())
		var wg sync.WaitGroup
		for range 100 {
			wg.Go(func() { _, _ = w.Wait(ctx, "lookup", false) })
		}
		synctest.Wait()
		began := time.Now()
		if _, err := w.Wait(ctx, "authorize", true); err != nil || time.Since(began) > 300*time.Millisecond {
			t.Errorf("%v, %v", time.Since(began), err)
		}
		stop()
		wg.Wait()
	})
}

// TestNoLimits: without limits, no call waits.
func TestNoLimits(t *testing.T) {
	w := turns.New(payment.Limits{}, nil)
	if waited, err := w.Wait(t.Context(), "refund", false); waited || err != nil || w.Waiting() != 0 {
		t.Error(waited, err)
	}
}
