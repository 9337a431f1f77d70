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

// A websocket outlives the token with which it was opened, so its client can send a new token at any time. This file keeps track of
// the connection's caller. Subscriptions to a buyer's own holds, holder, waiting list entries and queue tickets are private: they
// end when the token does, or when the client becomes somebody else.
//
// The caller is the identity that the client has proved, and a holder is a buyer as the shop identifies them. The reader is the
// goroutine that handles the client's frames. The mutex conn.following guards the connection's subscriptions.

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

// authenticate switches the connection to the identity of the request's token. After an error, the identity is unchanged.
// c.following must be held.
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

// moveCount counts the websocket for a new caller instead of the current one, because each caller may have only a limited number
// of websockets. It returns an error if the new caller has too many. c.uncount is the function that undoes the current count.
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
	// List the connection under its new holder, so that the holder's writes over HTTP can find it.
	c.indexHolder()

	// A renewed token keeps the private subscriptions. Another holder or a narrower scope does not.
	isOtherHolder := caller.Holder != "" && caller.Holder != before.Holder
	if isOtherHolder || !keepsScope(before.Identity, caller.Identity) {
		c.endPrivate(errCallerChanged)
	}

	// On a gateway, the node that serves a forwarded subscription must learn of the new token too.
	for _, s := range c.subs {
		if forwarded, ok := s.(*tunnelSub); ok {
			forwarded.Become(caller)
		}
	}
	// Have the new token checked regularly for expiry and revocation.
	c.watchToken()
}

// keepsScope reports whether a client's new identity (now) may see all holds and queue tickets that its old identity (before) could see.
//
// A trusted caller may see them all. So may staff who can buy for anybody at all venues and events. Any other identity must match the old
// one in role, venues, events and Scope. Scope is the name of the API key and, for a buyer, the holder.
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

// errCallerChanged ends the private subscriptions of a client that has authenticated as somebody else.
var errCallerChanged = fmt.Errorf("%w: the websocket has another caller now", access.ErrUnauthenticated)

// readToken reads the argument of an "auth" request. The token may begin with "Bearer", as in an HTTP header.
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

// refreshCaller checks the client's token, and returns the context for its next request. If the token is no longer valid, the
// private subscriptions end, and the caller has only public access from now on. Only the reader calls it, without c.following.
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

// tokenEnded tells the client that its token has expired, and ends the subscriptions that needed it. c.following
// must be held.
func (c *conn) tokenEnded(why error) {
	c.server.tokens.forget(c)
	c.send(authFrame(AuthBody{Status: "ended", Reason: errorBody(why).Message}))
	c.endPrivate(why)
	if errors.Is(why, access.ErrSessionEnded) { // unlike a token, a session cannot be renewed over the websocket
		c.closeAfterCalls(CloseSignedOut, "the session has ended")
	}
}

// endPrivate ends the private subscriptions with an error. c.following must be held.
func (c *conn) endPrivate(why error) {
	for _, s := range c.subs {
		if s.common().subject.isPrivate() {
			c.endWithError(s.common(), why)
		}
	}
}

// followsPrivate reports whether the connection has a private subscription. c.following must be held.
func (c *conn) followsPrivate() bool {
	for _, s := range c.subs {
		if s.common().subject.isPrivate() {
			return true
		}
	}
	return false
}
