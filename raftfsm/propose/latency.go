package propose

import (
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// latencyWindow is the period that ClaimLatency covers.
	latencyWindow = 5 * time.Second
	// latencyEvery is the minimum time between the arrivals of two claims that are timed.
	latencyEvery = 2 * time.Millisecond
	// timedEvery reduces reads of the clock: with this many callers or more, one in timedEvery claims may be timed.
	timedEvery = 64
)

// latencies has the recent latencies of claims. Under load a sample of some hundred claims a second is timed.
type latencies struct {
	last atomic.Int64 // when a claim was last chosen, boot clock

	mu   sync.Mutex
	ring [latencyWindow / latencyEvery]latency
	next int
}

type latency struct{ at, took time.Duration }

// timed reports whether a claim may be timed; n is the number of requests in progress. With many callers the choice is
// random, as n may keep the same few values: callers may send their next request as soon as they have a result.
func timed(n int64) bool { return n < timedEvery || rand.Uint32N(timedEvery) == 0 }

// sample returns now if the claim that has just come is to be timed, else 0.
func (l *latencies) sample(now time.Duration) time.Duration {
	last := l.last.Load()
	if int64(now)-last < int64(latencyEvery) || !l.last.CompareAndSwap(last, int64(now)) {
		return 0
	}
	return now
}

// record records the latency of a claim right before it completes. arrivedAt is the result of sample.
func (l *latencies) record(arrivedAt, now time.Duration) {
	if arrivedAt == 0 {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ring[l.next] = latency{now, max(now-arrivedAt, 0)}
	l.next = (l.next + 1) % len(l.ring)
}

// p99 returns the 99th percentile of the claims that ended within latencyWindow, or 0 if there was none.
func (l *latencies) p99(now time.Duration) time.Duration {
	l.mu.Lock()
	ring := l.ring
	l.mu.Unlock()
	var took []time.Duration
	for _, x := range ring {
		if x.at != 0 && now-x.at < latencyWindow {
			took = append(took, x.took)
		}
	}
	if len(took) == 0 {
		return 0
	}
	slices.Sort(took)
	return took[(len(took)*99+99)/100-1] // nearest rank: 99% of the count, rounded up
}

// ClaimLatency returns the 99th percentile of the time from a claim's arrival at this leader to its result, over a
// sample of the claims completed in the last 5 s, or 0 if there was none. Claims refused early do not count, because
// they never wait.
func (p *Proposer) ClaimLatency() time.Duration { return p.latency.p99(p.bootNow()) }
