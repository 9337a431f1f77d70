package group

import (
	"github.com/usherhq/usher/shard"
)

// Decided reports whether Apply, at the time now, would reject a claim or replay its first response, and change nothing. out is
// then that result. If Decided returns false, the claim must go through the log. Read-only.
//
// It checks in the order of Apply: the caller's API key, the idempotency key, the terms, the admission, the seats. It never grants
// seats, so it need not wait for a waiting list: where Apply asks for a retry with boxoffice.ErrOffering, a rejection is just as true.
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
			return true
		}
		for i := 0; e.HasAdmission() && i < e.ClaimedItems(); i++ {
			// The first claim of a session begins it, even if that claim loses, so it must go through the log.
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

// withKnownKey returns a copy of a claim with the key under which the state knows it. Others may be reading the original.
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
