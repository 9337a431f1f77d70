package seating

import (
	"cmp"
	"math/bits"
	"slices"
	"sort"
)

// SeatSet is a set of seats. Seat s is bit s&63 of word s>>6, and bits after the last seat are 0.
type SeatSet []uint64

// NewSeatSet returns an empty set for this number of seats.
func NewSeatSet(seats uint32) SeatSet { return make(SeatSet, wordsOf(seats)) }

// AllSeats returns the set of the seats 0…seats-1.
func AllSeats(seats uint32) SeatSet { return fullSet(nil, seats) }

func wordsOf(seats uint32) int { return int(seats+63) >> 6 }

// Sized returns a set of this many words with undefined content, in the memory of m if that is large enough.
func (m SeatSet) Sized(words int) SeatSet {
	return slices.Grow(m[:0], words)[:words]
}

// fullSet reuses the memory of buf if that is large enough.
func fullSet(buf SeatSet, seats uint32) SeatSet {
	m := buf.Sized(wordsOf(seats))
	for w := range m {
		seatsInWord := min(64, seats-uint32(w)<<6)
		m[w] = 1<<seatsInWord - 1
	}
	return m
}

// Has reports whether a seat is in the set. The set must have room for the seat.
func (m SeatSet) Has(seat uint32) bool { return m[seat>>6]>>(seat&63)&1 != 0 }

// Add adds a seat to the set.
func (m SeatSet) Add(seat uint32) { m[seat>>6] |= 1 << (seat & 63) }

// Remove removes a seat from the set.
func (m SeatSet) Remove(seat uint32) { m[seat>>6] &^= 1 << (seat & 63) }

// And keeps only the seats that are also in the other set.
func (m SeatSet) And(other SeatSet) {
	for w := range m {
		m[w] &= other[w]
	}
}

func (m SeatSet) notEmpty() bool {
	for _, v := range m {
		if v != 0 {
			return true
		}
	}
	return false
}

// ahead returns word w of the set, shifted: its bit for seat i is the set's bit for seat i+by.
func (m SeatSet) ahead(w int, by uint32) uint64 {
	w += int(by >> 6)
	by &= 63
	if w+1 < len(m) {
		return m[w]>>by | m[w+1]<<(64-by)
	}
	if w < len(m) {
		return m[w] >> by
	}
	return 0
}

// back returns word w of the set, shifted: its bit for seat i is the set's bit for seat i−by, by < 64.
func (m SeatSet) back(w int, by uint32) uint64 {
	v := m[w] << by
	if w > 0 {
		v |= m[w-1] >> (64 - by)
	}
	return v
}

// next returns the first seat of the set with from ≤ seat < to, or else to.
func (m SeatSet) next(from, to uint32) uint32 {
	for from < to {
		if v := m[from>>6] >> (from & 63); v != 0 {
			return min(to, from+uint32(bits.TrailingZeros64(v)))
		}
		from = from&^63 + 64
	}
	return to
}

// erode keeps the seats i for which all of i…i+n−1 are in the set.
func (m SeatSet) erode(n uint32) {
	verified := uint32(1)
	anyLeft := true
	for verified < n && anyLeft {
		step := min(verified, n-verified, 63)
		anyLeft = m.keepFollowed(m, step)
		verified += step
	}
}

// keepFollowed keeps the seats i for which i+by is in the other set, and reports whether any are left. 0 < by < 64. The other set
// has at least as many words, and may be m itself. Failing searches spend most of their time here.
func (m SeatSet) keepFollowed(other SeatSet, by uint32) bool {
	if len(m) == 0 {
		return false
	}

	// The shift counts are masked, so that the compiler knows that they are below 64.
	last := len(m) - 1
	allKept := uint64(0)
	word := other[0]
	down := by & 63
	up := (64 - by) & 63
	for w, next := range other[1:len(m)] {
		kept := m[w] & (word>>down | next<<up)
		m[w] = kept
		allKept |= kept
		word = next
	}

	// The set other may have no word after the last of m.
	m[last] &= other.ahead(last, by)
	return allKept|m[last] != 0
}

// dilate adds the seats i for which any of i…i+n−1 is in the set.
func (m SeatSet) dilate(n uint32) {
	for covered := uint32(1); covered < n; {
		step := min(covered, n-covered)
		for w := range m {
			m[w] |= m.ahead(w, step)
		}
		covered += step
	}
}

// countedSet is a set that never changes, with counts that make countBetween fast.
type countedSet struct {
	SeatSet
	before []uint32 // number of seats in the words before each word
}

func counted(m SeatSet) countedSet {
	c := countedSet{m, make([]uint32, len(m))}
	n := 0
	for w, v := range m {
		c.before[w] = uint32(n)
		n += bits.OnesCount64(v)
	}
	return c
}

func (c *countedSet) countBetween(first, last uint32) int {
	firstBit := int(c.SeatSet[first>>6] >> (first & 63) & 1) // the subtraction removes the first seat too
	return c.countUpTo(last) - c.countUpTo(first) + firstBit
}

func (c *countedSet) countUpTo(seat uint32) int {
	w := seat >> 6
	return int(c.before[w]) + bits.OnesCount64(c.SeatSet[w]<<(63-(seat&63)))
}

// classSets stores the seats of each category, or of each section. It omits empty words, because a full SeatSet for each class
// would need too much memory.
type classSets []classWord // sorted by class, then by word

type classWord struct {
	class uint16
	word  uint32
	mask  uint64
}

func newClassSets(class []uint16) classSets {
	var s classSets
	for from := 0; from < len(class); from += 64 {
		s = s.addWord(class[from:min(from+64, len(class))], uint32(from>>6))
	}
	slices.SortStableFunc(s, func(a, b classWord) int { return cmp.Compare(a.class, b.class) })
	return slices.Clip(s)
}

func (s classSets) addWord(class []uint16, word uint32) classSets {
	start := len(s)
	for i, c := range class {
		at := slices.IndexFunc(s[start:], func(w classWord) bool { return w.class == c })
		if at < 0 {
			at = len(s) - start
			s = append(s, classWord{c, word, 0})
		}
		s[start+at].mask |= 1 << i
	}
	return s
}

// keepClass sets dst to the seats of src that are of the class. Both must have the same length.
func (s classSets) keepClass(dst, src SeatSet, class uint16) {
	clear(dst)
	i := sort.Search(len(s), func(i int) bool { return s[i].class >= class })
	for ; i < len(s) && s[i].class == class; i++ {
		dst[s[i].word] = src[s[i].word] & s[i].mask
	}
}

// keepClasses sets dst to the seats of src whose class is in a bit mask. Only the classes below 64 can be selected.
func (s classSets) keepClasses(dst, src SeatSet, classes uint64) {
	clear(dst)
	for i := 0; i < len(s) && classes>>s[i].class != 0; i++ {
		if classes>>s[i].class&1 != 0 {
			dst[s[i].word] |= src[s[i].word] & s[i].mask
		}
	}
}
