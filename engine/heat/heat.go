package heat

import (
	"context"
	"maps"
	"sync"
	"sync/atomic"
	"time"
)

// Key identifies an event and its Shape (its seats and sections). If the shape changes, counting restarts.
type Key struct {
	Group int    // 1…64
	Event uint32 // the event's number in its group's log
	Shape uint32 // distinguishes the event's shapes; 0 is the first
}

// Heat holds a Map for each event that has recent claims or viewers. Its methods are safe for concurrent use.
type Heat struct {
	cfg    Config
	budget *budget
	maps   atomic.Pointer[map[Key]*Map] // replaced under mu, never modified, so attempts read it without a lock
	missed atomic.Uint64

	mu sync.Mutex // serializes the replacements of maps
}

// New returns a Heat without events. Its owner must call Run, or Tick at regular intervals.
func New(cfg Config) (*Heat, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	cfg = cfg.withDefaults()
	h := &Heat{cfg: cfg, budget: newBudget(cfg.MaxBytes / pageBytes)}
	h.maps.Store(&map[Key]*Map{})
	return h, nil
}

// Run calls Tick at every interval until ctx ends, and then forgets all counts.
func (h *Heat) Run(ctx context.Context) {
	ticker := time.NewTicker(h.cfg.Interval)
	defer ticker.Stop()
	last := time.Now()
	for {
		select {
		case <-ctx.Done():
			h.forget()
			return
		case <-ticker.C:
			now := time.Now()
			h.Tick(now.Sub(last))
			last = now
		}
	}
}

func (h *Heat) forget() {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, m := range *h.maps.Load() {
		m.drop()
	}
	h.maps.Store(&map[Key]*Map{})
}

// Tick advances all maps by elapsed, drops those that are quiet, and makes room for new
// ones. Only one goroutine may call it at a time.
func (h *Heat) Tick(elapsed time.Duration) {
	for _, m := range *h.maps.Load() {
		m.Tick(elapsed)
	}
	h.makeRoom()
}

// Attempt counts a claim, see [Map.Attempt]. The caller may reuse seats afterwards. Only an
// event's first attempt, which creates its map, may wait for a tick to end.
func (h *Heat) Attempt(event Key, shape *Shape, seats []uint32, won bool) {
	if m := h.open(event, shape); m != nil {
		h.noteMissed(m.attempt(seats, won))
	}
}

func (h *Heat) noteMissed(attempts uint32) {
	if attempts > 0 { // all cores would share the counter's cache line
		h.missed.Add(uint64(attempts))
	}
}

// Pulse returns an event's contention as of the last tick. It is zero for a quiet event.
func (h *Heat) Pulse(event Key) Pulse {
	if m := h.find(event); m != nil {
		return m.Pulse()
	}
	return Pulse{}
}

// Report returns an event's heat, see [Map.Report].
func (h *Heat) Report(event Key, shape *Shape, n int, available func(seat uint32) bool) Report {
	return h.read(event, shape).Report(n, available)
}

// Seats returns the heat of some seats, see [Map.Seats].
func (h *Heat) Seats(event Key, shape *Shape, seats []uint32, available func(seat uint32) bool) []SeatReport {
	return h.read(event, shape).Seats(seats, available)
}

// Next returns the next frame of at most limit seats (at least 1). f must have the event's
// shape.
func (h *Heat) Next(event Key, f *Frames, limit int) Change {
	return f.next(h.find(event), max(limit, 1))
}

// Stats holds the values for metrics.
type Stats struct {
	Events int    // events that are not quiet
	Bytes  int64  // of pages
	Missed uint64 // attempts and views that were not fully counted because too many events or pages were in use
}

// Stats returns the current values.
func (h *Heat) Stats() Stats {
	return Stats{len(*h.maps.Load()), h.budget.used() * pageBytes, h.missed.Load()}
}

func (h *Heat) find(event Key) *Map { return (*h.maps.Load())[event] }

func (h *Heat) read(event Key, shape *Shape) *Map {
	if m := h.find(event); m != nil {
		return m
	}
	return newMap(shape, h.cfg.HalfLife, h.budget)
}

func (h *Heat) open(event Key, shape *Shape) *Map {
	if m := h.find(event); m != nil && !m.dropped.Load() {
		return m
	}
	if len(*h.maps.Load()) >= h.cfg.MaxEvents {
		h.missed.Add(1)
		return nil
	}
	return h.make(event, shape)
}

func (h *Heat) make(event Key, shape *Shape) *Map {
	h.mu.Lock()
	defer h.mu.Unlock()
	old := *h.maps.Load() // contains no ended map: whoever ends a map holds mu until it is removed
	if m := old[event]; m != nil {
		return m
	}
	if len(old) >= h.cfg.MaxEvents {
		h.missed.Add(1)
		return nil
	}
	all := maps.Clone(old)
	m := newMap(shape, h.cfg.HalfLife, h.budget)
	all[event] = m
	h.maps.Store(&all)
	return m
}
