package waitroom

import "sync/atomic"

// setCounts counts the waiting tickets by the set of nights that they want. Each ticket may want another set, so only a change
// of the nights with seats left may cost a pass over all sets. It is derived.
type setCounts struct {
	anyNight uint32
	list     []setCount        // of the other tickets, in no order; no count is 0
	index    map[uint64]uint32 // set → its position in list
	// last is the argument of the last countPossible, and its result for list. Concurrent reads replace it, and commands update it.
	last atomic.Pointer[setCount]
}

type setCount struct {
	set   uint64
	count uint32
}

// countSet adds by to the number of waiting tickets that want a set of nights.
func (r *Room) countSet(set uint64, by int32) {
	s := &r.sets
	if set == 0 {
		s.anyNight += uint32(by)
		return
	}
	if last := s.last.Load(); last != nil && last.set&set != 0 {
		last.count += uint32(by)
	}
	at, known := s.index[set]
	if !known {
		at = uint32(len(s.list))
		s.index[set], s.list = at, append(s.list, setCount{set: set})
	}
	if s.list[at].count += uint32(by); s.list[at].count == 0 {
		moved := s.list[len(s.list)-1]
		s.list[at], s.index[moved.set] = moved, at
		s.list = s.list[:len(s.list)-1]
		delete(s.index, set)
	}
}

// countPossible returns how many waiting tickets want one of the nights in left.
func (r *Room) countPossible(left uint64) uint32 {
	if left == 0 {
		return 0
	}
	last := r.sets.last.Load()
	if last == nil || last.set != left {
		last = &setCount{set: left}
		for _, s := range r.sets.list {
			if s.set&left != 0 {
				last.count += s.count
			}
		}
		r.sets.last.Store(last)
	}
	return r.sets.anyNight + last.count
}
