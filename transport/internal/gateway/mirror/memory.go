package mirror

import (
	"fmt"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
)

const (
	// maxLoading bounds the ids that are being looked up. Nothing remains of an id that turns out to be unknown.
	maxLoading = 1024
	// maxBytes bounds the memory of all tables and charts, as estimated from these sizes of a seat.
	maxBytes       = 512 << 20
	tableSeatBytes = 10
	chartSeatBytes = 200
	// idleTimeout is how long an event is followed after its last read.
	idleTimeout = 2 * time.Minute
)

// limits bound a mirror's memory.
type limits struct{ events, loading, bytes int } // loaded events, events that are being loaded, and estimated bytes

var errFull = fmt.Errorf("%w: the gateway follows too many events", engine.ErrOverloaded)

func (m *Seats) open(id string) (*event, error) {
	if v, ok := m.events.Load(id); ok {
		ev := v.(*event)
		if !ev.read.Load() { // skipping a needless store lets all cores keep the cache line
			ev.read.Store(true)
		}
		return ev, nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()

	switch v, ok := m.events.Load(id); {
	case m.ctx.Err() != nil:
		return nil, engine.ErrClosed
	case ok:
		return v.(*event), nil
	case m.loading >= m.limits.loading:
		return nil, errFull
	}
	ev := newEvent(m, strings.Clone(id)) // id may be part of a request's buffer
	m.loading++
	m.events.Store(ev.id, ev)
	m.running.Go((&follower{event: ev}).run)
	return ev, nil
}

// reserve records ev as loaded with layout l, and evicts unpinned events to make room. It returns errFull if too little can be evicted.
func (m *Seats) reserve(ev *event, l *layout) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if ev.dropped {
		return errDropped
	}
	for !m.fits(ev, l) {
		oldest := m.nextToEvict(ev)
		if oldest == nil {
			return errFull
		}
		m.drop(oldest)
	}
	if m.loaded[ev] == nil {
		m.loading--
	}
	m.loaded[ev] = l
	return nil
}

// nextToEvict returns the least recently read unpinned event other than keep, or nil. The caller holds mu.
func (m *Seats) nextToEvict(keep *event) (oldest *event) {
	now := time.Now()
	for ev := range m.loaded {
		ev.noteRead(now)
		if ev == keep || ev.pins != 0 {
			continue
		}
		if oldest == nil || ev.readAt.Before(oldest.readAt) {
			oldest = ev
		}
	}
	return oldest
}

// fits reports whether the limits hold if ev gets this chart. The caller holds mu.
func (m *Seats) fits(ev *event, l *layout) bool {
	events := 1
	bytes := l.index.Len() * tableSeatBytes
	charts := map[*layout]struct{}{l: {}}
	for other, otherLayout := range m.loaded {
		if other != ev {
			events++
			bytes += otherLayout.index.Len() * tableSeatBytes
			charts[otherLayout] = struct{}{}
		}
	}
	for c := range charts {
		bytes += c.index.Len() * chartSeatBytes
	}
	return events <= m.limits.events && bytes <= m.limits.bytes
}

// noteRead turns the read flag into readAt, so that readers need not call time.Now. The caller holds Seats.mu.
func (ev *event) noteRead(now time.Time) {
	if ev.read.Swap(false) {
		ev.readAt = now
	}
}

func (m *Seats) dropIfIdle(ev *event, idle time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := time.Now()
	ev.noteRead(now)
	if ev.pins == 0 && now.Sub(ev.readAt) >= idle {
		m.drop(ev)
	}
}

// drop removes an event, and stops its goroutines. The caller holds mu.
func (m *Seats) drop(ev *event) {
	if ev.dropped {
		return
	}
	ev.dropped = true
	if m.loaded[ev] == nil {
		m.loading--
	}
	delete(m.loaded, ev)
	m.events.CompareAndDelete(ev.id, ev)
	ev.stop()
}

// pin keeps an event in memory until unpin. It returns false if the event has been dropped.
func (m *Seats) pin(ev *event) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	ev.pins++
	return !ev.dropped
}

func (m *Seats) unpin(ev *event) {
	m.mu.Lock()
	defer m.mu.Unlock()
	ev.pins--
}

// goPinned runs work on a goroutine, and keeps the event in memory meanwhile. It does nothing if the event has been dropped.
func (m *Seats) goPinned(ev *event, work func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if ev.ctx.Err() == nil {
		ev.pins++
		m.running.Go(func() {
			defer m.unpin(ev)
			work()
		})
	}
}
