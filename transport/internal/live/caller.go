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
	"github.com/usherhq/usher/transport/internal/scope"
)

// Callers authenticates and authorizes the clients of websockets. Its methods are safe for concurrent use.
type Callers interface {
	// Opened returns a function that authenticates a key or a buyer's token over the websocket that r opens. Its errors
	// are for the client.
	Opened(r *http.Request) func(ctx context.Context, token string) (engine.Caller, error)
	// Now returns ctx if its caller is still authenticated. Otherwise it returns a context whose caller may do only what
	// everybody may, and the reason.
	Now(ctx context.Context) (context.Context, error)
	// May returns an error if the caller in the context does not have the permission.
	May(ctx context.Context, needs access.Right) error
	// Count counts a websocket of the caller, and returns an error if it has too many. ended must be called when the websocket
	// has ended, or has another caller.
	Count(c engine.Caller) (ended func(), err error)
}

// errCallerChanged ends the private subscriptions of a client that has authenticated as somebody else.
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

// currentCallerCtx returns the context for the client's next request. If its token is no longer valid, the caller in it has only
// public access. Only the reader calls it, and must not hold c.following.
func (c *conn) currentCallerCtx() context.Context {
	ctx, ended := c.server.callers.Now(c.ctx)
	if ended != nil {
		c.ctx = ctx
		c.following.Lock()
		defer c.following.Unlock()
		c.tokenEnded(ended)
	}
	return c.ctx
}

// authenticate switches the connection to the identity of the request's token. After an error, the identity is unchanged.
// c.following must be held.
func (c *conn) authenticate(req clientFrame) error {
	caller, err := c.recognise(c.withAskTimeout(c.life), req.token)
	if err != nil {
		return err
	}
	was := engine.CallerFrom(c.ctx)
	c.uncount()
	c.uncount, err = c.server.callers.Count(caller)
	if err != nil {
		c.uncount = func() {}
		if again, failed := c.server.callers.Count(was); failed == nil {
			c.uncount = again
		}
		return err
	}
	c.become(caller)
	c.send(jsonFrame("ok", recognisedMessage{req.id, true, api.CallerShown(c.ctx)}))
	return nil
}

// become replaces the connection's caller, and ends the subscriptions that the new one may not have. c.following must be held.
func (c *conn) become(caller engine.Caller) {
	before := engine.CallerFrom(c.ctx)
	c.ctx = engine.WithCaller(c.life, caller)
	c.indexHolder()
	if !keepsScope(before.Identity, caller.Identity) || caller.Holder != "" && caller.Holder != before.Holder {
		c.endPrivate(errCallerChanged)
	}
	for _, s := range c.subs {
		if s.tunnel != nil {
			s.tunnel.Become(caller)
		}
	}
	c.watchToken()
}

// keepsScope reports whether a caller's scope covers all holds and queue tickets that the previous caller's did.
func keepsScope(before, now *access.Identity) bool {
	if now == nil || now.Role != access.Buyer && now.May(access.Buy) && !now.Limited() {
		return true
	}
	return before != nil && before.Role == now.Role && before.Scope() == now.Scope() && slices.Equal(before.Venues, now.Venues) && slices.Equal(before.Events, now.Events)
}

// tokenEnded tells the client that its token has expired, and ends the subscriptions that needed it. The caller holds
// following.
func (c *conn) tokenEnded(why error) {
	c.server.tokens.forget(c)
	c.send(authFrame(AuthBody{Status: "ended", Reason: errorBody(why).Message}))
	c.endPrivate(why)
	if errors.Is(why, access.ErrSessionEnded) { // unlike a token, a session cannot be renewed over the websocket
		c.closeAfterCalls(CloseSignedOut, "the session has ended")
	}
}

// endPrivate ends the subscriptions that not everybody may have: those to holds, holders and queue tickets. The caller holds following.
func (c *conn) endPrivate(why error) {
	for key, s := range c.subs {
		if s.isPrivate() {
			c.unsubscribe(key)
			c.send(errorFrame(&s.id, why))
		}
	}
}

func (c *conn) followsPrivate() bool {
	for _, s := range c.subs {
		if s.isPrivate() {
			return true
		}
	}
	return false
}

func (s *sub) isPrivate() bool { return s.isSwept() || s.ticket != nil || s.topic == topicHolder }

// mayFollowHolds also admits the token of a renewal link, from which the engine hides the holder's other holds.
func (c *conn) mayFollowHolds(ctx context.Context) error {
	if err := c.server.callers.May(ctx, access.ReadOwn); !scope.Of(ctx).IsRenewalLink() {
		return err
	}
	return nil
}

// followableHold returns a hold that the client may follow.
func (c *conn) followableHold(ctx context.Context, holdID string) (engine.Hold, error) {
	if err := c.mayFollowHolds(ctx); err != nil {
		return engine.Hold{}, err
	}
	h, err := c.server.backend.Engine.HoldByID(ctx, holdID)
	if err == nil && !scope.Covers(scope.Of(ctx), h.HolderID, h.EventID, h.Items) {
		err = engine.ErrUnknownHold
	}
	return h, err
}
