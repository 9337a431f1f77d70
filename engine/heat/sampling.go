package heat

import (
	"math/bits"
	"math/rand/v2"
	"time"
)

const (
	// sampleFrom is the rate, in claims per second of an event, from which only a sample is counted.
	sampleFrom = 4096
	// maxSampleShift limits the sampling: at least one in 2^maxSampleShift claims is counted.
	maxSampleShift = 3
)

// weight returns the sampling weight of the current claim. It is 1 while an event has few claims. Otherwise most claims
// get 0 and the sampled ones make up for them, so that sums stay unbiased. Under load, cores contend for the same
// counters, and a sample is precise enough.
func (m *Map) weight() uint32 {
	shift := m.sampleShift.Load()
	if shift == 0 {
		return 1
	}
	if rand.Uint32()&(1<<shift-1) != 0 {
		return 0
	}
	return 1 << shift
}

// setSampling sets how the claims until the next tick are sampled.
func (m *Map) setSampling(claims float64, elapsed time.Duration) {
	rate := claims / max(elapsed, minInterval).Seconds()
	shift := bits.Len64(uint64(rate / sampleFrom)) // 0 below sampleFrom, and one more for each doubling of the rate
	m.sampleShift.Store(uint32(min(shift, m.maxShift)))
}
