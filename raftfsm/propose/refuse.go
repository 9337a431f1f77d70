package propose

import (
	"cmp"
	"slices"
)

// This file keeps claims (requests for seats) out of the next log entry if they have already lost. The leader refuses them from its
// committed state. That is safe during the leader lease, a short time after each commit in which no other node can have become the
// leader.
//
// A claim may also be parked: it then waits outside the log until an entry in flight, one that raft is still working on, completes.
//
// Most losers are refused earlier, on their callers' goroutines (early.go). The losers here came from other nodes, skipped that
// early check, or have returned from parking.

// refuseLost completes the claims of a batch that committed state has already decided. It parks a lost claim if the state is not
// yet recent enough to refuse it. In both cases it sets the claim's element of batch to nil.
func (p *Proposer) refuseLost(batch []*Request) {
	if !slices.ContainsFunc(batch, (*Request).mayHaveLost) {
		return
	}

	// Find the losers while the state is locked. Without a valid lease, every claim goes through the log.
	term := p.term()
	committed := p.committed()
	state, leased := p.lockLeased(term, waitForLock)
	if !leased {
		return
	}
	p.findLost(batch, &state, committed)
	p.fsm.UnlockSeats()
	if len(p.refused) == 0 {
		return
	}

	// Wake their callers, now that the lock is released.
	for _, r := range p.refused {
		if r.Take() { // false if the caller has stopped waiting
			p.latency.record(r.arrivedAt, state.boot)
			r.Finish(nil)
		}
	}

	// Count the refusals. They also earn credit, which keeps the early check turned on.
	p.observer.Refused(len(p.refused))
	p.addCredit(len(p.refused))
	clear(p.refused)
	p.refused = p.refused[:0]
}

// findLost writes the result of each lost claim into its request, and moves the request from batch to p.refused, or parks it.
// committed is raft's commit index from before the state was locked.
func (p *Proposer) findLost(batch []*Request, state *leasedState, committed uint64) {
	defer leaveToLog()
	mustRenewLease := !state.fresh // half of the lease has elapsed, and only a commit renews it
	for i, r := range batch {
		if !r.mayHaveLost() {
			continue
		}

		// The caller may have seen on a follower every entry that was committed when the claim arrived. So the claim may be refused
		// only from a state that includes those entries. r.commitIndex records the last of them at the claim's first check, and
		// stays the same when the claim returns from parking.
		r.commitIndex = cmp.Or(r.commitIndex, committed)

		switch {
		case p.isClaimed(&r.Envelope):
			continue // an undecided entry claims its seat, so it is parked later, when the entry is built
		case !state.Decided(state.now, &r.Envelope, &r.Result.Result):
			continue // it may win
		case mustRenewLease:
			mustRenewLease = false
			continue // one lost claim goes through the log, which renews the lease before it expires
		case r.commitIndex <= state.applied: // the claim has lost, and the state is recent enough to say so
			p.refused = append(p.refused, r)
		case len(p.inFlight) > 0: // the state lags, so try again after the oldest entry in flight
			oldest := p.inFlight[0]
			oldest.parked = append(oldest.parked, r)
		default:
			continue // the state lags and there is no entry to wait for, so the log decides
		}
		batch[i] = nil
	}
}

// leaveToLog is deferred while claims are compared with committed state. If a claim causes a panic, that claim and the remaining
// claims go through the log, where a panic halts only the group and not the process.
func leaveToLog() { _ = recover() }
