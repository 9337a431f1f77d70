package heat

import (
	"math/bits"
	"math/rand/v2"
	"time"
)

const (
	// thinFrom is the rate, in claims per second of an event, from which only a sample is counted.
	thinFrom = 4096
	// maxThin limits the sampling: at least one in 2^maxThin claims is counted.
	maxThin = 3
)

// weight returns the sampling weight of the current claim. It is 1 while an event has few claims. Otherwise most claims
// get 0 and the sampled ones make up for them, so that sums stay unbiased. Under load, cores contend for the same
// counters, and a sample is precise enough.
func (m *Map) weight() uint32 {
	thin := m.thin.Load()
	if thin == 0 {
		return 1
	}
	if rand.Uint32()&(1<<thin-1) != 0 {
		return 0
	}
	return 1 << thin
}

// thinOut sets how the claims until the next tick are sampled.
func (m *Map) thinOut(claims float64, elapsed time.Duration) {
	rate := claims / max(elapsed, minInterval).Seconds()
	m.thin.Store(uint32(min(bits.Len64(uint64(rate/thinFrom)), m.thinMost)))
}
