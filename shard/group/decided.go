package group

import "github.com/usherhq/usher/shard"

// This file lets the leader keep lost claims (requests for seats) out of the log, by predicting what Apply would do with them.
//
// An Envelope holds the claim, and what comes with it: its pricing Terms, such as ticket types and a voucher, a waiting room's
// admission, and a FormerKey, which is another hash under which the claim's idempotency key may be stored.

// Decided reports whether Apply, at the time now, would change nothing, and would reject the claim or repeat its first result. If
// so, out is that result. Otherwise the claim must be proposed. Read-only.
//
// Decided checks in the order of Apply: the caller's API key, the idempotency key, the pricing terms, the admission, the seats.
// There is one difference. While freed seats are being offered to a waiting list, Apply returns boxoffice.ErrOffering to ask for a
// retry. Decided may reject the claim at once, because offers only take seats and cannot help the claim.
func (g *Group) Decided(now int64, e *Envelope, out *shard.Result) bool {
	if g.rejectIfRevoked(now, e, out) {
		return true
	}
	if e.FormerKey != nil {
		e = g.withKnownKey(now, *e)
	}

	if e.Terms != nil || e.HasAdmission() {
		// A retry gets its first result, even if its voucher is used up or its admission has ended.
		out.Reset(now)
		if g.replayIfRetry(now, e, out) {
			return true
		}

		// If the terms are invalid, the claim is rejected here. But Apply gives an unavailable ticket type a second look in two
		// cases: the claim lists alternative events, or it is part of a reservation over several groups. These claims must be
		// proposed.
		if e.Terms != nil && g.Office.Refuses(now, e.Terms, out) {
			return !mayReconsider(e, out.Err)
		}

		// Settled reports whether presenting the admission would leave the waiting room unchanged. The first claim with an admission
		// does change the room, even if the claim loses: it starts the buyer's session, the time in which the buyer may shop. Such a
		// claim must be logged. A settled admission either lets the seats decide, or has ended and rejects the claim.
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

	// Everything else is in order, so the seats decide.
	if hold, ok := e.Cmd.(*shard.Hold); ok {
		return g.State.RefuseHold(now, hold, out)
	}
	return g.State.RefuseClaim(now, e.Cmd.(*shard.Claim), out)
}

// withKnownKey returns a copy of a claim that carries the idempotency key under which the claim's result is stored, which may be
// its FormerKey. The original must not be changed, because other goroutines may be reading it.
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
