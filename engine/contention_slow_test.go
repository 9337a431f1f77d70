//go:build slow

package engine_test

import (
	"errors"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/usherhq/usher/engine"
)

// TestLostClaimsAreNeverEarly proves that a seat can be had as soon as its release has returned, while a crowd keeps the
// engine looking for lost claims.
func TestLostClaimsAreNeverEarly(t *testing.T) {
	e, ids := openHouse(t, engine.Config{Groups: 1, Replicas: 3}, engine.EventSpec{})
	event := ids[0]
	ctx := t.Context()
	hold(t, e, event, "A-1")
	var over atomic.Bool
	var crowd sync.WaitGroup
	defer crowd.Wait()
	defer over.Store(true)
	for range 4 {
		crowd.Go(func() {
			for !over.Load() {
				if _, err := e.Hold(ctx, engine.HoldRequest{EventID: event, SeatIDs: []string{"A-1"}, HolderID: "bob"}); !errors.Is(err, engine.ErrSeatsUnavailable) {
					t.Errorf("a claim of a held seat: %v", err)
					return
				}
			}
		})
	}
	eventually(t, "the engine looks for lost claims", func() bool { return e.LooksForLost(event) })
	want := []engine.HoldRequest{{EventID: event, SeatIDs: []string{"A-2"}, HolderID: "ann"}}
	for i := range 30 {
		h, err := e.Hold(ctx, want[0])
		if i%2 == 0 {
			if err == nil {
				err = e.Release(ctx, engine.ReleaseRequest{HoldID: h.HoldID})
			}
			many := e.HoldMany(ctx, want)
			if err = errors.Join(err, many[0].Err); err == nil {
				h = *many[0].Hold
			}
		}
		if err != nil {
			t.Fatalf("claim %d of a free seat: %v", i, err)
		}
		if _, err := e.Hold(ctx, want[0]); !errors.Is(err, engine.ErrSeatsUnavailable) {
			t.Fatalf("claim %d of a held seat: %v", i, err)
		}
		noError(t, e.Release(ctx, engine.ReleaseRequest{HoldID: h.HoldID}))
	}
}
