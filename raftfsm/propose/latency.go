package propose

import (
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// ClaimLatency returns the 99th percentile of the time from a claim's arrival to its result, over a sample of the last 5 s, or 0
// if there was none. Claims refused early do not count.
func (p *Proposer) ClaimLatency() time.Duration { return p.latency.p99(p.bootNow()) }

const (
	latencyWindow = 5 * time.Second
	// latencyEvery is the minimum time between two timed claims, since timing all would be too expensive.
	latencyEvery = 2 * time.Millisecond
	// timedEvery saves reads of the clock while many requests are in progress.
	timedEvery = 64
)

// latencies samples claims. All times are on the boot clock.
type latencies struct {
	last atomic.Int64

	mu   sync.Mutex
	ring [latencyWindow / latencyEvery]latency
	next int
}

type latency struct{ at, took time.Duration }

const notTimed time.Duration = 0

// timed reports whether a claim is a candidate for the sample. The choice is random: under a steady load inProgress hardly
// changes, so inProgress%timedEvery == 0 might never be true.
func timed(inProgress int64) bool { return inProgress < timedEvery || rand.Uint32N(timedEvery) == 0 }

// sample returns now for at most one claim in each latencyEvery, and otherwise notTimed.
func (l *latencies) sample(now time.Duration) time.Duration {
	last := l.last.Load()
	tooSoon := int64(now)-last < int64(latencyEvery)
	if tooSoon || !l.last.CompareAndSwap(last, int64(now)) {
		return notTimed
	}
	return now
}

func (l *latencies) record(arrivedAt, now time.Duration) {
	if arrivedAt == notTimed {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ring[l.next] = latency{at: now, took: max(now-arrivedAt, 0)}
	l.next = (l.next + 1) % len(l.ring)
}

func (l *latencies) p99(now time.Duration) time.Duration {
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
	rank := (len(recent)*99 + 99) / 100 // the nearest rank
	return recent[rank-1]
}
