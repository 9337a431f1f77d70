package shard

import (
	"bytes"
	"cmp"
	"fmt"

	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// Check verifies every invariant of the whole state, archived events included, and returns the first violation. It reads
// everything, so it is for tests, `usher check` and verifying a backup. A look-up.
func (s *State) Check() error {
	c := &checker{State: s, deferred: make(map[uint32][]func() error)}
	return c.check()
}

// CheckLive verifies the invariants of the events in memory, with their evicted pages. It skips the archived events, and the records
// that refer to them.
func (s *State) CheckLive() error { return (&checker{State: s}).check() }

type checker struct {
	*State
	deferred  map[uint32][]func() error // the checks that wait for each archived event to be parsed; nil in CheckLive
	positions positionSet               // the feed positions seen so far
}

func (c *checker) skips(event uint32) bool { return c.deferred == nil && c.Archived(event) }

// about runs a check that reads an event. For an archived event it leaves the check to checkEvents, so that the event is not
// parsed again for each record that refers to it.
func (c *checker) about(event uint32, check func() error) error {
	if !c.Archived(event) {
		return check()
	}
	if !c.skips(event) {
		c.deferred[event] = append(c.deferred[event], check)
	}
	return nil
}

// check must run checkEvents after the checks that may defer work to it, and before checkFeed, which needs the positions that it
// collects.
func (c *checker) check() error {
	steps := []func() error{
		c.checkIDs, c.checkBundles, c.checkCheckouts, c.checkDisputes, c.checkFailedRefunds, c.checkEndings, c.checkEvents, c.checkFeed, c.indexes.check,
	}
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
	hasPlan := e.PlanSum() != [32]byte{}
	shared := s.plans[e.PlanSum()]
	planIsShared := shared != nil && shared == e.Plan()
	if hasPlan && !planIsShared {
		return fmt.Errorf("event %s: its plan is not the one that other events share with it", e.ID())
	}
	return nil
}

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
