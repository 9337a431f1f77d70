package shard

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/table"
)

// Ended holds and ended bundles are forgotten on separate schedules, so either may outlive the other.

func (c *checker) checkBundles() error {
	s := c.State
	keyed := 0
	for n, r := range s.bundles.All() {
		if err := c.checkBundle(n, r); err != nil {
			return fmt.Errorf("bundle %d: %w", n, err)
		}
		if err := c.checkParts(n, r); err != nil {
			return err
		}
		if !r.key.IsZero() {
			keyed++
		}
	}
	if keyed != len(s.bundles.keys) {
		return fmt.Errorf("bundles: %d have an idempotency key, %d are indexed", keyed, len(s.bundles.keys))
	}
	if err := table.Check(&s.bundles.Untyped); err != nil {
		return fmt.Errorf("bundles: %w", err)
	}
	return nil
}

func (s *State) checkBundle(n uint32, r *bundle) error {
	if _, busy := s.bundles.busy[n]; busy != r.busy() {
		return fmt.Errorf("it is wrongly listed or not listed as busy (listed: %v)", busy)
	}
	mayHaveKey := r.state == BundleOpen && s.bundles.keys[r.key.Hash] == n
	if !r.key.IsZero() && !mayHaveKey {
		return fmt.Errorf("it is in state %d and has an idempotency key, and the index has bundle %d", r.state, s.bundles.keys[r.key.Hash])
	}
	if r.home != 0 && s.bundles.index[Txn{r.home, r.at}] != n {
		return fmt.Errorf("it is this group's part of bundle %d of group %d, but the index has another one", r.at, r.home)
	}
	return r.checkListOfParts()
}

func (r *bundle) checkListOfParts() error {
	wasGranted := r.state != BundleOpen && r.state != BundleEnded
	beginsHere := len(r.parts) > 0 && r.parts[0].Group == 0
	if wasGranted && !beginsHere {
		return fmt.Errorf("it is in state %d, but its first hold is not in this group", r.state)
	}
	for k, p := range r.parts {
		if p.Group != 0 && r.home != 0 {
			return fmt.Errorf("group %d decides it, but it lists a hold of group %d", r.home, p.Group)
		}
		if p.Group != 0 {
			continue
		}
		for _, q := range r.parts[:k] {
			if q.Group == 0 && q.Event == p.Event {
				return fmt.Errorf("it has two holds of event %d", p.Event)
			}
		}
	}
	return nil
}

func (c *checker) checkParts(n uint32, r *bundle) error {
	for k, p := range r.parts {
		if p.Group != 0 {
			continue
		}
		err := c.about(p.Event, func() error {
			if err := c.checkPart(n, r, k); err != nil {
				return fmt.Errorf("bundle %d: hold %d of event %d: %w", n, p.Hold, p.Event, err)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

var holdStates = map[BundleState][]inventory.HoldState{
	BundleOpen: {inventory.HoldHeld}, BundleHeld: {inventory.HoldHeld}, BundleEnded: {inventory.HoldReleased, inventory.HoldExpired},
	BundleBooked: {inventory.HoldBooked}, BundleCancelled: {inventory.HoldBooked},
}

func (s *State) checkPart(n uint32, r *bundle, k int) error {
	part := r.parts[k]
	if part.Event >= uint32(len(s.events)) {
		return ErrUnknownEvent
	}
	e := s.at(part.Event)
	sold := r.state == BundleBooked || r.state == BundleCancelled
	hasBooking := part.Booking != 0
	if sold != hasBooking || part.Booking > e.Bookings() {
		return fmt.Errorf("its booking is %d of %d, but the bundle is in state %d", part.Booking, e.Bookings(), r.state)
	}

	// The parts of a split bundle change independently, so their original holds no longer matter.
	if r.split.Sold > 0 {
		b := e.Booking(part.Booking)
		statesDiffer := (b.State == inventory.BookingBooked) != (r.state == BundleBooked)
		endedWithSeats := part.End != 0 && len(e.BookingSeats(part.Booking)) > 0
		if b.Bundle != n || statesDiffer || endedWithSeats {
			return fmt.Errorf("its booking %d is in state %d, of bundle %d, with the end %d", part.Booking, b.State, b.Bundle, part.End)
		}
		return nil
	}
	if hasBooking {
		if b := e.Booking(part.Booking); b.Hold != part.Hold {
			return fmt.Errorf("its booking %d belongs to hold %d", part.Booking, b.Hold)
		}
	}
	return s.checkHoldOfPart(n, r, e, part)
}

func (s *State) checkHoldOfPart(n uint32, r *bundle, e *inventory.Event, part Part) error {
	h, ok := e.Hold(part.Hold)
	if !ok {
		if r.state == BundleOpen || r.state == BundleHeld {
			return fmt.Errorf("the hold does not exist")
		}
		return nil
	}
	if h.Bundle() != n {
		return fmt.Errorf("the hold belongs to bundle %d", h.Bundle())
	}
	if !slices.Contains(holdStates[r.state], h.State()) {
		return fmt.Errorf("the hold is in state %d, but the bundle in state %d", h.State(), r.state)
	}
	if h.State() == inventory.HoldBooked && h.Booking() != part.Booking {
		return fmt.Errorf("the hold became booking %d, but the bundle lists booking %d", h.Booking(), part.Booking)
	}
	if h.State() != inventory.HoldHeld {
		return nil
	}

	undecided := r.state == BundleOpen || r.home != 0
	if undecided != (h.Expires() == never) {
		return fmt.Errorf("the hold expires at %d, but the bundle is in state %d and decided by group %d", h.Expires(), r.state, r.home)
	}
	if undecided {
		return nil
	}
	first := r.parts[0]
	if firstHold, ok := s.at(first.Event).Hold(first.Hold); !ok || firstHold.Expires() != h.Expires() {
		return fmt.Errorf("it does not expire together with the bundle's first hold")
	}
	return nil
}

func (s *State) checkLinks(e *inventory.Event) error {
	for n := uint32(1); n <= e.Bookings(); n++ {
		if b := e.Booking(n).Bundle; b != 0 && s.bundles.Get(b) == nil {
			return fmt.Errorf("event %s: booking %d names bundle %d, which does not exist", e.ID(), n, b)
		}
	}
	for n, h := range e.Holds() {
		if err := s.checkLink(e, n, h.Bundle(), h.State()); err != nil {
			return err
		}
	}
	return nil
}

func (s *State) checkLink(e *inventory.Event, hold, bundle uint32, st inventory.HoldState) error {
	if bundle == 0 {
		return nil
	}
	r := s.bundles.Get(bundle)
	if r == nil && st != inventory.HoldHeld && bundle <= s.bundles.Last {
		return nil
	}
	if r != nil {
		for _, p := range r.parts {
			if p.Group == 0 && p.Event == e.No() && p.Hold == hold {
				return nil
			}
		}
	}
	return fmt.Errorf("event %s: hold %d names bundle %d, which does not list the hold", e.ID(), hold, bundle)
}
