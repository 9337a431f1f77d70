package waitroom

import "math/bits"

// setCounts counts tickets by their sets of wanted nights, to tell how many could be admitted. Every ticket may want a different
// set, so the summaries and the cache avoid a scan of the list. One is needed only after a night has sold out or got seats back,
// until the next admission.
type setCounts struct {
	anyNight uint32     // how many tickets accept any night
	list     []setCount // the other tickets, in no order; no count is 0
	index    map[uint64]uint32
	listed   setCount         // the union of the sets in list, and the sum of their counts
	byNight  [MaxNights]int32 // how many sets in list contain each night
	last     setCount         // the argument of the last notePossible, and how many tickets in list want one of its nights
}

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

// notePossible is countPossible, but caches the result. Only commands may call it.
func (r *Room) notePossible(withSeats uint64) uint32 {
	count := r.countPossible(withSeats)
	if withSeats != 0 {
		r.sets.last = setCount{set: withSeats, count: count - r.sets.anyNight}
	}
	return count
}

// anyPossible reports whether a waiting ticket wants a night in withSeats. Read-only.
func (r *Room) anyPossible(withSeats uint64) bool { return r.sets.anyWithin(withSeats) }

// anyWithin accepts a nil s.
func (s *setCounts) anyWithin(nights uint64) bool {
	if s == nil || nights == 0 {
		return false
	}
	return s.anyNight > 0 || s.listed.set&nights != 0
}

func (r *Room) countSet(set uint64, by int32) { r.sets.add(set, by) }

// add takes the set 0 for any night. by is 1 or -1.
func (s *setCounts) add(set uint64, by int32) {
	if set == 0 {
		s.anyNight += uint32(by)
		return
	}

	s.listed.count += uint32(by)
	if s.last.set&set != 0 {
		s.last.count += uint32(by)
	}

	at, known := s.index[set]
	if !known {
		at = uint32(len(s.list))
		s.index[set] = at
		s.list = append(s.list, setCount{set: set})
		s.countNights(set, 1)
	}
	s.list[at].count += uint32(by)

	if s.list[at].count == 0 {
		moved := s.list[len(s.list)-1]
		s.list[at] = moved
		s.index[moved.set] = at
		s.list = s.list[:len(s.list)-1]
		delete(s.index, set)
		s.countNights(set, -1)
	}
}

func (s *setCounts) countNights(set uint64, by int32) {
	s.listed.set |= set
	for ; set != 0; set &= set - 1 {
		night := bits.TrailingZeros64(set)
		s.byNight[night] += by
		if s.byNight[night] == 0 {
			s.listed.set &^= 1 << night
		}
	}
}
