package waitroom

import "math/bits"

// setCounts counts the waiting tickets by the set of nights that they want. Each ticket may want another set, so a pass over
// all sets is needed only between a change of the nights with seats left and the next admission. It is derived.
type setCounts struct {
	anyNight uint32
	list     []setCount        // of the other tickets, in no order; no count is 0
	index    map[uint64]uint32 // set → its position in list
	listed   setCount          // the union of the sets in list, and the sum of their counts
	byNight  [MaxNights]int32  // how many sets in list have each night
	last     setCount          // the argument of the last notePossible, and its result for list
}

type setCount struct {
	set   uint64
	count uint32
}

// countSet adds by to the number of waiting tickets that want a set of nights.
func (r *Room) countSet(set uint64, by int32) { r.sets.add(set, by) }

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
	for s.listed.set |= set; set != 0; set &= set - 1 {
		night := bits.TrailingZeros64(set)
		s.byNight[night] += by
		if s.byNight[night] == 0 {
			s.listed.set &^= 1 << night
		}
	}
}

// anyPossible reports whether countPossible is above 0. Read-only.
func (r *Room) anyPossible(left uint64) bool { return r.sets.anyWithin(left) }

// anyWithin reports whether a counted ticket wants one of the nights in left. s may be nil.
func (s *setCounts) anyWithin(left uint64) bool {
	return s != nil && (left != 0 && s.anyNight > 0 || s.listed.set&left != 0)
}

// countPossible returns how many waiting tickets want one of the nights in left. Read-only.
func (r *Room) countPossible(left uint64) uint32 {
	s := &r.sets
	n := r.sets.anyNight
	switch {
	case !r.anyPossible(left):
		return 0
	case s.listed.set&^left == 0:
		return n + s.listed.count
	case s.last.set == left:
		return n + s.last.count
	}
	for _, c := range s.list {
		if c.set&left != 0 {
			n += c.count
		}
	}
	return n
}

// notePossible is countPossible for a command, which may store the result for later calls.
func (r *Room) notePossible(left uint64) uint32 {
	n := r.countPossible(left)
	if left != 0 {
		r.sets.last = setCount{left, n - r.sets.anyNight}
	}
	return n
}
