package propose

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/outcome"
)

// failure converts an error of raft. The outcome is Unknown unless the entry certainly failed before it was logged, because a
// logged entry may still commit.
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

func notApplied(reason error) error {
	return &outcome.Error{Outcome: outcome.NotApplied, Err: reason}
}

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

// failQueued fails the requests that are in no entry yet. Those in flight are left to awaitEntries.
func (p *Proposer) failQueued(reason error) {
	err := notApplied(reason)

	p.mu.Lock()
	pending := p.pending
	p.pending = nil
	p.queued = p.backlog.count
	p.mu.Unlock()
	p.failAll(pending, err)
	p.failBacklog(err)

	for _, e := range p.inFlight {
		p.failAll(e.parked, err)
		clear(e.parked)
		e.parked = e.parked[:0]
	}
}

// failAll skips nil elements, and requests that are complete or whose callers have left.
func (p *Proposer) failAll(requests []*Request, err error) {
	for _, r := range requests {
		if r == nil {
			continue
		}

		// The requests of an entry were taken when it was built.
		alreadyTaken := r.state.Load() == requestTaken
		if alreadyTaken || r.Take() {
			r.Finish(err)
		}
	}
}
