package shard

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// Eviction takes three steps, so that commands need not wait for the disk: EvictableEvents, Eviction.Store and Evict.

// bookingsAtOnce bounds the work of EvictableEvents, which reads every booking of its events while commands wait.
const bookingsAtOnce = 1 << 16

// Eviction is an event that may be archived, as it was when EvictableEvents returned it.
type Eviction struct {
	was  *inventory.Event
	into *archivedEvent // nil until Store has succeeded
}

// EvictableEvents returns up to limit events whose sales ended before endedBefore (unix ms), that have no work left, and whose
// tour is not on sale. It returns none without an archive, or before the feed has begun.
//
// The caller must hold the write lock. It then calls Store on each result, which may run concurrently with commands, and finally Evict.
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

	// Commands now work on copies, so Store can read the original, and Evict can detect a change by comparing pointers.
	if len(list) > 0 {
		s.gen++
	}
	return list
}

func evictable(e *inventory.Event, endedBefore int64) bool {
	if at := e.OffsaleAt(); at == 0 || at > endedBefore {
		return false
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

func encodeFrames(write func(*frame.Writer)) []byte {
	return frame.Encode(frameTrailer, func(f *frame.Writer) {
		f.Version = archiveVersion
		write(f)
	})
}

// Evict removes the stored events from memory, and returns how many it removed. It skips an event that has changed since
// EvictableEvents returned it, or whose tour is on sale again.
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

func (s *State) shrinkFeed() {
	notifications := &s.feed.notifications
	newest := slices.Collect(notifications.live(notifications.list))
	notifications.list = slices.Clone(newest)

	isEvicted := func(p feedPosition) bool { return s.events[p.event] == nil }
	s.feed.order = slices.Clone(slices.DeleteFunc(s.feed.order, isEvicted))
}

func (s *State) evict(no uint32, into *archivedEvent) {
	s.archive.events[no] = into
	s.events[no] = nil
	delete(s.archive.runs, no)
	s.indexes.forget(no)
	s.archive.count++
	s.archive.changes++
	s.archive.last = max(s.archive.last, into.last)
}
