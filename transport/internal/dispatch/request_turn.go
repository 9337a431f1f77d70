package dispatch

import (
	"context"
	"net/http"

	"github.com/usherhq/usher/internal/serving"
)

// A costly read takes its turn before its handler runs. A write takes its turn only after its body has arrived: to parse a large
// body, and to make a costly call to the engine.

func (r *Request) waitForCapacity(route *Route) error {
	isRead := route.Method == http.MethodGet
	r.costlyWrite = route.costly && !isRead
	switch {
	case isRead && route.costly:
		r.ctx = r.WithTurn(r.ctx)
		return r.TakeTurn()
	case isRead && r.Backlog != nil:
		return awaitBacklog(r.ctx, r.Backlog)
	}
	return nil
}

// needsTurns is false for trusted callers outside a batch or a websocket. Turns are shared out by caller, and trusted callers
// have no identity to tell them apart.
func (r *Request) needsTurns() bool { return r.Caller.Identity != nil || r.Nested }

// WithTurn prepares a read for TakeTurn or TakeTurnOnce. It returns a context through which the engine can pause the turn.
func (r *Request) WithTurn(ctx context.Context) context.Context {
	budget := &r.pipeline.Budget
	t := &turn{party: r.Party(), backlog: r.Backlog, result: resultMemory{budget: budget}}
	r.held.turn = t
	if r.needsTurns() {
		t.pool = budget.Turns
	}
	return serving.WithPauser(ctx, t)
}

// TakeTurn waits until a read may use a CPU, and until its client has read enough of the earlier responses.
func (r *Request) TakeTurn() error { return r.held.turn.begin(r.Context(), resumeWithTurn) }

// TakeTurnOnce is like TakeTurn, but after a pause the read continues without a turn. Use it when other reads wait for its
// result: they may hold all turns, so asking for another could deadlock.
func (r *Request) TakeTurnOnce() error { return r.held.turn.begin(r.Context(), resumeWithoutTurn) }

// largeBody is the size in bytes above which JSON takes about a millisecond to parse, and so needs a turn.
const largeBody = 256 << 10

// takeWriteTurn waits for a turn. Writes have their own pool, so that an organizer's upload, which can take seconds, does not
// keep the organizer's buyers from reading the seat map.
func (r *Request) takeWriteTurn() error {
	if r.held.turn == nil && r.needsTurns() {
		r.held.turn = &turn{write: true, pool: r.pipeline.Budget.Writes, party: r.Party()}
	}
	return r.TakeTurn()
}

func (r *Request) endParsingTurn() {
	if t := r.held.turn; t != nil && t.write && !r.costlyWrite {
		t.Pause()
	}
}

// Costly marks this write as costly, on a route where that depends on the body.
func (r *Request) Costly() { r.costlyWrite = true }

func (r *Request) takeTurnIfCostlyWrite() error {
	if !r.costlyWrite || !r.needsTurns() {
		return nil
	}
	err := r.takeWriteTurn()
	r.ctx = serving.WithPauser(r.ctx, r.held.turn)
	return err
}
