package shard

import (
	"fmt"
	"math"
	"slices"

	"github.com/usherhq/usher/shard/inventory"
)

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

func (c *checker) isNewestChangeSeen(seq uint64) bool {
	if c.positions.has(seq) {
		return true
	}

	// CheckLive has not collected the positions of archived bookings, so it accepts any up to the highest of them.
	skipsArchive := c.deferred == nil
	return skipsArchive && seq <= c.archive.last
}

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

func (s *State) checkOrder() error {
	missing := 0
	for _, e := range s.events {
		if e != nil && s.feed.begun {
			missing += int(e.Bookings())
		}
	}

	// The order may have stale positions, of bookings that have changed again since.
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

// positionSet is a sparse bitmap, because it may hold the feed positions of all history.
type positionSet map[uint64]uint64

func (x positionSet) has(seq uint64) bool { return x[seq/64]>>(seq%64)&1 != 0 }

func (x *positionSet) add(seq uint64) {
	if *x == nil {
		*x = make(positionSet)
	}
	(*x)[seq/64] |= 1 << (seq % 64)
}
