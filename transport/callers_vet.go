package transport

import (
	"context"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/gateway/link"
)

// vetted completes the authentication of one call, whichever way it has come. The calls of a websocket or a batch share their
// credentials, but each has its own method and headers.
func (c *callers) vetted(caller engine.Caller, r *dispatch.Request) (engine.Caller, error) {
	if c.upstream != nil || c.check != nil { // the node or the application decides
		return caller, nil
	}

	// The log refuses the writes of a revoked key, but no read reaches the log.
	if isRead(r.Method) {
		if err := c.checkCurrent(caller); err != nil && !servedWhenCutOff(r.URL.Path) {
			return caller, err
		}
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

// checkCurrent returns an error if the caller's key or session could have been revoked without this node's knowledge.
func (c *callers) checkCurrent(caller engine.Caller) error {
	if c.access == nil || caller.Identity == nil || caller.Identity.KeyID == "" {
		return nil
	}
	return c.access.KnowsRevocations()
}

// servedWhenCutOff reports whether a path, of the API or of the operations listener, shows nothing of buyers or credentials.
// Operators need the cluster's state most when it has no quorum.
func servedWhenCutOff(path string) bool {
	switch strings.TrimPrefix(path, "/v1/admin") {
	case "/cluster", "/doctor", "/backup/status", "/v1/caller", livePath, link.Path:
		return true
	}
	return false
}
