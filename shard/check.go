package shard

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/table"
)

// This file verifies that the records of a state agree with each other. Two terms recur. An archived event has been evicted to disk,
// and must be parsed to be checked. A bundle is a reservation over several events; its "parts" are its holds, one in each event.

// Check verifies every invariant of the whole state and returns the first violation. It reads everything, so it is for tests, for
// `usher check`, and for the verification of a backup. It parses the archived events one after the other.
func (s *State) Check() error {
	c := &checker{State: s, deferred: make(map[uint32][]func() error)}
	return c.check()
}

// CheckLive verifies the invariants without reading the archive. It skips the archived events, and the records that refer to them.
func (s *State) CheckLive() error { return (&checker{State: s}).check() }

// checker is one run of Check or CheckLive.
type checker struct {
	*State
	deferred  map[uint32][]func() error // the checks that wait for each archived event to be parsed; nil in CheckLive
	positions positionSet               // of the bookings and notifications that were checked
}

// skips reports whether this run leaves an event out, which CheckLive does for archived events.
func (c *checker) skips(event uint32) bool { return c.deferred == nil && c.Archived(event) }

// about runs a check that reads an event. If the event is archived, the check waits until checkEvents has parsed it. Records of
// different events alternate, so each of them would otherwise parse its event again.
func (c *checker) about(event uint32, check func() error) error {
	if !c.Archived(event) {
		return check()
	}
	if !c.skips(event) {
		c.deferred[event] = append(c.deferred[event], check)
	}
	return nil
}

func (c *checker) check() error {
	steps := []func() error{c.checkIDs, c.checkBundles, c.checkCheckouts, c.checkDisputes, c.checkEndings, c.checkEvents, c.checkFeed}
	for _, step := range steps {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// checkIDs verifies the index of event ids. It also checks each event in memory by itself, before other records are compared with it.
func (c *checker) checkIDs() error {
	live := 0
	for no := range uint32(len(c.events)) {
		if !c.Deleted(no) {
			live++
		}
	}
	if len(c.byID) != live {
		return fmt.Errorf("%d event ids for %d events", len(c.byID), live)
	}
	for no, e := range c.events {
		if e == nil {
			continue
		}
		if err := c.checkEvent(uint32(no), e); err != nil {
			return err
		}
	}
	return c.scratch.Check(c.events)
}

func (s *State) checkEvent(no uint32, e *inventory.Event) error {
	if e.Deleted() {
		return s.checkTombstone(e)
	}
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
	return nil
}

// checkEvents verifies what the holds and bookings of each event refer to.
func (c *checker) checkEvents() error {
	for no := range uint32(len(c.events)) {
		if c.skips(no) {
			continue
		}
		e := c.at(no)
		if err := c.checkArchived(no, e); err != nil {
			return err
		}
		if err := cmp.Or(c.checkLinks(e), c.checkPaying(e), c.checkPositions(e)); err != nil {
			return err
		}
	}
	return nil
}

// checkArchived verifies an event that was parsed, compares it with what is stored beside it, and runs the checks that have waited
// for it. It does nothing for an event in memory.
func (c *checker) checkArchived(no uint32, e *inventory.Event) error {
	a := c.archive.get(no)
	if a == nil {
		return nil
	}
	if err := c.checkEvent(no, e); err != nil {
		return err
	}
	switch {
	case !evictable(e, c.now):
		return fmt.Errorf("event %s is evicted, but something is pending for it", a.ID)
	case a.eventSummary != summarize(e):
		return fmt.Errorf("evicted event %s has the summary %+v, recomputed %+v", a.ID, a.eventSummary, summarize(e))
	case !bytes.Equal(frame.Load(a.head, a.ID), encodeFrames(e.WriteHead)):
		return fmt.Errorf("the head of evicted event %s does not match its seats", a.ID)
	case !indexHolders(e).IsIn(a.holders, a.ID):
		return fmt.Errorf("the index of holders of evicted event %s does not match its bookings", a.ID)
	}
	for _, check := range c.deferred[no] {
		if err := check(); err != nil {
			return err
		}
	}
	return nil
}

func (c *checker) checkDisputes() error {
	return c.disputes.Check(func(p dispute.Payment) bool { return c.skips(p.Event) || c.hasPayment(p) })
}

// checkBundles verifies that bundles (reservations over several events, see bundle.go) and their holds refer to each other.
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
	if err := table.Check(&s.bundles.bundleTable); err != nil {
		return fmt.Errorf("bundles: %w", err)
	}
	return nil
}

// checkBundle verifies that bundle n is in the right indexes, and that its list of parts is well-formed.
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
		if p.Group != 0 { // the hold is in another group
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

// checkParts verifies the holds that a bundle has in this group.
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

// holdStates lists, for each state of a bundle, the states that its holds may have.
var holdStates = map[BundleState][]inventory.HoldState{
	BundleOpen: {inventory.HoldHeld}, BundleHeld: {inventory.HoldHeld}, BundleEnded: {inventory.HoldReleased, inventory.HoldExpired},
	BundleBooked: {inventory.HoldBooked}, BundleCancelled: {inventory.HoldBooked},
}

// checkPart verifies that part k of bundle n agrees with its booking record and its hold.
func (s *State) checkPart(n uint32, r *bundle, k int) error {
	part := r.parts[k]
	if part.Event >= uint32(len(s.events)) {
		return ErrUnknownEvent
	}
	e := s.at(part.Event)
	if sold := r.state == BundleBooked || r.state == BundleCancelled; sold != (part.Booking != 0) || part.Booking > e.Bookings() {
		return fmt.Errorf("its booking is %d of %d, but the bundle is in state %d", part.Booking, e.Bookings(), r.state)
	}

	// Check the booking. The nights of a split bundle change independently, so their original holds no longer matter.
	if r.split.Sold > 0 {
		b := e.Booking(part.Booking)
		if b.Bundle != n || (b.State == inventory.BookingBooked) != (r.state == BundleBooked) || part.End != 0 && len(e.BookingSeats(part.Booking)) > 0 {
			return fmt.Errorf("its booking %d is in state %d, of bundle %d, with the end %d", part.Booking, b.State, b.Bundle, part.End)
		}
		return nil
	}
	if n := part.Booking; n != 0 {
		if b := e.Booking(n); b.Hold != part.Hold {
			return fmt.Errorf("its booking %d belongs to hold %d", n, b.Hold)
		}
	}

	// Check that the hold names the bundle, and is in a matching state.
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

	// An active hold has no expiry while the bundle is open or another group decides it. Otherwise all holds expire together.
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

// checkLinks verifies that the bundles that an event's bookings name exist, and that the bundles that its holds name list these
// holds.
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
		return nil // the hold has ended, and its bundle was forgotten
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
