package dispatch

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/botcheck"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/observe"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// Config has what a pipeline needs besides its routes.
type Config struct {
	Backend  *backend.Backend
	Latency  *prometheus.HistogramVec
	Observer *observe.Observer
	Limiter  *limits.Limiter // nil for no rate limits
	Budget   limits.Budget
	// Closed reports whether even public routes are refused, because the server waits for its first key.
	Closed func() bool
	// Subject rejects a request whose path names something that does not exist for its caller. It precedes the body.
	Subject func(*Request) error
	// Served is called when Serve has sent a response. It may be nil.
	Served func(*Request)
}

// Pipeline serves requests. Once its routes are added, it may be used from many goroutines at once.
type Pipeline struct {
	Config
	root    node
	unknown Resource
}

// New returns a pipeline without routes.
func New(c Config) *Pipeline { return &Pipeline{Config: c, unknown: Resource{Pattern: "unknown"}} }

// Serve serves a request that has its Resource, and sends the response.
func (p *Pipeline) Serve(r *Request) {
	start := time.Now()
	p.StartSpan(r)
	p.Run(r, p.respond)
	if p.Served != nil {
		p.Served(r)
	}
	p.End(r, time.Since(start))
}

func (p *Pipeline) respond(r *Request) (Response, error) {
	if r.redirect != "" {
		return Response{Status: http.StatusTemporaryRedirect, Location: r.redirect}, nil
	}
	t := r.Resource.route(r.Method)
	if t == nil {
		return Response{}, r.noRoute()
	}
	if t.long {
		if err := r.Conn.CanStream(); err != nil {
			return Response{}, err
		}
	}
	if t.FromServers && !r.Nested {
		r.ctx, r.Backend = engine.WithCaller(r.Conn.BaseContext(), engine.Caller{}), p.Backend // the route verifies a signature instead
	} else if err := p.admit(r, t.Needs, t.always, t.links); err != nil {
		return Response{}, err
	}
	r.observeContext()
	if solution := r.Header.Values(botcheck.Header); len(solution) > 0 || botcheck.InContext(r.ctx) {
		r.ctx = botcheck.With(r.ctx, request.First(solution), r.ResponseHeader())
	}
	r.audited = t.audited
	r.costlyWrite = t.costly && t.Method != http.MethodGet
	var err error
	if t.costly && !r.costlyWrite {
		r.ctx = r.WithTurn(r.ctx)
		err = r.TakeTurn()
	} else if r.Backlog != nil && t.Method == http.MethodGet {
		err = awaitBacklog(r.ctx, r.Backlog)
	}
	if err != nil {
		return Response{}, err
	}
	return t.handle(r)
}

// Admit authenticates, rate-limits and authorizes a request. Every request passes it before its body is parsed.
func (p *Pipeline) Admit(r *Request, needs access.Right) error {
	return p.admit(r, needs, false, links{})
}

func (p *Pipeline) admit(r *Request, needs access.Right, evenIfClosed bool, by links) error {
	ctx, rejected := r.Conn.Authenticate()
	r.pipeline = p
	r.ctx = ctx
	r.Caller = engine.CallerFrom(ctx)
	r.Backend = p.Backend
	r.Limiter = p.Limiter
	if rejected != nil { // whoever tries tokens is limited like a caller without one
		r.Caller = engine.Caller{Identity: &access.Identity{Role: access.Nobody}, Address: r.Caller.Address}
		r.acting = true
	}
	if !r.Counted {
		if err := p.Limiter.Call(r.Caller); err != nil {
			return err
		}
	}
	if rejected != nil && (needs != access.See || !evenIfClosed && p.Closed()) { // a page whose token has expired still shows the seats
		return rejected
	}
	if i := r.Caller.Identity; i != nil && i.Booking != "" && (by.renewal && i.IsRenewalLink() || by.order && i.Booking == r.Path("booking_id")) {
		return nil
	}
	return Authorize(ctx, r.Caller.Identity, needs)
}

