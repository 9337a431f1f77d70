// Package dense has a map for keys that come nearly in sequence, such as the numbers of holds.
package dense

import "iter"

// run is how many consecutive keys share an entry: their values fill one cache line.
const run = 16

// Map maps numbers to numbers other than 0. A built-in map scatters consecutive keys, so that each new one misses the CPU's
// cache. Here most go where the one before went. The zero value is an empty map.
type Map struct {
	runs map[uint64][run]uint32
	len  int
}

// Get returns the value of a key, or 0.
func (m *Map) Get(key uint64) uint32 { return m.runs[key/run][key%run] }

// Set sets the value of a key. 0 removes the key.
func (m *Map) Set(key uint64, value uint32) {
	values := m.runs[key/run]
	if values[key%run] != 0 {
		m.len--
	}
	if values[key%run] = value; value != 0 {
		m.len++
	} else if values == [run]uint32{} {
		delete(m.runs, key/run)
		return
	}
	if m.runs == nil {
		m.runs = make(map[uint64][run]uint32)
	}
	m.runs[key/run] = values
}

// Len returns the number of keys.
func (m *Map) Len() int { return m.len }

// Keys returns the keys, in no order.
func (m *Map) Keys() iter.Seq[uint64] {
	return func(yield func(uint64) bool) {
		for no, values := range m.runs {
			for i, v := range values {
				if v != 0 && !yield(no*run+uint64(i)) {
					return
				}
			}
		}
	}
}
