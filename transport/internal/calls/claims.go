package calls

import (
	"bytes"
	"context"
	"net/http"
	"sync/atomic"
	"time"

	"go.opentelemetry.io/otel/trace"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/timing"
	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/observe"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/response"
)

// This file is the fast path for claims that arrive together, in a batch or on a websocket. Other calls each take a goroutine
// through the request pipeline. Claims go through only its admission step (authentication, rate limit and permission), are given to
// the engine in one call, and have their responses encoded directly.

// IsClaim reports whether a call can take the fast path of Decide. All other calls must be served by Do, and so must
// the claims that an interceptor is to see, since it may block.
func (s *Server) IsClaim(c *Call) bool {
	isDirect := c.Mount == nil || c.Mount.directClaims
	return isDirect && c.err == nil && s.API.Engine != nil && s.Pipeline.Intercept == nil && api.IsQuickClaim(c.Method, c.target, &c.header, c.body)
}

// claims are claims that came together. The engine decides them at once, and each gets its answer as soon as it is decided.
type claims struct {
	*Server
	ctx      timing.Context     // shared by the claims, which wait together
	resource *dispatch.Resource // the route of claims, for metrics and the log
	begun    time.Time
	calls    []*Call
	done     []atomic.Bool // by claim: it has been responded to; after a panic, the engine may still decide such a claim
	answered func(i int, frame Frame)
}

// Decide gives claims to the engine, and does not wait. ctx has the caller, and ends the claims that are not decided. Decide calls
// answered once for each claim, from any goroutine. answered must not block.
func (s *Server) Decide(ctx context.Context, calls []*Call, answered func(i int, frame Frame)) {
	if len(calls) == 0 {
		return
	}
	x := &exchange{server: s, ctx: ctx} // one exchange is reused for all claims
	x.begin(calls[0])
	s.Pipeline.Match(&x.Request)
	c := &claims{
		Server: s, ctx: timing.Context{Context: ctx}, resource: x.Resource, begun: time.Now(),
		calls: calls, done: make([]atomic.Bool, len(calls)), answered: answered,
	}

	// After a panic, every claim that has no response yet gets an error.
	defer func() {
		if v := recover(); v != nil {
			err := problem.OfPanic(v)
			for i := range calls {
				c.refuse(i, err)
			}
		}
	}()

	// Admit and decode each claim. A claim that is traced, or that needs a step that may wait, takes the ordinary route in its own
	// goroutine.
	requests := make([]engine.HoldRequest, len(calls)) // filled from the start with the claims for the engine
	callIndexes := make([]int, 0, len(calls))          // for each of those requests, the index of its call
	for i, call := range calls {
		x.begin(call)
		x.Resource = c.resource
		err := api.ErrNotAsync // stays if the claim is traced, because the fast path records no spans
		if !s.Pipeline.StartSpan(&x.Request) {
			err = s.Pipeline.Admit(&x.Request, api.ClaimPermission)
		}
		if err == nil {
			requests[len(callIndexes)], err = api.ReadClaim(&x.Request)
		}
		switch err {
		case nil:
			callIndexes = append(callIndexes, i)
		case api.ErrNotAsync:
			c.done[i].Store(true)
			go func(span trace.Span) { answered(i, s.do(ctx, call, nil, span)) }(x.Span)
		default:
			c.refuse(i, err)
		}
	}

	// Let the engine decide the rest. k is an index into requests.
	s.API.HoldAsync(&c.ctx, nil, requests[:len(callIndexes)], func(k int, r *engine.HoldRequest, res engine.HoldResult) { c.decided(callIndexes[k], r, res) })
}

// decided sends the response to claim i, which the engine has decided.
func (c *claims) decided(i int, r *engine.HoldRequest, res engine.HoldResult) {
	// Searching for other seats to suggest takes time, and this function must not block.
	if res.Err != nil && c.API.MaySearch(*r, res.Err) {
		go c.refuseWithSeats(i, *r, res.Err) // at most a few each second
		return
	}

	// Encode the two common results, "granted" and "seats taken", by hand. Any other error goes through the pipeline.
	to := make([]byte, 0, 3*response.UsualSize) // enough for a stay of three weeks
	status := http.StatusCreated
	call := c.calls[i]
	if res.Err == nil {
		to = appendHead(to, call.ID, status)
		to = append(to, `,"headers":{"Location":"`...)
		to = append(to, call.Base...)
		to = append(to, api.ClaimPath+"/"...)
		to = append(to, res.Hold.HoldID...)
		to = append(to, `",`...)
		to = call.endHeaders(to)
		to = response.AppendGranted(to, res.Hold)
	} else {
		status = http.StatusConflict
		to = appendHead(to, call.ID, status)
		to = append(to, `,"headers":{`...)
		to = call.endHeaders(to)
		taken, seatsAreTaken := response.AppendTaken(to, res.Err)
		if !seatsAreTaken {
			const searchSeats = false
			c.refuse(i, c.API.Refusal(&c.ctx, *r, res.Err, searchSeats))
			return
		}
		to = problem.HelpBelow(call.Base, taken) // puts the base path before the error's link to the documentation
	}

	// Log, measure and deliver the response, unless the claim already has one.
	if c.done[i].Swap(true) {
		return
	}
	took := time.Since(c.begun)
	if c.Pipeline.Observer.MayLog(status, took) {
		x := c.exchangeOf(i)
		x.Sent = status
		c.Pipeline.LogRequest(&x.Request, took)
	}
	c.Pipeline.Measure(c.resource, http.MethodPost, status, took)
	c.answered(i, Frame{Text: bytes.Clone(append(to, FrameEnd...))}) // so that the buffer stays on the stack
}

// endHeaders appends a response's last header, and begins its body.
func (c *Call) endHeaders(to []byte) []byte {
	return append(append(append(to, `"`+observe.IDHeader+`":"`...), c.requestID...), `"},"body":`...) // an id needs no escaping
}

// refuseWithSeats refuses claim i, and names the seats that could be had instead.
func (c *claims) refuseWithSeats(i int, r engine.HoldRequest, err error) {
	defer func() {
		if v := recover(); v != nil {
			c.refuse(i, problem.OfPanic(v))
		}
	}()
	const searchSeats = true
	c.refuse(i, c.API.Refusal(&c.ctx, r, err, searchSeats))
}

// refuse responds to claim i with an error, unless the claim already has a response.
func (c *claims) refuse(i int, err error) {
	if !c.done[i].Swap(true) {
		x := c.exchangeOf(i)
		c.Pipeline.Fail(&x.Request, err)
		c.Pipeline.End(&x.Request, time.Since(c.begun))
		c.answered(i, x.frame)
	}
}

// exchangeOf returns claim i as a request that has not been served.
func (c *claims) exchangeOf(i int) *exchange {
	x := &exchange{server: c.Server, ctx: &c.ctx}
	x.begin(c.calls[i])
	x.Caller = engine.CallerFrom(x.ctx)
	x.Resource = c.resource
	x.Times = &c.ctx
	return x
}
