package relay

import (
	"context"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/timing"
	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/problem"
)

func (l *session) isClaim(x *exchange) bool {
	return l.Claims != nil && api.IsQuickClaim(x.Method, x.call.Target, x.Header, x.Text)
}

// noWait is a context that has ended. A token of an unknown key makes a node ask the leader, and the link's reader must not wait
// for that.
var noWait = func() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}()

// decide gives claims to the engine together, and does not wait.
func (l *session) decide(claims []*exchange) {
	if len(claims) == 0 {
		return
	}
	begun, times := time.Now(), timing.Measure(l.ctx) // the claims wait together
	defer func() {
		if v := recover(); v != nil {
			err := problem.OfPanic(v)
			for _, x := range claims {
				x.refuse(begun, err)
			}
		}
	}()
	admitted, callers, rs := make([]*exchange, 0, len(claims)), make([]context.Context, 0, len(claims)), make([]engine.HoldRequest, 0, len(claims))
	for _, x := range claims {
		x.Times = times
		switch r, err := x.admitClaim(); err {
		case nil:
			admitted, callers, rs = append(admitted, x), append(callers, x.Context()), append(rs, r)
		case api.ErrNotAsync:
			x.answered.Store(true)
			span := x.Span
			x.begin()
			x.Counted, x.Span = x.caller != nil, span
			l.start(x.id, x.serve)
		default:
			x.refuse(begun, err)
		}
	}
	l.Claims.HoldAsync(times, callers, rs, func(i int, r *engine.HoldRequest, res engine.HoldResult) {
		switch x := admitted[i]; {
		case res.Err == nil:
			x.respond(begun, func(*dispatch.Request) (dispatch.Response, error) { return api.HoldCreated(*res.Hold), nil })
		case l.Claims.MaySearch(*r, res.Err): // at most a few each second
			go x.respond(begun, func(*dispatch.Request) (dispatch.Response, error) {
				return dispatch.Response{}, l.Claims.Refusal(x.caller, *r, res.Err, true)
			})
		default:
			x.refuse(begun, l.Claims.Refusal(x.caller, *r, res.Err, false))
		}
	})
}

// admitClaim takes a claim through the pipeline up to the engine. It may return [api.ErrNotAsync].
func (x *exchange) admitClaim() (r engine.HoldRequest, _ error) {
	if x.session.Pipeline.StartSpan(&x.Request) {
		return r, api.ErrNotAsync // a batch of claims has no spans
	}
	caller, _, err := x.session.Callers.OfCall(noWait, x.call.Client, &x.Request)
	if err != nil {
		return r, api.ErrNotAsync
	}
	x.caller = engine.WithCaller(x.ctx, caller)
	if err := x.session.Pipeline.Admit(&x.Request, api.ClaimPermission); err != nil {
		return r, err
	}
	return api.ReadClaim(&x.Request)
}

func (x *exchange) refuse(begun time.Time, err error) {
	x.respond(begun, func(*dispatch.Request) (dispatch.Response, error) { return dispatch.Response{}, err })
}

// respond responds at most once: after a panic the engine may still decide some claims.
func (x *exchange) respond(begun time.Time, with func(*dispatch.Request) (dispatch.Response, error)) {
	if p := x.session.Pipeline; !x.answered.Swap(true) {
		p.Run(&x.Request, with)
		p.End(&x.Request, time.Since(begun))
	}
}
