package transport

import (
	"context"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/dispatch"
)

// vetted completes the authentication of one call, whichever way it has come. The calls of a websocket or a batch share their
// credentials, but each has its own method and headers.
func (c *callers) vetted(caller engine.Caller, r *dispatch.Request) (engine.Caller, error) {
	if c.upstream != nil || c.check != nil { // the node or the application decides
		return caller, nil
	}
	if !dispatch.IsKeyless(caller.Identity) {
		return caller, nil
	}
	return dispatch.NamedBuyer(caller, r.Header.Values(dispatch.HolderHeader))
}

// vet is vetted for the caller in ctx. It allocates nothing unless the caller changes.
func (c *callers) vet(ctx context.Context, r *dispatch.Request) (context.Context, error) {
	before := engine.CallerFrom(ctx)
	caller, err := c.vetted(before, r)
	if caller.Identity != before.Identity {
		ctx = engine.WithCaller(ctx, caller)
	}
	return ctx, err
}
