package propose

import (
	"context"
	"runtime"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard/inventory"
)

// This file is where the leader turns the commands of many callers into few Raft log entries. Each entry costs a disk write on
// every replica, so sharing entries is what makes a sale fast.
//
// Callers put requests into a queue and sleep. One goroutine, run, repeatedly takes the whole queue, builds one entry from it, and
// submits the entry to raft. The entry is then "in flight" until raft has committed and applied it, at which point its callers are
// woken (flight.go). No timer is involved. If nothing is in flight, a single request is submitted at once. Otherwise requests
// gather until the previous entry is complete, or until there are enough for another entry.
//
// Claims, which are requests for seats, often compete, and the losers are kept out of the log. A claim whose seat is already taken
// is refused at once. A claim whose seat is wanted by an undecided entry is "parked": it waits for that entry, and is queued again.

// Propose sends the command in r through the log, and waits for its result.
//
// If the error is nil, r.Result is what the log decided or would have decided, which may be a rejection such as "seat taken".
// Any error is an *outcome.Error, which says whether the command may have been applied. The request must not be proposed again.
func (p *Proposer) Propose(ctx context.Context, r *Request) error {
	// Turn the request away if the state machine has halted, the command cannot be logged, or the caller has given up.
	if err := p.fsm.HaltedErr(); err != nil {
		return notApplied(err)
	}
	if fitsLog := r.Prepare(); !fitsLog {
		r.Result = command.Refusal(p.clock.Now(), inventory.ErrBadRequest)
		return nil
	}
	if err := ctx.Err(); err != nil {
		return notApplied(err)
	}

	// Bound the number of requests in progress, so that an overloaded leader refuses work instead of piling it up.
	defer p.outstanding.Add(-1)
	inProgress := p.outstanding.Add(1)
	if inProgress > int64(p.limit) {
		return notApplied(outcome.ErrOverload)
	}

	// Time a sample of the claims, for the latency metric.
	if r.IsClaim() && timed(inProgress) {
		r.arrivedAt = p.latency.sample(p.bootNow())
	}

	// Hand the request to the run goroutine, and sleep until it has a result.
	if err := p.enqueue(r); err != nil {
		return err
	}
	return r.Await(ctx)
}

// entriesInFlight is the most entries that may be in flight at once. Two or three are faster than many, because each entry then
// carries all the commands that arrived while the earlier entries were in flight.
const entriesInFlight = 3

// run is the goroutine that builds and submits entries, until the proposer is closed.
func (p *Proposer) run() {
	defer p.wg.Done()
	defer close(p.runEnded)
	defer close(p.submitted)

	for {
		// Sleep until there is work. New requests count as work only while there is room for another entry.
		requestsArrived := p.wake
		if len(p.inFlight) >= entriesInFlight {
			requestsArrived = nil // a nil channel is never ready
		}
		select {
		case <-p.stop:
			p.failQueued(outcome.ErrClosed)
			return
		case err := <-p.failed:
			p.failQueued(err)
			p.failInFlight(err)
		case completed := <-p.answered:
			p.finishEntry(completed) // the claims that were parked on this entry go back into the queue
		case <-requestsArrived:
		}

		// While an entry is in flight there is no hurry. Yield to the callers that have just got their results, so that their
		// next requests share one entry.
		if len(p.inFlight) > 0 {
			runtime.Gosched()
		}

		// Propose as many entries as there is room for. Yield in between, or callers that retry refused claims in a tight loop
		// would starve raft's heartbeats.
		for len(p.inFlight) < entriesInFlight && p.proposeNext() {
			runtime.Gosched()
		}

		// If a backup has paused the proposer, tell the backup once nothing is in flight.
		p.signalQuiet()
	}
}

// proposeNext takes all pending requests, and submits at most one entry for them. It returns false, and takes nothing, if the
// proposer is paused or too few commands are pending to be worth an entry.
func (p *Proposer) proposeNext() bool {
	if p.paused.Load() != nil {
		return false
	}
	if tookBatch := p.takePending(); !tookBatch { // moves the queue to p.batch
		return false
	}

	// Only a healthy leader may write to the log.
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

// checkMayPropose returns an error if this replica is not the leader, or if a panic has halted its state machine. A command that
// was logged behind the panic would be applied when the group resumes, perhaps hours later.
func (p *Proposer) checkMayPropose() error {
	if err := p.fsm.HaltedErr(); err != nil {
		return err
	}
	if !p.leads() {
		return outcome.ErrNotLeader
	}
	return nil
}

// buildEntry refuses, parks or packs the requests of a batch. It returns the entry to submit, or nil if nothing was packed.
func (p *Proposer) buildEntry(batch []*Request) *entry {
	// Other cores wrote the requests, so load them all into this core's cache before working on them.
	prefetchCommands(batch)

	// Refuse the claims that have already lost. This sets their elements of batch to nil.
	p.refuseLost(batch)

	// Pack the remaining requests in their order of arrival, and then large claims.
	next := p.newEntry()
	p.packUntil(next, batch, commandsInEntry)
	if p.largeAreDue {
		p.packLarge(next)
	}

	if next.isEmpty() {
		p.spare = append(p.spare, next) // keep its memory for a later entry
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

// pack adds a request to the entry that is being built, or parks the request.
func (p *Proposer) pack(next *entry, r *Request) {
	// Park a claim if an undecided entry wants one of its seats. The claim has probably lost, but that is not certain yet.
	// mayHaveLost is true for the claims that can be refused without the log.
	if r.mayHaveLost() && p.isClaimed(&r.Envelope) {
		p.park(next, r)
		return
	}

	// Skip a request whose caller has stopped waiting. Once taken, a request can no longer be withdrawn from the log.
	if callerWaits := r.Take(); !callerWaits {
		return
	}

	// A bulk request carries many claims that its caller has already encoded. They are appended as they are, without parking or
	// marking, because while few claims lose it is cheaper to let the state machine refuse them.
	if r.holds != nil {
		next.addHolds(r)
		return
	}

	// Mark the seats of a claim, so that later claims of the same seats are parked, and encode the command.
	if r.IsClaim() {
		p.markSeats(next, &r.Envelope)
	}
	next.work += r.Work()
	next.data = r.AppendTo(next.data)
	next.requests = append(next.requests, r)
}

// park lets a claim wait for its rival, the earlier claim of one of its seats. The rival is in the entry next, or in an entry in
// flight. Entries are decided in order, so it is enough to wait for the newest entry that can contain the rival.
func (p *Proposer) park(next *entry, r *Request) {
	awaited := next
	if len(next.requests) == 0 { // The rival cannot be in an empty entry, so it is in flight.
		awaited = p.inFlight[len(p.inFlight)-1]
	}
	awaited.parked = append(awaited.parked, r)
}
