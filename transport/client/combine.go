package client

import (
	"context"
	"net/http"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Calls are combined without waiting for company. A call that finds a free slot leaves at once, as a request of its own. The others queue, and
// leave as one batch when a slot is passed on.
const (
	slots    = 2                     // for each server: one request is being committed while the next is on its way
	slotTime = 20 * time.Millisecond // after this, a slow request passes its slot on

	maxBatchCalls = 1000      // the server's limit
	maxBatchBytes = 256 << 10 // a longer body waits for a turn at the server, among its uploads
	maxCallBytes  = 16 << 10

	refusedPause = time.Minute // without batches, after the server or a proxy has refused them
	failedPause  = time.Second // without batches, after one has failed; longer than the first backoff
)

// batchHeaders are those that mean the same in a batch's call as in a request. Any other, such as Authorization, would be ignored there,
// or may be meant for a proxy.
var batchHeaders = []string{"Admission-Token", "Usher-Holder", "Usher-Reason", "X-Request-Id", "Traceparent", "Tracestate"}

// suitsBatch reports whether a call of a combined operation is small and quick, and needs nothing but the client's credentials.
func (c *call) suitsBatch() bool {
	asksProvider := c.payment() != nil && !c.isPrepaid()
	needsHTTP := slices.ContainsFunc(c.headers, func(h header) bool { return !slices.Contains(batchHeaders, h.name) })
	return !asksProvider && !needsHTTP && c.size() <= maxCallBytes
}

// queue holds the calls that wait for a slot at one server.
type queue struct {
	mu      sync.Mutex
	busy    int // slots in use; waiting is empty unless all are
	waiting []*passenger
	bytes   int                  // at least the size of waiting as a batch
	pauses  map[string]time.Time // until when calls go alone, by their path or allPaths
}

const allPaths = ""

// passenger is an attempt that waits in a queue, and then for its batch.
type passenger struct {
	call    *call
	batch   *batch      // nil while it is queued; set under queue.mu
	settled atomic.Bool // it has been given its result, or its caller has left
	done    chan struct{}
	result  result // valid when done is closed
}

// result is how a passenger ends. With neither a reply nor a failure, the call is to be sent alone.
type result struct {
	reply   reply
	failure *Error
	slot    *time.Timer // for the call that is sent alone; may be nil
	inDoubt bool        // a proxy has refused the batch, and may have passed it on before
}

func (s *server) try(ctx context.Context, k *call) (reply, *Error) {
	if err := ctx.Err(); err != nil {
		return reply{}, noAnswerError(ctx, err, ProblemOutcomeNotApplied)
	}
	var r result
	if k.combined && s.cluster.config.Combine != CombineNever {
		r = s.combine(ctx, k)
	}
	switch {
	case r.failure != nil:
		return reply{}, r.failure
	case r.reply.status == 0:
		defer s.release(r.slot)
		k.inDoubt = k.inDoubt || r.inDoubt
		return s.sendAlone(ctx, k)
	case isSuccess(k, r.reply.status):
		return r.reply, nil
	}

	// Some failures are due to the batch: a mounted API's middleware has not passed the call on, or the caller's memory is used up.
	failure := errorOf(r.reply, s.url)
	if failure.Code == "http_only" {
		s.queue.pause(k.path, refusedPause)
		return s.sendAlone(ctx, k)
	}
	if failure.Code == "overloaded" || failure.Status == http.StatusInternalServerError {
		k.combined = false
	}
	return reply{}, failure
}

func (s *server) combine(ctx context.Context, k *call) result {
	p, slot := s.enqueue(k)
	if p == nil {
		return result{slot: slot}
	}
	select {
	case <-p.done:
		return p.result
	case <-ctx.Done():
	}
	if s.queue.remove(p) {
		return result{failure: noAnswerError(ctx, ctx.Err(), ProblemOutcomeNotApplied)}
	}
	if p.batch.abandon(p) {
		return result{failure: noAnswerError(ctx, ctx.Err(), ProblemOutcomeUnknown)}
	}
	<-p.done
	return p.result
}

// enqueue returns the call as a passenger, or nil if it is to be sent alone, then perhaps with a slot.
func (s *server) enqueue(k *call) (*passenger, *time.Timer) {
	size := k.size()
	q := &s.queue
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.isPaused(allPaths) || q.isPaused(k.path) {
		return nil, nil
	}
	if q.busy < slots {
		q.busy++
		return nil, s.newSlot()
	}
	if len(q.waiting) == maxBatchCalls || q.bytes+size > maxBatchBytes { // a full batch has nothing to wait for
		go s.sendBatch(q.take(), nil)
	}
	p := &passenger{call: k, done: make(chan struct{})}
	q.waiting = append(q.waiting, p)
	q.bytes += size
	return p, nil
}

// take empties the queue into a batch. The caller holds q.mu.
func (q *queue) take() *batch {
	b := newBatch(q.waiting, q.bytes)
	q.waiting = make([]*passenger, 0, len(q.waiting))
	q.bytes = 0
	return b
}

func (q *queue) remove(p *passenger) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if p.batch != nil {
		return false
	}
	i := slices.Index(q.waiting, p)
	q.waiting = slices.Delete(q.waiting, i, i+1)
	q.bytes -= p.call.size()
	return true
}

// newSlot returns the timer that passes a slot on. Whoever stops it must pass the slot on instead.
func (s *server) newSlot() *time.Timer { return time.AfterFunc(slotTime, s.passSlot) }

// release passes a slot on, unless it is nil or its time is over.
func (s *server) release(slot *time.Timer) {
	if slot != nil && slot.Stop() {
		s.passSlot()
	}
}

func (s *server) passSlot() {
	q := &s.queue
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.waiting) == 0 {
		q.busy--
		return
	}
	go s.sendBatch(q.take(), s.newSlot())
}

// letCallersIn yields the CPU while the queue grows. The callers that a batch has just woken often have their next call ready, and the first
// of them would otherwise take the slot alone.
func (q *queue) letCallersIn(woken int) {
	for queued := -1; queued < woken; {
		runtime.Gosched()
		q.mu.Lock()
		now := len(q.waiting)
		q.mu.Unlock()
		if now <= queued {
			return
		}
		queued = now
	}
}

func (q *queue) pause(path string, length time.Duration) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.pauses == nil {
		q.pauses = map[string]time.Time{}
	}
	q.pauses[path] = time.Now().Add(length)
}

// isPaused also forgets a pause that is over. The caller holds q.mu.
func (q *queue) isPaused(path string) bool {
	until, paused := q.pauses[path]
	if paused && time.Now().After(until) {
		delete(q.pauses, path)
		return false
	}
	return paused
}
