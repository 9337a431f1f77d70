// Package syncmap hides a [sync.Map] from the compiler, for types that many packages import.
//
// Go compiles the generic hash trie in a sync.Map again in every package that can reach one through a field or an inlined body. An
// interface would hide it too, but then each key of a lookup would escape to the heap.
package syncmap

import (
	"sync"
	"sync/atomic"
)

// Map has methods of [sync.Map], where they are documented. The zero value is empty.
type Map struct{ inner atomic.Value }

// open is no method, because its result would be reachable from Map. For the same reason, no method may be inlined.
func open(m *Map) *sync.Map {
	if inner, ok := m.inner.Load().(*sync.Map); ok {
		return inner
	}
	m.inner.CompareAndSwap(nil, new(sync.Map))
	return m.inner.Load().(*sync.Map)
}

// unused stands for each Map that has never been written to, so that reading one allocates nothing.
var unused sync.Map

func peek(m *Map) *sync.Map {
	if inner, ok := m.inner.Load().(*sync.Map); ok {
		return inner
	}
	return &unused
}

//go:noinline
func (m *Map) Load(key any) (value any, ok bool) { return peek(m).Load(key) }

//go:noinline
func (m *Map) Range(f func(key, value any) bool) { peek(m).Range(f) }

//go:noinline
func (m *Map) Store(key, value any) { open(m).Store(key, value) }

//go:noinline
func (m *Map) LoadOrStore(key, value any) (actual any, loaded bool) {
	return open(m).LoadOrStore(key, value)
}

//go:noinline
func (m *Map) Delete(key any) { open(m).Delete(key) }

//go:noinline
func (m *Map) LoadAndDelete(key any) (value any, loaded bool) { return open(m).LoadAndDelete(key) }

//go:noinline
func (m *Map) CompareAndDelete(key, old any) bool { return open(m).CompareAndDelete(key, old) }

//go:noinline
func (m *Map) Clear() { open(m).Clear() }
