package propose

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/raftfsm/outcome"
)

// ProposeMany queues the requests of a batch, and does not wait for their results. The caller must call Batch.Await.
func (p *Proposer) ProposeMany(b *Batch) {
	if err := p.fsm.HaltedErr(); err != nil {
		b.Refuse(b.Requests, err)
		return
	}

	withinLimit := b.Enter(&p.outstanding, p.limit)
	queue := make([]*Request, 0, len(withinLimit))
	for _, r := range withinLimit {
		if r.Prepare() {
			queue = append(queue, r)
			continue
		}
		r.Result = r.Unfit(p.clock.Now())
		r.finishUnqueued(nil) // a refusal is a result, and not an error
	}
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

// Batch holds requests whose caller is woken once, when all are complete. Each has its own result or error, and they may end up
// in different entries.
type Batch struct {
	Requests []*Request
	// Failed is called by Await with each error, for metrics. It may be nil.
	Failed func(error)

	remaining   atomic.Int64 // neither complete nor withdrawn
	done        chan struct{}
	outstanding *atomic.Int64 // may be nil
}

// NewBatch returns a batch of requests that have not been proposed yet.
func NewBatch(requests []*Request) *Batch {
	b := &Batch{Requests: requests, done: make(chan struct{}, 1)}
	b.remaining.Store(int64(len(requests)))
	for _, r := range requests {
		r.batch = b
	}
	return b
}

// Enter adds the requests to outstanding until Await returns. It refuses those beyond limit, from the end of the batch, and
// returns the others.
func (b *Batch) Enter(outstanding *atomic.Int64, limit int) []*Request {
	b.outstanding = outstanding
	count := len(b.Requests)
	inProgress := int(outstanding.Add(int64(count)))
	excess := min(inProgress-limit, count)
	if excess <= 0 {
		return b.Requests
	}
	accepted := count - excess
	b.Refuse(b.Requests[accepted:], outcome.ErrOverload)
	return b.Requests[:accepted]
}

// Refuse fails requests of the batch that were never queued. Their error has the outcome NotApplied.
func (b *Batch) Refuse(requests []*Request, why error) {
	b.Fail(requests, notApplied(why))
}

// Fail completes requests that are in no queue with err, which must carry an outcome. Unlike Refuse, it does not claim that
// nothing was applied, so it suits requests whose earlier attempt has failed.
func (b *Batch) Fail(requests []*Request, err error) {
	for _, r := range requests {
		r.finishUnqueued(err)
	}
}

// finishUnqueued needs only a plain store, because no other goroutine knows the request.
func (r *Request) finishUnqueued(err error) {
	r.state.Store(requestTaken)
	r.Finish(err)
}

// Await waits until all requests are complete or ctx ends. deadlines is nil, or holds a deadline for each request. A request that
// has no result in time is withdrawn, and Request.Err then says whether it may have been applied.
func (b *Batch) Await(ctx context.Context, deadlines []time.Time) {
	b.await(ctx, deadlines)
	if b.outstanding != nil {
		b.outstanding.Add(-int64(len(b.Requests)))
	}

	// Withdrawn requests are skipped, because the proposer may be setting their errors at this moment.
	if b.Failed == nil {
		return
	}
	for _, r := range b.Requests {
		if r.state.Load() == requestDone && r.err != nil {
			b.Failed(r.err)
		}
	}
}

func (b *Batch) await(ctx context.Context, deadlines []time.Time) {
	if deadlines == nil && ctx.Done() == nil {
		<-b.done // much cheaper than a select
		return
	}

	var timeout <-chan time.Time
	for {
		if deadlines != nil {
			timer := time.NewTimer(time.Until(b.nextDeadline(deadlines)))
			defer timer.Stop()
			timeout = timer.C
		}
		select {
		case <-b.done:
			return
		case <-ctx.Done():
			all := func(int) bool { return true }
			b.withdraw(ctx.Err(), all)
			return
		case now := <-timeout:
			isOverdue := func(i int) bool { return !deadlines[i].After(now) }
			b.withdraw(context.DeadlineExceeded, isOverdue)
			if b.remaining.Load() == 0 {
				return
			}
		}
	}
}

func (b *Batch) nextDeadline(deadlines []time.Time) (next time.Time) {
	for i, r := range b.Requests {
		if r.isOver() {
			continue
		}
		if next.IsZero() || deadlines[i].Before(next) {
			next = deadlines[i]
		}
	}
	return next
}

func (b *Batch) withdraw(why error, selects func(i int) bool) {
	for i, r := range b.Requests {
		if r.isOver() || !selects(i) {
			continue
		}
		if r.abandon(why) { // false if it has just completed, and so is already counted
			b.remaining.Add(-1)
		}
	}
}