// Authorize returns an error if the caller lacks a permission.
func Authorize(ctx context.Context, i *access.Identity, needs access.Right) error {
	if i.May(needs) {
		return nil
	}
	if why, expired := ctx.Value(expiredKey{}).(error); expired {
		return why
	}
	if i.Booking != "" {
		return &problem.Problem{Kind: problem.Forbidden, Detail: "the token of a link reaches only its own booking or renewal"}
	}
	if i.Role == access.Nobody {
		return fmt.Errorf("%w: send a key or a buyer's token, as Authorization: Bearer …", access.ErrUnauthenticated)
	}
	return &problem.Problem{Kind: problem.Forbidden, Detail: fmt.Sprintf("a caller with the role %s may not do this; it needs one of %s", i.Role, request.Joined(access.RolesWith(needs)))}
}

type expiredKey struct{}

// Expired returns a context whose caller has lost its credentials, as on a websocket that outlives its token. That caller may
// do only what everybody may, and Authorize returns why for the rest.
func Expired(ctx context.Context, why error) context.Context {
	was := engine.CallerFrom(ctx) // a gateway needs the name to pass calls on
	nobody := engine.Caller{Name: was.Name, Identity: &access.Identity{Role: access.Nobody}, Address: was.Address}
	return context.WithValue(engine.WithCaller(ctx, nobody), expiredKey{}, why)
}

// Run sends the response that respond returns. An error or a panic becomes a problem document.
func (p *Pipeline) Run(r *Request, respond func(*Request) (Response, error)) {
	r.pipeline = p
	defer r.release()
	if err := r.try(respond); err != nil {
		p.Fail(r, err)
	}
}

func (r *Request) try(respond func(*Request) (Response, error)) (err error) {
	defer func() {
		v := recover()
		if v == http.ErrAbortHandler && r.Conn.CanStream() == nil {
			panic(v) // net/http's way to drop a connection
		}
		if v != nil {
			err = problem.OfPanic(v)
		}
	}()
	r.Response, err = respond(r)
	if err != nil {
		return err
	}
	if err := r.countEncoding(); err != nil {
		return err
	}
	if err := r.Response.encode(); err != nil {
		return err
	}
	return r.send()
}

// Fail sends an error's problem document. That of an internal error has the request's id, under which LogRequest logs the details
// that clients must not see.
func (p *Pipeline) Fail(r *Request, err error) {
	doc, err := describe(err)
	if doc.Status == http.StatusInternalServerError || r.Sent != 0 {
		r.cause = cmp.Or(doc.Cause, err) // doc itself has only what clients may see
	}
	if r.Sent != 0 {
		return
	}
	if doc.Status == http.StatusInternalServerError {
		own := *doc // requests that have failed together share doc
		own.Extra = map[string]any{"id": r.RequestID()}
		doc = &own
	}
	outcome := Outcome(r.Method, r.applied, doc.Status, err)
	if r.mayRepeat {
		outcome = engine.OutcomeUnknown
	}
	r.Response = Response{Status: doc.Status, Type: problem.Type, Header: doc.Header(), Body: doc.Body(outcome)}
	r.pipeline = p
	r.Failure = err
	_ = r.send() // every transport can send a problem document
}

// Outcome says whether a write that failed with this status was applied; "" for a read. done means that the engine's method had
// succeeded. An internal error can come from any step, so it never means that nothing has changed.
func Outcome(method string, done bool, status int, err error) engine.Outcome {
	switch {
	case method == http.MethodGet || method == http.MethodHead:
		return ""
	case done:
		return engine.OutcomeApplied
	}
	outcome := problem.OutcomeOf(err)
	if outcome == engine.OutcomeNotApplied && status == http.StatusInternalServerError {
		return engine.OutcomeUnknown
	}
	return outcome
}

// release gives back what the request has held.
func (r *Request) release() {
	r.giveBack()
	if r.Response.buffer != nil {
		buffers.Put(r.Response.buffer)
	}
}

// describe is problem.Of for an error whose methods may panic, such as a nil pointer from an application's engine. It then
// replaces the error.
func describe(err error) (doc *problem.Problem, cause error) {
	defer func() {
		if v := recover(); v != nil {
			cause = problem.OfPanic(v)
			doc = problem.Of(cause)
		}
	}()
	return problem.Of(err), err
}
