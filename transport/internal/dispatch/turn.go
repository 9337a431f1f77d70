package dispatch

import (
	"context"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/timing"
	"github.com/usherhq/usher/transport/internal/budget"
)

// turnLength is when a read loses its turn. One that takes longer is waiting for something, such as a disk.
const turnLength = time.Second

// turn is a costly read's permission to use a CPU. It is an [engine.Pauser], so a read gives it up while it waits for
// replication. It is apart from its Request, because a context can outlive that.
type turn struct {
	pool    *budget.Pool
	party   budget.Party
	backlog func() <-chan struct{} // see Request.Backlog

	mu      sync.Mutex
	grant   *budget.Grant // nil unless the read has its turn
	expiry  *time.Timer   // of grant
	resumes bool          // the read needs a turn again after a pause
}

// needsTurns is false for the HTTP requests of trusted callers: these callers cannot be told apart.
func (r *Request) needsTurns() bool { return r.Caller.Identity != nil || r.Nested }

// WithTurn prepares the request for TakeTurn and TakeTurnOnce, and returns the context for the engine.
func (r *Request) WithTurn(ctx context.Context) context.Context {
	if !r.needsTurns() {
		return ctx
	}
	r.held.turn = &turn{pool: r.pipeline.Budget.Turns, party: r.Party(), backlog: r.Backlog}
	return engine.WithPauser(ctx, r.held.turn)
}

// TakeTurn waits until a read may use a CPU, and until its client has read enough of the earlier responses.
func (r *Request) TakeTurn() error { return r.held.turn.begin(r.Context(), true) }

// TakeTurnOnce is like TakeTurn, but the read continues without a turn after a pause. It is for a read that holds something
// for which others wait during their turns.
func (r *Request) TakeTurnOnce() error { return r.held.turn.begin(r.Context(), false) }

func (t *turn) begin(ctx context.Context, resumes bool) error {
	if t == nil {
		return nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.resumes = resumes
	return t.take(ctx)
}

func (t *turn) take(ctx context.Context) error {
	defer timing.Begin(ctx, timing.Queue).End()
	for t.grant == nil {
		grant, err := t.pool.Wait(ctx, t.party, 1, turnTimeout)
		if grant == nil {
			return err
		}
		if t.backlog == nil || t.backlog() == nil {
			t.grant, t.expiry = grant, time.AfterFunc(turnLength, grant.Release)
			break
		}
		grant.Release()
		if err := awaitBacklog(ctx, t.backlog); err != nil {
			return err
		}
	}
	return nil
}

// Pause implements [engine.Pauser].
func (t *turn) Pause() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.grant != nil {
		t.expiry.Stop()
		t.grant.Release()
		t.grant = nil
	}
}

// Resume implements [engine.Pauser].
func (t *turn) Resume(ctx context.Context) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.resumes {
		return nil
	}
	return t.take(ctx)
}

// end gives the turn up permanently.
func (t *turn) end() {
	if t == nil {
		return
	}
	t.mu.Lock()
	t.resumes = false
	t.mu.Unlock()
	t.Pause()
}

// awaitBacklog waits while a client is behind with reading earlier responses.
func awaitBacklog(ctx context.Context, backlog func() <-chan struct{}) error {
	for drained := backlog(); drained != nil; drained = backlog() {
		select {
		case <-drained:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// largeBody is the size in bytes above which JSON takes about a millisecond to parse, and so needs a turn.
const largeBody = 256 << 10

// takeWriteTurn waits until a write may use a CPU. Go's scheduler has no priorities: while all CPUs have such work, each step of
// a claim waits for a time slice of 10 ms. These turns are apart from those of reads, so that an organizer's upload, which can take
// seconds, does not keep its buyers from the seat map.
func (r *Request) takeWriteTurn() (err error) {
	if r.held.writeTurn == nil && r.needsTurns() {
		defer r.Times.Begin(timing.Queue).End()
		r.held.writeTurn, err = r.pipeline.Budget.Writes.Wait(r.Context(), r.Party(), 1, uploadTimeout)
	}
	return err
}

// endParsing gives up the turn of a large body, unless the call needs it too.
func (r *Request) endParsing() {
	if !r.costlyWrite {
		r.held.writeTurn.Release()
	}
}

// Costly is Route.Costly for a POST of which only some requests are costly. A route calls it when it has read such a body.
func (r *Request) Costly() { r.costlyWrite = true }

// turnForCall gives a costly write a turn until the engine first waits for the log.
func (r *Request) turnForCall() error {
	if !r.costlyWrite {
		return nil
	}
	err := r.takeWriteTurn()
	r.ctx = engine.WithPauser(r.ctx, untilPause{r.held.writeTurn})
	return err
}

// untilPause is an [engine.Pauser] that does not resume: a write that may have been applied must not fail for lack of a turn.
type untilPause struct{ turn *budget.Grant }

func (u untilPause) Pause()                     { u.turn.Release() }
func (untilPause) Resume(context.Context) error { return nil }
