package transport

import (
	"context"
	"net/url"

	"github.com/usherhq/usher/transport/internal/dispatch"
)

// Call is an operation that a client has asked for; see Config.Intercept.
type Call struct {
	// Name is the method and the path as the API reference shows them, such as "DELETE /v1/reservations/{hold_id}". HEAD counts as GET.
	// For a websocket's frame it is the message's name in asyncapi.json: "subscribeEvent", "subscribeStock", "subscribeSettings", "subscribeHolder",
	// "subscribeHold", "subscribeEntry", "subscribeTicket" or "focus".
	Name string
	// IDs has the values of the path's wildcards, by names such as "hold_id". For a frame it has the IDs that the frame names, and
	// always "event_id". Changing them has no effect.
	IDs map[string]string
	// Query has the parameters of the URL, such as dry_run. Changing them has no effect.
	Query url.Values
	// Request points to the request that the engine will get, such as an *engine.HoldRequest. Changes that are made before next is
	// called take effect, and the caller's scope is not checked again. It is nil if the engine takes only IDs, and for the public reads
	// that are served from a cache.
	Request any
}

func (c *Config) interceptor() dispatch.Interceptor {
	intercept := c.Intercept
	if intercept == nil {
		return nil
	}
	return func(ctx context.Context, call dispatch.Call, next func(context.Context) (any, error)) (any, error) {
		return intercept(ctx, Call(call), next)
	}
}
