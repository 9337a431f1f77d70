package heat

import (
	"sync"
	"sync/atomic"
	"time"
)

// Map is the heat of one event, by seat and by section. Its methods are safe for concurrent use.
type Map struct {
	// These fields fill a cache line that every attempt reads, and that only ticks write to.
	shape       *Shape
	halfLife    time.Duration
	budget      *budget
	pages       []atomic.Pointer[page]
	pulse       atomic.Pointer[Pulse] // as of the last tick
	sampleShift atomic.Uint32         // one in 2^sampleShift claims is counted
	maxShift    int
	dropped     atomic.Bool // set under pageMu and mu; no page or viewer is added afterwards

	claims [stripes]stripe // the claims since the last tick

	// pageMu guards the allocation and dropping of pages. It is held briefly, and may be
	// locked while mu is held.
	pageMu sync.Mutex

	// mu guards the decayed counts and the viewers, here and in the pages.
	mu             sync.Mutex
	sections       []sum // the attempts on the seats of each section
	total          sum
	claimed        sum     // whole claims, however many seats each has
	viewers        int     // each counted once
	sectionViewers []int32 // each counted once per section
	seconds        float64 // since the map began, decayed as the counts are
}

type sum struct{ won, lost float64 }

func (s sum) attempts() float64 { return s.won + s.lost }

// stripes is the number of copies of the counter of claims, so that cores rarely contend for a cache line.
const stripes = 8

type stripe struct {
	tally
	_ [56]byte // pads to a cache line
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

// page returns nil if there is no room for the seat's page, or no such seat.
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

// dropPage may lose a concurrent attempt, since counts are approximate. Viewers are exact: adding one needs mu, which the caller holds.
func (m *Map) dropPage(i int) {
	m.pageMu.Lock()
	defer m.pageMu.Unlock()
	m.pages[i].Store(nil)
	m.budget.give(1)
}

// drop ends the map, which can still be called but counts nothing.
func (m *Map) drop() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.end()
}

// dropIdle ends a map without attempts or viewers, and reports whether it did.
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

// end requires mu.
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
