package group

import "github.com/usherhq/usher/shard"

// Decided reports whether Apply, at the time now, would change nothing, and would reject the claim or repeat its first result. If
// so, out is that result. Otherwise the claim must be proposed. The leader uses it to keep lost claims out of the log. Read-only.
//
// Decided checks in the order of Apply: the caller's API key, the idempotency key, the pricing terms, the admission, the seats.
// There is one difference. While freed seats are being offered to a waiting list, Apply returns boxoffice.ErrOffering to ask for
// a retry. Decided may reject the claim at once, because offers only take seats and cannot help the claim.
func (g *Group) Decided(now int64, e *Envelope, out *shard.Result) bool {
	if g.rejectIfRevoked(now, e, out) {
		return true
	}
	if e.FormerKey != nil {
		e = g.withKnownKey(now, *e)
	}

	if g.Office.InUse() && g.rejectIfUnchecked(now, e, out) {
		return true
	}
	if e.Terms != nil || e.HasAdmission() {
		// A retry gets its first result, even if its voucher is used up or its admission has ended.
		out.Reset(now)
		if g.replayIfRetry(now, e, out) {
			return true
		}

		// Apply reconsiders an unavailable ticket type if the claim lists alternative events, or is part of a reservation over
		// several groups. These claims must be proposed.
		if e.Terms != nil && g.Office.Refuses(now, e.Terms, out) {
			return !mayReconsider(e, out.Err)
		}

		// The first claim with an admission starts the buyer's session, even if the claim loses, so it must be logged. Settled
		// reports whether the room would stay unchanged.
		if e.HasAdmission() {
			for item := range e.ClaimedItems() {
				out.Event = e.ClaimedEvent(item)
				settled, err := g.Rooms.Settled(now, e.Admission, out.Event)
				out.Err = err
				if !settled {
					return false
				}
				if err != nil {
					return true
				}
			}
		}
	}

	if hold, ok := e.Cmd.(*shard.Hold); ok {
		return g.State.RefuseHold(now, hold, out)
	}
	return g.State.RefuseClaim(now, e.Cmd.(*shard.Claim), out)
}

// withKnownKey returns a copy of a claim with the idempotency key under which its result is stored. Other goroutines may be
// reading the original.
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
