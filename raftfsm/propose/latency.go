package propose

import (
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// This file measures how long claims (requests for seats) wait at the leader. Timing every claim would be too expensive, so under
// load only some hundred claims a second are timed. All times are durations since the machine's boot.

// ClaimLatency returns the 99th percentile of the time from a claim's arrival at this leader to its result, over a
// sample of the claims completed in the last 5 s, or 0 if there was none. Claims refused early do not count, because
// they never wait.
func (p *Proposer) ClaimLatency() time.Duration { return p.latency.p99(p.bootNow()) }

const (
	// latencyWindow is the period that ClaimLatency covers.
	latencyWindow = 5 * time.Second
	// latencyEvery is the minimum time between the arrivals of two claims that are timed.
	latencyEvery = 2 * time.Millisecond
	// timedEvery saves reads of the clock. While at least this many requests are in progress, only one claim in timedEvery is a
	// candidate for the sample.
	timedEvery = 64
)

// latencies holds the latencies of the most recent timed claims.
type latencies struct {
	last atomic.Int64 // when a claim was last chosen to be timed

	mu   sync.Mutex
	ring [latencyWindow / latencyEvery]latency
	next int // the index in ring to overwrite next
}

// latency records when a claim completed, and how long it took.
type latency struct{ at, took time.Duration }

// notTimed is the arrival time of a claim that is not in the sample.
const notTimed time.Duration = 0

// timed reports whether a claim is a candidate for the sample, given the number of requests in progress. With many callers the
// choice is random. A test such as inProgress%timedEvery == 0 would not do: under a steady load inProgress hardly changes, so the
// test might never be true.
func timed(inProgress int64) bool { return inProgress < timedEvery || rand.Uint32N(timedEvery) == 0 }

// sample chooses at most one claim in each latencyEvery. It returns now if the claim that has just arrived is chosen, and otherwise
// notTimed.
func (l *latencies) sample(now time.Duration) time.Duration {
	last := l.last.Load()
	tooSoon := int64(now)-last < int64(latencyEvery)
	if tooSoon || !l.last.CompareAndSwap(last, int64(now)) {
		return notTimed
	}
	return now
}

// record records the latency of a claim right before it completes. arrivedAt is what sample returned for the claim.
func (l *latencies) record(arrivedAt, now time.Duration) {
	if arrivedAt == notTimed {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ring[l.next] = latency{at: now, took: max(now-arrivedAt, 0)}
	l.next = (l.next + 1) % len(l.ring)
}

// p99 returns the 99th percentile of the claims that ended within latencyWindow, or 0 if there was none.
func (l *latencies) p99(now time.Duration) time.Duration {
	// Work on a copy, so that claims need not wait for the lock.
	l.mu.Lock()
	ring := l.ring
	l.mu.Unlock()

	var recent []time.Duration
	for _, claim := range ring {
		wasWritten := claim.at != 0
		if wasWritten && now-claim.at < latencyWindow {
			recent = append(recent, claim.took)
		}
	}
	if len(recent) == 0 {
		return 0
	}

	slices.Sort(recent)
	rank := (len(recent)*99 + 99) / 100 // the nearest rank: 99% of the count, rounded up
	return recent[rank-1]
}
