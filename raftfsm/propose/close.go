package propose

import (
	"sync"
	"time"

	"github.com/usherhq/usher/raftfsm/outcome"
)

// Close fails new requests, and those that are in no entry yet. It waits briefly for the entries in flight, because raft may
// never complete them once it is shut down. The caller calls it once, shuts raft down, and calls Wait.
func (p *Proposer) Close() {
	p.stopTaking(outcome.ErrClosed)
	close(p.stop)
	p.endsWithin(drainWait)
}

// drainWait expires only without a quorum, or on a stalled disk.
const drainWait = time.Second

// Wait waits for the proposer's goroutines, once raft is shutting down. raft never completes the future of an entry that is
// committed but not applied by then. Wait then gives up, and fails the entry's callers with outcome.Unknown. One goroutine stays
// blocked until Config.Abandon is closed.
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

// Fail stops the proposer of a failed node, whose raft may hang on its disk. All callers get err at once. Fail does not block,
// and may be called from any goroutine.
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
