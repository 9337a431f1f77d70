package engine

import (
	"context"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/shard/apikey"
)

// This file tracks who has made each request of a holdCall, a call that claims seats for many requests at once. With
// HoldAsyncFor, each request has a caller of its own, with its own API key and limits.

// claimCaller is the context of one request: the call's context, with the request's caller in place of the call's.
type claimCaller struct {
	context.Context
	value any       // the caller, as the context stores it under replicas.CallerKey
	key   apikey.ID // the caller's API key
	buyer bool      // the limits for buyers apply to the caller
}

// Value implements context.Context.
func (c *claimCaller) Value(key any) any {
	if _, ok := key.(replicas.CallerKey); ok {
		return c.value
	}
	return c.Context.Value(key)
}

// caller returns the context of request i. If the call has a single caller, all requests share it.
func (call *holdCall) caller(i int) *claimCaller { return &call.callers[min(i, len(call.callers)-1)] }

// resolveCallers looks up each caller's API key and limits. If no callers were given, it uses the caller of the call's context.
func (call *holdCall) resolveCallers() {
	if call.callers == nil {
		call.oneCaller[0].value = call.ctx.Value(replicas.CallerKey{})
		call.callers = call.oneCaller[:]
	}
	for i := range call.callers {
		c := &call.callers[i]
		c.Context = call.ctx
		c.key = call.e.replicas.APIKey(c)
		c.buyer = limitsCaller(c)
	}
}
