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

type flight struct {
	submitted  chan *entry // from run to awaitEntries, in order
	answered   chan *entry // back to run; a send never blocks
	requestsMu sync.Mutex  // guards entry.requests of the entries in flight
	inFlight   []*entry    // oldest first
	sequence   uint64
}

const enqueueTimeout = 5 * time.Second

// submit blocks while raft's main loop writes to disk, and meanwhile the requests for the next entry gather.
func (p *Proposer) submit(e *entry) {
	p.sequence++
	data, results := e.encode(command.Head{Stamp: p.clock.Stamp(), Origin: p.entries.Origin, Sequence: p.sequence})
	p.entries.Put(e.head.Sequence, results)

	// The lease counts from e.proposed, so that time must be read before raft gets the entry.
	p.inFlight = append(p.inFlight, e)
	p.observer.Entry(len(data), int(e.head.Count))
	e.proposed = p.began()
	p.progress.outstanding.Add(1)

	// raft may drop a future at its shutdown.
	e.future = future.Until(p.raft.Apply(data, enqueueTimeout), p.abandon)
	p.submitted <- e
}

func (p *Proposer) awaitEntries() {
	defer p.wg.Done()
	for e := range p.submitted {
		err := e.future.Error()
		p.progress.answered(err)
		p.answer(e, err)
		p.answered <- e // also after stop: finishEntry relies on getting every entry, in order
	}
}

// answer gives an entry's callers their results, unless failInFlight has already failed them.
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

// deliver completes the requests of an applied entry. If the state machine responded with an error, it returns that error and
// completes nothing.
func (p *Proposer) deliver(e *entry) error {
	if err, failed := e.future.Response().(error); failed {
		return err
	}

	// The commit proves that this replica still led when it proposed the entry.
	p.lease.confirm(e.proposed)
	now := p.bootNow()
	p.bottleneck.noteCommit(now - e.proposed)

	// The conflicts go into the request's own memory, because the entry's is reused.
	for i, r := range e.requests {
		conflicts := r.Result.Conflicts[:0]
		result := &e.results[i]
		r.Result = *result
		r.Result.Conflicts = append(conflicts, result.Conflicts...)
		if cap(result.Conflicts) > conflictsKept {
			result.Conflicts = nil
		}
		p.latency.record(r.arrivedAt, now)
		r.Finish(nil)
	}

	for _, r := range e.holds {
		p.latency.record(r.arrivedAt, now)
		r.Finish(nil)
	}
	return nil
}

// finishEntry queues again the claims that were parked on e. The holds that e granted are committed state now, from which those
// claims can be refused.
func (p *Proposer) finishEntry(e *entry) {
	p.inFlight = slices.Delete(p.inFlight, 0, 1) // raft completes entries in order
	p.unmarkSeats(e)
	p.requeue(e.parked)

	clear(e.parked)
	e.parked = e.parked[:0]
	e.future = nil
	if len(p.spare) < entriesInFlight {
		p.spare = append(p.spare, e)
	}
}
