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

// socketCallers implements live.Callers. A websocket can outlast its caller's token, so the caller is checked again and again,
// and can send a new token.
type socketCallers struct {
	*callers
	limiter *limits.Limiter
}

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

func (c socketCallers) recognizer(r *http.Request) func(context.Context, string) (engine.Caller, error) {
	opener := engine.CallerFrom(r.Context())
	from := opener.Locality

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

	origin := r.Header.Get("Origin")
	address := opener.Address
	named := r.Header[dispatch.HolderHeader]

	// A middleware may have restricted the opener, who then has an identity but no key. A later token must not lift that
	// restriction, nor that of the opening request's holder. That could happen only if a caller without a valid key can have full
	// access, so other servers save memory by not keeping the opener.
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
		if err == nil {
			caller, err = dispatch.NamedBuyer(caller, named)
		}
		caller.Address = address
		return caller, err
	}
}

func (c socketCallers) mayTrust() bool {
	if c.trust || c.access == nil {
		return true
	}
	has, _ := c.access.HasKeys() // after an error, assume that there are none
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

func (c socketCallers) still(ctx context.Context) error {
	_, err := c.Now(ctx)
	return err
}

func (c socketCallers) checkIdentity(ctx context.Context, identity *access.Identity) error {
	if identity != nil && identity.Page != "" {
		if err := c.origins.stillAllow(identity); err != nil {
			return err
		}
	}
	if restsOnTrust(identity) {
		if err := c.checkStillTrusted(ctx); err != nil {
			return err
		}
	}

	switch {
	case identity == nil || identity.Role == access.Nobody:
		return nil
	case c.upstream != nil:
		return c.upstream.StillValid(identity)
	case identity.KeyID != "" && c.access != nil && c.check == nil: // Usher's own key or token
		return c.access.StillValid(identity)
	case !identity.Expires.IsZero() && !time.Now().Before(identity.Expires):
		return fmt.Errorf("%w: it expired at %s", access.ErrUnauthenticated, identity.Expires.UTC().Format(time.RFC3339))
	}
	return nil
}

// restsOnTrust reports whether a caller has more than a visitor's permissions without a credential. It was trusted, and may then
// have been confined to some venues or to one holder.
func restsOnTrust(i *access.Identity) bool {
	return i == nil || i.KeyID == "" && i.Role != access.Nobody
}

const noAuthorization = ""

// checkStillTrusted returns an error if keys have been created since a caller was trusted without one.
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

func (c socketCallers) May(ctx context.Context, needs access.Right) error {
	c.countKeyless(ctx)
	caller := engine.CallerFrom(ctx)
	if err := dispatch.Authorize(ctx, caller.Identity, needs); err != nil || c.check != nil {
		return err
	}
	return c.checkCurrent(caller)
}

// resume returns the context for a call over a websocket or in a batch.
func (c socketCallers) resume(ctx context.Context, r *dispatch.Request) (context.Context, error) {
	c.countKeyless(ctx)
	return c.vet(ctx, r)
}

// countKeyless counts the keyless calls that arrive over a websocket or in a batch, since those are not authenticated one by one.
func (c socketCallers) countKeyless(ctx context.Context) {
	if c.trust && c.check == nil && restsOnTrust(engine.CallerFrom(ctx).Identity) {
		_, _ = c.with(ctx, noAuthorization, noOrigin, engine.RemoteCaller) // only to count the call
	}
}
