package propose

import (
	"sync"
	"time"

	"github.com/usherhq/usher/raftfsm/outcome"
)

// Close stops the proposer: new requests fail, and so do the requests that are not in a log entry yet. Close then waits briefly
// for the entries in flight, because raft may never complete them once it is shut down. It must be called only once. The caller
// then shuts raft down, and calls Wait.
func (p *Proposer) Close() {
	p.stopTaking(outcome.ErrClosed)
	close(p.stop)
	p.endsWithin(drainWait)
}

// drainWait expires only without a quorum, or on a stalled disk.
const drainWait = time.Second

// Wait waits until the proposer's goroutines have ended. It is called once raft is shutting down.
//
// An entry may be committed but not yet applied when raft shuts down, and raft never completes that entry's future. Wait then gives
// up, and fails the entry's callers with outcome.Unknown. The goroutine awaitEntries stays blocked on the future until the
// proposer's owner closes Config.Abandon.
func (p *Proposer) Wait() {
	<-p.runEnded
	if !p.endsWithin(futuresWait) {
		p.failInFlight(outcome.ErrClosed)
	}
}

const futuresWait = 2 * time.Second

type lifecycle struct {
	stop     chan struct{}
	abandon  chan struct{} // closed by the owner after Wait, for a future that raft has dropped
	runEnded chan struct{}
	failed   chan error // from Fail to run
	wg       sync.WaitGroup
}

func (p *Proposer) endsWithin(d time.Duration) bool {
	ended := make(chan struct{})
	go func() {
		p.wg.Wait()
		close(ended)
	}()
	timeout := time.NewTimer(d)
	defer timeout.Stop()
	select {
	case <-ended:
		return true
	case <-timeout.C:
		return false
	}
}

// Fail stops the proposer of a node that has failed, perhaps because raft hangs on its disk. All
// callers get err at once, without waiting for raft to end. Fail may be called from any goroutine
// and does not block.
func (p *Proposer) Fail(err error) {
	p.stopTaking(err)
	select {
	case p.failed <- err:
	default:
	}
}

// stopTaking makes new requests fail. The first error stays.
func (p *Proposer) stopTaking(err error) {
	p.lease.suspend()
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed == nil {
		p.closed = err
	}
}
