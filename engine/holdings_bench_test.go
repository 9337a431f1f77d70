package engine_test

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

// BenchmarkPoll has 100,000 followers, of whom 5,000 hold a place and 5,000 have booked one.
func BenchmarkPoll(b *testing.B) {
	e := enginetest.Open(b)
	event := eventWithPit(b, e, 10_000)
	w := e.WatchHolders(event)
	for i := range 100_000 {
		holder := fmt.Sprint("buyer-", i)
		w.Follow(holder)
		if i%10 == 0 {
			if h := must(e.Hold(b.Context(), onePlace(event, holder)))(b); i%20 == 0 {
				must(e.Book(b.Context(), engine.BookRequest{HoldID: h.HoldID, PaymentMethod: "sandbox"}))(b)
			}
		}
	}
	enginetest.Drain(b, e)
	must(w.Poll(b.Context()))(b)
	b.Run("idle", func(b *testing.B) {
		for b.Loop() {
			must(w.Poll(b.Context()))(b)
		}
	})
	b.Run("100 newcomers", func(b *testing.B) {
		for b.Loop() {
			for i := range 100 {
				w.Unfollow(fmt.Sprint("buyer-", i))
				w.Follow(fmt.Sprint("buyer-", i))
			}
			if n := len(must(w.Poll(b.Context()))(b)); n != 100 {
				b.Fatalf("%d are reported", n)
			}
		}
	})
}

// BenchmarkFollowedClaims shows what polls take from the claim rate. 10,000 buyers claim a place and release it again as fast as they
// can, so each poll has the most to report. An operation is one claim and one release for each of them.
func BenchmarkFollowedClaims(b *testing.B) {
	const buyers, perCall = 10_000, 250
	for _, followed := range []int{0, buyers} {
		b.Run(fmt.Sprint("followed=", followed), func(b *testing.B) {
			e := enginetest.Open(b)
			event := eventWithPit(b, e, buyers)
			w := e.WatchHolders(event)
			claims := make([]engine.HoldRequest, buyers)
			for i := range claims {
				claims[i] = onePlace(event, fmt.Sprint("buyer-", i))
				if i < followed {
					w.Follow(claims[i].HolderID)
				}
			}
			var polling sync.WaitGroup
			defer polling.Wait()
			ctx, stop := context.WithCancel(b.Context())
			defer stop()
			polling.Go(func() { pollAtFullPace(ctx, b, w) })

			holds := make([][]engine.ReleaseRequest, buyers/perCall)
			for b.Loop() {
				var calls sync.WaitGroup
				for i := range holds {
					calls.Go(func() { holds[i] = reclaim(b, e, holds[i], claims[i*perCall:][:perCall]) })
				}
				calls.Wait()
			}
			b.ReportMetric(float64(b.N*buyers)/b.Elapsed().Seconds(), "claims/s")
		})
	}
}

// pollAtFullPace polls four times a second, as a websocket hub does at most.
func pollAtFullPace(ctx context.Context, b *testing.B, w *engine.HolderWatcher) {
	for tick := time.Tick(250 * time.Millisecond); ctx.Err() == nil; <-tick {
		if _, err := w.Poll(ctx); err != nil && ctx.Err() == nil {
			b.Error(err)
		}
	}
}

// reclaim releases holds, makes new ones, and returns their releases.
func reclaim(b *testing.B, e *engine.Engine, old []engine.ReleaseRequest, claims []engine.HoldRequest) []engine.ReleaseRequest {
	e.ReleaseMany(b.Context(), old) // if one fails, so does a claim: there is one place for each buyer
	next := old[:0]
	for _, r := range e.HoldMany(b.Context(), claims) {
		if r.Err != nil {
			b.Error(r.Err)
		}
		next = append(next, engine.ReleaseRequest{HoldID: r.Hold.HoldID})
	}
	return next
}
