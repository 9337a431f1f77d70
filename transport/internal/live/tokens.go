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

const (
	// tokensEvery is the interval between checks of the tokens.
	tokensEvery = time.Second
	// warnBefore is how long before expiry a client is warned about its token. For a short-lived token it is a fifth of
	// the initial lifetime, so that a client that always gets short tokens does not renew them constantly.
	warnBefore = time.Minute
	// groupSeconds is how far apart the tokens of a group may expire.
	groupSeconds = 10
)

// tokenWatch warns clients shortly before their token expires, and ends the subscriptions that need it once it has. One
// goroutine does that for all websockets, so fifty thousand tokens need no timer each.
type tokenWatch struct {
	once    sync.Once
	running sync.WaitGroup // the goroutine

	mu     sync.Mutex
	held   map[*conn]*heldToken
	groups map[tokenKind]*tokenGroup
}

// tokenKind has all that decides whether a caller is still authenticated, with the expiry rounded.
type tokenKind struct {
	trusted     bool
	role        access.Role
	keyID, page string
	venues      string // only with a page
	expires     int64  // Unix time, in units of groupSeconds
}

// tokenGroup has the tokens of one kind. If the first to expire is valid, all are. So the cost of a check grows with the number
// of groups, not of websockets.
type tokenGroup struct {
	kind  tokenKind
	held  map[*conn]*heldToken
	first *heldToken // the first to expire; nil if that is not known
	warn  time.Time  // no token's warn is earlier; zero: none has one
}

func kindOf(i *access.Identity) tokenKind {
	if i == nil {
		return tokenKind{trusted: true}
	}
	k := tokenKind{role: i.Role, keyID: i.KeyID, page: i.Page, expires: i.Expires.Unix() / groupSeconds}
	if i.Page != "" {
		k.venues = strings.Join(i.Venues, "\x00")
	}
	return k
}

// note includes a token in first and warn.
func (g *tokenGroup) note(h *heldToken) {
	if g.first == nil || h.expires.Before(g.first.expires) {
		g.first = h
	}
	if !h.warn.IsZero() && (g.warn.IsZero() || h.warn.Before(g.warn)) {
		g.warn = h.warn
	}
}

func warningIsDue(at, now time.Time) bool { return !at.IsZero() && !now.Before(at) }

// heldToken tracks the credentials of one connection: a token, or the full access of a trusted caller without one.
type heldToken struct {
	ctx     context.Context // has the caller
	group   *tokenGroup
	expires time.Time // zero: never
	warn    time.Time // when the client is told; zero: not any more
}

// watchToken starts tracking the client's token, replacing an earlier one. A client without a token is tracked while it
// has private subscriptions, since those end when the first key is created. The caller holds following.
func (c *conn) watchToken() {
	w := &c.server.tokens
	h := &heldToken{ctx: c.ctx}
	switch i := engine.CallerFrom(c.ctx).Identity; {
	case i == nil && !c.followsPrivate(), i != nil && i.KeyID == "" && i.Page == "" && i.Expires.IsZero():
		w.forget(c)
		return
	case i != nil && !i.Expires.IsZero():
		h.expires = i.Expires
		h.warn = i.Expires.Add(-min(warnBefore, time.Until(i.Expires)/5))
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.held == nil {
		w.held = map[*conn]*heldToken{}
		w.groups = map[tokenKind]*tokenGroup{}
	}
	w.remove(c)
	kind := kindOf(engine.CallerFrom(c.ctx).Identity)
	h.group = w.groups[kind]
	if h.group == nil {
		h.group = &tokenGroup{kind: kind, held: map[*conn]*heldToken{}, first: h}
		w.groups[kind] = h.group
	}
	if h.group.first != nil {
		h.group.note(h)
	}
	w.held[c] = h
	h.group.held[c] = h
	w.once.Do(func() { w.running.Go(func() { c.server.watchTokens() }) })
}

// noteFollowed notes that the client follows something that not everybody may. The caller holds following.
func (c *conn) noteFollowed() {
	if engine.CallerFrom(c.ctx).Identity == nil {
		c.watchToken()
	}
}

func (w *tokenWatch) forget(c *conn) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.remove(c)
}

// remove is forget for a caller who holds mu.
func (w *tokenWatch) remove(c *conn) {
	h := w.held[c]
	if h == nil {
		return
	}
	delete(w.held, c)
	delete(h.group.held, c)
	if len(h.group.held) == 0 {
		delete(w.groups, h.group.kind)
	} else if h.group.first == h {
		h.group.first = nil
	}
}

// isCurrent reports whether h is still the connection's token.
func (w *tokenWatch) isCurrent(c *conn, h *heldToken) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.held[c] == h
}

func (l *Server) watchTokens() {
	ticker := time.NewTicker(l.Timing.Tokens)
	defer ticker.Stop()
	for {
		select {
		case <-l.ctx.Done():
			return
		case <-ticker.C:
			l.lookAtTokens(time.Now())
		}
	}
}

// lookAtTokens checks all tokens once.
func (l *Server) lookAtTokens(now time.Time) {
	ended := map[*conn]*heldToken{}
	ending := map[*conn]time.Duration{}
	l.tokens.mu.Lock()
	for _, g := range l.tokens.groups {
		if g.first != nil && !warningIsDue(g.warn, now) {
			if _, err := l.callers.Now(g.first.ctx); err == nil {
				continue
			}
		}
		g.first = nil
		g.warn = time.Time{}
		for c, h := range g.held {
			if _, err := l.callers.Now(h.ctx); err != nil {
				ended[c] = h
			} else if warningIsDue(h.warn, now) {
				h.warn = time.Time{}
				ending[c] = h.expires.Sub(now)
			}
			g.note(h)
		}
	}
	l.tokens.mu.Unlock()
	for c, left := range ending {
		c.send(authFrame(AuthBody{Status: "ending", EndsIn: max(1, int(math.Round(left.Seconds())))}))
	}
	for c, h := range ended {
		c.endToken(h)
	}
}

// endToken ends the subscriptions that need an expired token. If the reader is busy, the next check does it.
func (c *conn) endToken(h *heldToken) {
	if !c.following.TryLock() {
		return
	}
	defer c.following.Unlock()
	if !c.server.tokens.isCurrent(c, h) {
		return // the reader has found it out, or has got another token
	}
	if _, why := c.server.callers.Now(h.ctx); why != nil {
		c.tokenEnded(why)
	}
}
