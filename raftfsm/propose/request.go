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

// Request is a command to be proposed, and then its result. Get one from NewRequest, and call
// Free when the result has been read.
type Request struct {
	state        atomic.Uint32
	fetched      uint8         // has no meaning, but keeps the compiler from leaving out the reads of fetch
	mayBeApplied bool          // an earlier proposal of the request may have been applied, see Again
	NeedsLog     bool          // the claim goes through the log even if it has lost, so the proposer need not check it
	batch        *Batch        // nil: the caller waits for this request alone
	holds        *Holds        // proposed in place of Cmd; nil: Cmd is
	done         chan struct{} // capacity 1; unused in a batch
	err          error         // valid in state requestDone
	withdrawn    error         // valid in state requestAbandoned
	arrivedAt    time.Duration // arrival of a claim that is timed, boot clock; else 0
	commitIndex  uint64        // raft's commit index when refuseLost first saw this claim; 0: it has not
	seats        []uint32      // reusable memory for the seats of a hold, at first fewSeats
	fewSeats     [4]uint32
	shortHolder  [40]byte // inline memory for the holder: see OwnHold

	Result command.Result // valid when Propose returned nil
	// The Buffer has the command. It is last, because claims use only its first fields.
	command.Buffer
}

// What has become of a request.
const (
	requestQueued    = 0
	requestTaken     = 1 // the request may be in the log
	requestDone      = 2
	requestAbandoned = 3 // its caller has stopped waiting
)

var requests = reuse.Pool{Pool: sync.Pool{New: func() any {
	r := &Request{done: make(chan struct{}, 1)}
	r.seats = r.fewSeats[:0]
	return r
}}}

// NewRequest returns an empty request.
func NewRequest() *Request {
	r := requests.Get().(*Request)
	r.state.Store(requestQueued)
	r.err = nil
	r.withdrawn = nil
	r.mayBeApplied = false
	r.NeedsLog = false
	r.batch = nil
	r.arrivedAt = 0
	r.commitIndex = 0
	return r
}

// Again prepares a failed request of a batch for a retry. If the failed attempt may have been applied, Err reports all later errors
// with outcome.Unknown.
func (r *Request) Again() {
	r.mayBeApplied = r.mayBeApplied || outcome.Of(r.err) == outcome.Unknown
	r.state.Store(requestQueued)
	r.err = nil
	r.arrivedAt = 0
	r.commitIndex = 0
}

// Err returns the error of a request whose batch Await has returned. If it is nil, Result is valid.
func (r *Request) Err() error {
	var err error
	if r.state.Load() == requestAbandoned {
		err = r.withdrawn // the proposer may be setting r.err now
	} else {
		err = r.err
	}
	if r.mayBeApplied && err == nil && r.Result.Err == apikey.ErrRevoked {
		err = r.Result.Err // unlike other rejections, it says nothing of the earlier proposal
	}
	if err != nil && r.mayBeApplied {
		return &outcome.Error{Outcome: outcome.Unknown, Err: err}
	}
	return err
}

// mayHaveLost reports whether the request is a claim that could be rejected without the log.
func (r *Request) mayHaveLost() bool { return !r.NeedsLog && r.IsClaim() }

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

// OwnHold moves the seats and the holder of a hold into the request, so that the proposer finds them in the same cache lines.
func (r *Request) OwnHold() {
	if h, ok := r.Cmd.(*shard.Hold); ok {
		h.Seats, h.Holder = append(r.Seats(len(h.Seats))[:0], h.Seats...), append(r.shortHolder[:0], h.Holder...)
	}
}

// Free returns the request to the pool. The caller must not use it afterwards. A request whose caller stopped waiting
// early does not go to the pool, because the proposer may still use it.
func (r *Request) Free() {
	if r.state.Load() == requestAbandoned {
		return
	}
	r.holds = nil
	conflicts := r.Result.Conflicts[:0]
	if cap(conflicts) > conflictsKept {
		conflicts = nil
	}
	if cap(r.seats) > conflictsKept {
		r.seats = nil
	}
	r.Clear()
	r.Result = command.Result{Result: shard.Result{Outcome: inventory.Outcome{Conflicts: conflicts}}}
	requests.Put(r)
}

// Await waits until the request is complete or ctx ends.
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

// fetch returns the error of a request that is complete. Another core has just written the result, so fetch reads each
// of its cache lines now: the CPU then waits for all at once, and not for one after the other.
func (r *Request) fetch() error {
	if res := &r.Result; res.Err != nil || res.Now+int64(cap(res.Conflicts)+len(res.Joined)+r.Prefetch()) != 0 {
		r.fetched++
	}
	return r.err
}

// prefetchCommands reads the cache lines of commands that other cores have written. In a loop without branches the CPU waits
// for many lines at once. Without it, the proposer would wait for each command, and then again for its seats.
//
//go:noinline
func prefetchCommands(rs []*Request) (meaningless int) {
	for _, r := range rs {
		meaningless += int(r.state.Load()) + int(r.commitIndex) + int(r.shortHolder[len(r.shortHolder)-1]) + r.Prefetch()
	}
	return meaningless
}

// abandon ends the wait for a request, and reports false if it has already completed. A request that has not been taken
// yet never will be: it is NotApplied.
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

func (r *Request) isOver() bool { return r.state.Load() >= requestDone }

// Read sets the command to the next one of rd, see command.Reader.Next.
func (r *Request) Read(rd *command.Reader) bool {
	h := r.SetHold()
	h.Seats = r.seats
	ok := rd.Next(&r.Buffer)
	r.seats = h.Seats[:0] // it may have grown
	return ok
}
