package propose

import (
	"sync/atomic"
	"time"
)

// This file decides whether a new log entry may follow an entry that raft is still committing, or should wait and gather more
// commands.
//
// On three replicas an entry costs as much CPU time as several claims, and a replica writes one entry at a time. So while CPUs or
// disks are the bottleneck, a few commands do better to wait for the entry in flight and share the next entry. A network, however,
// carries several entries at once, so while the network is the bottleneck, waiting only adds latency.

// commandsForEntry returns how many commands must be pending for the next entry. Only run, the goroutine that builds entries,
// calls it.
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
	networkShare = 3
	// commitsAveraged is about how many of the latest entries make up the average time of a commit.
	commitsAveraged = 16
)

// bottleneck compares the time that a commit takes with the network's delay. The zero value is ready to use.
type bottleneck struct {
	networkDelay atomic.Int64 // nanoseconds
	commitTime   atomic.Int64 // nanoseconds, a moving average; only the goroutine that awaits commits writes it
}

// noteCommit adds the duration of a commit to the moving average.
func (b *bottleneck) noteCommit(took time.Duration) {
	average := b.commitTime.Load()
	b.commitTime.Store(average + (int64(took)-average)/commitsAveraged)
}

// isNetwork reports whether the network's delay accounts for much of a commit's time.
func (b *bottleneck) isNetwork() bool {
	delay := b.networkDelay.Load()
	return delay > 0 && b.commitTime.Load() <= networkShare*delay
}

// SetNetworkDelay sets the round-trip time to a majority of the voters. While it is 0, the network never counts as the bottleneck.
func (p *Proposer) SetNetworkDelay(d time.Duration) { p.bottleneck.networkDelay.Store(int64(d)) }
