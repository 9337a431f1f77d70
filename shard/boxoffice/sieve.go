package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/spelling"
)

// This file keeps searches for bookings from parsing evicted events that have no match, and from reading the archive under the
// group's lock. Beside each evicted event, the archive stores two small indexes: the hashes of its bookings' holders, and of the
// words of its orders. A Sieve reads these indexes first.

// wordsVersion identifies the function from an order to its words. A snapshot stores it with each index of words, and a release with
// another version rebuilds the index. Change the number whenever Order.words or package spelling yields other words.
var wordsVersion = frame.MixBytes(1, []byte(spelling.Tables))

// words returns the index of the words of the file's orders.
func (z *frozenFile) words() frame.Index {
	var hashes []uint32
	for _, l := range z.ledgers {
		orders, ok := l.(ledger[orderRecord])
		if !ok {
			continue
		}
		for _, r := range orders.all() {
			for w := range r.Order.words {
				hashes = append(hashes, uint32(w))
			}
		}
	}
	return frame.NewIndex(hashes)
}

// Verdict is what a scan must do with an event.
type Verdict int

// The verdicts.
const (
	Visit Verdict = iota // it may match, and is in memory or loaded
	Skip                 // it cannot match
	Wait                 // leave the lock, call Sieve.Load, and continue with this event
)

// indexesAtOnce is how many events' indexes a Sieve reads each time that it leaves the lock.
const indexesAtOnce = 256

// A Sieve belongs to one scan of events in ascending order. It decides from their indexes which evicted events can match, and loads
// these events one at a time. Only Test and TestIndexes need the group's lock. Call Close after the scan. Not for concurrent use.
type Sieve struct {
	holder  string
	needs   []anyOf
	reaches func(eventID string) bool

	matches map[frame.Stored]bool // whether each index that was read may match; an event that changes gets new indexes
	unread  []unreadIndex

	toLoad  []frame.Loader
	loaded  eventIn // the event of toLoad and release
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

// NewSieve returns a sieve for the bookings of a holder that match a query. An empty holder or a zero query matches all.
func NewSieve(holder string, q *OrderQuery) *Sieve {
	return &Sieve{holder: holder, needs: q.needs(spelling.NewQuery(q.Name)), reaches: q.Reaches}
}

// Test returns the verdict for an event. With a nil sieve that is Visit. Read-only.
func (s *Sieve) Test(o *Office, event uint32) Verdict {
	if s == nil || !o.Archived(event) {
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
	for _, x := range indexes {
		switch matches, isRead := s.matches[x.stored]; {
		case !isRead:
			s.listIndexes(o, event)
			return Wait
		case !matches:
			return Skip
		}
	}
	return Visit
}

// indexesOf returns the indexes that must all match for an event to be scanned. canMatch is false if one of them is empty.
func (s *Sieve) indexesOf(o *Office, event uint32) (list []unreadIndex, canMatch bool) {
	if o.seats.Archived(event) {
		holders := o.seats.HolderIndex(event)
		if holders == nil {
			return nil, false
		}
		if s.holder != "" {
			list = append(list, unreadIndex{holders, true})
		}
	}
	if len(s.needs) > 0 && o.slot(event) == (slot{}) {
		return nil, false
	}
	if a := o.slot(event).archived; a != nil && len(s.needs) > 0 {
		if a.words == nil {
			return nil, false
		}
		list = append(list, unreadIndex{a.words, false})
	}
	return list, true
}

// listIndexes tells Load to read the indexes of the event first, and of the events after it.
func (s *Sieve) listIndexes(o *Office, first uint32) {
	s.unread = nil
	for event := first; event < min(first+indexesAtOnce, uint32(o.seats.Events())); event++ {
		if event == first || s.reaches == nil || s.reaches(o.seats.Facts(event).ID) {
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

// mayMatch reads an index, and reports whether its event may match. It returns true if the index cannot be read, because the event
// itself may be intact.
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
