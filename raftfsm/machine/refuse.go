package machine

import (
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// Decided reports whether Apply, at the time now, would reject a claim or replay its first response, and change nothing. out is
// then that result. If Decided returns false, the claim must go through the log. Read-only.
//
// It checks in the order of Apply: the idempotency key, the terms, the admission, the seats.
func (m *Seats) Decided(now int64, c *command.Command, out *shard.Result) bool {
	if c.FormerKey != nil {
		c = c.WithKnownKey(m.State, now)
	}
	if c.Terms != nil || c.Admission != (waitroom.Pass{}) {
		*out = shard.Result{Outcome: inventory.Outcome{Now: now, Conflicts: out.Conflicts[:0]}}
		if m.wasDecided(now, c, out) {
			return true
		}
		if c.Terms != nil {
			if out.Err = m.Office.Refuse(c.Terms); out.Err != nil {
				return true
			}
		}
		for i := 0; c.Admission != (waitroom.Pass{}) && i < c.ClaimedItems(); i++ {
			// The first claim of a session begins it, even if that claim loses, so it must go through the log.
			out.Event = c.ClaimedEvent(i)
			settled, err := m.Rooms.Settled(now, c.Admission, out.Event)
			if out.Err = err; err != nil || !settled {
				return settled
			}
		}
	}
	if c.Op == command.OpClaim {
		return m.State.RefuseClaim(now, c.Claim, out)
	}
	return m.State.RefuseHold(now, &c.Hold, out)
}
