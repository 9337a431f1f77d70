package rush

import (
	"runtime"
	"sync"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/system"
)

const (
	// FullCrowd is the number of people on a machine that has fullCores to spare.
	FullCrowd = 150_000
	fullCores = 1.5
	// smallestCrowd still wants three times as many seats as the stadium has.
	smallestCrowd = 50_000
	probeFor      = 250 * time.Millisecond
)

// CrowdSize returns how many people this machine can play now. It takes a quarter of a second.
func CrowdSize() int { return crowdFor(spareCores()) }

func crowdFor(cores float64) int {
	thousands := int(FullCrowd / 1000 * cores / fullCores)
	return min(max(1000*thousands, smallestCrowd), FullCrowd)
}

// spareCores tries to keep two cores busy, and returns how much of them the process got. Unlike the load average, this works on
// every system, and within a container's CPU quota.
func spareCores() float64 {
	begun := time.Now()
	used := system.CPUTime()
	var spinning sync.WaitGroup
	for range min(2, runtime.GOMAXPROCS(0)) {
		spinning.Go(func() {
			for time.Since(begun) < probeFor {
				runtime.Gosched() // the nodes and the page go on meanwhile
			}
		})
	}
	spinning.Wait()
	return (system.CPUTime() - used).Seconds() / time.Since(begun).Seconds()
}
