package checkout

import (
	"context"
	"sync"
	"time"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
)

// batchesInFlight limits a recorder's batches. Reports that arrive meanwhile share the next one.
const batchesInFlight = 3

// report is a provider's response that is to be written to the log.
type report struct {
	before shard.CheckoutInfo // as it was when the provider was called
	settle shard.Settle
	due    bool // settle must be recorded, or its result handled

	res shard.Result
	err error // if not nil, the report may not be in the log
}

// recorder writes the reports of a group's drivers to the log, in batches. A driver does not run until its report has a
// result, so each response is in the log, or has failed to get there, before the next call to the provider.
type recorder struct {
	w *worker

	mu       sync.Mutex
	pending  []*driver
	newest   time.Time // when the last of pending was added
	inFlight int       // goroutines that write batches; len(pending) > 0 implies inFlight > 0
}

// add records a driver's report, even while the engine is being closed, and then runs the driver again. The caller must not
// use the driver any more.
func (r *recorder) add(d *driver) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.pending = append(r.pending, d)
	r.newest = time.Now()
	if len(r.pending) == 1 && r.inFlight < batchesInFlight {
		r.inFlight++
		r.w.s.Jobs.Go(func() {
			for batch, newest := r.take(); len(batch) > 0; batch, newest = r.take() {
				r.record(batch, newest.Add(replicas.ElectionWait))
				r.w.runners.add(batch...)
			}
		})
	}
}

// take returns the next batch. If that is empty, the calling goroutine must end.
func (r *recorder) take() (batch []*driver, newest time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	batch = r.pending
	r.pending = nil
	if len(batch) == 0 {
		r.inFlight--
	}
	return batch, r.newest
}

// record proposes a batch, and waits until this process has applied it.
func (r *recorder) record(batch []*driver, deadline time.Time) {
	s, group := r.w.s, r.w.group
	ctx, cancel := context.WithDeadline(context.WithoutCancel(s.ctx), deadline)
	defer cancel()
	requests := make([]*propose.Request, len(batch))
	for i, d := range batch {
		requests[i] = settleRequest(&d.report.settle)
	}
	proposed := s.Replicas.ProposeMany(ctx, group, requests)
	proposed.Wait(ctx, func(*propose.Request) bool { return true })
	awaitErr := s.Replicas.AwaitWrites(ctx, group)
	for i, d := range batch {
		if d.report.err = proposed.Err(requests[i]); d.report.err == nil {
			d.report.res = requests[i].Result.Result
			d.report.err = awaitErr
			requests[i].Free()
		}
	}
}

// Record writes a provider's response to the log, and waits until this process shows the result. It is idempotent.
func (s *Service) Record(ctx context.Context, group int, settle *shard.Settle) (shard.Result, error) {
	const retryable = true
	res, err := s.Replicas.Propose(ctx, group, settleRequest(settle), retryable)
	if err == nil {
		err = s.Replicas.AwaitWrites(ctx, group)
	}
	return res, err
}

func settleRequest(settle *shard.Settle) *propose.Request {
	r := propose.NewRequest()
	r.Cmd = settle
	return r
}
