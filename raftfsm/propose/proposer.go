package propose

import (
	"context"
	"runtime"

	"github.com/usherhq/usher/raftfsm/outcome"
)

// Each entry costs a disk write on every replica, so callers share entries. They queue their requests and sleep, and run builds
// one entry from the whole queue. No timer is involved: if nothing is in flight, a single request is submitted at once. Otherwise
// requests gather until the previous entry is complete, or there are enough for another.
//
// A claim whose seat is taken is refused at once. A claim whose seat is wanted by an undecided entry is parked: it waits for that
// entry outside the log, and is queued again.

// Propose sends the command in r through the log, and waits for its result.
//
// If the error is nil, r.Result is what the log decided or would have decided, which may be a rejection such as "seat taken".
// Any error is an *outcome.Error, which says whether the command may have been applied. The request must not be proposed again.
func (p *Proposer) Propose(ctx context.Context, r *Request) error {
	if err := p.fsm.HaltedErr(); err != nil {
		return notApplied(err)
	}
	if fitsLog := r.Prepare(); !fitsLog {
		r.Result = r.Unfit(p.clock.Now())
		return nil
	}
	if err := ctx.Err(); err != nil {
		return notApplied(err)
	}

	defer p.outstanding.Add(-1)
	inProgress := p.outstanding.Add(1)
	if inProgress > int64(p.limit) {
		return notApplied(outcome.ErrOverload)
	}

	if r.IsClaim() && timed(inProgress) {
		r.arrivedAt = p.latency.sample(p.bootNow())
	}

	if err := p.enqueue(r); err != nil {
		return err
	}
	return r.Await(ctx)
}

// entriesInFlight is small because each entry then carries all the commands that arrived during the earlier ones. Two or three
// are faster than many.
const entriesInFlight = 3

func (p *Proposer) run() {
	defer p.wg.Done()
	defer close(p.runEnded)
	defer close(p.submitted)

	for {
		requestsArrived := p.wake
		if len(p.inFlight) >= entriesInFlight {
			requestsArrived = nil
		}
		select {
		case <-p.stop:
			p.failQueued(outcome.ErrClosed)
			return
		case err := <-p.failed:
			p.failQueued(err)
			p.failInFlight(err)
		case completed := <-p.answered:
			p.finishEntry(completed)
		case <-requestsArrived:
		}

		// Yield to the callers that have just got their results, so that their next requests share one entry.
		if len(p.inFlight) > 0 {
			runtime.Gosched()
		}

		// Yield between entries, or callers that retry refused claims in a tight loop would starve raft's heartbeats.
		for len(p.inFlight) < entriesInFlight && p.proposeNext() {
			runtime.Gosched()
		}

		p.signalQuiet()
	}
}

// proposeNext submits at most one entry. It returns false if the proposer is paused, or too few commands are pending.
func (p *Proposer) proposeNext() bool {
	if p.paused.Load() != nil {
		return false
	}
	if tookBatch := p.takePending(); !tookBatch {
		return false
	}

	if err := p.checkMayPropose(); err != nil {
		p.failAll(p.batch, notApplied(err))
		p.failBacklog(notApplied(err))
		clear(p.batch)
		return true
	}

	next := p.buildEntry(p.batch)
	clear(p.batch)
	if next != nil {
		p.submit(next)
	}
	return true
}

// checkMayPropose fails unless this replica leads and has not halted. A command that was logged behind a panic would be applied
// when the group resumes, perhaps hours later.
func (p *Proposer) checkMayPropose() error {
	if err := p.fsm.HaltedErr(); err != nil {
		return err
	}
	if !p.leads() {
		return outcome.ErrNotLeader
	}
	return nil
}

func (p *Proposer) buildEntry(batch []*Request) *entry {
	prefetchCommands(batch)

	p.refuseLost(batch)

	next := p.newEntry()
	p.packUntil(next, batch, commandsInEntry)
	if p.largeAreDue {
		p.packLarge(next)
	}

	if next.isEmpty() {
		p.spare = append(p.spare, next)
		return nil
	}
	return next
}

// packUntil packs requests until the entry has this much work or lacks the bytes, and queues the rest again. It skips nil elements.
func (p *Proposer) packUntil(next *entry, requests []*Request, work int) {
	for i, r := range requests {
		if r == nil {
			continue
		}
		if next.work >= work || next.lacksBytes() {
			p.requeue(requests[i:])
			return
		}
		p.pack(next, r)
	}
}

func (p *Proposer) pack(next *entry, r *Request) {
	if r.mayHaveLost() && p.isClaimed(&r.Envelope) {
		p.park(next, r)
		return
	}

	if callerWaits := r.Take(); !callerWaits {
		return
	}

	if r.holds != nil {
		next.addHolds(r)
		return
	}

	if r.IsClaim() {
		p.markSeats(next, &r.Envelope)
	}
	next.work += r.Work()
	next.data = r.AppendTo(next.data)
	next.requests = append(next.requests, r)
}

// park lets a claim wait for its rival, the earlier claim of one of its seats. Entries are decided in order, so it is enough to
// wait for the newest entry that can contain the rival.
func (p *Proposer) park(next *entry, r *Request) {
	awaited := next
	if len(next.requests) == 0 { // the rival is in flight
		awaited = p.inFlight[len(p.inFlight)-1]
	}
	awaited.parked = append(awaited.parked, r)
}
