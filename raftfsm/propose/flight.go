package propose

import (
	"cmp"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/internal/future"
)

// This file follows a log entry while it is in flight: from its submission to raft until its callers have their results. Two
// goroutines share the work. run calls submit and finishEntry, and awaitEntries waits for raft in between.
//
// An entry has two lists of requests: requests with one command each, and holds, the bulk requests with many claims each. It also
// marks the seats that it claims. A later claim of a marked seat is parked, which means that it waits outside the log until the
// entry is complete.

// flight holds the entries that raft is working on.
type flight struct {
	submitted  chan *entry // from run to awaitEntries, in order; capacity entriesInFlight
	answered   chan *entry // from awaitEntries back to run; capacity entriesInFlight, so a send never blocks
	requestsMu sync.Mutex  // guards entry.requests of the entries in flight
	inFlight   []*entry    // oldest first
	sequence   uint64      // the number of the last entry that this proposer submitted
}

// enqueueTimeout limits the time until raft's main loop accepts an entry.
const enqueueTimeout = 5 * time.Second

// submit hands an entry to raft. It blocks while raft's main loop writes to disk, and meanwhile the requests for the next entry
// gather.
func (p *Proposer) submit(e *entry) {
	// Encode the entry, and tell the state machine where to write the results of its commands.
	p.sequence++
	data, results := e.encode(command.Head{Stamp: p.clock.Stamp(), Origin: p.entries.Origin, Sequence: p.sequence})
	p.entries.Put(e.head.Sequence, results)

	// Record the entry as in flight. The entry's commit will renew the leader lease, the time in which this leader may refuse
	// claims from memory. The lease counts from e.proposed, so that time must be read before raft gets the entry.
	p.inFlight = append(p.inFlight, e)
	p.observer.Entry(len(data), int(e.head.Count))
	e.proposed = p.began()
	p.progress.outstanding.Add(1)

	// raft may drop a future at its shutdown. Until ends the wait for such a future when p.abandon is closed.
	e.future = future.Until(p.raft.Apply(data, enqueueTimeout), p.abandon)
	p.submitted <- e
}

// awaitEntries waits for each entry's future, in order, wakes the callers, and returns the entry to run.
func (p *Proposer) awaitEntries() {
	defer p.wg.Done()
	for e := range p.submitted {
		err := e.future.Error()
		p.progress.answered(err)
		p.answer(e, err)
		p.answered <- e // also after stop: finishEntry relies on getting every entry, in order
	}
}

// answer gives the callers of an entry their results or an error, unless failInFlight has already failed them. err is the error
// of the entry's future.
func (p *Proposer) answer(e *entry, err error) {
	p.requestsMu.Lock()
	defer p.requestsMu.Unlock()
	if err == nil {
		err = p.deliver(e)
	} else if errors.Is(err, raft.ErrRaftShutdown) {
		err = cmp.Or(p.fsm.HaltedErr(), err) // a fault shuts raft down too
	}
	if err != nil {
		p.entries.Drop(e.head.Sequence)
		p.failAll(e.requests, failure(err))
		p.failAll(e.holds, failure(err))
		e.results = nil // not reused, because the FSM may still write to it
	}
	p.observer.Answered(p.bootNow()-e.proposed, err)
	e.forget()
}

// deliver completes the requests of an applied entry with their results. If the state machine responded with an error, deliver
// returns that error and completes nothing.
func (p *Proposer) deliver(e *entry) error {
	if err, failed := e.future.Response().(error); failed {
		return err
	}

	// The commit proves that this replica still led when it proposed the entry.
	p.lease.confirm(e.proposed)
	now := p.bootNow()
	p.bottleneck.noteCommit(now - e.proposed)

	// Copy each result into its request. The conflicts, the seats that a losing claim could not get, go into the request's own
	// memory, because the entry's memory is reused.
	for i, r := range e.requests {
		conflicts := r.Result.Conflicts[:0]
		result := &e.results[i]
		r.Result = *result
		r.Result.Conflicts = append(conflicts, result.Conflicts...)
		if cap(result.Conflicts) > conflictsKept {
			result.Conflicts = nil // too large to keep for the next entry
		}
		p.latency.record(r.arrivedAt, now)
		r.Finish(nil)
	}

	// The state machine has written the results of bulk requests directly into their Holds.
	for _, r := range e.holds {
		p.latency.record(r.arrivedAt, now)
		r.Finish(nil)
	}
	return nil
}

// finishEntry takes a completed entry out of flight. It unmarks the entry's seats, and queues again the claims that were parked on
// the entry. The holds that the entry granted are committed state now, from which those claims can be refused.
func (p *Proposer) finishEntry(e *entry) {
	p.inFlight = slices.Delete(p.inFlight, 0, 1) // raft completes entries in order
	p.unmarkSeats(e)
	p.requeue(e.parked)

	// Keep the entry's memory for a later entry.
	clear(e.parked)
	e.parked = e.parked[:0]
	e.future = nil
	if len(p.spare) < entriesInFlight {
		p.spare = append(p.spare, e)
	}
}
