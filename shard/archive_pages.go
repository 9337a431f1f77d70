package shard

import (
	"cmp"
	"iter"
	"maps"
	"math"
	"slices"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// An event whose sale has no end, such as a stock, is evicted by the page. Its old bookings go first (see package inventory). Their
// positions in the feed follow, as runs: an event's runs ascend, and feed.order has its positions after the last run. A run never
// changes, so it may have stale positions, like feed.order.

// The first runs of an event may be shorter than minRun.
const (
	minRun = 256
	maxRun = 2048
)

type positionRun struct {
	first, last uint64
	stored      frame.Stored
}

type positionPage []feedPosition

func (positionPage) IsPage() {}

// EvictablePages returns up to limit pages of events whose sale has no end. No booking on them has changed after before, in unix ms.
//
// The caller must hold the write lock. It then calls Store on each result, which may run concurrently with commands, and finally
// EvictPages. No event may be evicted in between.
func (s *State) EvictablePages(before int64, limit int) (list []frame.PageEviction) {
	if s.archive.to == nil {
		return nil
	}
	for eviction := range s.oldBookingPages(min(before, s.now)) {
		list = append(list, eviction)
		if len(list) == limit {
			break
		}
	}
	if len(list) == 0 {
		return s.evictableRuns(limit)
	}
	s.gen++ // commands now copy these pages before they change them
	return list
}

func (s *State) oldBookingPages(before int64) iter.Seq[frame.PageEviction] {
	return func(yield func(frame.PageEviction) bool) {
		for no, e := range s.events {
			if e == nil || e.OffsaleAt() != 0 {
				continue
			}
			own := func() *inventory.Event { // unlike s.own, it announces no change
				if e := s.events[no]; e != nil {
					s.events[no] = e.Own(s.gen)
				}
				return s.events[no]
			}
			for eviction := range e.EvictablePages(before, own) {
				if !yield(eviction) {
					return
				}
			}
		}
	}
}

// evictableRuns returns the evictions of the next run of up to limit events. A run ends no later than its event's evicted pages.
func (s *State) evictableRuns(limit int) (list []frame.PageEviction) {
	after := uint64(math.MaxUint64)
	upTo := uint64(0)
	for no, e := range s.events {
		if e != nil && e.EvictedUpTo() > 0 {
			after = min(after, s.archive.lastInRuns(uint32(no)))
			upTo = max(upTo, e.EvictedUpTo())
		}
	}

	runs := make(map[uint32]positionPage)
	for _, p := range positionsAfter(s.feed.order, after) {
		if p.seq > upTo {
			break
		}
		if p.seq > s.events[p.event].EvictedUpTo() {
			continue
		}
		runs[p.event] = append(runs[p.event], p)
		if len(runs[p.event]) == maxRun {
			break
		}
	}

	for _, no := range slices.Sorted(maps.Keys(runs)) {
		if isWorthIt := len(runs[no]) >= min(len(s.archive.runs[no]), minRun); isWorthIt && len(list) < limit {
			list = append(list, s.runEviction(no, runs[no]))
		}
	}
	return list
}

func (s *State) runEviction(no uint32, positions positionPage) frame.PageEviction {
	return frame.PageEviction{
		Write: func(f *frame.Writer) {
			f.Begin(frameFeed)
			for _, p := range positions {
				f.U64(p.seq)
				f.U32(p.booking)
			}
			f.End()
		},
		Replace: func(stored frame.Stored) bool {
			if s.archive.runs == nil {
				s.archive.runs = make(map[uint32][]positionRun)
			}
			run := positionRun{positions[0].seq, positions[len(positions)-1].seq, stored}
			s.archive.runs[no] = append(s.archive.runs[no], run)
			s.archive.runsEnd = max(s.archive.runsEnd, run.last)
			return true
		},
	}
}

// EvictPages removes stored pages from memory, also those of the box office, and returns how many it removed. It skips a page that has
// changed since it was chosen.
func (s *State) EvictPages(list []frame.PageEviction) (done int) {
	for i := range list {
		if list[i].Evict() {
			done++
		}
	}
	s.dropPositionsInRuns()
	return done
}

// dropPositionsInRuns removes evicted positions from feed.order. They are near its start, so it moves the positions before them,
// and copies the rest only when that frees half of the memory.
func (s *State) dropPositionsInRuns() {
	f := &s.feed
	start := len(f.order) - len(positionsAfter(f.order, s.archive.runsEnd))
	for _, p := range slices.Backward(f.order[:start]) {
		if p.seq > s.archive.lastInRuns(p.event) {
			start--
			f.order[start] = p
		}
	}
	f.order = f.order[start:]
	f.dropped += start
	if f.dropped > len(f.order) {
		f.order = append([]feedPosition(nil), f.order...)
		f.dropped = 0
	}
}

func (a *archive) lastInRuns(no uint32) uint64 {
	if runs := a.runs[no]; len(runs) > 0 {
		return runs[len(runs)-1].last
	}
	return 0
}

// positionsInRuns yields the positions strictly between after and before, ascending.
func (a *archive) positionsInRuns(no uint32, after, before uint64) iter.Seq[feedPosition] {
	return func(yield func(feedPosition) bool) {
		runs := a.runs[no]
		at, _ := slices.BinarySearchFunc(runs, after+1, func(r positionRun, seq uint64) int { return cmp.Compare(r.last, seq) })
		for ; at < len(runs) && runs[at].first < before; at++ {
			for _, p := range positionsAfter(runs[at].load(no), after) {
				if p.seq >= before || !yield(p) {
					return
				}
			}
		}
	}
}

func (r *positionRun) load(event uint32) positionPage {
	return frame.ParsedPage(r.stored, func(f *frame.Reader) frame.Page {
		var page positionPage
		for f.Err == nil && f.More() {
			page = append(page, feedPosition{seq: f.U64(), event: event, booking: f.U32()})
		}
		return page
	}).(positionPage)
}

// withChangesInRuns merges the ascending changes in found with those in runs, and returns up to limit after seq. It does not
// write to found.
func (s *State) withChangesInRuns(found []inventory.FeedEntry, events EventSet, seq uint64, limit int) []inventory.FeedEntry {
	if seq >= s.archive.runsEnd || limit <= 0 {
		return found
	}
	found = slices.Clone(found)
	for _, no := range slices.Sorted(maps.Keys(s.archive.runs)) {
		if !events.has(no) {
			continue
		}
		enough := len(found) + limit
		for p := range s.archive.positionsInRuns(no, seq, endOfPage(found, limit)) {
			if b := s.events[no].Booking(p.booking); b.Seq == p.seq {
				found = append(found, b.Entry(no, p.booking))
			}
			if len(found) == enough {
				break
			}
		}
		found = firstChanges(found, limit)
	}
	return found
}

func (s *State) appendStoredPages(list []frame.Stored) []frame.Stored {
	for no, e := range s.events {
		if e == nil {
			continue
		}
		list = e.AppendStored(list)
		for _, run := range s.archive.runs[uint32(no)] {
			list = append(list, run.stored)
		}
	}
	return list
}
