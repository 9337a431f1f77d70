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

// The caller and the proposer run on different goroutines, and the caller may stop waiting at any moment. They agree through the
// request's state:
//
//	queued --Take--> taken --Finish--> done
//	   |               |
//	   +----abandon----+-------------> abandoned

// Request is a command to be proposed, and then its result. Get one from NewRequest, and call Free when the result has been read.
type Request struct {
	state atomic.Uint32
	// fetched only keeps the compiler from removing the reads of fetch.
	fetched      uint8
	mayBeApplied bool // an earlier proposal may have been applied; see Again
	NeedsLog     bool // the claim goes through the log even if it has lost, so the proposer need not check it

	batch *Batch        // nil if the caller waits for this request alone
	holds *Holds        // if not nil, proposed instead of the Buffer's command
	done  chan struct{} // unused in a batch

	err       error // valid in the state requestDone
	withdrawn error // the caller's own error, valid in the state requestAbandoned

	arrivedAt   time.Duration // on the boot clock, or notTimed
	commitIndex uint64        // raft's commit index when findLost first checked the claim, or 0

	// See OwnHold.
	seats       []uint32
	fewSeats    [4]uint32
	shortHolder [40]byte

	Result command.Result // valid when Propose has returned nil
	// The Buffer is last, because claims use only its first fields.
	command.Buffer
}

const (
	requestQueued    = 0 // certainly not in the log
	requestTaken     = 1 // may be in the log
	requestDone      = 2
	requestAbandoned = 3 // its caller has stopped waiting
)

// conflictsKept is the largest capacity at which a slice of seats or conflicts is reused.
const conflictsKept = 64

// requestPool keeps a claim from allocating.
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

	// An earlier proposal may have been applied, so no failure can promise that nothing has happened. That includes a revoked API
	// key, which says only that the retry was not allowed.
	if err == nil && r.Result.Err == apikey.ErrRevoked {
		err = r.Result.Err
	}
	if err != nil {
		return &outcome.Error{Outcome: outcome.Unknown, Err: err}
	}
	return nil
}

func (r *Request) mayHaveLost() bool { return !r.NeedsLog && r.IsClaim() }

func (r *Request) isLarge() bool { return r.holds == nil && IsLarge(&r.Envelope) }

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
	// Most commands are holds, so lend the request's memory for their seats.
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

// Await waits until the request is complete, and returns its error. If ctx ends first, Await abandons the request.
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

// abandon ends the wait for a request, and returns false if it has already completed. A request that has not been taken yet never
// will be, so its outcome is NotApplied.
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
		return
	}
	if batch == nil {
		r.done <- struct{}{}
	} else if batch.remaining.Add(-1) == 0 {
		batch.done <- struct{}{}
	}
}

func (r *Request) isOver() bool { return r.state.Load() >= requestDone }
