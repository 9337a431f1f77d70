package waitroom

import "math/bits"

// This file counts queue tickets by the events that they want, to answer one question quickly: how many of them could be admitted,
// given the events that have seats left? A room's events are its nights, and a set of nights is a bit mask.

// setCounts counts tickets by their sets of wanted nights. Every ticket may want a different set, so the list can be long. Most questions
// are answered from the summaries and the cache below, without a scan of the list. A scan is needed only after a night has sold out or
// got seats back, until the next admission refreshes the cache.
type setCounts struct {
	anyNight uint32            // how many tickets accept any night
	list     []setCount        // the other tickets, in no order; no count is 0
	index    map[uint64]uint32 // maps a set to its index in list
	listed   setCount          // the union of the sets in list, and the sum of their counts
	byNight  [MaxNights]int32  // how many sets in list contain each night
	last     setCount          // a cache: the argument of the last notePossible, and how many tickets in list want one of its nights
}

// setCount is a set of nights with a number of tickets.
type setCount struct {
	set   uint64
	count uint32
}

// countPossible returns how many waiting tickets want at least one of the nights in withSeats. Read-only.
func (r *Room) countPossible(withSeats uint64) uint32 {
	s := &r.sets
	count := s.anyNight
	switch {
	case !r.anyPossible(withSeats):
		return 0
	case s.listed.set&^withSeats == 0: // every night that anybody wants has seats
		return count + s.listed.count
	case s.last.set == withSeats:
		return count + s.last.count
	}
	for _, entry := range s.list {
		if entry.set&withSeats != 0 {
			count += entry.count
		}
	}
	return count
}

// notePossible returns the result of countPossible, and caches it. Only commands may call it.
func (r *Room) notePossible(withSeats uint64) uint32 {
	count := r.countPossible(withSeats)
	if withSeats != 0 {
		r.sets.last = setCount{set: withSeats, count: count - r.sets.anyNight}
	}
	return count
}

// anyPossible reports whether a waiting ticket wants one of the nights in withSeats. Read-only.
func (r *Room) anyPossible(withSeats uint64) bool { return r.sets.anyWithin(withSeats) }

// anyWithin reports whether a counted ticket wants one of the nights in a set. s may be nil.
func (s *setCounts) anyWithin(nights uint64) bool {
	if s == nil || nights == 0 {
		return false
	}
	return s.anyNight > 0 || s.listed.set&nights != 0
}

// countSet adds by, which is 1 or -1, to the number of waiting tickets that want a set of nights.
func (r *Room) countSet(set uint64, by int32) { r.sets.add(set, by) }

// add adds by to the count of a set. The set 0 means any night.
func (s *setCounts) add(set uint64, by int32) {
	if set == 0 {
		s.anyNight += uint32(by)
		return
	}

	// Keep the total and the cache exact.
	s.listed.count += uint32(by)
	if s.last.set&set != 0 {
		s.last.count += uint32(by)
	}

	// Count the set itself, which is listed if it is new.
	at, known := s.index[set]
	if !known {
		at = uint32(len(s.list))
		s.index[set] = at
		s.list = append(s.list, setCount{set: set})
		s.countNights(set, 1)
	}
	s.list[at].count += uint32(by)

	// A set that nobody wants any more is removed, and the last element fills the gap.
	if s.list[at].count == 0 {
		moved := s.list[len(s.list)-1]
		s.list[at] = moved
		s.index[moved.set] = at
		s.list = s.list[:len(s.list)-1]
		delete(s.index, set)
		s.countNights(set, -1)
	}
}

// countNights updates byNight and the union when a set enters the list (by = 1) or leaves it (by = -1).
func (s *setCounts) countNights(set uint64, by int32) {
	s.listed.set |= set
	for ; set != 0; set &= set - 1 { // each round clears the lowest bit
		night := bits.TrailingZeros64(set)
		s.byNight[night] += by
		if s.byNight[night] == 0 {
			s.listed.set &^= 1 << night
		}
	}
}
