package live

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/request"
)

// A websocket outlives the token with which it was opened, so its client can send a new one at any time. Private subscriptions
// end when the token does, or when the client becomes somebody else.

// Callers authenticates and authorizes the clients of websockets. Its methods are safe for concurrent use.
type Callers interface {
	// Opened returns a function that authenticates a key or a buyer's token over the websocket that r opens. Its errors
	// are for the client.
	Opened(r *http.Request) func(ctx context.Context, token string) (engine.Caller, error)
	// Now returns ctx if its caller is still authenticated. Otherwise it returns a context whose caller may do only what
	// everybody may, and the reason.
	Now(ctx context.Context) (context.Context, error)
	May(ctx context.Context, needs access.Right) error
	// Count counts a websocket of the caller, and returns an error if it has too many. ended must be called when the websocket
	// has ended, or has another caller.
	Count(c engine.Caller) (ended func(), err error)
}

// authenticate switches to the identity of the request's token, unless there is an error. c.following must be held.
func (c *conn) authenticate(req clientFrame) error {
	caller, err := c.recognise(c.withAskTimeout(c.life), req.token)
	if err != nil {
		return err
	}

	if err := c.moveCount(caller); err != nil {
		return err
	}
	c.become(caller)
	c.send(jsonFrame("ok", recognisedMessage{ID: req.id, OK: true, Caller: api.CallerShown(c.ctx)}))
	return nil
}

func (c *conn) moveCount(to engine.Caller) error {
	previous := engine.CallerFrom(c.ctx)
	c.uncount()
	uncount, refusal := c.server.callers.Count(to)
	if refusal == nil {
		c.uncount = uncount
		return nil
	}

	// Count the websocket for its previous caller again. If that fails too, it counts for nobody.
	c.uncount = func() {}
	if uncount, err := c.server.callers.Count(previous); err == nil {
		c.uncount = uncount
	}
	return refusal
}

// become replaces the connection's caller, and ends the subscriptions that the new one may not have. c.following must be held.
func (c *conn) become(caller engine.Caller) {
	before := engine.CallerFrom(c.ctx)
	c.ctx = engine.WithCaller(c.life, caller)
	c.indexHolder()

	// A renewed token keeps the private subscriptions. Another holder or a narrower scope does not.
	isOtherHolder := caller.Holder != "" && caller.Holder != before.Holder
	if isOtherHolder || !keepsScope(before.Identity, caller.Identity) {
		c.endPrivate(errCallerChanged)
	}

	for _, s := range c.subs {
		if forwarded, ok := s.(*tunnelSub); ok {
			forwarded.Become(caller)
		}
	}
	c.watchToken()
}

// keepsScope reports whether the identity now may see all holds and queue tickets that the identity before could see.
func keepsScope(before, now *access.Identity) bool {
	if now == nil {
		return true // a caller without an identity is trusted with everything
	}
	mayBuyForAnybody := now.Role != access.Buyer && now.May(access.Buy) && !now.Limited()
	if mayBuyForAnybody {
		return true
	}
	if before == nil || before.Role != now.Role || before.Scope() != now.Scope() {
		return false
	}
	return slices.Equal(before.Venues, now.Venues) && slices.Equal(before.Events, now.Events)
}

var errCallerChanged = fmt.Errorf("%w: the websocket has another caller now", access.ErrUnauthenticated)

func (req *clientFrame) readToken(body *request.Fields) {
	token := strings.TrimSpace(body.Text("token"))
	if scheme, rest, found := strings.Cut(token, " "); found && strings.EqualFold(scheme, "Bearer") {
		token = strings.TrimSpace(rest)
	}
	req.token = token
	if token == "" {
		body.Refuse("token", "must be a key's secret or a buyer's token")
	}
	_ = body.Done() // the frame's Done returns this error too
}

// refreshCaller returns the context for the client's next request, with only public access once its token is invalid. Only the
// reader calls it, without c.following.
func (c *conn) refreshCaller() context.Context {
	ctx, whyEnded := c.server.callers.Now(c.ctx)
	if whyEnded != nil {
		c.ctx = ctx
		c.following.Lock()
		defer c.following.Unlock()
		c.tokenEnded(whyEnded)
	}
	return c.ctx
}

// tokenEnded tells the client, and ends its private subscriptions. c.following must be held.
func (c *conn) tokenEnded(why error) {
	c.server.tokens.forget(c)
	c.send(authFrame(AuthBody{Status: "ended", Reason: errorBody(why).Message}))
	c.endPrivate(why)
	if errors.Is(why, access.ErrSessionEnded) { // unlike a token, a session cannot be renewed over the websocket
		c.closeAfterCalls(CloseSignedOut, "the session has ended")
	}
}

// endPrivate requires c.following.
func (c *conn) endPrivate(why error) {
	for _, s := range c.subs {
		if s.common().subject.isPrivate() {
			c.endWithError(s.common(), why)
		}
	}
}

// followsPrivate requires c.following.
func (c *conn) followsPrivate() bool {
	for _, s := range c.subs {
		if s.common().subject.isPrivate() {
			return true
		}
	}
	return false
}
