package report

import (
	"context"
	"sync"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/replicas"
)

const (
	// maxCells bounds the memory of all tallies, at about 120 bytes for each cell.
	maxCells   = 400_000
	maxLayouts = 256
)

// cache keeps the last tally of each event, and the layouts of charts. It is safe for concurrent use.
type cache struct {
	mu      sync.Mutex
	events  map[string]*entry
	cells   int
	layouts map[[32]byte]*layout
}

type entry struct {
	turn  chan struct{} // a lock: full while the tally is recomputed, so that concurrent callers share the work
	tally *tally        // guarded by turn
	size  int           // of the tally, in cells; guarded by cache.mu
}

// renew replaces an event's cached tally, which may be nil, by the result of fn. Calls for one event take turns.
func (c *cache) renew(ctx context.Context, eventID string, fn func(old *tally) (*tally, error)) (*tally, error) {
	e := c.entry(eventID)
	if err := replicas.Acquire(ctx, e.turn); err != nil {
		return nil, err
	}
	defer func() { <-e.turn }()
	t, err := fn(e.tally)
	if err == nil && t != e.tally {
		e.tally = t
		c.resize(eventID, e, t.size())
	}
	return t, err
}

func (c *cache) entry(eventID string) *entry {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.events == nil {
		c.events = make(map[string]*entry)
	}
	if c.events[eventID] == nil {
		c.events[eventID] = &entry{turn: make(chan struct{}, 1)}
	}
	return c.events[eventID]
}

// resize evicts other entries at random while the cache is too large. With LRU, a report on a venue that does not quite fit would
// miss for every event.
func (c *cache) resize(eventID string, e *entry, size int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.events[eventID] != e {
		return
	}
	c.cells = c.cells + size - e.size
	e.size = size
	for id, other := range c.events {
		if c.cells <= maxCells {
			break
		}
		if other != e {
			c.cells -= other.size
			delete(c.events, id)
		}
	}
}

// layoutOf returns the layout of an event's chart. A layout with resized areas is the event's own, and is not cached.
func (c *cache) layoutOf(event *catalog.Event, resized map[string]int) *layout {
	if len(resized) > 0 {
		return newLayout(event, resized)
	}
	c.mu.Lock()
	l := c.layouts[event.ChartSum]
	c.mu.Unlock()
	if l != nil {
		return l
	}
	l = newLayout(event, nil)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.layouts == nil || len(c.layouts) == maxLayouts {
		c.layouts = make(map[[32]byte]*layout)
	}
	c.layouts[event.ChartSum] = l
	return l
}
