package propose

import (
	"cmp"
	"slices"
)

// refuseLost completes the claims that committed state has already decided, or parks them if the state lags, and sets their
// elements of batch to nil. Most losers never get here: these came from other nodes, skipped the early check, or were parked.
func (p *Proposer) refuseLost(batch []*Request) {
	if !slices.ContainsFunc(batch, (*Request).mayHaveLost) {
		return
	}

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

	for _, r := range p.refused {
		if r.Take() {
			p.latency.record(r.arrivedAt, state.boot)
			r.Finish(nil)
		}
	}

	p.observer.Refused(len(p.refused))
	p.addCredit(len(p.refused))
	clear(p.refused)
	p.refused = p.refused[:0]
}

// findLost moves the lost claims from batch to p.refused, or parks them. committed must be read before the state is locked.
func (p *Proposer) findLost(batch []*Request, state *leasedState, committed uint64) {
	defer leaveToLog()
	mustRenewLease := !state.fresh
	for i, r := range batch {
		if !r.mayHaveLost() {
			continue
		}

		// The caller may have seen on a follower every entry that was committed when the claim arrived, so the state must include
		// those. The index stays the same when the claim returns from parking.
		r.commitIndex = cmp.Or(r.commitIndex, committed)

		switch {
		case p.isClaimed(&r.Envelope):
			continue // pack parks it
		case !state.Decided(state.now, &r.Envelope, &r.Result.Result):
			continue // it may win
		case mustRenewLease:
			mustRenewLease = false
			continue // one lost claim goes through the log, which renews the lease before it expires
		case r.commitIndex <= state.applied:
			p.refused = append(p.refused, r)
		case len(p.inFlight) > 0: // the state lags
			oldest := p.inFlight[0]
			oldest.parked = append(oldest.parked, r)
		default:
			continue // the state lags and there is no entry to wait for, so the log decides
		}
		batch[i] = nil
	}
}

// leaveToLog is deferred while claims are compared with committed state. After a panic, the remaining claims go through the log,
// where a panic halts only the group and not the process.
func leaveToLog() { _ = recover() }
