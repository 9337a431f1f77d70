package heat

import (
	"sync"
	"sync/atomic"
	"time"
)

// This file defines Map, and manages the life of its pages. An "attempt" is a claim for a seat, and a "viewer" is a person who is
// looking at seats. Attempts are added to atomic counters without a lock. About once a second, a "tick" folds these counters into
// counts that decay over time.

// Map is the heat of one event: decaying counts of the claims that won and lost, and of the viewers, by seat and by section. It starts
// without pages (blocks of counters for 256 seats), and allocates a page at the first attempt or viewer on its seats. Its methods are
// safe for concurrent use.
type Map struct {
	// These fields fill a cache line that every attempt reads, and that only ticks write to.
	shape       *Shape
	halfLife    time.Duration
	budget      *budget // of pages, shared by all events; nil: no limit
	pages       []atomic.Pointer[page]
	pulse       atomic.Pointer[Pulse] // as of the last tick
	sampleShift atomic.Uint32         // one in 2^sampleShift claims is counted
	maxShift    int                   // the limit of sampleShift
	dropped     atomic.Bool           // set under pageMu and mu; no page or viewer is added afterwards

	claims [stripes]stripe // the claims since the last tick

	// pageMu guards the allocation and dropping of pages. It is held briefly, and may be
	// locked while mu is held.
	pageMu sync.Mutex

	// mu guards the decayed counts and the viewers, here and in the pages.
	mu             sync.Mutex
	sections       []sum   // the attempts on the seats of each section
	total          sum     // the sum of all sections
	claimed        sum     // whole claims, however many seats each has
	viewers        int     // the event's viewers, each counted once
	sectionViewers []int32 // viewers by section, each once per section
	seconds        float64 // since the map began, decayed as the counts are
}

// sum is a number of decayed attempts.
type sum struct{ won, lost float64 }

func (s sum) attempts() float64 { return s.won + s.lost }

// stripes is the number of copies of the counter of claims. A claim picks its copy by the page of its first seat, because two cores
// that add to one cache line contend for it.
const stripes = 8

type stripe struct {
	tally
	_ [56]byte // pads the stripe to a cache line
}

// NewMap returns the map of an event whose counts halve in halfLife.
func NewMap(shape *Shape, halfLife time.Duration) *Map { return newMap(shape, halfLife, nil) }

func newMap(shape *Shape, halfLife time.Duration, b *budget) *Map {
	m := &Map{
		shape:          shape,
		halfLife:       halfLife,
		budget:         b,
		maxShift:       maxSampleShift,
		pages:          make([]atomic.Pointer[page], (shape.seats+pageSeats-1)/pageSeats),
		sections:       make([]sum, shape.Sections()),
		sectionViewers: make([]int32, shape.Sections()),
	}
	m.pulse.Store(&Pulse{})
	return m
}

// page finds or allocates the page of a seat. It returns nil if there is no room for it, or no such seat.
func (m *Map) page(seat uint32) *page {
	if int64(seat) >= int64(m.shape.seats) {
		return nil
	}
	if p := m.pages[seat>>pageBits].Load(); p != nil {
		return p
	}
	return m.makePage(int(seat >> pageBits))
}

func (m *Map) makePage(i int) *page {
	m.pageMu.Lock()
	defer m.pageMu.Unlock()
	if p := m.pages[i].Load(); p != nil {
		return p
	}
	if m.dropped.Load() || !m.budget.take() {
		return nil
	}
	p := new(page)
	p.dirty.Store(true) // so that no tick drops the page before its first attempt is added
	m.pages[i].Store(p)
	return p
}

// dropPage drops an idle page. An attempt that is being added at this moment is lost,
// because counts are approximate. Viewers are exact: adding one needs mu, which the caller holds.
func (m *Map) dropPage(i int) {
	m.pageMu.Lock()
	defer m.pageMu.Unlock()
	m.pages[i].Store(nil)
	m.budget.give(1)
}

// drop ends the map. Goroutines that still have it may call it, but it counts nothing any more.
func (m *Map) drop() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.end()
}

// dropIdle ends the map if it has no attempts and no viewers, and reports whether it did.
func (m *Map) dropIdle() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.viewers > 0 || m.claimed.attempts() > 0 || m.claimsPending() {
		return false
	}
	for i := range m.pages {
		if m.pages[i].Load() != nil {
			return false
		}
	}
	m.end()
	return true
}

// end marks the map as dropped, and returns its pages to the budget. The caller holds mu.
func (m *Map) end() {
	m.pageMu.Lock()
	defer m.pageMu.Unlock()
	m.dropped.Store(true)
	for i := range m.pages {
		if m.pages[i].Swap(nil) != nil {
			m.budget.give(1)
		}
	}
}
