package heat

import (
	"math/bits"
	"math/rand/v2"
	"time"
)

const (
	// sampleFrom is in claims per second of an event.
	sampleFrom     = 4096
	maxSampleShift = 3
)

// weight returns how many claims the current one stands for, or 0 if sampling skips it.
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

func (m *Map) setSampling(claims float64, elapsed time.Duration) {
	rate := claims / max(elapsed, minInterval).Seconds()
	shift := bits.Len64(uint64(rate / sampleFrom))
	m.sampleShift.Store(uint32(min(shift, m.maxShift)))
}
