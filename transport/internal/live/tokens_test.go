package live

import (
	"context"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
)

// countedChecks are callers whose tokens end at their expiry, or with their key.
type countedChecks struct {
	trustAll
	now     time.Time
	revoked string
	checks  int
}

func (c *countedChecks) Now(ctx context.Context) (context.Context, error) {
	c.checks++
	if i := engine.CallerFrom(ctx).Identity; i.KeyID == c.revoked || !c.now.Before(i.Expires) {
		return ctx, access.ErrUnauthenticated
	}
	return ctx, nil
}

// TestTokensAreCheckedByGroup checks that each client is warned and ended in the right second, although few tokens are checked.
func TestTokensAreCheckedByGroup(t *testing.T) {
	l := serve(t, enginetest.Open(t), 1000)
	start := time.Now().Add(time.Hour)
	callers := &countedChecks{}
	l.callers = callers
	l.Timing.Tokens = time.Hour
	conns := make([]*conn, 10_000)
	for n := range conns {
		i := &access.Identity{Role: access.Buyer, KeyID: []string{"a", "b"}[n%2], Expires: start.Add(time.Duration(n*7%901) * time.Second)}
		conns[n] = newConn(engine.WithCaller(t.Context(), engine.Caller{Identity: i}), l, nil, false)
		conns[n].watchToken()
	}
	for second := -65; second <= 25; second++ {
		for _, c := range conns[:20] {
			c.finish()
		}
		conns = conns[20:]
		callers.now = start.Add(time.Duration(second) * time.Second)
		callers.checks = 0
		if second == 25 {
			callers.revoked = "b"
		}
		l.checkTokens(callers.now)
		if callers.revoked == "" && callers.checks > 1000 {
			t.Errorf("second %d: %d checks", second, callers.checks)
		}
		for _, c := range conns {
			i := engine.CallerFrom(c.ctx).Identity
			want := 0
			left := i.Expires.Sub(callers.now)
			if left < warnBefore || left == warnBefore && i.KeyID != callers.revoked {
				want++
			}
			if left <= 0 || i.KeyID == callers.revoked {
				want++
			}
			if len(c.queue) != want {
				t.Fatalf("second %d: %d frames about a token of key %s with %v left, want %d", second, len(c.queue), i.KeyID, left, want)
			}
		}
	}
	for _, c := range conns {
		c.finish()
	}
	if n := len(l.tokens.groups); n > 0 {
		t.Errorf("%d groups are left", n)
	}
}
