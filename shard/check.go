package shard

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard/inventory"
)

// Check verifies every invariant of the whole state and returns the first violation. It reads everything, so
// it is for tests, for `usher check`, and for use after a restore.
func (s *State) Check() error {
	if len(s.byID) != len(s.events) {
		return fmt.Errorf("%d event ids for %d events", len(s.byID), len(s.events))
	}
	for no, e := range s.all() {
		if at, ok := s.byID[e.ID()]; !ok || at != e.No() || e.No() != no {
			return fmt.Errorf("event %d has number %d, and its id %q is indexed as event %d (found: %v)", no, e.No(), e.ID(), at, ok)
		}
		if ch := s.Charts.Get(e.Chart()); ch == nil || !ch.Complete() || ch.Seats != e.SeatsInChart() {
			return fmt.Errorf("event %s: its chart is missing or does not have %d seats", e.ID(), e.SeatsInChart())
		}
		if err := e.Check(); err != nil {
			return fmt.Errorf("event %s: %w", e.ID(), err)
		}
		if p := s.plans[e.PlanSum()]; e.PlanSum() != [32]byte{} && (p == nil || p != e.Plan()) {
			return fmt.Errorf("event %s: its plan is not the one that other events share with it", e.ID())
		}
	}
	if err := s.scratch.Check(s.events); err != nil {
		return err
	}
	if err := s.checkBundles(); err != nil {
		return err
	}
	if err := s.checkCheckouts(); err != nil {
		return err
	}
	return s.checkEndings()
}

// checkBundles verifies that bundles and holds refer to each other.
func (s *State) checkBundles() error {
	keyed := 0
	for n, r := range s.bundles.All() {
		if err := s.checkBundle(n, r); err != nil {
			return fmt.Errorf("bundle %d: %w", n, err)
		}
		if !r.key.IsZero() {
			keyed++
		}
	}
	if keyed != len(s.bundles.keys) {
		return fmt.Errorf("bundles: %d have an idempotency key, %d are indexed", keyed, len(s.bundles.keys))
	}
	if err := s.bundles.Check(); err != nil {
		return fmt.Errorf("bundles: %w", err)
	}
	return s.checkLinks()
}

func (s *State) checkBundle(n uint32, r *bundle) error {
	if _, busy := s.bundles.busy[n]; busy != r.busy() {
		return fmt.Errorf("it is wrongly listed or not listed as busy (listed: %v)", busy)
	}
	if !r.key.IsZero() && (r.state != BundleOpen || s.bundles.keys[r.key.Hash] != n) {
		return fmt.Errorf("it is in state %d and has an idempotency key, and the index has bundle %d", r.state, s.bundles.keys[r.key.Hash])
	}
	if r.home != 0 && s.bundles.index[Txn{r.home, r.at}] != n {
		return fmt.Errorf("it is this group's part of bundle %d of group %d, but the index has another one", r.at, r.home)
	}
	if r.state != BundleOpen && r.state != BundleEnded && (len(r.parts) == 0 || r.parts[0].Group != 0) {
		return fmt.Errorf("it is in state %d, but its first hold is not in this group", r.state)
	}
	for k, p := range r.parts {
		if p.Group != 0 && r.home != 0 {
			return fmt.Errorf("group %d decides it, but it lists a hold of group %d", r.home, p.Group)
		}
		if p.Group != 0 {
			continue
		}
		if err := s.checkPart(n, r, k); err != nil {
			return fmt.Errorf("hold %d of event %d: %w", p.Hold, p.Event, err)
		}
		for _, q := range r.parts[:k] {
			if q.Group == 0 && q.Event == p.Event {
				return fmt.Errorf("it has two holds of event %d", p.Event)
			}
		}
	}
	return nil
}

// holdStates lists, for each state of a bundle, the states that its holds may have.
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
	if sold := r.state == BundleBooked || r.state == BundleCancelled; sold != (part.Booking != 0) || part.Booking > e.Bookings() {
		return fmt.Errorf("its booking is %d of %d, but the bundle is in state %d", part.Booking, e.Bookings(), r.state)
	}
	if n := part.Booking; n != 0 {
		if b := e.Booking(n); b.Hold != part.Hold {
			return fmt.Errorf("its booking %d belongs to hold %d", n, b.Hold)
		}
	}
	h, ok := e.Hold(part.Hold)
	if !ok {
		if r.state == BundleOpen || r.state == BundleHeld {
			return fmt.Errorf("the hold does not exist")
		}
		return nil // the hold was forgotten before the bundle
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
	if first := r.parts[0]; !undecided {
		if q, ok := s.at(first.Event).Hold(first.Hold); !ok || q.Expires() != h.Expires() {
			return fmt.Errorf("it does not expire together with the bundle's first hold")
		}
	}
	return nil
}

// checkLinks verifies that every bundle that a hold or booking names also has it as a part.
func (s *State) checkLinks() error {
	for _, e := range s.all() {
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
