package demo

import (
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/system"
)

// The demo leaves the machine usable: fewer buyers come when the process, with all its
// replicas, needs more than maxCores.
const (
	maxCores = 0.85
	minPace  = 0.02
)

// cpuUse derives the pace of the everyday buyers from the process's CPU time.
type cpuUse struct {
	begun   time.Time
	used    time.Duration
	last    time.Time
	lastCPU time.Duration
	cores   float64 // the cores in use, as an exponential moving average
	pace    float64 // 0…1: the share of --buyers-per-second that may come
}

func (b *cpuUse) start() {
	b.begun = time.Now()
	b.used = system.CPUTime()
	b.pace = 1
	b.last, b.lastCPU = b.begun, b.used
}

// measure returns the pace for the next second. Call it about once a second.
func (b *cpuUse) measure() float64 {
	now := time.Now()
	cpu := system.CPUTime()
	cores := (cpu - b.lastCPU).Seconds() / max(now.Sub(b.last), time.Millisecond).Seconds() // the clock of Windows may not have moved
	b.last = now
	b.lastCPU = cpu
	b.cores += 0.3 * (cores - b.cores)

	// Slow down quickly above the limit, and recover slowly near it.
	switch {
	case b.cores > maxCores:
		b.pace = max(minPace, b.pace*0.7)
	case b.cores < maxCores/2: // for example after a rush
		b.pace = min(1, b.pace*2)
	default:
		b.pace = min(1, b.pace*1.05)
	}
	return b.pace
}

// total returns the seconds since start, and how many cores the process needed on average.
func (b *cpuUse) total() (seconds, cores float64) {
	if b.begun.IsZero() {
		return 0, 0
	}
	seconds = time.Since(b.begun).Seconds()
	return seconds, (system.CPUTime() - b.used).Seconds() / seconds
}
