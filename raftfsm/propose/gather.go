package propose

import (
	"sync/atomic"
	"time"
)

// commandsForEntry returns how many commands must be pending for the next entry. Only run calls it.
//
// On three replicas an entry costs as much CPU time as several claims, and a replica writes one entry at a time. So while CPUs or
// disks are the bottleneck, a few commands should wait and share the next entry. A network carries several entries at once, so
// while it is the bottleneck, waiting only adds latency.
func (p *Proposer) commandsForEntry() int {
	if len(p.inFlight) == 0 || p.bottleneck.isNetwork() {
		return 1
	}
	return commandsToPipeline
}

const (
	// commandsToPipeline is how many commands are worth an entry of their own, whatever the bottleneck is.
	commandsToPipeline = 128
	// networkShare defines when the network is the bottleneck: a commit takes at most this many times the network's delay.
	networkShare    = 3
	commitsAveraged = 16
)

type bottleneck struct {
	networkDelay atomic.Int64 // nanoseconds
	commitTime   atomic.Int64 // nanoseconds, a moving average; only awaitEntries writes it
}

func (b *bottleneck) noteCommit(took time.Duration) {
	average := b.commitTime.Load()
	b.commitTime.Store(average + (int64(took)-average)/commitsAveraged)
}

func (b *bottleneck) isNetwork() bool {
	delay := b.networkDelay.Load()
	return delay > 0 && b.commitTime.Load() <= networkShare*delay
}

// SetNetworkDelay sets the round-trip time to a majority of the voters. While it is 0, the network never counts as the bottleneck.
func (p *Proposer) SetNetworkDelay(d time.Duration) { p.bottleneck.networkDelay.Store(int64(d)) }
