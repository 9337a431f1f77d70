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

// batch holds the calls of one kind that came in one message, which become one call of the engine. Each is still authenticated,
// limited and measured separately. No call in a batch may block: one that would gets api.ErrNotAsync, and is served on its own.
type batch struct {
	*session
	begun time.Time
	times *timing.Context // shared, since the calls wait together
	calls []*exchange
	done  []atomic.Bool // by call: it has been responded to; after a panic, the engine may still decide such a call
}

// serveTogether runs serve on a batch of the calls, which must already be counted in l.batched.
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

// noWait makes authentication fail instead of asking the leader about an unknown signing key, so that one call cannot hold up its
// batch.
var noWait = func() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}()

// admit returns the calls' requests, with nil for a call that is rejected or must be served on its own.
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

// admit checks one call's caller without waiting. It returns api.ErrNotAsync for any failure to authenticate, which may be due
// only to not waiting.
func (x *exchange) admit(needs access.Right) error {
	if x.session.Pipeline.StartSpan(&x.Request) {
		return api.ErrNotAsync // a batch records no spans
	}
	caller, _, err := x.session.Callers.OfCall(noWait, x.call.Client, &x.Request)
	if err != nil {
		return api.ErrNotAsync
	}
	x.caller = engine.WithCaller(x.ctx, caller)
	return x.session.Pipeline.Admit(&x.Request, needs)
}

// respond is an [api.Respond].
func (b *batch) respond(i int, res dispatch.Response, err error) {
	if err != api.ErrNotAsync {
		b.respondWith(i, func(*dispatch.Request) (dispatch.Response, error) { return res, err })
	} else if x := b.take(i); x != nil {
		b.serveAlone(x)
	}
}

func (b *batch) serveAlone(x *exchange) {
	span := x.Span
	x.begin()
	x.Span = span
	if x.caller != nil { // admit has already applied the rate limit
		x.Counted = true
	}
	b.start(x.id, x.serve)
}

func (b *batch) respondWith(i int, respond func(*dispatch.Request) (dispatch.Response, error)) {
	if x := b.take(i); x != nil {
		b.Pipeline.Run(&x.Request, respond)
		b.Pipeline.End(&x.Request, time.Since(b.begun))
		x.free()
	}
}

// take returns call i, to which the caller must then respond, or nil if it already has a response.
func (b *batch) take(i int) *exchange {
	if b.done[i].Swap(true) {
		return nil
	}
	b.batched.Add(-1)
	return b.calls[i]
}

// join serves queue joins, which must all be for the same event.
func (b *batch) join() {
	eventID := b.calls[0].Path("event_id")
	b.Batches.JoinAll(b.times, eventID, b.admit(api.QueuePermission), b.respond)
}

func (b *batch) readPositions() {
	b.Batches.ReadPositions(b.times, b.admit(api.QueuePermission), b.respond)
}

func (b *batch) claim() {
	indexes := make([]int, 0, len(b.calls))
	callers := make([]context.Context, 0, len(b.calls))
	requests := make([]engine.HoldRequest, 0, len(b.calls))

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

	// The search for other seats to suggest takes time, and so gets a goroutine.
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

const (
	withSearch    = true
	withoutSearch = false
)

func (b *batch) rejectClaim(i int, r engine.HoldRequest, err error, search bool) {
	b.respondWith(i, func(c *dispatch.Request) (dispatch.Response, error) {
		return dispatch.Response{}, b.Batches.Refusal(c.Context(), r, err, search)
	})
}
