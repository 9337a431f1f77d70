package shard

import "github.com/usherhq/usher/shard/inventory"

// GrantRenewal holds free seats of some events for a subscriber, whatever the rules and the times of their sales. It returns the
// holds in the order of the items. The caller has ended expired holds.
func (s *State) GrantRenewal(now, until int64, items []inventory.Item, holder []byte, channel string) []Part {
	bundleNo := uint32(noBundle)
	parts := make([]Part, len(items))
	if len(items) > 1 {
		bundleNo = s.newBundle(bundle{state: BundleHeld})
	}
	for i := range items {
		e := s.own(items[i].Event)
		hold := e.GrantRenewal(now, until, items[i].Seats, holder, channel, bundleNo)
		parts[i] = Part{Event: e.No(), Hold: hold}
	}
	if bundleNo != noBundle {
		s.addParts(bundleNo, parts)
	}
	return parts
}

// MoveDeadline sets when an active renewal expires. A payment in progress is not cut short: the hold then lasts until the new
// deadline or the end of the payment's time, whichever is later. If the payment fails, the new deadline applies.
func (s *State) MoveDeadline(event, hold uint32, until int64) {
	e := s.own(event)
	if h, _ := e.Hold(hold); h.Paying() {
		// pending is copied, because a snapshot may share it.
		info, _ := s.CheckoutOf(event, hold)
		paying := *s.checkouts.Get(info.Number)
		paying.pending = new(*paying.pending)
		paying.pending.ends = until
		paying.until = max(until, paying.until)
		until = paying.until
		s.putCheckout(info.Number, paying)
	}
	s.moveExpiry(e, hold, until)
}

// endRenewals ends an event's expired renewals until limit holds have ended, counting those in other events, and returns the
// number of holds. It adds the number of renewals to out.Count.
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
