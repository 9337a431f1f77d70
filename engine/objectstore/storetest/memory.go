// Package storetest provides an object store in memory that can inject faults. [Run] tests other stores.
package storetest

import (
	"bytes"
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/usherhq/usher/engine/objectstore"
)

// Op names a method of a store.
type Op string

// The methods of a store.
const (
	Put    Op = "put"
	Get    Op = "get"
	List   Op = "list"
	Delete Op = "delete"
)

// Fault runs before each call, and may block. Its error fails the call without an effect.
type Fault func(ctx context.Context, op Op, name string) error

// Memory is a store in memory. The zero value is empty and has no fault. It is safe for concurrent use.
type Memory struct {
	mu      sync.Mutex
	objects map[string][]byte
	fault   Fault
}

var _ objectstore.Store = (*Memory)(nil)

// SetFault replaces the store's fault; nil removes it.
func (m *Memory) SetFault(f Fault) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.fault = f
}

// Clone returns a store with the objects that m has now, and no fault: what is left if all nodes are lost at this moment.
func (m *Memory) Clone() *Memory {
	m.mu.Lock()
	defer m.mu.Unlock()
	return &Memory{objects: maps.Clone(m.objects)}
}

// Names returns the names of the objects that begin with prefix, in order. It ignores the fault.
func (m *Memory) Names(prefix string) (names []string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for name := range m.objects {
		if strings.HasPrefix(name, prefix) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// Corrupt flips a bit in the middle of an object, which must exist and not be empty.
func (m *Memory) Corrupt(name string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	data := bytes.Clone(m.objects[name]) // clones share the old bytes
	data[len(data)/2] ^= 1
	m.objects[name] = data
}

func (m *Memory) before(ctx context.Context, op Op, name string) error {
	m.mu.Lock()
	fault := m.fault
	m.mu.Unlock()
	if fault != nil {
		if err := fault(ctx, op, name); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// Put implements objectstore.Store.
func (m *Memory) Put(ctx context.Context, name string, data []byte) error {
	if err := m.before(ctx, Put, name); err != nil {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.objects == nil {
		m.objects = make(map[string][]byte)
	}
	m.objects[name] = bytes.Clone(data)
	return nil
}

// Get implements objectstore.Store.
func (m *Memory) Get(ctx context.Context, name string) ([]byte, error) {
	if err := m.before(ctx, Get, name); err != nil {
		return nil, err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	data, ok := m.objects[name]
	if !ok {
		return nil, fmt.Errorf("%s: %w", name, objectstore.ErrNotFound)
	}
	return bytes.Clone(data), nil
}

// List implements objectstore.Store.
func (m *Memory) List(ctx context.Context, dir string) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		if err := m.before(ctx, List, dir); err != nil {
			yield("", err)
			return
		}
		for _, name := range m.Names(dir) {
			if !yield(name, nil) {
				return
			}
		}
	}
}

// Delete implements objectstore.Store.
func (m *Memory) Delete(ctx context.Context, name string) error {
	if err := m.before(ctx, Delete, name); err != nil {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.objects, name)
	return nil
}

// Local implements [objectstore.Local].
func (m *Memory) Local() {}
