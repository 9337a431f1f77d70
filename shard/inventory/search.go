package inventory

import (
	"fmt"

	"github.com/usherhq/usher/shard/seating"
)

// Building a finder takes a scan of all seats, so finders are kept from one claim to the next. Commands that change seats pay
// nothing for them: a finder catches up from the event's ring buffer when it is next used.

// Scratch is the working memory for checking claims: buffers, and the finders. All events of a group share a Scratch. Finders are
// only a cache. They are in no snapshot or digest, and no result depends on them.
//
// Commands write a Scratch, one at a time. Reads may share it between commands. The zero value is ready.
type Scratch struct {
	free    seating.SeatSet
	orphans []uint32
	search  seating.Buffers

	finders map[finderKey]*finder
	bytes   int         // sum of finder.bytes
	small   []finderKey // the keys of the finders of small events; some may have been dropped since
}

const maxFinderBytes = 8 << 20

// A Scratch keeps at most maxSmallFinders finders for events of one page of seats. Such a finder is rebuilt in microseconds, and
// would add a tenth to the memory of its event.
const maxSmallFinders = 128

type finderKey struct {
	event uint32
	reach Reach
}

// finder ranks the seats that were free for one Reach at one version of an event.
type finder struct {
	*seating.Finder
	history *history // the event's history at that version
	version uint64
	bytes   int // the finder's size after its last search
}

// history tells, by its address, whether a finder can still catch up. A restore, or a seat that moves to another channel, does
// not raise the event's version, so the event gets a new history, and its finders must load all free seats again.
type history struct {
	followed bool // a finder refers to it; otherwise it need not be replaced
}

// finder returns an up-to-date finder. The event must have a plan. After the search, the caller must give the finder to
// Scratch.account.
func (e *Event) finder(scratch *Scratch, reach Reach) *finder {
	key := finderKey{e.no, reach}
	f := scratch.finders[key]
	if f == nil {
		if scratch.finders == nil {
			scratch.finders = make(map[finderKey]*finder)
		}
		if e.seats <= seatsInPage {
			scratch.addSmall(key)
		}
		f = &finder{Finder: e.plan.NewFinder()}
		scratch.finders[key] = f
	}

	if e.canCatchUp(f) {
		for v := f.version + 1; v <= e.version; v++ {
			if seat := *e.changeAt(v); !isAreaCode(seat) {
				f.Set(seat, e.isFreeFor(seat, reach))
			}
		}
	} else {
		if f.Plan() != e.plan {
			f.Finder = e.plan.NewFinder()
		}
		scratch.free = e.FreeIn(scratch.free, reach)
		f.SetAll(scratch.free)
	}
	f.history = e.history
	f.version = e.version
	e.history.followed = true
	return f
}

func (e *Event) canCatchUp(f *finder) bool {
	valid := f.Plan() == e.plan && f.history == e.history
	if !valid {
		return false
	}
	return f.version == e.version || e.ringHas(f.version)
}

// exhausted reports whether earlier searches prove that there are no seats for an item with Best. Read-only.
func (e *Event) exhausted(item *Item, reach Reach, scratch *Scratch) bool {
	f := scratch.finders[finderKey{e.no, reach}]

	// A read must not update the finder, so it uses only one that is not far behind.
	usable := f != nil && e.canCatchUp(f) && e.version-f.version <= maxReadAhead
	if !usable || !f.Exhausted(item.Best, max(e.rules.Orphans, item.Orphans)) {
		return false
	}

	// The finder's verdict still stands unless a seat has been freed since.
	for v := f.version + 1; v <= e.version; v++ {
		if seat := *e.changeAt(v); !isAreaCode(seat) && e.isFreeFor(seat, reach) {
			return false
		}
	}
	return true
}

const maxReadAhead = 64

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

// Forget drops the finders of an event.
func (s *Scratch) Forget(event uint32) {
	for key, f := range s.finders {
		if key.event == event {
			s.bytes -= f.bytes
			delete(s.finders, key)
		}
	}
}

// Check verifies the finders that searches would continue from. events is indexed by event number, and holds nil for an event that
// is not in memory. Read-only.
func (s *Scratch) Check(events []*Event) error {
	for key, f := range s.finders {
		e := events[key.event]
		if e == nil || !e.canCatchUp(f) {
			continue
		}
		pending := seating.NewSeatSet(e.seats)
		for _, change := range e.ChangedSince(f.version, nil) {
			pending.Add(change.Seat)
		}
		if err := f.Check(e.FreeIn(nil, key.reach), pending); err != nil {
			return fmt.Errorf("event %d, finder for channel %d: %w", key.event, key.reach.Channel, err)
		}
	}
	return nil
}
