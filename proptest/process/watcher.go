package process

import (
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"testing"
)

// LiveMap is what a websocket has received about the seats of an event.
type LiveMap struct {
	Epoch     string // versions can be compared only within one epoch
	Version   uint64
	Seats     []byte // the status of each seat, in two bits
	Stale     bool   // the server has said that the map may be out of date
	Recovered bool   // the subscription was resumed without a snapshot
	Err       error  // why the subscription has ended
}

func (m *LiveMap) Status(seat int) string {
	return [...]string{"available", "held", "booked", "blocked"}[m.Seats[seat/4]>>(seat%4*2)&3]
}

// Watcher follows a seat map as a visitor's browser does, but never reconnects.
type Watcher struct {
	At    *Node
	Event string

	mu  sync.Mutex
	now LiveMap
}

// Watch subscribes to an event until the test ends. It resumes from since, unless that is the zero value.
func (n *Node) Watch(t testing.TB, event string, since LiveMap) *Watcher {
	t.Helper()
	ws, err := API{Base: n.API}.dial()
	if err != nil {
		t.Fatalf("a websocket to %s: %v", n.ID, err)
	}
	t.Cleanup(func() { _ = ws.Close() }) // the server may be gone
	subscribe := map[string]any{"event_id": event}
	if since.Epoch != "" {
		subscribe["since"] = map[string]any{"epoch": since.Epoch, "version": since.Version}
	}
	if err := ws.WriteJSON(map[string]any{"id": 1, "subscribe": subscribe}); err != nil {
		t.Fatal(err)
	}
	w := &Watcher{At: n, Event: event, now: LiveMap{Epoch: since.Epoch, Version: since.Version, Seats: slices.Clone(since.Seats)}}
	go func() {
		for err := error(nil); err == nil; {
			var frame []byte
			_, frame, err = ws.ReadMessage()
			w.mu.Lock()
			if err == nil {
				err = w.now.Apply(frame)
			}
			w.now.Err = err
			w.mu.Unlock()
		}
	}()
	return w
}

func (w *Watcher) Map() LiveMap {
	w.mu.Lock()
	defer w.mu.Unlock()
	m := w.now
	m.Seats = slices.Clone(m.Seats)
	return m
}

// liveFrame is a frame from the server. One of its fields is set.
type liveFrame struct {
	Snapshot *LiveMap
	Delta    *liveDelta

	Recovered, Stale, Fresh, Error any
}

type liveDelta struct {
	From, To uint64
	Seats    [][2]int // pairs of a seat's index and its new status
}

// Apply returns an error for a refusal, a gap, or a version that decreases within its epoch.
func (m *LiveMap) Apply(frame []byte) error {
	var f liveFrame
	if err := json.Unmarshal(frame, &f); err != nil {
		return err
	}
	switch {
	case f.Error != nil:
		return fmt.Errorf("refused: %v", f.Error)
	case f.Snapshot != nil:
		return m.applySnapshot(f.Snapshot)
	case f.Delta != nil:
		return m.applyDelta(f.Delta)
	case f.Recovered != nil:
		m.Recovered = true
	case f.Stale != nil || f.Fresh != nil:
		m.Stale = f.Stale != nil
	}
	return nil
}

func (m *LiveMap) applySnapshot(s *LiveMap) error {
	if s.Epoch == m.Epoch && s.Version < m.Version {
		return fmt.Errorf("a snapshot of version %d follows version %d", s.Version, m.Version)
	}
	m.Epoch = s.Epoch
	m.Version = s.Version
	m.Seats = s.Seats
	return nil
}

func (m *LiveMap) applyDelta(d *liveDelta) error {
	if d.From != m.Version || d.To < d.From {
		return fmt.Errorf("a delta from %d to %d follows version %d", d.From, d.To, m.Version)
	}
	m.Version = d.To
	for _, change := range d.Seats {
		seat, status := change[0], change[1]

		at := &m.Seats[seat/4]
		shift := seat % 4 * 2
		*at = *at&^(3<<shift) | byte(status)<<shift
	}
	return nil
}
