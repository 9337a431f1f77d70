package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/spelling"
)

// Verdict is what a scan must do with an event.
type Verdict int

// The verdicts.
const (
	Visit Verdict = iota // it may match, and is in memory or loaded
	Skip
	Wait // unlock, call Sieve.Load, lock, and test this event again
)

const indexesAtOnce = 256

// A Sieve keeps a search for bookings from parsing evicted events that have no match, and from reading the archive under the
// group's lock. It first reads two small indexes beside each evicted event: of its holders, and of the words of its orders.
//
// A Sieve belongs to one scan of events in ascending order, which calls Test for each event under the lock, and Close at the end.
// Only Test and TestIndexes need the lock. Not for concurrent use.
type Sieve struct {
	holder  string // empty for any holder
	needs   []anyOf
	reaches func(eventID string) bool

	matches map[frame.Stored]bool // whether each index that was read may match; an event that changes gets new indexes
	unread  []unreadIndex

	toLoad  []frame.Loader
	loaded  eventIn
	release []func()
}

type unreadIndex struct {
	stored    frame.Stored
	ofHolders bool
}

type eventIn struct {
	office *Office
	event  uint32
}

// NewSieve returns a sieve for the bookings of a holder that match a query. An empty holder or a zero query matches all. reaches
// reports whether the event with an ID is searched.
func NewSieve(holder string, q *OrderQuery, reaches func(eventID string) bool) *Sieve {
	return &Sieve{holder: holder, needs: q.needs(spelling.NewQuery(q.Name)), reaches: reaches}
}

// Test returns the verdict for an event. Read-only.
func (s *Sieve) Test(o *Office, event uint32) Verdict {
	if !o.Archived(event) {
		return Visit
	}
	verdict := s.TestIndexes(o, event)
	if verdict == Visit && s.loaded != (eventIn{o, event}) {
		s.toLoad = o.Loaders(event)
		s.loaded = eventIn{o, event}
		return Wait
	}
	return verdict
}

// TestIndexes returns the verdict for an event from its indexes alone, for a caller that loads the events itself. Read-only.
func (s *Sieve) TestIndexes(o *Office, event uint32) Verdict {
	indexes, canMatch := s.indexesOf(o, event)
	if !canMatch {
		return Skip
	}
	for _, index := range indexes {
		switch matches, isRead := s.matches[index.stored]; {
		case !isRead:
			s.listIndexes(o, event)
			return Wait
		case !matches:
			return Skip
		}
	}
	return Visit
}

// indexesOf returns the indexes that must all match. canMatch is false if one is empty.
func (s *Sieve) indexesOf(o *Office, event uint32) (list []unreadIndex, canMatch bool) {
	if o.seats.Archived(event) {
		holders := o.seats.HolderIndex(event)
		if holders == nil {
			return nil, false
		}
		if s.holder != "" {
			list = append(list, unreadIndex{stored: holders, ofHolders: true})
		}
	}

	// A file in memory has no index in the archive, and is simply scanned.
	if len(s.needs) > 0 && o.slot(event) == (slot{}) {
		return nil, false
	}
	if a := o.slot(event).archived; a != nil && len(s.needs) > 0 {
		if a.words == nil {
			return nil, false
		}
		list = append(list, unreadIndex{stored: a.words})
	}
	return list, true
}

func (s *Sieve) listIndexes(o *Office, first uint32) {
	s.unread = nil
	for event := first; event < min(first+indexesAtOnce, uint32(o.seats.Events())); event++ {
		if event == first || s.reaches(o.seats.Facts(event).ID) {
			indexes, _ := s.indexesOf(o, event)
			s.unread = append(s.unread, indexes...)
		}
	}
}

// Load reads what Test waits for, if anything. Call it without the group's lock.
func (s *Sieve) Load() {
	if len(s.unread) > 0 {
		s.matches = make(map[frame.Stored]bool, len(s.unread))
		for _, x := range s.unread {
			s.matches[x.stored] = s.mayMatch(x)
		}
		s.unread = nil
	}
	if len(s.toLoad) > 0 {
		s.Close()
		for _, load := range s.toLoad {
			s.release = append(s.release, load())
		}
		s.toLoad = nil
	}
}

// mayMatch reports whether an index's event may match. An unreadable index counts as a match, because the event itself may be intact.
func (s *Sieve) mayMatch(x unreadIndex) bool {
	data, err := x.stored.Load()
	if err != nil {
		return true
	}
	index := frame.Index(data)
	if x.ofHolders {
		return index.Has(shard.HolderHash([]byte(s.holder)))
	}
	isUnmet := func(words anyOf) bool {
		return !slices.ContainsFunc(words, func(w word) bool { return index.Has(uint32(w)) })
	}
	return !slices.ContainsFunc(s.needs, isUnmet)
}

// Close frees the event that was loaded last.
func (s *Sieve) Close() {
	for _, release := range s.release {
		release()
	}
	s.release = nil
}
