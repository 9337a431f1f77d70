package inventory

import (
	"fmt"

	"github.com/usherhq/usher/shard/seating"
)

// This file caches the searches for the best available seats. A finder ranks the free seats of one event, for claims with one Reach:
// the general sale, a channel (a set of seats for buyers who know a secret), or both. Building a finder takes a scan of all seats, so
// finders are kept from one claim to the next.
//
// Commands that change seats know nothing of finders, and pay nothing for them. Instead, a finder catches up from the event's ring
// buffer of recent changes when it is next used.
//
// Each change raises the event's version by one, and changeAt(v) is the seat that version v changed, or an area code if it changed a
// standing area, which finders ignore.

// Scratch is the working memory for checking claims: buffers, and the finders. All events of one Raft log share a Scratch. Finders are
// only a cache. They are in no snapshot or digest, and no result depends on them.
//
// Commands write a Scratch, one at a time. Reads may share it between commands. The zero value is ready.
type Scratch struct {
	free    seating.SeatSet // seats that the claim may have
	orphans []uint32        // seats that the claim would leave over
	search  seating.Buffers

	finders map[finderKey]*finder
	bytes   int         // sum of finder.bytes
	small   []finderKey // the keys of the finders of small events; some may have been dropped since
}

// maxFinderBytes limits the memory of all finders in a Scratch.
const maxFinderBytes = 8 << 20

// A Scratch keeps at most maxSmallFinders finders for events of one page of seats. Such a finder is rebuilt in microseconds, and
// would add a tenth to the memory of its event.
const maxSmallFinders = 128

// finderKey says for which event and which claims a finder ranks seats.
type finderKey struct {
	event uint32
	reach Reach
}

// finder ranks the seats that were free at one version of an event.
type finder struct {
	*seating.Finder
	history *history // the event's history at that version
	version uint64
	bytes   int // the finder's size after its last search
}

// history tells whether a finder can still catch up with its event. Some changes of the free seats do not raise the event's version,
// so the ring buffer does not list them: a restore, or a seat that moves to another channel. The event then gets a new history. A
// finder that points to the old one must load all free seats again. Histories are compared by address.
type history struct {
	followed bool // a finder refers to it; otherwise it need not be replaced
}

// finder returns an up-to-date finder for the seats that a claim with this reach may have. The event must have a plan. After the
// search, the caller must give the finder to Scratch.account.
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

	// Apply the changes that the finder has missed or, if they are no longer known, load all free seats.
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

// canCatchUp reports whether a finder is still valid for the event, and the ring holds all changes that it lacks.
func (e *Event) canCatchUp(f *finder) bool {
	valid := f.Plan() == e.plan && f.history == e.history
	if !valid {
		return false
	}
	return f.version == e.version || e.ringHas(f.version)
}

// exhausted reports whether earlier searches prove that there are no seats for an item with Best. If it returns false, a search
// may still fail. Read-only.
func (e *Event) exhausted(item *Item, reach Reach, scratch *Scratch) bool {
	f := scratch.finders[finderKey{e.no, reach}]

	// This function must not update the finder, so it uses only a finder that is valid and at most maxReadAhead changes behind.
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

// maxReadAhead is how many changes exhausted inspects, beyond what the finder has seen.
const maxReadAhead = 64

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
