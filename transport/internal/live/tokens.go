package live

import (
	"context"
	"math"
	"strings"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

// tokenWatch warns clients before their token expires, and ends their private subscriptions once it is invalid. One goroutine
// checks all tokens, so that they need no timer each.
type tokenWatch struct {
	once    sync.Once
	running sync.WaitGroup

	// mu guards the maps, and the groups and tokens in them.
	mu     sync.Mutex
	held   map[*conn]*heldToken
	groups map[tokenKind]*tokenGroup
}

// tokenGroup holds the tokens of one tokenKind. If the token that expires first is still valid, all are, so one check usually
// covers the group.
type tokenGroup struct {
	kind  tokenKind
	held  map[*conn]*heldToken
	first *heldToken // the token that expires first; nil if that is not known, and the next check must examine all
	warn  time.Time  // no token's warning is due earlier; zero if no warning is pending
}

// tokenKind holds all that decides whether a caller is still authenticated, with the expiry rounded.
type tokenKind struct {
	trusted     bool // the caller has no token, and is trusted only while the server has no keys
	role        access.Role
	keyID, page string // the caller's key, and the web page that it calls from if only some venues allow that page
	venues      string // the venues, joined; set only with a page
	expires     int64  // Unix time, in units of groupSeconds
}

// heldToken is one connection's token, or the access of a trusted caller without one.
type heldToken struct {
	ctx     context.Context
	group   *tokenGroup
	expires time.Time // zero if the token never expires
	warn    time.Time // when the client is to be warned; zero if no warning is pending
}

func (l *Server) watchTokens() {
	ticker := time.NewTicker(l.Timing.Tokens)
	defer ticker.Stop()
	for {
		select {
		case <-l.ctx.Done():
			return
		case <-ticker.C:
			l.checkTokens(time.Now())
		}
	}
}

func (l *Server) checkTokens(now time.Time) {
	ended := map[*conn]*heldToken{}
	endingIn := map[*conn]time.Duration{}
	l.tokens.mu.Lock()
	for _, group := range l.tokens.groups {
		if l.groupIsValid(group, now) {
			continue
		}

		group.first = nil
		group.warn = time.Time{}
		for c, token := range group.held {
			if _, err := l.callers.Now(token.ctx); err != nil {
				ended[c] = token
			} else if warningIsDue(token.warn, now) {
				token.warn = time.Time{}
				endingIn[c] = token.expires.Sub(now)
			}
			group.note(token)
		}
	}
	l.tokens.mu.Unlock()

	// Tell the clients without the lock, which endToken takes again.
	for c, left := range endingIn {
		seconds := max(1, int(math.Round(left.Seconds())))
		c.send(authFrame(AuthBody{Status: "ending", EndsIn: seconds}))
	}
	for c, token := range ended {
		c.endToken(token)
	}
}

// groupIsValid requires l.tokens.mu.
func (l *Server) groupIsValid(group *tokenGroup, now time.Time) bool {
	if group.first == nil || warningIsDue(group.warn, now) {
		return false
	}
	_, err := l.callers.Now(group.first.ctx)
	return err == nil
}

// endToken ends the subscriptions that need an expired token. If the reader holds c.following, the next check does that.
func (c *conn) endToken(token *heldToken) {
	if !c.following.TryLock() {
		return
	}
	defer c.following.Unlock()
	if !c.server.tokens.isCurrent(c, token) {
		return // the reader has noticed the expiry itself, or has received another token
	}
	if _, why := c.server.callers.Now(token.ctx); why != nil {
		c.tokenEnded(why)
	}
}

// watchToken tracks the client's current token instead of its earlier one. The caller holds c.following.
func (c *conn) watchToken() {
	w := &c.server.tokens
	identity := engine.CallerFrom(c.ctx).Identity
	if !c.accessCanEnd(identity) {
		w.forget(c)
		return
	}
	token := &heldToken{ctx: c.ctx}
	if identity != nil && !identity.Expires.IsZero() {
		token.expires = identity.Expires
		lead := min(warnBefore, time.Until(identity.Expires)/5)
		token.warn = identity.Expires.Add(-lead)
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	if w.held == nil {
		w.held = map[*conn]*heldToken{}
		w.groups = map[tokenKind]*tokenGroup{}
	}
	w.remove(c)

	// If the group's first expiry is unknown, the next check works it out.
	kind := kindOf(identity)
	group := w.groups[kind]
	if group == nil {
		group = &tokenGroup{kind: kind, held: map[*conn]*heldToken{}, first: token}
		w.groups[kind] = group
	}
	if group.first != nil {
		group.note(token)
	}
	token.group = group
	group.held[c] = token
	w.held[c] = token
	w.once.Do(func() { w.running.Go(func() { c.server.watchTokens() }) })
}

// accessCanEnd reports whether the client can lose its access. A client without a token is trusted only until the first key is
// created, which matters only for private subscriptions.
func (c *conn) accessCanEnd(identity *access.Identity) bool {
	return !isTokenless(identity) || c.followsPrivate()
}

func isTokenless(identity *access.Identity) bool {
	return identity == nil || identity.KeyID == "" && identity.Page == "" && identity.Expires.IsZero()
}

const (
	tokensEvery = time.Second
	// warnBefore is how long before expiry a client is warned. It is cut to a fifth of a short token's lifetime, so that the
	// client does not renew constantly.
	warnBefore = time.Minute
	// groupSeconds is how far apart the tokens of a group may expire.
	groupSeconds = 10
)

func kindOf(identity *access.Identity) tokenKind {
	if identity == nil {
		return tokenKind{trusted: true}
	}
	kind := tokenKind{role: identity.Role, keyID: identity.KeyID, page: identity.Page, expires: identity.Expires.Unix() / groupSeconds}
	if identity.Page != "" {
		kind.venues = strings.Join(identity.Venues, "\x00")
	}
	return kind
}

func (g *tokenGroup) note(token *heldToken) {
	if g.first == nil || token.expires.Before(g.first.expires) {
		g.first = token
	}
	if token.warn.IsZero() {
		return
	}
	if g.warn.IsZero() || token.warn.Before(g.warn) {
		g.warn = token.warn
	}
}

func warningIsDue(at, now time.Time) bool { return !at.IsZero() && !now.Before(at) }

// watchIfTokenless must be called after a private subscription has begun, with c.following held.
func (c *conn) watchIfTokenless() {
	if isTokenless(engine.CallerFrom(c.ctx).Identity) {
		c.watchToken()
	}
}

func (w *tokenWatch) forget(c *conn) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.remove(c)
}

// remove requires w.mu.
func (w *tokenWatch) remove(c *conn) {
	token := w.held[c]
	if token == nil {
		return
	}
	delete(w.held, c)
	delete(token.group.held, c)
	if len(token.group.held) == 0 {
		delete(w.groups, token.group.kind)
	} else if token.group.first == token {
		token.group.first = nil
	}
}

func (w *tokenWatch) isCurrent(c *conn, token *heldToken) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.held[c] == token
}
