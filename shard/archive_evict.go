package shard

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// This file moves finished events from memory to the archive on disk. It takes three steps, so that commands need not wait for the
// disk: EvictableEvents picks the events, Eviction.Store writes each of them, and Evict drops them from memory.

// bookingsAtOnce bounds the work of EvictableEvents, which reads every booking of its events while commands wait. It adds no more
// events once they have this many bookings in total.
const bookingsAtOnce = 1 << 16

// Eviction is an event that may be archived, as it was when EvictableEvents returned it.
type Eviction struct {
	was  *inventory.Event // the event in memory
	into *archivedEvent   // what will replace the event; nil until Store has succeeded
}

// EvictableEvents returns up to limit events whose sales ended before endedBefore (unix ms), and for which nothing is
// left to do. It counts as a write. Store them, which may run concurrently with commands, and then call Evict.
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
	if len(list) > 0 {
		s.gen++ // so that commands copy what they change of these events
	}
	return list
}

// evictable reports whether nothing is scheduled or pending for an event.
func evictable(e *inventory.Event, endedBefore int64) bool {
	if at := e.OffsaleAt(); at == 0 || at > endedBefore || e.Due() != never || e.ActiveHolds() > 0 {
		return false
	}
	for n := uint32(1); n <= e.Bookings(); n++ {
		if m := e.Booking(n).Money; m == inventory.MoneyReserved || m == inventory.MoneyReturning {
			return false
		}
	}
	return true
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

// encodeFrames returns the frames that write produces, in the archive's snapshot version.
func encodeFrames(write func(*frame.Writer)) []byte {
	return frame.Encode(frameTrailer, func(f *frame.Writer) {
		f.Version = archiveVersion
		write(f)
	})
}

// Evict removes the stored events from memory, and returns how many it removed. It skips an event that has changed since
// EvictableEvents returned it, or whose tour (the events that share a per-holder limit with it) is on sale again.
func (s *State) Evict(list []Eviction) (done int) {
	a := &s.archive
	a.events = slices.Clone(a.events) // a Frozen may still read them
	a.grow(len(s.events))
	for _, l := range list {
		if no := l.was.No(); l.into != nil && int(no) < len(s.events) && s.events[no] == l.was && !s.tourIsOnSale(no) {
			s.evict(no, l.into)
			done++
		}
	}

	// Shrink the feed's lists: drop the superseded notifications, and the positions of evicted bookings.
	if done > 0 {
		s.feed.notifications.list = slices.Clone(slices.Collect(s.feed.notifications.live(s.feed.notifications.list))) // without room to spare
		s.feed.order = slices.Clone(slices.DeleteFunc(s.feed.order, func(p feedPosition) bool { return s.events[p.event] == nil }))
	}
	return done
}

// evict replaces an event in memory by its archivedEvent.
func (s *State) evict(no uint32, into *archivedEvent) {
	s.archive.events[no] = into
	s.events[no] = nil
	s.archive.count++
	s.archive.changes++
	s.archive.last = max(s.archive.last, into.last)
}
