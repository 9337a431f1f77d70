package dispatch

import (
	"context"
	"net/http"

	"github.com/usherhq/usher/internal/serving"
)

// A costly call, which is one that can take milliseconds of CPU, runs only while it has a turn, and there are only a few turns (see
// turn.go). This file decides when a request takes its turn. A costly read takes it before its handler runs. A write takes it only
// after its body has arrived: to parse a large body, and to make a costly call to the engine.
//
// The engine pauses a turn, and so frees it for others, while the call waits for something other than a CPU. A client's backlog is
// the earlier responses that it has not read yet, as on a websocket.

// waitForCapacity is called before the route's handler. A costly read waits for its turn. Any read also waits while its client is
// behind with reading earlier responses. A write does not wait here.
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

// needsTurns reports whether the request's costly calls wait for turns. Turns are shared out by caller, and trusted callers have no
// identity by which to tell them apart. So their calls take turns only if they are nested in a batch or a websocket frame.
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

// TakeTurnOnce waits for a turn like TakeTurn, but after a pause the read continues without a turn. Use it when other reads wait for this
// read's result. They may hold all turns while they wait, so asking for another turn could deadlock.
func (r *Request) TakeTurnOnce() error { return r.held.turn.begin(r.Context(), resumeWithoutTurn) }

// largeBody is the size in bytes above which JSON takes about a millisecond to parse, and so needs a turn.
const largeBody = 256 << 10

// takeWriteTurn waits until a write may use a CPU. Writes have their own pool of turns, so that an organizer's upload, which can take
// seconds, does not keep the organizer's buyers from reading the seat map.
func (r *Request) takeWriteTurn() error {
	if r.held.turn == nil && r.needsTurns() {
		r.held.turn = &turn{write: true, pool: r.pipeline.Budget.Writes, party: r.Party()}
	}
	return r.TakeTurn()
}

// endParsingTurn gives up the turn that was taken to parse a large body, unless the call to the engine needs a turn too.
func (r *Request) endParsingTurn() {
	if t := r.held.turn; t != nil && t.write && !r.costlyWrite {
		t.Pause()
	}
}

// Costly marks this write as costly. It is for a route of which only some requests are, depending on their bodies.
func (r *Request) Costly() { r.costlyWrite = true }

// takeTurnIfCostlyWrite is called just before the engine. It gives a costly write its turn.
func (r *Request) takeTurnIfCostlyWrite() error {
	if !r.costlyWrite || !r.needsTurns() {
		return nil
	}
	err := r.takeWriteTurn()
	r.ctx = serving.WithPauser(r.ctx, r.held.turn)
	return err
}
