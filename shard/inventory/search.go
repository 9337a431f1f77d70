package inventory

import (
	"fmt"

	"github.com/usherhq/usher/shard/seating"
)

// maxFinderBytes limits the memory of all finders in a Scratch.
const maxFinderBytes = 8 << 20

// A Scratch keeps at most maxSmallFinders finders for events of one page of seats. Such a finder is rebuilt in microseconds, and
// would add a tenth to the memory of its event.
const maxSmallFinders = 128

// Scratch is memory for checking claims, kept from one claim to the next. Besides buffers it has a finder for each event and channel
// that claims have searched. Finders are a cache: they are in no snapshot or digest, and no result depends on them.
//
// Commands write a Scratch, one at a time. Reads may share it between commands. The zero value is ready.
type Scratch struct {
	free    seating.SeatSet // seats that the claim may have
	orphans []uint32        // seats that the claim would leave over
	search  seating.Buffers

	finders map[finderKey]*finder
	bytes   int         // sum of finder.bytes
	small   []finderKey // of the finders of small events; some may have been dropped since
}

type finderKey struct {
	event uint32
	reach Reach
}

// finder has the seats that were free for a channel at one version of an event. It catches up from the event's ring of changes
// when it is next used, so commands that do not search pay nothing for it.
type finder struct {
	*seating.Finder
	history *history
	version uint64
	bytes   int // Bytes after the last search
}

// history is a token, compared by address, that says whether a finder is still valid. An event gets a new one when its free seats
// change without a new version: when it is created or restored, and when a seat changes its channel.
type history struct {
	followed bool // a finder refers to it; otherwise it need not be replaced
}

// canCatchUp reports whether the ring has all changes that the finder lacks.
func (e *Event) canCatchUp(f *finder) bool {
	return f.Plan() == e.plan && f.history == e.history && (f.version == e.version || e.ringHas(f.version))
}

// finder returns an up-to-date finder for the seats that a claim with this reach may have. The event must have a plan.
// The caller passes the finder to s.account after the search.
func (e *Event) finder(s *Scratch, reach Reach) *finder {
	key := finderKey{e.no, reach}
	f := s.finders[key]
	if f == nil {
		if s.finders == nil {
			s.finders = make(map[finderKey]*finder)
		}
		if e.seats <= seatsInPage {
			s.addSmall(key)
		}
		f = &finder{Finder: e.plan.NewFinder()}
		s.finders[key] = f
	}
	if e.canCatchUp(f) {
		for v := f.version + 1; v <= e.version; v++ {
			if seat := *e.changeAt(v); seat < areaBit {
				f.Set(seat, e.isFreeFor(seat, reach))
			}
		}
	} else {
		if f.Plan() != e.plan {
			f.Finder = e.plan.NewFinder()
		}
		s.free = e.FreeIn(s.free, reach)
		f.SetAll(s.free)
	}
	f.history, f.version, e.history.followed = e.history, e.version, true
	return f
}

// addSmall notes the key of a small event's new finder. If there are too many, it first drops the others.
func (s *Scratch) addSmall(key finderKey) {
	if len(s.small) == maxSmallFinders {
		for _, old := range s.small {
			if f := s.finders[old]; f != nil {
				s.bytes -= f.bytes
				delete(s.finders, old)
			}
		}
		s.small = s.small[:0]
	}
	s.small = append(s.small, key)
}

// account updates s.bytes after a search with f, and drops all other finders if that exceeds maxFinderBytes.
func (s *Scratch) account(f *finder) {
	size := f.Bytes()
	s.bytes = s.bytes + size - f.bytes
	f.bytes = size
	if s.bytes <= maxFinderBytes {
		return
	}
	for key, other := range s.finders {
		if other != f {
			delete(s.finders, key)
		}
	}
	s.bytes = size
}

// maxReadAhead is how many changes a read inspects that a finder has not seen yet.
const maxReadAhead = 64

// exhausted reports whether earlier searches show that there are no seats for an item with Best. False promises nothing.
// Read-only.
func (e *Event) exhausted(it *Item, reach Reach, s *Scratch) bool {
	f := s.finders[finderKey{e.no, reach}]
	if f == nil || !e.canCatchUp(f) || e.version-f.version > maxReadAhead || !f.Exhausted(it.Best, max(e.rules.Orphans, it.Orphans)) {
		return false
	}
	for v := f.version + 1; v <= e.version; v++ {
		if seat := *e.changeAt(v); seat < areaBit && e.isFreeFor(seat, reach) {
			return false
		}
	}
	return true
}

// Check verifies the finders that searches would continue from. events are by number, and nil if they are not in
// memory. Read-only.
func (s *Scratch) Check(events []*Event) error {
	for key, f := range s.finders {
		e := events[key.event]
		if e == nil || !e.canCatchUp(f) {
			continue
		}
		pending := seating.NewSeatSet(e.seats)
		for _, c := range e.ChangedSince(f.version, nil) {
			pending.Add(c.Seat)
		}
		if err := f.Check(e.FreeIn(nil, key.reach), pending); err != nil {
			return fmt.Errorf("event %d, finder for channel %d: %w", key.event, key.reach.Channel, err)
		}
	}
	return nil
}
