package propose

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard/inventory"
)

// This file lets one caller propose several requests and be woken only once. Each request still has a result or an error of its
// own, and the requests may end up in different log entries.
//
// A request that has no result in time is withdrawn, which means that its caller stops waiting for it. Every error carries an
// outcome: NotApplied if the command certainly had no effect, or Unknown if it may still take effect.

// ProposeMany queues the requests of a batch, and does not wait for their results. The caller must call Batch.Await.
func (p *Proposer) ProposeMany(b *Batch) {
	if err := p.fsm.HaltedErr(); err != nil {
		b.Refuse(b.Requests, err)
		return
	}

	// Complete at once the requests that exceed the limit, and the requests whose commands cannot be logged.
	withinLimit := b.Enter(&p.outstanding, p.limit)
	queue := make([]*Request, 0, len(withinLimit))
	for _, r := range withinLimit {
		if r.Prepare() { // validates the command, and encodes it if necessary
			queue = append(queue, r)
			continue
		}
		r.Result = command.Refusal(p.clock.Now(), inventory.ErrBadRequest)
		r.finishUnqueued(nil) // a refusal is a result, and not an error
	}
	if len(queue) == 0 {
		return
	}

	// Time a sample of the claims for the latency metric, and queue the remaining requests together.
	now := p.bootNow()
	for _, r := range queue {
		if r.IsClaim() {
			r.arrivedAt = p.latency.sample(now)
		}
	}
	p.enqueueMany(b, queue)
}

// Batch holds requests that are proposed together. Their caller is woken once, when all are complete.
type Batch struct {
	Requests []*Request
	// Failed is called by Await with each error, for metrics. It may be nil.
	Failed func(error)

	remaining   atomic.Int64  // the number of requests that are neither complete nor withdrawn
	done        chan struct{} // capacity 1; gets a value when the last remaining request completes
	outstanding *atomic.Int64 // counts the requests until Await returns; nil if they are not counted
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

// Enter adds the requests to the counter outstanding until Await returns. If the counter then exceeds limit, Enter refuses the
// excess from the end of the batch. It returns the requests that are within the limit.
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

// Fail completes requests of the batch with err, which must already carry an outcome. The requests must be in no queue. Unlike
// Refuse, Fail does not claim that nothing was applied, so it suits requests whose earlier attempt has failed.
func (b *Batch) Fail(requests []*Request, err error) {
	for _, r := range requests {
		r.finishUnqueued(err)
	}
}

// finishUnqueued completes a request that is in no queue. Finish accepts only a request that was taken from the queue, so
// finishUnqueued sets that state first. No other goroutine knows the request, so a plain store is enough.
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

	// Report the errors. Withdrawn requests are skipped, because the proposer may be setting their errors at this moment.
	if b.Failed == nil {
		return
	}
	for _, r := range b.Requests {
		if r.state.Load() == requestDone && r.err != nil {
			b.Failed(r.err)
		}
	}
}

// await blocks until every request is complete or withdrawn.
func (b *Batch) await(ctx context.Context, deadlines []time.Time) {
	if deadlines == nil && ctx.Done() == nil {
		<-b.done // much cheaper than a select
		return
	}

	// Each round waits for the earliest deadline that is left, and withdraws the requests that are overdue by then.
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

// nextDeadline returns the earliest deadline of a request that is still waiting, or the zero time if no request is. A request is
// over, and no longer waiting, once it is complete or withdrawn.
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

// withdraw stops waiting for incomplete requests, with the error why. selects gets the index of each request, and reports whether to
// withdraw it.
func (b *Batch) withdraw(why error, selects func(i int) bool) {
	for i, r := range b.Requests {
		if r.isOver() || !selects(i) {
			continue
		}
		if r.abandon(why) { // false if the request has completed at the last moment, and so is already counted
			b.remaining.Add(-1)
		}
	}
}
