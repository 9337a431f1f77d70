package shard

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// This file moves finished events from memory to the archive on disk. It takes three steps, so that commands need not wait for the
// disk: EvictableEvents picks the events, Eviction.Store writes each of them, and Evict drops them from memory.
//
// An evicted event is stored as three blocks: a head with its settings and totals, a body with the rest, and an index of its
// bookings by holder. A small archivedEvent stays in memory, and refers to these blocks.

// bookingsAtOnce bounds the work of EvictableEvents, which reads every booking of its events while commands wait. It adds no more
// events once they have this many bookings in total.
const bookingsAtOnce = 1 << 16

// Eviction is an event that may be archived, as it was when EvictableEvents returned it.
type Eviction struct {
	was  *inventory.Event // the event in memory
	into *archivedEvent   // what will replace the event; nil until Store has succeeded
}

// EvictableEvents returns up to limit events whose sales ended before endedBefore (unix ms), and for which nothing is left to do. It
// skips an event whose tour (the events that share a per-holder limit with it) is still on sale. It returns none without an archive,
// or before the feed, the list of changed bookings that webhooks read, has been started.
//
// The caller must hold the write lock. It then calls Store on each result, which may run concurrently with commands, and finally
// Evict.
func (s *State) EvictableEvents(endedBefore int64, limit int) (list []Eviction) {
	if s.archive.to == nil || !s.feed.begun {
		return nil
	}
	endedBefore = min(endedBefore, s.now) // commands must find the sale over, and the replica's clock may be ahead of the log
	bookings := uint32(0)
	for _, e := range s.events {
		if len(list) == limit || bookings >= bookingsAtOnce {
			break
		}
		if e != nil && evictable(e, endedBefore) && !s.tourIsOnSale(e.No()) {
			list = append(list, Eviction{was: e})
			bookings += e.Bookings()
		}
	}

	// Raise the copy-on-write generation. A command that changes one of these events then works on a copy, so Store can read the
	// original, and Evict can tell the change by comparing pointers.
	if len(list) > 0 {
		s.gen++
	}
	return list
}

// evictable reports whether an event's sale ended by endedBefore, and the event has no timed work, no active hold, and no money
// that is still to be captured or refunded.
func evictable(e *inventory.Event, endedBefore int64) bool {
	if at := e.OffsaleAt(); at == 0 || at > endedBefore {
		return false // the sale has no end, or had not ended by then
	}
	return e.Due() == never && e.ActiveHolds() == 0 && !e.AwaitsMoney()
}

// Store writes the event to an archive.
func (l *Eviction) Store(to frame.Archive) error {
	head, headErr := to.Store(encodeFrames(l.was.WriteHead))
	body, bodyErr := to.Store(encodeFrames(l.was.WriteBody))
	holders, holdersErr := indexHolders(l.was).Store(to)
	err := cmp.Or(headErr, bodyErr, holdersErr)
	if err == nil {
		l.into = &archivedEvent{summarize(l.was), head, body, holders}
	}
	return err
}

// encodeFrames calls write with a writer for the archive's format, and returns the written bytes: a sequence of checksummed records
// called frames.
func encodeFrames(write func(*frame.Writer)) []byte {
	return frame.Encode(frameTrailer, func(f *frame.Writer) {
		f.Version = archiveVersion
		write(f)
	})
}

// Evict removes the stored events from memory, and returns how many it removed. It skips an event that has changed since
// EvictableEvents returned it, or whose tour (the events that share a per-holder limit with it) is on sale again.
func (s *State) Evict(list []Eviction) (done int) {
	s.archive.events = slices.Clone(s.archive.events) // a snapshot may still read the old list
	s.archive.grow(len(s.events))
	for _, eviction := range list {
		no := eviction.was.No()
		isStored := eviction.into != nil
		isUnchanged := int(no) < len(s.events) && s.events[no] == eviction.was
		if isStored && isUnchanged && !s.tourIsOnSale(no) {
			s.evict(no, eviction.into)
			done++
		}
	}
	if done > 0 {
		s.shrinkFeed()
	}
	return done
}

// shrinkFeed frees memory in the feed, the list of changed bookings and notifications that webhooks read. It drops the notifications
// that newer ones have superseded, and the positions of evicted bookings. Both lists are cloned to release their spare capacity.
func (s *State) shrinkFeed() {
	notifications := &s.feed.notifications
	newest := slices.Collect(notifications.live(notifications.list))
	notifications.list = slices.Clone(newest)

	isEvicted := func(p feedPosition) bool { return s.events[p.event] == nil }
	s.feed.order = slices.Clone(slices.DeleteFunc(s.feed.order, isEvicted))
}

// evict replaces an event in memory by its archivedEvent.
func (s *State) evict(no uint32, into *archivedEvent) {
	s.archive.events[no] = into
	s.events[no] = nil
	delete(s.archive.runs, no)
	s.indexes.forget(no)
	s.archive.count++
	s.archive.changes++
	s.archive.last = max(s.archive.last, into.last)
}
