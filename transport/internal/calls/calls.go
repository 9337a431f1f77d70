// Package calls is the adapter of package dispatch for calls that are not HTTP requests of their own: those of a websocket or a
// batch. Package live has the websockets, and decides how many calls may be in flight there.
package calls

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"

	"go.opentelemetry.io/otel/trace"

	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/botcheck"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// CallCost is the bytes charged to the caller's memory share for a call's goroutine and request.
const CallCost = 8 << 10

// Server serves calls. Its methods are safe for concurrent use.
type Server struct {
	Pipeline *dispatch.Pipeline
	API      *api.API
	// Resume returns the context for one call. Its argument holds the caller, who was authenticated when the websocket or batch began.
	Resume func(context.Context, *dispatch.Request) (context.Context, error)
	// NodeOnly lists the routes that gateways lack. A gateway forwards a batch without reading it, so its calls to these routes are
	// refused here.
	NodeOnly []dispatch.Route
	// MountOf, if not nil, returns the Mount through which a batch has come, or nil.
	MountOf func(*dispatch.Request) *Mount
	// BatchCaller, if not nil, returns the context for the calls of a batch. A gateway describes the client there.
	BatchCaller func(*dispatch.Request) context.Context
}

// Do serves a call, and blocks until it ends.
//
// backlog, which may be nil, keeps responses from piling up for a slow client. If it returns a channel, a call that reads data
// waits until the channel is closed.
func (s *Server) Do(ctx context.Context, c *Call, backlog func() <-chan struct{}) Frame {
	return s.do(ctx, c, backlog, nil)
}

// do is like Do. span is the call's trace span if that has been started already, and otherwise nil.
func (s *Server) do(ctx context.Context, c *Call, backlog func() <-chan struct{}, span trace.Span) Frame {
	if c.err != nil {
		return s.Refuse(c, nil)
	}
	c.inheritSolution(ctx)
	x := &exchange{server: s, ctx: ctx}
	x.begin(c)
	x.Backlog = backlog
	x.Span = span
	x.serve(c)
	return x.frame
}

func (x *exchange) serve(c *Call) {
	s := x.server
	x.Method = strings.Clone(c.Method) // routes may keep strings, and these strings share the frame's memory
	if !x.SetTarget(strings.Clone(c.target)) || x.URL.Host != "" {
		x.frame = s.Refuse(c, problem.BadField("call", badRoute))
		return
	}
	matched := s.Pipeline.Match(&x.Request)
	if c.relayed && slices.ContainsFunc(s.NodeOnly, func(t dispatch.Route) bool { return t.Pattern == x.Resource.Pattern }) {
		x.frame = s.Refuse(c, &problem.Problem{Kind: problem.NotFound, Detail: "no resource at " + x.URL.Path})
		return
	}
	if c.Mount == nil || !matched { // the application's own routes are no business of a call
		s.Pipeline.Serve(&x.Request)
		return
	}
	err := c.Mount.pass(x.ctx, x.Method, x.URL.RequestURI(), c.body, func(w http.ResponseWriter) {
		x.echo = w
		s.Pipeline.Serve(&x.Request)
	})
	if err != nil {
		x.frame = s.Refuse(c, err)
	}
}

// inheritSolution gives a claim its batch's solution to a bot challenge, which the fast path finds in ctx. As a header of the call, it
// also reaches the node from a gateway.
func (c *Call) inheritSolution(ctx context.Context) {
	isClaim := c.Method == http.MethodPost && c.target == api.ClaimPath
	if !isClaim || c.header.Values(botcheck.Header) != nil {
		return
	}
	if solution := botcheck.SolutionIn(ctx); solution != "" {
		c.header.Add(botcheck.Header, solution)
	}
}

// Refuse responds to a call with err, or with the call's own error if it is invalid.
func (s *Server) Refuse(c *Call, err error) Frame {
	x := &exchange{server: s}
	x.begin(c)
	s.Pipeline.Refuse(&x.Request, cmp.Or(c.err, err))
	return x.frame
}

// Inherited returns the Usher-Holder of the request that opened a websocket or a batch. All its calls act for that holder.
func Inherited(opened request.Header) []string {
	return slices.Clone(opened.Values(dispatch.HolderHeader))
}
