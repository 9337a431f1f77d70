package table

import (
	"iter"
	"math/bits"
)

// runLen makes a run fill two cache lines.
const runLen = 28

// DenseMap maps numbers to numbers other than 0. A built-in map scatters consecutive keys, so that each new key misses the CPU's
// cache. Here consecutive keys share a bucket, called a run. The zero value is an empty map.
//
// It is a hash table with chaining. Its hash has no seed, so it is only for numbers that Usher assigns.
type DenseMap struct {
	chains []*run // at least as many as there are runs
	runs   int
	len    int
}

// run holds the values of runLen keys from no × runLen on. At least one is not 0.
type run struct {
	next   *run
	no     uint64
	values [runLen]uint32
}

// link returns the address of the pointer to run no, or of the nil at the end of its chain. m.chains must not be empty.
func (m *DenseMap) link(no uint64) **run {
	// This is Fibonacci hashing. The high half of the product scales the hash to an index.
	const goldenRatio = 0x9e3779b97f4a7c15
	chain, _ := bits.Mul64(no*goldenRatio, uint64(len(m.chains)))
	link := &m.chains[chain]
	for *link != nil && (*link).no != no {
		link = &(*link).next
	}
	return link
}

// Get returns the value of a key, or 0.
func (m *DenseMap) Get(key uint64) uint32 {
	if m.runs == 0 {
		return 0
	}
	if r := *m.link(key / runLen); r != nil {
		return r.values[key%runLen]
	}
	return 0
}

// Set sets the value of a key. 0 removes the key.
func (m *DenseMap) Set(key uint64, value uint32) {
	if m.runs == len(m.chains) {
		m.grow()
	}

	link := m.link(key / runLen)
	if *link == nil {
		*link = &run{no: key / runLen}
		m.runs++
	}

	r := *link
	if r.values[key%runLen] != 0 {
		m.len--
	}
	r.values[key%runLen] = value
	if value != 0 {
		m.len++
	} else if r.values == [runLen]uint32{} {
		*link = r.next
		m.runs--
	}
}

func (m *DenseMap) grow() {
	old := m.chains
	m.chains = make([]*run, max(4, 2*len(old)))
	for _, r := range old {
		for r != nil {
			next := r.next
			*m.link(r.no) = r
			r.next = nil
			r = next
		}
	}
}

// Len returns the number of keys.
func (m *DenseMap) Len() int { return m.len }

// Keys returns the keys, in no order. The map must not change meanwhile.
func (m *DenseMap) Keys() iter.Seq[uint64] {
	return func(yield func(uint64) bool) {
		for _, r := range m.chains {
			for ; r != nil; r = r.next {
				for i, v := range r.values {
					if v != 0 && !yield(r.no*runLen+uint64(i)) {
						return
					}
				}
			}
		}
	}
}

// Append is like the built-in append, but doubles a full list. The built-in adds a quarter to a long list, and so copies each
// element four times.
func Append[T any](list []T, more ...T) []T {
	if n := len(list) + len(more); n > cap(list) {
		list = append(make([]T, 0, max(n, 2*len(list))), list...)
	}
	return append(list, more...)
}
