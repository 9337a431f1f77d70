package propose

import (
	"cmp"
	"context"
	"errors"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard/inventory"
)

const (
	// entriesInFlight limits the entries in flight. Two or three are faster than many, because each
	// has all commands that arrived while the earlier ones were in flight.
	entriesInFlight = 3
	// commandsInEntry limits the cost of applying an entry, in plain commands.
	commandsInEntry = 8192
	// conflictsKept is the largest capacity of a reused slice of conflicts or seats. Larger ones are freed.
	conflictsKept = 64
	// enqueueTimeout limits the time until raft's main loop accepts an entry.
	enqueueTimeout = 5 * time.Second
)

// Config configures a Proposer.
type Config struct {
	Raft *raft.Raft
	FSM  *machine.FSM
	// Results is the table that FSM was made with.
	Results *machine.ResultTable
	Clock   *clock.Logical
	Boot    *clock.Boot
	// Causes gives each entry its vector clock. It may be nil.
	Causes *command.VectorClock
	// VoteHold is how long after a message from the leader a follower votes for no other node.
	VoteHold time.Duration
	// Limit is how many requests may be in progress. More are refused with outcome.ErrOverload.
	Limit    int
	Observer Observer
}

// Observer receives events for metrics. Its methods are called from several goroutines at once and must not block.
type Observer interface {
	// Refused reports that this many claims were refused without the log.
	Refused(claims int)
	// Entry reports an entry that was proposed, with its size in bytes and its number of commands.
	Entry(bytes, commands int)
	// Answered reports that raft has completed an entry, and the time since its proposal. err is nil if the entry was
	// applied.
	Answered(took time.Duration, err error)
}

// Proposer packs the commands of many callers into few log entries. One goroutine takes all pending requests, refuses lost claims
// from committed state (lease.go), parks claims of seats that an entry in flight also claims, and makes one entry of the rest. A
// parked claim waits until that entry is decided, and is then queued again. There is no timer: requests gather while raft commits
// the entry before (gather.go).
type Proposer struct {
	raft       *raft.Raft
	leads      func() bool   // whether raft is in the state Leader
	term       func() uint64 // raft's term
	committed  func() uint64 // raft's commit index
	fsm        *machine.FSM
	clock      *clock.Logical
	bootNow    func() time.Duration // Boot.Latest
	began      func() time.Duration // Boot.Earliest
	lease      *lease
	causes     *command.VectorClock
	entries    *machine.ResultTable
	limit      int // Config.Limit
	observer   Observer
	progress   progress
	latency    latencies
	bottleneck bottleneck

	wake          chan struct{} // capacity 1
	paused        atomic.Pointer[Pause]
	earlyRefusals atomic.Uint32 // claims that an EarlyCheck has decided
	earlyCredit   atomic.Int64  // while positive, there is an EarlyCheck; see creditPerRefusal
	wanted        wanted        // also keeps the fields above, which every caller reads, off the cache line that every caller writes

	mu          sync.Mutex
	pending     []*Request
	queued      int          // commands of pending
	wakeAt      int          // run is woken when queued reaches this
	closed      error        // why no more requests are accepted; nil: they are
	outstanding atomic.Int64 // callers inside Propose: pending, parked or in flight
	_           [64]byte     // padding: keeps the fields below, which the proposer's goroutine writes, off that cache line

	submitted  chan *entry // entries given to raft, in order; capacity entriesInFlight
	answered   chan *entry // entries that raft has completed; capacity entriesInFlight, so a send never blocks
	stop       chan struct{}
	runEnded   chan struct{} // closed when run has ended
	failed     chan error    // the error of Fail; capacity 1
	wg         sync.WaitGroup
	requestsMu sync.Mutex // guards entry.requests of entries in flight
	inFlight   []*entry   // in flight, oldest first
	sequence   uint64
	batch      []*Request // taken from pending, being processed
	refused    []*Request
	claimed    map[uint32]*claims // seats claimed in flight, by event
	spare      []*entry           // completed entries, for reuse
	lastSpare  []*Request         // a former slice of pending, which requeue reuses
}

