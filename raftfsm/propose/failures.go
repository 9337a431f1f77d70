package propose

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/outcome"
)

// This file fails requests. Every failure tells its caller one of two outcomes: NotApplied if the command certainly did not reach
// the log, so that a retry is safe, or Unknown if the command may still take effect.

// failure converts an error of raft to the error for the commands of the entry. The outcome is Unknown unless the entry certainly
// failed before it was logged, because a logged entry may still commit.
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

// notApplied returns the error for a command that has certainly not reached the log.
func notApplied(reason error) error {
	return &outcome.Error{Outcome: outcome.NotApplied, Err: reason}
}

// failInFlight fails the callers of entries in flight with outcome.Unknown.
func (p *Proposer) failInFlight(reason error) {
	p.requestsMu.Lock()
	defer p.requestsMu.Unlock()
	for _, e := range p.inFlight {
		err := &outcome.Error{Outcome: outcome.Unknown, Err: reason}
		p.failAll(e.requests, err)
		p.failAll(e.holds, err) // the bulk requests, which carry many claims each
		e.forget()
	}
}

// failQueued fails, with outcome.NotApplied, all requests that are in no log entry yet. The requests of entries in flight, which
// raft is working on, are left to the goroutine awaitEntries, which completes them when raft ends their entries.
func (p *Proposer) failQueued(reason error) {
	err := notApplied(reason)

	// Fail the requests in the queue.
	p.mu.Lock()
	pending := p.pending
	p.pending = nil
	p.queued = p.backlog.count
	p.mu.Unlock()
	p.failAll(pending, err)
	p.failBacklog(err)

	// Fail the claims that are parked, waiting for the result of an entry in flight.
	for _, e := range p.inFlight {
		p.failAll(e.parked, err)
		clear(e.parked)
		e.parked = e.parked[:0]
	}
}

// failAll completes requests with err. It skips nil elements, and requests that are complete or whose callers have left.
func (p *Proposer) failAll(requests []*Request, err error) {
	for _, r := range requests {
		if r == nil {
			continue
		}

		// A request must be taken before it is finished. The requests of an entry were taken when the entry was built. Take fails
		// for a request that is complete or whose caller has left.
		alreadyTaken := r.state.Load() == requestTaken
		if alreadyTaken || r.Take() {
			r.Finish(err)
		}
	}
}
