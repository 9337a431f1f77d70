package shard

import (
	"fmt"
	"math"
	"slices"

	"github.com/usherhq/usher/shard/inventory"
)

// This file verifies the invariants of the feed, which lists a group's bookings and notifications in the order of their last change.
// Each has a position of its own, its Seq. A subscriber, such as a webhook, stores the position up to which it has been served.
//
// Bookings have positions only once the feed has "begun". feed.order is an index of the positions of the bookings in memory; the
// other bookings belong to archived events, which were evicted to disk. The error messages call a position a "place".

// checkPositions verifies that every booking of an event has its own position in the feed. It collects the positions in c.positions,
// to detect a position that is used twice.
func (c *checker) checkPositions(e *inventory.Event) error {
	f := &c.feed
	for n := uint32(1); n <= e.Bookings(); n++ {
		seq := e.Booking(n).Seq
		hasPosition := seq != 0
		isUsedTwice := hasPosition && c.positions.has(seq)
		if hasPosition != f.begun || seq > f.seq || isUsedTwice {
			return fmt.Errorf("event %s: booking %d has place %d of %d in the feed (begun: %v)", e.ID(), n, seq, f.seq, f.begun)
		}
		c.positions.add(seq)
	}
	return nil
}

// checkFeed verifies the feed's order, its notifications, and that no subscriber is ahead of it. It comes after checkPositions.
func (c *checker) checkFeed() error {
	f := &c.feed
	hasAdvanced := f.seq != 0 || f.era != 0
	isNeeded := len(f.subscribers) > 0 || c.checkouts.Last > 0 // the first subscriber or payment begins the feed
	mustHaveBegun := hasAdvanced || isNeeded
	if mustHaveBegun && !f.begun {
		return fmt.Errorf("the feed has not begun, but is at %d", f.seq)
	}
	if c.archive.last > f.seq {
		return fmt.Errorf("an evicted booking has place %d of %d in the feed", c.archive.last, f.seq)
	}
	if err := c.checkNotifications(&c.positions); err != nil {
		return err
	}
	if err := c.checkOrder(); err != nil {
		return err
	}
	return c.checkSubscribers()
}

// isNewestChangeSeen reports whether seq is the current position of a booking or notification, judging by c.positions.
func (c *checker) isNewestChangeSeen(seq uint64) bool {
	if c.positions.has(seq) {
		return true
	}

	// CheckLive, the variant of Check that skips the archive, has not collected the positions of archived bookings. It therefore
	// accepts any position up to the highest of those.
	skipsArchive := c.deferred == nil
	return skipsArchive && seq <= c.archive.last
}

// checkSubscribers verifies each subscriber and its dead letters, which are the changes that it has rejected. A dead letter must be
// the newest change of its booking or notification.
func (c *checker) checkSubscribers() error {
	f := &c.feed
	for i, sub := range f.subscribers {
		listedTwice := slices.ContainsFunc(f.subscribers[:i], func(earlier subscriber) bool { return earlier.id == sub.id })
		if sub.id == [16]byte{} || sub.seq > f.seq || listedTwice {
			return fmt.Errorf("subscriber %x has received %d of %d changes, or is listed twice", sub.id, sub.seq, f.seq)
		}
		if err := sub.checkDeadLetters(c.isNewestChangeSeen); err != nil {
			return err
		}
	}
	return nil
}

// checkOrder verifies that feed.order is ascending, and that it and the runs list every booking of the events in memory.
func (s *State) checkOrder() error {
	missing := 0
	for _, e := range s.events {
		if e != nil && s.feed.begun {
			missing += int(e.Bookings())
		}
	}

	// Count the bookings off. The order may also have stale positions, of bookings that have changed again since.
	last := uint64(0)
	for _, p := range s.feed.order {
		if p.seq <= last || s.events[p.event] == nil {
			return fmt.Errorf("the feed has place %d of event %d after %d", p.seq, p.event, last)
		}
		last = p.seq
		if s.isNewestPosition(p) {
			missing--
		}
	}
	for no := range uint32(len(s.events)) {
		for p := range s.archive.positionsInRuns(no, 0, math.MaxUint64) {
			if s.isNewestPosition(p) {
				missing--
			}
		}
	}
	if missing != 0 {
		return fmt.Errorf("the feed lacks %d bookings", missing)
	}
	return nil
}

// positionSet is a set of feed positions, as a sparse bitmap of 64 positions per word. It must be compact, because it may hold the
// positions of all history.
type positionSet map[uint64]uint64

func (x positionSet) has(seq uint64) bool { return x[seq/64]>>(seq%64)&1 != 0 }

func (x *positionSet) add(seq uint64) {
	if *x == nil {
		*x = make(positionSet)
	}
	(*x)[seq/64] |= 1 << (seq % 64)
}
