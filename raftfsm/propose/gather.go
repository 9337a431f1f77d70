package propose

import (
	"sync/atomic"
	"time"
)

// This file decides whether an entry may follow one that is still in flight. On three replicas an entry costs as much CPU time as
// several claims, and a replica writes one entry at a time. So while CPUs or disks are the limit, few commands do better to wait for
// the entry in flight and share the next one. A network carries several entries at once, and there waiting only adds latency.

const (
	// commandsToPipeline is how many commands are worth an entry of their own in any case.
	commandsToPipeline = 128
	// networkShare: the network counts as the limit if a commit takes at most this many times the network's delay.
	networkShare = 3
	// commitsAveraged is about how many of the latest entries make up the average time of a commit.
	commitsAveraged = 16
)

// bottleneck compares the time of a commit with the network's part in it. The zero value is ready.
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

// SetNetworkDelay sets the round-trip time to a majority of the voters. While it is 0, the network never counts as the limit.
func (p *Proposer) SetNetworkDelay(d time.Duration) { p.bottleneck.networkDelay.Store(int64(d)) }

// commandsForEntry returns how many commands must be pending for the next entry. Only run calls it.
func (p *Proposer) commandsForEntry() int {
	if len(p.inFlight) == 0 || p.bottleneck.isNetwork() {
		return 1
	}
	return commandsToPipeline
}