// New starts a Proposer. The caller must end it with Close and Wait.
func New(c Config) *Proposer {
	p := &Proposer{
		raft: c.Raft, leads: func() bool { return c.Raft.State() == raft.Leader }, term: c.Raft.CurrentTerm, committed: c.Raft.CommitIndex,
		fsm: c.FSM, clock: c.Clock, bootNow: c.Boot.Latest, began: c.Boot.Earliest, lease: newLease(c.VoteHold, clock.Tick),
		entries: c.Results, causes: c.Causes, limit: c.Limit, observer: c.Observer, wakeAt: 1,
		wake: make(chan struct{}, 1), submitted: make(chan *entry, entriesInFlight), answered: make(chan *entry, entriesInFlight),
		stop: make(chan struct{}), failed: make(chan error, 1), claimed: make(map[uint32]*claims), runEnded: make(chan struct{}),
	}
	p.wg.Add(2)
	go p.run()
	go p.awaitEntries()
	return p
}

// Propose proposes a request and waits for its result. If the error is nil, r.Result is what the log decided, or would have decided.
// Other errors are *outcome.Error, which says whether the command was applied. The request must not be proposed again.
func (p *Proposer) Propose(ctx context.Context, r *Request) error {
	if err := p.fsm.HaltedErr(); err != nil {
		return &outcome.Error{Outcome: outcome.NotApplied, Err: err}
	}
	if !r.Prepare() {
		r.Result = command.Refusal(p.clock.Now(), inventory.ErrBadRequest)
		return nil
	}
	if err := ctx.Err(); err != nil {
		return &outcome.Error{Outcome: outcome.NotApplied, Err: err}
	}
	defer p.outstanding.Add(-1)
	n := p.outstanding.Add(1)
	if n > int64(p.limit) {
		return &outcome.Error{Outcome: outcome.NotApplied, Err: outcome.ErrOverload}
	}
	if r.IsClaim() && timed(n) {
		r.arrivedAt = p.latency.sample(p.bootNow())
	}
	if err := p.enqueue(r); err != nil {
		return err
	}
	return r.Await(ctx)
}

func (p *Proposer) enqueue(r *Request) error {
	p.mu.Lock()
	switch {
	case p.closed != nil:
		err := p.closed
		p.mu.Unlock()
		return &outcome.Error{Outcome: outcome.NotApplied, Err: err}
	case p.queued+r.commands() > p.limit: // includes requests whose callers have left
		p.mu.Unlock()
		return &outcome.Error{Outcome: outcome.NotApplied, Err: outcome.ErrOverload}
	}
	p.pending = append(p.pending, r)
	filled := p.addQueued(r.commands())
	p.mu.Unlock()
	if filled {
		p.signal()
	}
	return nil
}

// addQueued counts commands that were added to pending, and reports whether run must be woken. The caller must hold mu.
func (p *Proposer) addQueued(commands int) (filled bool) {
	before := p.queued
	p.queued += commands
	return before < p.wakeAt && p.queued >= p.wakeAt
}

