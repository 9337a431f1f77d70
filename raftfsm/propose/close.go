package propose

import (
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/outcome"
)

// drainWait is how long Close waits for the entries in flight. It expires only without a quorum, or on a stalled disk.
const drainWait = time.Second

// Close stops the proposer: new requests fail, and so do those that are not in an entry yet. It lets the entries in flight
// complete, because raft may abandon them at shutdown: see Wait. It must be called only once. The caller then shuts raft down,
// and calls Wait.
func (p *Proposer) Close() {
	p.stopTaking(outcome.ErrClosed)
	close(p.stop)
	p.endsWithin(drainWait)
}

// futuresWait is how long Wait waits for raft's last futures.
const futuresWait = 2 * time.Second

// Wait waits until the proposer's goroutines have ended. It is called once raft is shutting down. raft never completes
// the future of an entry that was committed but not yet applied at shutdown. The callers of such an entry get an error
// with outcome.Unknown, and the goroutine of awaitEntries, which waits for that future, never ends.
func (p *Proposer) Wait() {
	<-p.runEnded
	if !p.endsWithin(futuresWait) {
		p.failInFlight(outcome.ErrClosed)
	}
}

// endsWithin waits for the proposer's goroutines, and reports whether they have ended in time.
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

// stopTaking makes new requests fail with the err of its first call, and suspends the leader lease.
func (p *Proposer) stopTaking(err error) {
	p.lease.suspend()
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed == nil {
		p.closed = err
	}
}

// failInFlight fails the callers of entries in flight with outcome.Unknown.
func (p *Proposer) failInFlight(reason error) {
	p.requestsMu.Lock()
	defer p.requestsMu.Unlock()
	for _, e := range p.inFlight {
		err := &outcome.Error{Outcome: outcome.Unknown, Err: reason}
		p.failAll(e.requests, err)
		p.failAll(e.holds, err)
		e.forget()
	}
}

func (p *Proposer) failAll(rs []*Request, err error) {
	for _, r := range rs {
		if r == nil {
			continue
		}
		if r.state.Load() == requestTaken || r.Take() {
			r.Finish(err)
		}
	}
}

// failQueued fails all requests that are queued, or parked (waiting for the result of an entry in flight), with outcome.NotApplied.
// Those in flight are completed by awaitEntries when raft ends them.
func (p *Proposer) failQueued(reason error) {
	err := &outcome.Error{Outcome: outcome.NotApplied, Err: reason}
	p.mu.Lock()
	rs := p.pending
	p.pending = nil
	p.queued = 0
	p.mu.Unlock()
	p.failAll(rs, err)
	for _, e := range p.inFlight {
		p.failAll(e.parked, err)
		clear(e.parked)
		e.parked = e.parked[:0]
	}
}

// failure returns what an error of raft means for the commands of the entry. The outcome is
// Unknown unless the entry certainly failed before it was logged, because it may still commit.
func failure(err error) *outcome.Error {
	switch {
	case errors.Is(err, raft.ErrNotLeader):
		return &outcome.Error{Outcome: outcome.NotApplied, Err: outcome.ErrNotLeader}
	case errors.Is(err, raft.ErrLeadershipTransferInProgress), errors.Is(err, raft.ErrEnqueueTimeout):
		return &outcome.Error{Outcome: outcome.NotApplied, Err: fmt.Errorf("%w: %w", outcome.ErrNoQuorum, err)}
	case errors.Is(err, outcome.ErrHalted):
		return &outcome.Error{Outcome: outcome.Unknown, Err: err}
	case errors.Is(err, raft.ErrRaftShutdown):
		return &outcome.Error{Outcome: outcome.Unknown, Err: outcome.ErrClosed}
	case errors.Is(err, raft.ErrLeadershipLost), errors.Is(err, raft.ErrAbortedByRestore):
		return &outcome.Error{Outcome: outcome.Unknown, Err: fmt.Errorf("%w: %w", outcome.ErrNoQuorum, err)}
	}
	return &outcome.Error{Outcome: outcome.Unknown, Err: &outcome.Fault{Cause: err}} // the log's own error, which stops the node
}
