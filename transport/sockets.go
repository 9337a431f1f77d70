package transport

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/limits"
)

// This file authenticates the callers of websockets. Three setups recur. c.upstream is set on a gateway, a server without an engine,
// which asks its upstream server. c.check is set if an application authenticates callers itself (Config.Callers). Otherwise c.access
// verifies Usher's own keys and tokens. c.trust is Config.TrustCallers, which leaves callers without a key trusted even after keys
// exist. c.with authenticates a caller by the values of an Authorization header and an Origin header.

// socketCallers authenticates the callers of websockets; it implements live.Callers. A websocket can outlast its caller's token, so
// the caller is checked again and again, and can send a new token. A caller without an Identity is trusted with everything.
type socketCallers struct {
	*callers
	limiter *limits.Limiter
}

// Count counts a websocket of the caller until ended is called.
func (c socketCallers) Count(caller engine.Caller) (ended func(), err error) {
	return c.limiter.Open(caller)
}

// Opened returns a function that authenticates a key or a buyer's token over the websocket that r opens.
func (c socketCallers) Opened(r *http.Request) func(context.Context, string) (engine.Caller, error) {
	if c.upstream != nil {
		return c.upstream.Recognizer(engine.CallerFrom(r.Context()))
	}
	recognize := c.recognizer(r)
	origin := r.Header.Get("Origin")

	// A web page whose origin only some venues allow is confined: its caller may act only at those venues, whichever token it sends.
	if c.origins.trusts(r.Header, r.Host) {
		return recognize
	}
	return func(ctx context.Context, token string) (engine.Caller, error) { // the page stays confined if its origin is removed
		caller, err := recognize(ctx, token)
		if err != nil {
			return caller, err
		}
		return c.origins.confine(caller, origin)
	}
}

// recognizer returns a function that authenticates a token as if it had been sent with r, the websocket's opening request.
func (c socketCallers) recognizer(r *http.Request) func(context.Context, string) (engine.Caller, error) {
	opener := engine.CallerFrom(r.Context())
	from := opener.Locality

	// An application's own check gets a copy of the opening request, with the new token.
	if c.check != nil {
		opening := r.Clone(context.WithoutCancel(r.Context())) // the check may need what a middleware has put there
		return func(ctx context.Context, token string) (engine.Caller, error) {
			// The check's context has the values of the opening request, and ends with ctx.
			withValues, cancel := context.WithCancel(opening.Context())
			defer cancel()
			defer context.AfterFunc(ctx, cancel)()
			again := opening.Clone(withValues)
			again.Header.Set("Authorization", "Bearer "+token)
			return c.of(again, from)
		}
	}

	// Usher's own check needs only a few values of the request.
	origin := r.Header.Get("Origin")
	address := opener.Address

	// An application's middleware may have restricted the websocket's opener to a buyer or a visitor. The opener then has an identity,
	// but no key. A token that is sent later must not lift this restriction, which could happen on a server that gives callers without
	// a valid key full access (mayTrust). On such a server, remember the opener, so that c.narrowed can apply the restriction again.
	// On other servers, save the memory.
	var restricted *engine.Caller
	mayBeRestricted := opener.Identity != nil && opener.Identity.KeyID == "" && opener.Identity != dispatch.Stranger
	if mayBeRestricted && c.mayTrust() {
		restricted = new(opener)
	}
	return func(ctx context.Context, token string) (engine.Caller, error) {
		caller, err := c.with(ctx, "Bearer "+token, origin, from)
		if err == nil && restricted != nil {
			caller, err = c.narrowed(caller, *restricted)
		}
		caller.Address = address
		return caller, err
	}
}

// mayTrust reports whether a caller can have full access without a valid key.
func (c socketCallers) mayTrust() bool {
	if c.trust || c.access == nil {
		return true
	}
	has, _ := c.access.HasKeys() // after an error, assume that it can
	return !has
}

// Now returns ctx if its caller is still authenticated. Otherwise it returns a context whose caller may do only what
// everybody may, and the reason.
func (c socketCallers) Now(ctx context.Context) (context.Context, error) {
	err := c.checkIdentity(ctx, engine.CallerFrom(ctx).Identity)
	if !errors.Is(err, access.ErrUnauthenticated) {
		return ctx, nil // after other errors the engine has stopped, which the next call will find out
	}
	return dispatch.Expired(ctx, err), err
}

// still returns an error if the caller in the context is no longer authenticated.
func (c socketCallers) still(ctx context.Context) error {
	_, err := c.Now(ctx)
	return err
}

// checkIdentity returns an error if a caller who was authenticated earlier would now be rejected.
func (c socketCallers) checkIdentity(ctx context.Context, identity *access.Identity) error {
	// identity.Page is the origin of a confined caller's web page. The caller's venues must still allow that origin.
	if identity != nil && identity.Page != "" {
		if err := c.origins.stillAllow(identity); err != nil {
			return err
		}
		if identity.KeyID == "" && !c.ownAuth() {
			identity = nil // the caller has no key, and was trusted before it was confined
		}
	}
	if identity == nil {
		return c.checkStillTrusted(ctx)
	}

	switch {
	case identity.Role == access.Nobody:
		return nil
	case c.upstream != nil: // this is a gateway
		return c.upstream.StillValid(identity)
	case identity.KeyID != "" && c.access != nil && c.check == nil: // Usher's own key or token
		return c.access.StillValid(identity)
	case !identity.Expires.IsZero() && !time.Now().Before(identity.Expires):
		return fmt.Errorf("%w: it expired at %s", access.ErrUnauthenticated, identity.Expires.UTC().Format(time.RFC3339))
	}
	return nil
}

// noAuthorization is the Authorization header of a caller who sends no credentials.
const noAuthorization = ""

// checkStillTrusted returns an error if a caller who was trusted without a key has lost that trust, because keys have been created since.
func (c socketCallers) checkStillTrusted(ctx context.Context) error {
	if c.ownAuth() || c.trust {
		return nil
	}
	now, err := c.with(ctx, noAuthorization, noOrigin, engine.LocalCaller) // only a local caller can have been trusted
	if err == nil && now.Identity != nil {
		err = fmt.Errorf("%w: API keys now exist: send one, or a buyer's token", access.ErrUnauthenticated)
	}
	return err
}

// May returns an error if the caller in the context lacks a permission.
func (c socketCallers) May(ctx context.Context, needs access.Right) error {
	c.resumed(ctx)
	return dispatch.Authorize(ctx, engine.CallerFrom(ctx).Identity, needs)
}

// resumed is called for each call that arrives over a websocket or in a batch. With Config.TrustCallers, a metric counts the calls
// without a key. Authentication normally does the counting, but these calls are not authenticated one by one. So resumed counts them.
func (c socketCallers) resumed(ctx context.Context) {
	if c.trust && c.check == nil && engine.CallerFrom(ctx).Identity == nil {
		_, _ = c.with(ctx, noAuthorization, noOrigin, engine.RemoteCaller) // called only for its side effect of counting the call
	}
}
