package transport

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/sender"
)

// socketCallers says who uses a websocket. A websocket can outlast its caller's token, so this is asked again and again.
type socketCallers struct {
	*callers
	limiter *limits.Limiter
}

// Count counts a websocket of the caller until ended is called.
func (c socketCallers) Count(caller engine.Caller) (ended func(), err error) {
	return c.limiter.Open(caller)
}

// Opened returns a function that recognises who sends a key or a buyer's token over the websocket that r opens.
func (c socketCallers) Opened(r *http.Request) func(context.Context, string) (engine.Caller, error) {
	if c.check != nil {
		opening := r.Clone(context.Background())
		return func(ctx context.Context, token string) (engine.Caller, error) {
			again := opening.Clone(ctx)
			again.Header.Set("Authorization", "Bearer "+token)
			return c.of(again)
		}
	}
	origin, address := r.Header.Get("Origin"), engine.CallerFrom(r.Context()).Address
	if !address.IsValid() {
		address, _ = sender.Of(r, c.proxies)
	}
	return func(ctx context.Context, token string) (engine.Caller, error) {
		caller, err := c.with(ctx, "Bearer "+token, origin)
		caller.Address = address
		return caller, err
	}
}

// Now returns ctx if its caller is still recognised. Otherwise it returns a context whose caller may do only what everybody
// may, and the reason.
func (c socketCallers) Now(ctx context.Context) (context.Context, error) {
	caller := engine.CallerFrom(ctx)
	err := c.stillIs(ctx, caller.Identity)
	if !errors.Is(err, access.ErrUnauthenticated) {
		return ctx, nil // after other errors the engine has stopped, which the next call will find out
	}
	nobody := engine.Caller{Identity: &access.Identity{Role: access.Nobody}, Address: caller.Address}
	return context.WithValue(engine.WithCaller(ctx, nobody), endedKey{}, err), err
}

// still returns an error if the caller in the context is not recognised any more.
func (c socketCallers) still(ctx context.Context) error {
	_, err := c.Now(ctx)
	return err
}

func (c socketCallers) stillIs(ctx context.Context, i *access.Identity) error {
	switch {
	case i != nil && i.Role == access.Nobody:
		return nil
	case i != nil && i.KeyID != "" && c.access != nil && c.check == nil:
		return c.access.StillValid(i)
	case i != nil && !i.Expires.IsZero() && !time.Now().Before(i.Expires):
		return fmt.Errorf("%w: its time was up at %s", access.ErrUnauthenticated, i.Expires.UTC().Format(time.RFC3339))
	case i != nil || c.check != nil || c.trust:
		return nil
	}
	// The websocket was opened, or the call began, without a key. There may be keys now.
	now, err := c.with(ctx, "", "")
	if err == nil && now.Identity != nil {
		err = fmt.Errorf("%w: there are keys now: send one, or a buyer's token", access.ErrUnauthenticated)
	}
	return err
}

// endedKey is the key of a context's value that says why its caller is not recognised any more.
type endedKey struct{}

// May returns an error if the caller in the context does not have the right that a call needs.
func (c socketCallers) May(ctx context.Context, needs access.Right) error {
	if c.trust && c.check == nil && engine.CallerFrom(ctx).Identity == nil {
		_, _ = c.with(ctx, "", "") // counts the call if there are keys
	}
	err := mayCall(ctx, needs)
	if ended, _ := ctx.Value(endedKey{}).(error); err != nil && ended != nil {
		return ended
	}
	return err
}

// mayCallNow counts a call over a websocket or in a batch, and is May for it.
func (c socketCallers) mayCallNow(ctx context.Context, needs access.Right) error {
	if err := c.limiter.Call(engine.CallerFrom(ctx)); err != nil {
		return err
	}
	return c.May(ctx, needs)
}

// mayCallHere answers with a route, for a caller whom the request's context has already: that of the websocket or the batch.
func (s *Server) mayCallHere(t api.Route) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		if err := (socketCallers{s.callers, s.limiter}).mayCallNow(r.Context(), t.Needs); err != nil {
			return err
		}
		return t.Serve(w, r.WithContext(s.people.With(r.Context(), w, r)))
	}
}
