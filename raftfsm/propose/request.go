package propose

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/reuse"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/inventory"
)

// This file has the Request, which carries one command from its caller to the proposer and the result back. The two sides run on
// different goroutines, and the caller may stop waiting at any moment. They agree on what has happened through the request's state:
//
//	queued --Take--> taken --Finish--> done
//	   |               |
//	   +----abandon----+-------------> abandoned

// Request is a command to be proposed, and then its result. Get one from NewRequest, and call Free when the result has been read.
type Request struct {
	state atomic.Uint32 // one of the states below
	// The method fetch reads the request just to load it into the CPU's cache. It updates fetched from what it has read, so that the
	// compiler cannot remove these reads. The value means nothing.
	fetched      uint8
	mayBeApplied bool // an earlier proposal of the request may have been applied; see Again
	NeedsLog     bool // the claim goes through the log even if it has lost, so the proposer need not check it

	batch *Batch        // the batch that the caller waits for, or nil if the caller waits for this request alone
	holds *Holds        // if not nil, this set of claims is proposed instead of the Buffer's command
	done  chan struct{} // wakes the caller; capacity 1; unused in a batch

	err       error // valid in the state requestDone
	withdrawn error // the caller's own error, valid in the state requestAbandoned

	arrivedAt   time.Duration // when the claim arrived, as time since boot, if its latency is sampled; otherwise notTimed
	commitIndex uint64        // raft's commit index when the proposer first checked whether this claim has lost, or 0 before that

	// This memory keeps the seats and the holder of a hold next to the request; see OwnHold.
	seats       []uint32 // begins as a slice of fewSeats
	fewSeats    [4]uint32
	shortHolder [40]byte

	Result command.Result // valid when Propose has returned nil
	// The Buffer holds the command. It is last, because claims use only its first fields.
	command.Buffer
}

// The states of a request.
const (
	requestQueued    = 0 // the request is certainly not in the log
	requestTaken     = 1 // the request may be in the log
	requestDone      = 2 // the request has its result or its error
	requestAbandoned = 3 // its caller has stopped waiting
)

// conflictsKept is the largest capacity at which a slice of seats or of conflicts (the seats that a claim could not get) is
// reused. Larger slices are freed.
const conflictsKept = 64

// requestPool holds freed requests, so that a claim allocates nothing.
var requestPool = reuse.Pool{Pool: sync.Pool{New: func() any {
	r := &Request{done: make(chan struct{}, 1)}
	r.seats = r.fewSeats[:0]
	return r
}}}

// NewRequest returns an empty request.
func NewRequest() *Request {
	r := requestPool.Get().(*Request)
	r.state.Store(requestQueued)
	r.err = nil
	r.withdrawn = nil
	r.mayBeApplied = false
	r.NeedsLog = false
	r.batch = nil
	r.arrivedAt = notTimed
	r.commitIndex = 0
	return r
}

// Again prepares a failed request of a batch for a retry. If the failed attempt may have been applied, Err reports all later errors
// with outcome.Unknown.
func (r *Request) Again() {
	r.mayBeApplied = r.mayBeApplied || outcome.Of(r.err) == outcome.Unknown
	r.state.Store(requestQueued)
	r.err = nil
	r.arrivedAt = notTimed
	r.commitIndex = 0
}

// Err returns the error of a request in a batch, after Batch.Await has returned. If the error is nil, Result is valid.
func (r *Request) Err() error {
	var err error
	if r.state.Load() == requestAbandoned {
		err = r.withdrawn // the proposer may be setting r.err now
	} else {
		err = r.err
	}
	if !r.mayBeApplied {
		return err
	}

	// An earlier proposal may have been applied, so no failure of this proposal can promise that nothing has happened. A rejection
	// for a revoked API key counts as such a failure: it says only that the retry was not allowed, and nothing about what became of
	// the earlier proposal.
	if err == nil && r.Result.Err == apikey.ErrRevoked {
		err = r.Result.Err
	}
	if err != nil {
		return &outcome.Error{Outcome: outcome.Unknown, Err: err}
	}
	return nil
}