func (p *Proposer) signal() {
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

func (p *Proposer) run() {
	defer p.wg.Done()
	defer close(p.runEnded)
	defer close(p.submitted)
	for {
		wake := p.wake
		if len(p.inFlight) >= entriesInFlight {
			wake = nil
		}
		select {
		case <-p.stop:
			p.failQueued(outcome.ErrClosed)
			return
		case err := <-p.failed:
			p.failQueued(err)
			p.failInFlight(err)
		case e := <-p.answered:
			p.finishEntry(e)
		case <-wake:
		}
		if len(p.inFlight) > 0 {
			// An entry that has just completed woke many callers. Let them run, so that their next requests share one entry.
			runtime.Gosched()
		}
		for len(p.inFlight) < entriesInFlight && p.proposeNext() {
			// Callers that spin on refusals must not starve raft's heartbeats.
			runtime.Gosched()
		}
		p.signalQuiet()
	}
}

// proposeNext processes all pending requests, and proposes at most one entry. It returns false if there
// were too few, or during a pause.
func (p *Proposer) proposeNext() bool {
	if p.paused.Load() != nil {
		return false
	}
	if !p.takePending() {
		return false
	}
	err := p.fsm.HaltedErr() // what is logged behind a panic would be applied when the group resumes, perhaps hours later
	if err == nil && !p.leads() {
		err = outcome.ErrNotLeader
	}
	if err != nil {
		p.failAll(p.batch, &outcome.Error{Outcome: outcome.NotApplied, Err: err})
		clear(p.batch)
		return true
	}
	e := p.buildEntry(p.batch)
	clear(p.batch)
	if e != nil {
		p.submit(e)
	}
	return true
}

// takePending moves the pending requests to p.batch, if they are enough for an entry. Otherwise run is woken when they are.
func (p *Proposer) takePending() bool {
	needed := p.commandsForEntry()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.wakeAt = needed
	if p.queued < needed {
		return false
	}
	p.batch, p.pending, p.queued = p.pending, p.batch[:0], 0
	return true
}

// buildEntry refuses, parks or packs each request. It returns the entry to propose, or nil if it would be empty.
func (p *Proposer) buildEntry(batch []*Request) *entry {
	prefetchCommands(batch)
	p.refuseLost(batch)
	e := p.newEntry()
	full := false
	for i, r := range batch {
		if r == nil {
			continue
		}
		full = full || e.isFull()
		if full {
			p.requeue(batch[i:])
			break
		}
		p.pack(e, r)
	}
	if e.isEmpty() {
		p.spare = append(p.spare, e)
		return nil
	}
	return e
}

// refuseLost completes the claims that committed state has already decided, and sets their places in the batch to nil.
// It finds those that came from other nodes, were parked, or were not checked early. A claim is parked if the state
// lacks entries that were committed when the claim arrived, because its caller may have seen them on a follower.
func (p *Proposer) refuseLost(batch []*Request) {
	if !slices.ContainsFunc(batch, (*Request).mayHaveLost) {
		return
	}
	term := p.term()
	committed := p.committed()
	s, ok := p.lockLeased(term, true)
	if !ok {
		return
	}
	p.findLost(batch, &s, committed)
	p.fsm.UnlockSeats()
	if len(p.refused) == 0 {
		return
	}
	for _, r := range p.refused {
		if r.Take() {
			p.latency.record(r.arrivedAt, s.boot)
			r.Finish(nil)
		}
	}
	p.observer.Refused(len(p.refused))
	p.addCredit(len(p.refused))
	clear(p.refused)
	p.refused = p.refused[:0]
}

// findLost is the part of refuseLost that reads the state.
func (p *Proposer) findLost(batch []*Request, s *leasedState, committed uint64) {
	defer leaveToLog()
	renew := !s.fresh
	for i, r := range batch {
		if !r.mayHaveLost() {
			continue
		}
		r.commitIndex = cmp.Or(r.commitIndex, committed)
		switch {
		case p.isClaimed(&r.Envelope):
			continue // its seat was free a moment ago, and pack parks it
		case !s.Decided(s.now, &r.Envelope, &r.Result.Result):
			continue
		case renew:
			renew = false
			continue // one claim goes through the log, which renews the lease before it expires
		case r.commitIndex <= s.applied:
			p.refused = append(p.refused, r)
		case len(p.inFlight) > 0:
			p.inFlight[0].parked = append(p.inFlight[0].parked, r)
		default:
			continue // the log decides
		}
		batch[i] = nil
	}
}

// pack adds a request to the entry. A claim is parked instead if one of its seats is already
// claimed in an undecided entry: it has probably lost, but that is not certain yet.
func (p *Proposer) pack(e *entry, r *Request) {
	if r.mayHaveLost() && p.isClaimed(&r.Envelope) {
		awaited := e
		if len(e.requests) == 0 {
			awaited = p.inFlight[len(p.inFlight)-1] // e has no claims, so an entry in flight has the seat
		}
		awaited.parked = append(awaited.parked, r)
		return
	}
	if !r.Take() {
		return // its caller has left
	}
	if r.holds != nil {
		e.work += r.holds.work
		e.holdBytes += len(r.holds.commands)
		e.holds = append(e.holds, r)
		return
	}
	if r.IsClaim() {
		p.claim(e, &r.Envelope)
	}
	e.work += r.Work()
	e.data = r.AppendTo(e.data)
	e.requests = append(e.requests, r)
}

func (p *Proposer) newEntry() *entry {
	if n := len(p.spare); n > 0 {
		e := p.spare[n-1]
		p.spare = p.spare[:n-1]
		e.data = command.Begin(e.data)
		e.work = 0
		e.holdBytes = 0
		return e
	}
	return &entry{causes: p.causes, data: command.Begin(make([]byte, 0, 4<<10))} // it keeps what it grows to
}

// submit passes the entry to raft. It blocks while raft's main loop writes to disk. Meanwhile
// the requests for the next entry gather.
func (p *Proposer) submit(e *entry) {
	p.sequence++
	data, results := e.encode(command.Head{Stamp: p.clock.Stamp(), Origin: p.entries.Origin, Sequence: p.sequence})
	p.entries.Put(e.head.Sequence, results)
	p.inFlight = append(p.inFlight, e)
	p.observer.Entry(len(data), int(e.head.Count))
	e.proposed = p.began()
	p.progress.outstanding.Add(1)
	e.future = p.raft.Apply(data, enqueueTimeout)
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

// answer gives the entry's callers their results or the error, unless failInFlight has already failed them.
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

// deliver completes the requests of an applied entry with their results.
func (p *Proposer) deliver(e *entry) error {
	if err, ok := e.future.Response().(error); ok {
		return err
	}
	p.lease.confirm(e.proposed)
	now := p.bootNow()
	p.bottleneck.noteCommit(now - e.proposed)
	for i, r := range e.requests {
		conflicts := r.Result.Conflicts[:0]
		res := &e.results[i]
		r.Result = *res
		r.Result.Conflicts = append(conflicts, res.Conflicts...)
		if cap(res.Conflicts) > conflictsKept {
			res.Conflicts = nil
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

// finishEntry removes the marks of the seats that a completed entry claimed, and queues the claims again that were
// parked on it. The entry's holds are committed state now, from which those claims can be refused.
func (p *Proposer) finishEntry(e *entry) {
	p.inFlight = slices.Delete(p.inFlight, 0, 1) // raft completes entries in order
	p.unclaim(e)
	p.requeue(e.parked)
	clear(e.parked)
	e.parked = e.parked[:0]
	e.future = nil
	if len(p.spare) < entriesInFlight {
		p.spare = append(p.spare, e)
	}
}

// requeue puts requests back at the front of the queue.
func (p *Proposer) requeue(rs []*Request) {
	if len(rs) == 0 {
		return
	}
	p.mu.Lock()
	queue := p.lastSpare[:0]
	for _, r := range rs {
		if r != nil {
			queue = append(queue, r)
			p.queued += r.commands()
		}
	}
	queue = append(queue, p.pending...)
	clear(p.pending)
	p.lastSpare = p.pending[:0]
	p.pending = queue
	p.mu.Unlock()
	p.signal()
}

// Current reports whether this replica certainly leads the group. What a caller reads afterwards has everything that
// was decided before the call. See lease.
func (p *Proposer) Current() bool { return p.leads() && p.lease.valid(p.bootNow()) }

// SuspendEvidence suspends the leader lease, so that all claims go through the log until resume is called. A leadership transfer
// needs this, because followers then vote without waiting for a timeout.
func (p *Proposer) SuspendEvidence() (resume func()) {
	p.lease.suspend()
	return func() { p.lease.resume(p.bootNow()) }
}
