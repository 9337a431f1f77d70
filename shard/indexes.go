package shard

import (
	"iter"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/lookup"
)

// indexes find holds and bookings in all events of a state. They are derived, and only look-ups fill them.
type indexes struct {
	holds      *lookup.Index // the active holds, by holder
	bookings   *lookup.Index
	ofBookings []*lookup.Index       // bookings, and the indexes of the box office
	sales      map[uint32]*saleIndex // by event
}

const holdersInFilter = inventory.HoldsForgottenAtOnce

func (s *State) initIndexes() {
	s.indexes.sales = make(map[uint32]*saleIndex)
	s.indexes.holds = lookup.New(lookup.Source{PageSize: holdersInFilter, Written: s.followWrites(), Last: s.lastHold, Keys: s.holdKeys})
	s.indexes.bookings = s.NewBookingIndex(holdersInFilter, s.Archived, s.bookingKeys)
}

// NewBookingIndex returns an index of booking records, which the state tells about new records and about evicted and deleted events.
// archived reports whether keys would have to read the archive for an event. The other arguments are as in lookup.Source.
func (s *State) NewBookingIndex(pageSize uint32, archived func(event uint32) bool, keys func(event, after, last uint32) iter.Seq[lookup.Key]) *lookup.Index {
	last := func(event uint32) (uint32, bool) {
		if s.Archived(event) {
			return 0, s.HolderIndex(event) != nil
		}
		if archived(event) {
			return 0, true
		}
		return s.events[event].Bookings(), false
	}
	x := lookup.New(lookup.Source{PageSize: pageSize, Written: s.followWrites(), Last: last, Keys: keys})
	s.indexes.ofBookings = append(s.indexes.ofBookings, x)
	return x
}

func (s *State) followWrites() iter.Seq[uint32] {
	var seen []uint64
	return func(yield func(uint32) bool) {
		seen = append(seen, make([]uint64, len(s.writes.blocks)-len(seen))...)
		for i, writes := range s.writes.blocks {
			if seen[i] == writes {
				continue
			}
			for event := i * blockSize; event < min((i+1)*blockSize, len(s.events)); event++ {
				if !yield(uint32(event)) {
					return
				}
			}
			seen[i] = writes
		}
	}
}

func holderKey(holder []byte) lookup.Key { return lookup.Whole(frame.MixBytes(0, holder)) }

func (s *State) lastHold(event uint32) (last uint32, archived bool) {
	if s.Archived(event) {
		return 0, false // it has no active hold
	}
	return s.events[event].LastHold(), false
}

func (s *State) holdKeys(event, after, last uint32) iter.Seq[lookup.Key] {
	return func(yield func(lookup.Key) bool) {
		for holder := range s.events[event].ActiveHolders(after, last) {
			if !yield(holderKey(holder)) {
				return
			}
		}
	}
}

func (s *State) bookingKeys(event, after, last uint32) iter.Seq[lookup.Key] {
	return func(yield func(lookup.Key) bool) {
		for n := after; n < last; n++ {
			if !yield(holderKey(s.events[event].BookingHolder(n + 1))) {
				return
			}
		}
	}
}

// SearchHolds returns the search for a holder's active holds. A look-up.
func (s *State) SearchHolds(holder string) lookup.Search {
	return s.indexes.holds.Search(lookup.Query{{holderKey([]byte(holder))}})
}

// SearchBookings returns the search for a holder's booking records, or for all if holder is empty. A look-up.
func (s *State) SearchBookings(holder string) lookup.Search {
	if holder == "" {
		return lookup.Search{}
	}
	return s.indexes.bookings.Search(lookup.Query{{holderKey([]byte(holder))}})
}

// HoldScan is a scan for a holder's active holds in one event, in the order of their numbers and in bounded steps.
type HoldScan struct {
	Event  uint32
	After  uint32 // start after this number; ScanHolds advances it
	Holder string
	Now    int64 // leave out the holds that have expired by then, in unix ms
	Look   int   // the budget of lookup.Search.After; ScanHolds counts it down
}

// ScanHolds appends the numbers of the matching holds of an event, which must exist. done is false if the budget ran out first. A
// look-up.
func (s *State) ScanHolds(scan *HoldScan, buf []uint32) (found []uint32, done bool) {
	last, _ := s.lastHold(scan.Event)
	for n := range s.SearchHolds(scan.Holder).After(scan.Event, &scan.After, last, &scan.Look) {
		h, known := s.events[scan.Event].Hold(n)
		if known && h.State() == inventory.HoldHeld && h.Expires() > scan.Now && string(h.Holder()) == scan.Holder {
			buf = append(buf, n)
		}
	}
	return buf, scan.After >= last
}

func (x *indexes) forget(event uint32) {
	x.holds.Forget(event)
	delete(x.sales, event)
	for _, index := range x.ofBookings {
		index.Forget(event)
	}
}

func (x *indexes) check() error {
	for _, index := range x.ofBookings {
		if err := index.Check(); err != nil {
			return err
		}
	}
	return x.holds.Check()
}
