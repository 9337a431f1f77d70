package shard

import (
	"errors"

	"github.com/usherhq/usher/shard/inventory"
)

// Offer holds an item for a party of a waiting list, for ttl milliseconds. The result is that of a Claim. The seats count
// as a buyer's, and a buyer cannot extend the hold.
func (s *State) Offer(now int64, item inventory.Item, holder []byte, ttl int64, out *Result) {
	claim := Claim{
		Items: []inventory.Item{item}, Admitted: true, Buyer: s.version >= IsolationVersion, Holder: holder,
		TTL: min(max(ttl, inventory.MinTTL), inventory.MaxLongTTL),
	}
	claim.apply(s, now, out)
	if errors.Is(out.Err, inventory.ErrLimitExceeded) {
		out.Err = inventory.ErrLimitExceeded // a waiting list skips the party, whichever limit it has reached
	}
	if out.Err == nil && claim.Buyer {
		s.own(item.Event).MarkOffer(out.Number)
	}
}

// OfferAgain replaces an offer by a new hold with the same seats and expiry, and returns its number. The offer must be held at
// now and not being paid, and the event must have a hold number left.
func (s *State) OfferAgain(now int64, event, offer uint32) uint32 {
	e := s.own(event)
	h, _ := e.HoldInfo(offer)
	e.EndHold(now, offer, inventory.HoldReleased)
	ended, _ := e.Hold(offer)
	var out inventory.Outcome
	e.Grant(now, h.Seats, &inventory.Terms{TTL: h.Expires - now, Holder: []byte(h.Holder), Buyer: true, Mark: ended.Mark()}, noBundle, &out)
	e.MarkOffer(out.Number)
	return out.Number
}

// Accept gives a hold that still waits to be accepted (inventory.HoldPending) to a holder, if the holder's limits allow that. The
// caller has ended expired holds.
func (s *State) Accept(now int64, event, hold uint32, holder []byte, out *inventory.Outcome) error {
	e := s.own(event)
	h, _ := e.Hold(hold)
	if err := s.refuseSeatsInTour(event, holder, h.Seats(), out); err != nil {
		return err
	}
	return e.Accept(now, hold, &inventory.Terms{Holder: holder, Guest: s.limitsAsGuest(h.Mark()), MaxSeats: s.allowed(e, holder)}, out)
}

// RefuseMore checks whether a holder may have additional places; more is their number. It returns inventory.ErrLimitExceeded if they
// would exceed the per-holder limit. Read-only.
func (s *State) RefuseMore(event uint32, holder []byte, more uint32, out *inventory.Outcome) error {
	e := s.Event(event)
	return e.RefuseLimit(&inventory.Terms{Holder: holder, MaxSeats: s.allowed(e, holder)}, more, out)
}

// RefuseReplacement returns why a hold's seats cannot be replaced by the item's, or nil. It applies the holder's own limit.
// Read-only.
func (s *State) RefuseReplacement(now int64, hold uint32, item *inventory.Item, terms *inventory.Terms, out *Result) error {
	e := s.at(item.Event)
	terms.MaxSeats = s.allowed(e, terms.Holder)
	if old, known := e.Hold(hold); known {
		terms.Guest = s.limitsAsGuest(old.Mark())
	}
	err := e.RefuseReplacement(now, hold, item, terms, &out.Outcome)
	s.markUndecided(nil, out)
	return err
}

// EndExpired ends all holds of an event that have expired, so that their seats are free.
func (s *State) EndExpired(now int64, event uint32) { s.endAllExpired(now, s.at(event)) }

// EndSale ends an event's sale now, unless it has ended before. now must not be 0.
func (s *State) EndSale(now int64, event uint32) {
	if e := s.own(event); !e.SaleOver(now) {
		e.ChangeSettings(e.Meta(), e.OnsaleAt(), now, e.Rules())
	}
}

// ReleaseNextUnless finds the first active hold of an event whose number is above after, and releases it unless stays returns true
// for it. It returns the hold's number, or 0 if no hold is left. The rest of the hold's bundle is released too, and a payment in
// progress is refunded.
//
// The search skips the holds of bundles that another group decides, or that are still undecided. Such holds can still be booked.
func (s *State) ReleaseNextUnless(now int64, event, after uint32, stays func(inventory.Hold) bool) uint32 {
	for {
		e := s.own(event)
		n := e.NextHeld(after)
		if n == 0 {
			return 0
		}
		h, _ := e.Hold(n)
		if s.awaitsDecision(h) {
			after = n
			continue
		}
		if !stays(h) {
			e.EndHold(now, n, inventory.HoldReleased)
			s.endDependents(now, e)
		}
		return n
	}
}

func (s *State) awaitsDecision(h inventory.Hold) bool {
	r := s.bundles.Get(h.Bundle())
	if r == nil {
		return false
	}
	return r.home != 0 || r.state == BundleOpen
}
