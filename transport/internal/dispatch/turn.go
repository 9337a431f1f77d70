package dispatch

import (
	"context"
	"math"
	"sync"
	"time"

	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/internal/timing"
	"github.com/usherhq/usher/transport/internal/limits"
)

// Go's scheduler has no priorities: while all CPUs are busy with reports or uploads, each step of a claim waits for a time slice
// of 10 ms. So a costly call runs only while it has one of a few turns.

// turn is a costly call's permission to use a CPU. The engine pauses it while it waits for replication. It is separate from the
// Request, because the context that carries it can outlive the request.
type turn struct {
	write   bool
	pool    *limits.Pool // nil for a caller who needs no turn
	party   limits.Party
	backlog func() <-chan struct{} // Request.Backlog; may be nil

	mu      sync.Mutex
	grant   *limits.Grant // the unit of the pool; nil before the turn and during a pause, but not after the turn has expired
	expires time.Time
	expiry  *time.Timer
	resumes bool // the call needs a turn again after a pause
	result  resultMemory
}

var _ serving.Meter = (*turn)(nil)

// A turn expires after these times, because its call may be blocked, as on a disk. A long scan then takes another turn.
const (
	readTurn  = time.Second
	writeTurn = 10 * time.Second // an upload can take seconds
)

type afterPause bool

const (
	resumeWithTurn    afterPause = true
	resumeWithoutTurn afterPause = false
)

// priority says where a call waits among the other calls of its party. A call that resumes goes before new calls, so that an
// overloaded server rejects work that it has not begun.
type priority bool

const (
	asNewCall      priority = false
	asResumingCall priority = true
)

// begin waits for the call's first turn. It does nothing if t is nil.
func (t *turn) begin(ctx context.Context, then afterPause) error {
	if t == nil {
		return nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.resumes = then == resumeWithTurn
	return t.take(ctx, asNewCall)
}

// take waits until the call has a turn that has not expired. The caller holds t.mu.
func (t *turn) take(ctx context.Context, rank priority) error {
	if t.pool == nil {
		return nil
	}
	if t.grant != nil && time.Until(t.expires) > 0 {
		return nil
	}
	defer timing.Begin(ctx, timing.Queue).End()
	length := readTurn
	if t.write {
		length = writeTurn
	}

	t.release()
	for {
		grant := t.pool.Open(t.party)
		if err := t.await(ctx, grant, rank); err != nil {
			grant.Release()
			return err
		}

		clientKeepsUp := t.backlog == nil || t.backlog() == nil
		if clientKeepsUp {
			t.grant = grant
			t.expires = time.Now().Add(length)
			t.expiry = time.AfterFunc(length, grant.Release)
			return nil
		}

		// Leave the turn to others until the client has read its earlier responses.
		grant.Release()
		if err := awaitBacklog(ctx, t.backlog); err != nil {
			return err
		}
	}
}

func (t *turn) await(ctx context.Context, grant *limits.Grant, rank priority) error {
	const noTimeout = math.MaxInt64
	switch {
	case t.write && rank == asResumingCall: // the write may have been applied, and so must not fail for lack of a turn
		return grant.WaitFirst(context.WithoutCancel(ctx), 1, noTimeout)
	case t.write:
		return grant.Wait(ctx, 1, uploadTimeout)
	case rank == asResumingCall:
		return grant.WaitFirst(ctx, 1, turnTimeout)
	}
	return grant.Wait(ctx, 1, turnTimeout)
}

// release returns the turn to the pool, if the call has one. The caller holds t.mu.
func (t *turn) release() {
	if t.grant != nil {
		t.expiry.Stop()
		t.grant.Release()
		t.grant = nil
	}
}

func (t *turn) Pause() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.release()
}

func (t *turn) Resume(ctx context.Context) error { return t.Use(ctx, 0) }

// Use counts more bytes of the result, and waits for a new turn after a pause or expiry. It does nothing for a call that has
// ended, or that needs only its first turn.
func (t *turn) Use(ctx context.Context, bytes int) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.resumes {
		return nil
	}
	// growResult gives the turn up if it has to wait.
	if err := t.growResult(ctx, bytes); err != nil {
		return err
	}

	// A write, and a read that has paused, go before their party's new calls. A read whose turn has expired queues like a new call, so
	// that short reads get ahead of it.
	hasPaused := t.grant == nil
	if hasPaused || t.write {
		return t.take(ctx, asResumingCall)
	}
	return t.take(ctx, asNewCall)
}

// end releases the turn and the result's memory permanently. t may be nil.
func (t *turn) end() (resultBytes int) {
	if t == nil {
		return 0
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.release()
	t.result.memory.Release()
	t.result.oversized.Release()
	resultBytes = t.result.announced
	t.result = resultMemory{}
	t.resumes = false
	return resultBytes
}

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