// mayHaveLost reports whether the request is a claim that could be rejected without the log.
func (r *Request) mayHaveLost() bool { return !r.NeedsLog && r.IsClaim() }

// isLarge reports whether the request waits in the backlog. Holds have no large claims.
func (r *Request) isLarge() bool { return r.holds == nil && IsLarge(&r.Envelope) }

// commands returns how many commands the request has.
func (r *Request) commands() int {
	if r.holds != nil {
		return len(r.holds.Results)
	}
	return 1
}

// Seats returns a slice for n seat numbers that is valid until Free.
func (r *Request) Seats(n int) []uint32 {
	if cap(r.seats) < n {
		r.seats = make([]uint32, n, max(n, 8))
	}
	return r.seats[:n]
}

// OwnHold copies the seats and the holder of a hold into the request, so that the proposer finds them in the same cache lines.
func (r *Request) OwnHold() {
	if hold, ok := r.Cmd.(*shard.Hold); ok {
		hold.Seats = append(r.Seats(len(hold.Seats))[:0], hold.Seats...)
		hold.Holder = append(r.shortHolder[:0], hold.Holder...)
	}
}

// Read decodes the next command of reader into the request. It returns what command.Reader.Next returns: false if no command
// was read.
func (r *Request) Read(reader *command.Reader) bool {
	// Most commands are holds, so lend the request's memory for their seats, and keep that memory if it has grown.
	hold := r.SetHold()
	hold.Seats = r.seats
	ok := reader.Next(&r.Buffer)
	r.seats = hold.Seats[:0]
	return ok
}

// Free returns the request to the pool. The caller must not use it afterwards. An abandoned request is left to the garbage
// collector instead, because the proposer may still use it.
func (r *Request) Free() {
	if r.state.Load() == requestAbandoned {
		return
	}

	// Keep the slices for the next use, unless they have grown large.
	conflicts := r.Result.Conflicts[:0]
	if cap(conflicts) > conflictsKept {
		conflicts = nil
	}
	if cap(r.seats) > conflictsKept {
		r.seats = nil
	}

	r.holds = nil
	r.Clear()
	r.Result = command.Result{Result: shard.Result{Outcome: inventory.Outcome{Conflicts: conflicts}}}
	requestPool.Put(r)
}

// Await waits until the request is complete, and returns its error. If ctx ends first, Await abandons the request. fetch returns
// r.err, after it has loaded the request into the CPU's cache.
func (r *Request) Await(ctx context.Context) error {
	if ctx.Done() == nil {
		<-r.done // much cheaper than a select
		return r.fetch()
	}
	select {
	case <-r.done:
		return r.fetch()
	case <-ctx.Done():
	}
	if !r.abandon(ctx.Err()) {
		<-r.done // it completed at the last moment
		return r.err
	}
	return r.withdrawn
}

// abandon ends the wait for a request. It returns false if the request has already completed. A request that has not been taken
// yet never will be, so its outcome is NotApplied. The outcome of a taken request is Unknown.
func (r *Request) abandon(why error) bool {
	withdrawn := &outcome.Error{Outcome: outcome.NotApplied, Err: why}
	if !r.state.CompareAndSwap(requestQueued, requestAbandoned) {
		withdrawn.Outcome = outcome.Unknown
		if !r.state.CompareAndSwap(requestTaken, requestAbandoned) {
			return false
		}
	}
	r.withdrawn = withdrawn
	return true
}

// Take marks the request as taken from its queue. It returns false if the caller has stopped waiting. After true, Finish must be called.
func (r *Request) Take() bool { return r.state.CompareAndSwap(requestQueued, requestTaken) }

// Finish completes a request that was taken, and wakes its caller.
func (r *Request) Finish(err error) {
	r.err = err
	batch := r.batch // read now: once it is complete, a caller who leaves a batch may free the request
	if !r.state.CompareAndSwap(requestTaken, requestDone) {
		return // its caller has left
	}
	if batch == nil {
		r.done <- struct{}{}
	} else if batch.remaining.Add(-1) == 0 {
		batch.done <- struct{}{}
	}
}

// isOver reports whether the request is done or abandoned.
func (r *Request) isOver() bool { return r.state.Load() >= requestDone }
