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

// IsClaim reports whether a call can take the fast path of Decide. All other calls go to Do, as do claims that an interceptor
// must see, since it may block.
func (s *Server) IsClaim(c *Call) bool {
	isDirect := c.Mount == nil || c.Mount.directClaims
	return isDirect && c.err == nil && s.API.Engine != nil && s.Pipeline.Intercept == nil && api.IsQuickClaim(c.Method, c.target, &c.header, c.body)
}

// claims is the fast path for claims that arrive together. They pass only the pipeline's admission step, and go to the engine in
// one call, without a goroutine each.
type claims struct {
	*Server
	ctx      timing.Context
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
	x := &exchange{server: s, ctx: ctx}
	x.begin(calls[0])
	s.Pipeline.Match(&x.Request)
	c := &claims{
		Server: s, ctx: timing.Context{Context: ctx}, resource: x.Resource, begun: time.Now(),
		calls: calls, done: make([]atomic.Bool, len(calls)), answered: answered,
	}

	defer func() {
		if v := recover(); v != nil {
			err := problem.OfPanic(v)
			for i := range calls {
				c.refuse(i, err)
			}
		}
	}()

	// A claim that is traced, that needs a step that may wait, or that has a caller of its own takes the ordinary route in its own
	// goroutine.
	isKeyless := dispatch.IsKeyless(engine.CallerFrom(ctx).Identity)
	requests := make([]engine.HoldRequest, len(calls))
	callIndexes := make([]int, 0, len(calls))
	for i, call := range calls {
		x.begin(call)
		x.Resource = c.resource
		err := api.ErrNotAsync // stays if the claim is traced, because the fast path records no spans
		namesBuyer := isKeyless && call.header.Values(dispatch.HolderHeader) != nil
		if !s.Pipeline.StartSpan(&x.Request) && !namesBuyer {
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

	s.API.HoldAsync(&c.ctx, nil, requests[:len(callIndexes)], func(k int, r *engine.HoldRequest, res engine.HoldResult) { c.decided(callIndexes[k], r, res) })
}

func (c *claims) decided(i int, r *engine.HoldRequest, res engine.HoldResult) {
	// Searching for other seats to suggest takes time, and this function must not block.
	if res.Err != nil && c.API.MaySearch(*r, res.Err) {
		go c.refuseWithSeats(i, *r, res.Err) // at most a few each second
		return
	}

	// Encode the two common results, "granted" and "seats taken", by hand.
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
		to = problem.HelpBelow(call.Base, taken)
	}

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

func (c *Call) endHeaders(to []byte) []byte {
	return append(append(append(to, `"`+observe.IDHeader+`":"`...), c.requestID...), `"},"body":`...) // an id needs no escaping
}

func (c *claims) refuseWithSeats(i int, r engine.HoldRequest, err error) {
	defer func() {
		if v := recover(); v != nil {
			c.refuse(i, problem.OfPanic(v))
		}
	}()
	const searchSeats = true
	c.refuse(i, c.API.Refusal(&c.ctx, r, err, searchSeats))
}

func (c *claims) refuse(i int, err error) {
	if !c.done[i].Swap(true) {
		x := c.exchangeOf(i)
		c.Pipeline.Fail(&x.Request, err)
		c.Pipeline.End(&x.Request, time.Since(c.begun))
		c.answered(i, x.frame)
	}
}

func (c *claims) exchangeOf(i int) *exchange {
	x := &exchange{server: c.Server, ctx: &c.ctx}
	x.begin(c.calls[i])
	x.Caller = engine.CallerFrom(x.ctx)
	x.Resource = c.resource
	x.Times = &c.ctx
	return x
}
