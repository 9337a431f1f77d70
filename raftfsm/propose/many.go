package propose

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard/inventory"
)

// Batch has requests that are proposed together. Their caller is woken once, when all are complete.
type Batch struct {
	Requests []*Request
	// Failed is called by Await with each error, for metrics. It may be nil.
	Failed func(error)

	remaining   atomic.Int64
	done        chan struct{} // capacity 1; gets a value when remaining becomes 0
	outstanding *atomic.Int64 // counts the requests until Await returns; nil if they are not counted
}

// NewBatch returns a batch of requests that have not been proposed yet.
func NewBatch(rs []*Request) *Batch {
	b := &Batch{Requests: rs, done: make(chan struct{}, 1)}
	b.remaining.Store(int64(len(rs)))
	for _, r := range rs {
		r.batch = b
	}
	return b
}

// Enter counts the requests in outstanding until Await returns. It refuses the last ones if that makes more than
// limit, and returns the others.
func (b *Batch) Enter(outstanding *atomic.Int64, limit int) []*Request {
	b.outstanding = outstanding
	n := len(b.Requests)
	excess := min(int(outstanding.Add(int64(n)))-limit, n)
	if excess <= 0 {
		return b.Requests
	}
	b.Refuse(b.Requests[n-excess:], outcome.ErrOverload)
	return b.Requests[:n-excess]
}

// Refuse fails requests of the batch that were not queued.
func (b *Batch) Refuse(rs []*Request, why error) {
	b.Fail(rs, &outcome.Error{Outcome: outcome.NotApplied, Err: why})
}

// Fail is Refuse with an error that has an outcome, for requests that failed in another way before.
func (b *Batch) Fail(rs []*Request, err error) {
	for _, r := range rs {
		r.finishUnqueued(err)
	}
}

func (r *Request) finishUnqueued(err error) {
	r.state.Store(requestTaken)
	r.Finish(err)
}

// Await waits until all requests are complete or ctx ends. A request that has no result by then is withdrawn. until has
// a deadline for each request; nil means that there is none.
func (b *Batch) Await(ctx context.Context, until []time.Time) {
	b.await(ctx, until)
	if b.outstanding != nil {
		b.outstanding.Add(-int64(len(b.Requests)))
	}
	if b.Failed == nil {
		return
	}
	for _, r := range b.Requests {
		if r.state.Load() == requestDone && r.err != nil { // the proposer may be setting the error of one that was withdrawn
			b.Failed(r.err)
		}
	}
}

func (b *Batch) await(ctx context.Context, until []time.Time) {
	if until == nil && ctx.Done() == nil {
		<-b.done // much cheaper than a select
		return
	}
	var timeout <-chan time.Time
	for {
		if until != nil {
			t := time.NewTimer(time.Until(b.nextDeadline(until)))
			defer t.Stop()
			timeout = t.C
		}
		select {
		case <-b.done:
			return
		case <-ctx.Done():
			b.withdraw(ctx.Err(), func(int) bool { return true })
			return
		case now := <-timeout:
			b.withdraw(context.DeadlineExceeded, func(i int) bool { return !until[i].After(now) })
			if b.remaining.Load() == 0 {
				return
			}
		}
	}
}

// nextDeadline returns the first deadline of an unanswered request.
func (b *Batch) nextDeadline(until []time.Time) (next time.Time) {
	for i, r := range b.Requests {
		if !r.isOver() && (next.IsZero() || until[i].Before(next)) {
			next = until[i]
		}
	}
	return next
}

// withdraw abandons the incomplete requests for whose index selects returns true.
func (b *Batch) withdraw(why error, selects func(i int) bool) {
	for i, r := range b.Requests {
		if !r.isOver() && selects(i) && r.abandon(why) {
			b.remaining.Add(-1)
		}
	}
}

// ProposeMany proposes the requests of a batch, and does not wait for their results. The caller must call Await.
func (p *Proposer) ProposeMany(b *Batch) {
	if err := p.fsm.HaltedErr(); err != nil {
		b.Refuse(b.Requests, err)
		return
	}
	queue := slices.DeleteFunc(slices.Clone(b.Enter(&p.outstanding, p.limit)), func(r *Request) bool {
		if r.Prepare() {
			return false
		}
		r.Result = command.Refusal(p.clock.Now(), inventory.ErrBadRequest)
		r.finishUnqueued(nil)
		return true
	})
	if len(queue) == 0 {
		return
	}
	now := p.bootNow()
	for _, r := range queue {
		if r.IsClaim() {
			r.arrivedAt = p.latency.sample(now)
		}
	}
	p.enqueueMany(b, queue)
}

// enqueueMany queues all requests, or refuses all of them.
func (p *Proposer) enqueueMany(b *Batch, rs []*Request) {
	p.mu.Lock()
	err := p.closed
	if err == nil && p.queued+len(rs) > p.limit {
		err = outcome.ErrOverload
	}
	if err != nil {
		p.mu.Unlock()
		b.Refuse(rs, err)
		return
	}
	p.pending = append(p.pending, rs...)
	filled := p.addQueued(len(rs))
	p.mu.Unlock()
	if filled {
		p.signal()
	}
}
