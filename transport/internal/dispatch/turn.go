package dispatch

import (
	"context"
	"math"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/timing"
	"github.com/usherhq/usher/transport/internal/limits"
)

// A turn (see the type) expires after these times, because its call may be blocked, as on a disk. A long scan then takes another
// one.
const (
	readTurn  = time.Second
	writeTurn = 10 * time.Second // an upload can take seconds
)

// turn is a costly call's permission to use a CPU. It is an [engine.Meter], so a call gives it up while it waits for
// replication, and takes it again afterwards. It is apart from its Request, because a context can outlive that.
type turn struct {
	write   bool
	pool    *limits.Pool // nil for a caller who needs no turns
	party   limits.Party
	backlog func() <-chan struct{} // see Request.Backlog

	mu      sync.Mutex
	grant   *limits.Grant // nil unless the call has its turn, or that has expired
	expires time.Time
	expiry  *time.Timer // releases grant
	resumes bool        // the call needs a turn again after a pause
	result  result      // of a read
}

var _ engine.Meter = (*turn)(nil)

// needsTurns is false for the HTTP requests of trusted callers: these callers cannot be told apart.
func (r *Request) needsTurns() bool { return r.Caller.Identity != nil || r.Nested }

// WithTurn prepares a read for TakeTurn and TakeTurnOnce, and returns the context for the engine.
func (r *Request) WithTurn(ctx context.Context) context.Context {
	b := &r.pipeline.Budget
	t := &turn{party: r.Party(), backlog: r.Backlog, result: result{budget: b}}
	r.held.turn = t
	if r.needsTurns() {
		t.pool = b.Turns
	}
	return engine.WithPauser(ctx, t)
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
	return t.take(ctx, false)
}

func (t *turn) take(ctx context.Context, resuming bool) error {
	if t.pool == nil || t.grant != nil && time.Until(t.expires) > 0 {
		return nil
	}
	defer timing.Begin(ctx, timing.Queue).End()
	length := readTurn
	if t.write {
		length = writeTurn
	}
	for t.release(); ; {
		grant := t.pool.Open(t.party)
		err := t.await(ctx, grant, resuming)
		if err == nil && (t.backlog == nil || t.backlog() == nil) {
			t.grant = grant
			t.expires = time.Now().Add(length)
			t.expiry = time.AfterFunc(length, grant.Release)
			return nil
		}
		grant.Release()
		if err == nil {
			err = awaitBacklog(ctx, t.backlog)
		}
		if err != nil {
			return err
		}
	}
}

// await waits for one unit of the pool. A call that resumes goes before its party's new ones, so under overload it is these that
// are rejected.
func (t *turn) await(ctx context.Context, g *limits.Grant, resuming bool) error {
	switch {
	case t.write && resuming: // it may have been applied, and so must not fail for lack of a turn
		return g.WaitFirst(context.WithoutCancel(ctx), 1, math.MaxInt64)
	case t.write:
		return g.Wait(ctx, 1, uploadTimeout)
	case resuming:
		return g.WaitFirst(ctx, 1, turnTimeout)
	}
	return g.Wait(ctx, 1, turnTimeout)
}

func (t *turn) release() {
	if t.grant != nil {
		t.expiry.Stop()
		t.grant.Release()
		t.grant = nil
	}
}

// Pause implements [engine.Pauser].
func (t *turn) Pause() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.release()
}

// Resume implements [engine.Pauser].
func (t *turn) Resume(ctx context.Context) error { return t.Use(ctx, 0) }

// Use implements [engine.Meter].
func (t *turn) Use(ctx context.Context, bytes int) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.resumes {
		return nil
	}
	if err := t.grow(ctx, bytes); err != nil {
		return err
	}
	return t.take(ctx, t.grant == nil || t.write) // a read that has used its turn up queues behind the short ones
}

// end gives the turn up permanently. It returns the size of the result in bytes, which it no longer counts.
func (t *turn) end() (size int) {
	if t == nil {
		return 0
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.release()
	t.result.memory.Release()
	t.result.slot.Release()
	size = t.result.bytes
	t.result = result{}
	t.resumes = false
	return size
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
func (r *Request) takeWriteTurn() error {
	if r.held.turn == nil && r.needsTurns() {
		r.held.turn = &turn{write: true, pool: r.pipeline.Budget.Writes, party: r.Party()}
	}
	return r.TakeTurn()
}

// endParsing gives up the turn of a large body, unless the call needs it too.
func (r *Request) endParsing() {
	if t := r.held.turn; t != nil && t.write && !r.costlyWrite {
		t.Pause()
	}
}

// Costly is Route.Costly for a POST of which only some requests are costly. A route calls it when it has read such a body.
func (r *Request) Costly() { r.costlyWrite = true }

// turnForCall gives a costly write its turn.
func (r *Request) turnForCall() error {
	if !r.costlyWrite || !r.needsTurns() {
		return nil
	}
	err := r.takeWriteTurn()
	r.ctx = engine.WithPauser(r.ctx, r.held.turn)
	return err
}
