package api

import (
	"context"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/request"
)

// Call gives a route's read function the parts of the request. The function reads the query first, then the body, then
// the headers. A query parameter or a body field that it does not read is refused, but a body is ignored if it calls
// neither Body nor BodyOf. It reads everything in one go, without checking for errors: after any mistake the route's do
// function is not called, and the first mistake is the answer.
type Call struct {
	w     http.ResponseWriter // sets the body's read deadline; nil if the body is in memory
	r     *http.Request
	ctx   context.Context // for the engine's methods: has the consistency level and the caller
	query request.Query
	body  *request.Fields // nil until Body or BodyOf is called
	key   string
	err   error // the first mistake in the headers or in the holder

	audit  *access.Access // nil if the call is not for the audit
	reason string         // why an operator makes it
}

func newCall(w http.ResponseWriter, r *http.Request) *Call {
	return &Call{w: w, r: r, ctx: r.Context(), query: request.QueryOf(r)}
}

// Path returns the part of the URL's path that the route's pattern calls name.
func (c *Call) Path(name string) string { return c.r.PathValue(name) }

// Query returns the query parameters. Read them before the body: Body and BodyOf refuse all parameters not read by
// then.
func (c *Call) Query() *request.Query { return &c.query }

// Body returns the body, one JSON object of at most [request.MaxBody] bytes.
func (c *Call) Body() *request.Fields { return c.BodyOf(request.MaxBody) }

// BodyOf is like Body, but for a body of at most limit bytes.
func (c *Call) BodyOf(limit int64) *request.Fields {
	if c.body != nil {
		return c.body
	}
	err := c.query.Done()
	if err == nil {
		c.body, c.key, err = request.ReadJSONBody(c.w, c.r, limit)
	}
	if err != nil {
		c.body = request.Unreadable(err)
	}
	return c.body
}

// IdempotencyKey returns the key that makes it safe to repeat a write, "" if the request has none.
func (c *Call) IdempotencyKey() string {
	if c.body == nil {
		key, err := request.IdempotencyKey(c.r.Header)
		c.note(err)
		return key
	}
	return c.key
}

// Consistency makes the engine read with the level that ?consistency= names.
func (c *Call) Consistency() { c.ctx, _ = c.query.Consistency(c.ctx) }

// knownHolder returns the holder that the request's header or the buyer's token names, "" if there is neither.
func (c *Call) knownHolder() string {
	holder, err := knownHolder(engine.CallerFrom(c.ctx).Holder, c.r.Header)
	c.note(err)
	return holder
}

// ClaimFor checks that the request may claim for the holder that its body names.
func (c *Call) ClaimFor(named string) {
	if c.knownHolder() != "" {
		c.ActFor(named)
	}
}

// ActFor makes the call act for the holder that the request names. named is the request's holder_id, "" if it has none.
func (c *Call) ActFor(named string) {
	ctx, err := actingFor(c.r, named)
	if err != nil {
		c.note(err)
		return
	}
	c.ctx = engine.WithCaller(c.ctx, engine.CallerFrom(ctx))
}

func (c *Call) note(err error) {
	if c.err == nil {
		c.err = err
	}
}

// done returns the first mistake in the request, nil if there is none.
func (c *Call) done() error {
	if c.body == nil {
		if err := c.query.Done(); err != nil {
			return err
		}
		return c.err
	}
	if err := c.body.Done(); err != nil {
		return err
	}
	return c.err
}
