package calls

import (
	"bytes"
	"context"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/problem"
)

// IsClaim reports whether a call is for Decide. All others are for Do.
func (s *Server) IsClaim(c *Call) bool {
	return c.err == nil && c.Method == http.MethodPost && c.target == api.ClaimPath && !api.NeedsRoute(c, len(c.body)) && s.API.HoldsMany()
}

// claims are claims that came together. The engine decides them at once, and each gets its answer as soon as it is decided.
type claims struct {
	*Server
	ctx      context.Context
	begun    time.Time
	calls    []*Call
	done     []atomic.Bool // after a panic the engine may still decide some
	answered func(i int, answer []byte)
}

// Decide gives claims to the engine, and does not wait. ctx has the caller, and ends the claims that are not decided. Decide calls
// answered once for each claim, from any goroutine. answered must not block.
func (s *Server) Decide(ctx context.Context, calls []*Call, answered func(i int, answer []byte)) {
	if len(calls) == 0 {
		return
	}
	c := &claims{s, ctx, time.Now(), calls, make([]atomic.Bool, len(calls)), answered}
	defer func() {
		if v := recover(); v != nil {
			err := problem.OfPanic(v)
			for i := range calls {
				c.refuse(i, err)
			}
		}
	}()
	rs, places := make([]engine.HoldRequest, len(calls)), make([]int, 0, len(calls))
	for i, call := range calls {
		err := s.MayClaim(ctx)
		if err == nil {
			rs[len(places)], err = api.ReadClaim(ctx, call, call.body)
		}
		if err != nil {
			c.refuse(i, err)
		} else {
			places = append(places, i)
		}
	}
	s.API.HoldAsync(ctx, rs[:len(places)], func(k int, r *engine.HoldRequest, res engine.HoldResult) { c.answer(places[k], r, res) })
}

// answer answers claim i, which has been decided.
func (c *claims) answer(i int, r *engine.HoldRequest, res engine.HoldResult) {
	if res.Err != nil && c.API.MaySearch(*r, res.Err) {
		go c.refuseWithSeats(i, *r, res.Err) // at most a few each second
		return
	}
	to, status := appendHead(make([]byte, 0, api.UsualResponse), c.calls[i].ID), http.StatusCreated
	if res.Err == nil {
		to = append(append(to, `201,"headers":{"Location":"`+api.ClaimPath+`/`...), res.Hold.HoldID...)
		to = api.AppendGranted(append(to, `"},"body":`...), res.Hold)
	} else if taken, ok := api.AppendTaken(append(to, `409,"body":`...), res.Err); ok {
		to, status = taken, http.StatusConflict
	} else {
		c.refuse(i, c.API.Refusal(c.ctx, *r, res.Err, false))
		return
	}
	if !c.done[i].Swap(true) {
		c.Measure(status, time.Since(c.begun))
		c.answered(i, bytes.Clone(append(to, '}'))) // so that the buffer stays on the stack
	}
}

// refuseWithSeats refuses claim i, and names the seats that could be had instead.
func (c *claims) refuseWithSeats(i int, r engine.HoldRequest, err error) {
	defer func() {
		if v := recover(); v != nil {
			c.refuse(i, problem.OfPanic(v))
		}
	}()
	c.refuse(i, c.API.Refusal(c.ctx, r, err, true))
}

func (c *claims) refuse(i int, err error) {
	if c.done[i].Swap(true) {
		return
	}
	w := newReply(c.calls[i].ID, http.MethodPost)
	c.Problem(w, &http.Request{Method: http.MethodPost, URL: &url.URL{Path: api.ClaimPath}}, err)
	c.Measure(w.status, time.Since(c.begun))
	c.answered(i, w.done())
}
