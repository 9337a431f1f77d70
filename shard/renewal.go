package shard

import "github.com/usherhq/usher/shard/inventory"

// A renewal is a long hold that keeps a season subscriber's seats for the next season, until a deadline. It has one hold, or "part",
// in each event, and a bundle ties several holds together.

// GrantRenewal holds free seats of some events for a subscriber, whatever the rules and the times of their sales. It returns the
// holds in the order of the items. The caller has ended expired holds.
func (s *State) GrantRenewal(now, until int64, items []inventory.Item, holder []byte, channel string) []Part {
	n := uint32(0)
	parts := make([]Part, len(items))
	if len(items) > 1 {
		n = s.newBundle(bundle{state: BundleHeld})
	}
	for i := range items {
		e := s.own(items[i].Event)
		parts[i] = Part{Event: e.No(), Hold: e.GrantRenewal(now, until, items[i].Seats, holder, channel, n)}
	}
	if n != 0 {
		s.addParts(n, parts)
	}
	return parts
}

// MoveDeadline sets when an active renewal expires. If the renewal is being paid, it lasts at least as long as the payment was
// promised, and falls back to the new deadline if the payment fails.
func (s *State) MoveDeadline(event, hold uint32, until int64) {
	e := s.own(event)
	if h, _ := e.Hold(hold); h.Paying() {
		c, _ := s.CheckoutOf(event, hold)
		r := *s.checkouts.Get(c.Number)
		r.pending = new(*r.pending)
		r.pending.ends = until
		r.until = max(until, r.until)
		until = r.until
		s.putCheckout(c.Number, r)
	}
	s.moveExpiry(e, hold, until)
}

// endRenewals ends expired renewals of an event, until limit is reached. It returns how many holds have ended, including the
// renewals' holds in other events.
func (s *State) endRenewals(now int64, e *inventory.Event, limit int, out *Result) (done int) {
	if limit <= 0 || e.RenewalsDue() > now {
		return 0
	}
	e.EndRenewals(now, func(bundle uint32) bool {
		b, _ := s.Bundle(bundle)
		out.Count++
		done += max(len(b.Parts), 1)
		return done < limit
	})
	s.endDependents(now, e)
	return done
}
