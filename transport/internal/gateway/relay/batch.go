package relay

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/internal/timing"
	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/problem"
)

// A gateway sends its clients' calls to a node in messages of many calls. This file serves the frequent kinds together: claims,
// queue joins and reads of queue positions. No call in a batch may block. A call that would have to is answered with api.ErrNotAsync
// internally, and is then served on its own.

// batch holds the calls of one kind that came in one message. They become one call of the engine. Each is still authenticated, limited
// and measured by the pipeline, and has its own response. The embedded session supplies Pipeline, and Batches, which has the API's
// methods for many calls at once.
type batch struct {
	*session // the gateway's link
	begun    time.Time
	times    *timing.Context // measures where the calls wait, which they do together
	calls    []*exchange     // each call's request, on its way through the pipeline
	done     []atomic.Bool   // by call: it has been responded to; after a panic, the engine may still decide such a call
}

// serveTogether makes a batch of the calls, and runs serve on it. The calls must already be included in l.batched, the link's count
// of unanswered calls in batches. After a panic, each call without a response gets an error.
func (l *session) serveTogether(calls []*exchange, serve func(*batch)) {
	b := &batch{session: l, begun: time.Now(), times: timing.Measure(l.ctx), calls: calls, done: make([]atomic.Bool, len(calls))}
	defer func() {
		if v := recover(); v != nil {
			err := problem.OfPanic(v)
			for i := range calls {
				b.respond(i, dispatch.Response{}, err)
			}
		}
	}()
	serve(b)
}

// noWait is a context that is already cancelled. If a token is signed by a key that this node does not know, authentication asks the
// leader. With noWait it fails at once instead, so that one call cannot hold up its batch.
var noWait = func() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}()

// admit authenticates, rate-limits and authorizes each call, and returns the requests. A call that is rejected or must be served on
// its own is nil in the result.
func (b *batch) admit(needs access.Right) []*dispatch.Request {
	admitted := make([]*dispatch.Request, len(b.calls))
	for i, x := range b.calls {
		x.Times = b.times
		if err := x.admit(needs); err != nil {
			b.respond(i, dispatch.Response{}, err)
		} else {
			admitted[i] = &x.Request
		}
	}
	return admitted
}

// admit authenticates, rate-limits and authorizes one call without waiting. It returns api.ErrNotAsync if the call must be served on
// its own. That includes any failure to authenticate, which may be due only to not waiting.
func (x *exchange) admit(needs access.Right) error {
	if x.session.Pipeline.StartSpan(&x.Request) {
		return api.ErrNotAsync // a traced call is served on its own, because a batch records no spans
	}
	caller, _, err := x.session.Callers.OfCall(noWait, x.call.Client, &x.Request)
	if err != nil {
		return api.ErrNotAsync
	}
	x.caller = engine.WithCaller(x.ctx, caller)
	return x.session.Pipeline.Admit(&x.Request, needs)
}

// respond sends the response or error for call i. For api.ErrNotAsync it serves the call on its own instead, through the whole
// pipeline. It is an [api.Respond].
func (b *batch) respond(i int, res dispatch.Response, err error) {
	if err != api.ErrNotAsync {
		b.respondWith(i, func(*dispatch.Request) (dispatch.Response, error) { return res, err })
	} else if x := b.take(i); x != nil {
		b.serveAlone(x)
	}
}

// serveAlone takes a call through the whole pipeline, on a goroutine of its own.
func (b *batch) serveAlone(x *exchange) {
	// Reset the request, but keep its trace span.
	span := x.Span
	x.begin()
	x.Span = span
	if x.caller != nil { // admit has found the caller, so the rate limit has already counted the call
		x.Counted = true
	}
	b.start(x.id, x.serve)
}

// respondWith sends the result of respond as the response to call i, unless that call already has a response.
func (b *batch) respondWith(i int, respond func(*dispatch.Request) (dispatch.Response, error)) {
	if x := b.take(i); x != nil {
		b.Pipeline.Run(&x.Request, respond)
		b.Pipeline.End(&x.Request, time.Since(b.begun))
		x.free()
	}
}

// take returns call i if it has no response yet, and otherwise nil. The caller must then respond to it.
func (b *batch) take(i int) *exchange {
	if b.done[i].Swap(true) {
		return nil
	}
	b.batched.Add(-1)
	return b.calls[i]
}

// join serves a batch of queue joins, which must all be for the same event.
func (b *batch) join() {
	eventID := b.calls[0].Path("event_id")
	b.Batches.JoinAll(b.times, eventID, b.admit(api.QueuePermission), b.respond)
}

func (b *batch) readPositions() {
	b.Batches.ReadPositions(b.times, b.admit(api.QueuePermission), b.respond)
}

// claim submits a batch of claims, and returns without waiting for their results.
func (b *batch) claim() {
	indexes := make([]int, 0, len(b.calls))
	callers := make([]context.Context, 0, len(b.calls))
	requests := make([]engine.HoldRequest, 0, len(b.calls))

	// Decode the admitted claims. indexes maps each request back to its call.
	for i, call := range b.admit(api.ClaimPermission) {
		if call == nil {
			continue
		}
		if r, err := api.ReadClaim(call); err != nil {
			b.respond(i, dispatch.Response{}, err)
		} else {
			callers = append(callers, call.Context())
			indexes = append(indexes, i)
			requests = append(requests, r)
		}
	}

	// The engine reports each result by the request's index k. A refusal may suggest other seats, but the search for them takes time,
	// and so gets a goroutine.
	b.Batches.HoldAsync(b.times, callers, requests, func(k int, r *engine.HoldRequest, res engine.HoldResult) {
		switch i := indexes[k]; {
		case res.Err == nil:
			b.respondWith(i, func(*dispatch.Request) (dispatch.Response, error) { return api.HoldCreated(*res.Hold), nil })
		case b.Batches.MaySearch(*r, res.Err): // at most a few each second
			go b.rejectClaim(i, *r, res.Err, withSearch)
		default:
			b.rejectClaim(i, *r, res.Err, withoutSearch)
		}
	})
}

// These constants say whether rejectClaim searches for other seats to suggest.
const (
	withSearch    = true
	withoutSearch = false
)

// rejectClaim responds to claim i with the engine's refusal.
func (b *batch) rejectClaim(i int, r engine.HoldRequest, err error, search bool) {
	b.respondWith(i, func(c *dispatch.Request) (dispatch.Response, error) {
		return dispatch.Response{}, b.Batches.Refusal(c.Context(), r, err, search)
	})
}
