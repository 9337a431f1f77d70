package group

import (
	"github.com/usherhq/usher/shard"
)

// Decided lets the leader keep lost claims out of the log. It reports whether Apply, at the time now, would change nothing and
// reject the claim or replay its first result; out is then that result. Otherwise the claim must be proposed. Read-only.
//
// It checks in the order of Apply: the caller's API key, the idempotency key, the pricing terms, the admission, the seats. There
// is one difference. While freed seats are being offered to a waiting list, Apply returns boxoffice.ErrOffering to ask for a
// retry. Decided may reject the claim at once, because offers only take seats and cannot help it.
func (g *Group) Decided(now int64, e *Envelope, out *shard.Result) bool {
	if g.isRevoked(now, e, out) {
		return true
	}
	if e.FormerKey != nil {
		e = g.withKnownKey(now, *e)
	}
	if e.Terms != nil || e.HasAdmission() {
		out.Reset(now)
		if g.replay(now, e, out) {
			return true
		}
		if e.Terms != nil && g.Office.Refuses(now, e.Terms, out) {
			return !mayReconsider(e, out.Err)
		}
		for i := 0; e.HasAdmission() && i < e.ClaimedItems(); i++ {
			// The first claim of a waiting room session starts the session even if it loses. It is not "settled", and must be logged.
			out.Event = e.ClaimedEvent(i)
			settled, err := g.Rooms.Settled(now, e.Admission, out.Event)
			if out.Err = err; err != nil || !settled {
				return settled
			}
		}
	}
	if h, ok := e.Cmd.(*shard.Hold); ok {
		return g.State.RefuseHold(now, h, out)
	}
	return g.State.RefuseClaim(now, e.Cmd.(*shard.Claim), out)
}

// withKnownKey returns a claim with the idempotency key under which its result is stored, which may be its FormerKey. It returns a
// copy, because other goroutines may be reading the original.
func (g *Group) withKnownKey(now int64, e Envelope) *Envelope {
	switch c := e.Cmd.(type) {
	case *shard.Hold:
		e.Cmd = new(*c)
	case *shard.Claim:
		e.Cmd = new(*c)
	}
	event, key := e.RequestKey()
	*key = g.State.KnownKey(now, event, *key, e.FormerKey)
	return &e
}
