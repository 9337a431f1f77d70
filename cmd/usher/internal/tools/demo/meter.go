package demo

import (
	"context"
	"errors"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/tools/bench"
	"github.com/usherhq/usher/cmd/usher/internal/tools/demo/cluster"
	"github.com/usherhq/usher/cmd/usher/internal/tools/demo/rush"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
)

const (
	// sampleEvery is shorter than a failover, so that the plots show its gap.
	sampleEvery = 200 * time.Millisecond
	samplesKept = int(2 * time.Minute / sampleEvery)
)

// watched is an event that the panel follows.
type watched struct {
	eventID string
	group   int
	rush    *rush.Rush // nil for the first show
}

// inside returns how many people are in the shop of an event without a waiting room. It counts only the crowd of a rush.
func (w watched) inside() int {
	if w.rush == nil {
		return 0
	}
	return w.rush.Inside()
}

// meter measures one event for the panel's plots. Its methods are safe for concurrent use.
type meter struct {
	cluster *cluster.Cluster

	mu      sync.Mutex
	event   watched
	seats   rush.Seats // the last result of countSeats
	samples []measurement

	// The claims since the last sample.
	since   time.Time
	granted int
	refused int
	latency bench.Histogram
}

func newMeter(c *cluster.Cluster) *meter { return &meter{cluster: c, latency: bench.NewHistogram()} }

func (m *meter) follow(event watched) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.event = event
	m.samples = nil
	m.restartCounts(time.Now())
}

func (m *meter) following() watched {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.event
}

func (m *meter) countClaim(eventID string, took time.Duration, granted bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if eventID != m.event.eventID {
		return
	}
	m.latency.Add(took, 1)
	if granted {
		m.granted++
	} else {
		m.refused++
	}
}

func (m *meter) restartCounts(now time.Time) {
	m.since = now
	m.granted = 0
	m.refused = 0
	m.latency.Reset()
}

func (m *meter) run(ctx context.Context) {
	for cli.Sleep(ctx, sampleEvery) {
		event := m.following()
		sample := measurement{Behind: entriesBehind(m.cluster.Status(event.group))}
		sample.InLine, sample.Inside = m.countPeople(event)
		m.add(event, sample)
	}
}

// localRead returns the serving node's engine, and a context for reads that never wait for the other nodes.
func (m *meter) localRead() (*engine.Engine, context.Context) {
	node := m.cluster.Serving()
	return node.Engine, engine.WithConsistency(node.Reachable, engine.Local)
}

// countSeats returns the last counts if the node has just gone down.
func (m *meter) countSeats(event watched) rush.Seats {
	e, ctx := m.localRead()
	seatMap, err := e.SeatMap(ctx, event.eventID, 0)
	m.mu.Lock()
	defer m.mu.Unlock()
	switch {
	case err == nil:
		m.seats = rush.CountSeats(seatMap)
	case errors.Is(err, engine.ErrUnknownEvent): // a visitor has deleted it
		m.seats = rush.Seats{}
	}
	return m.seats
}

func (m *meter) countPeople(event watched) (inLine, inside int) {
	e, ctx := m.localRead()
	line, err := serving.Of(e).LineOf(ctx, event.eventID)
	if err == nil {
		err = line.Inspect(func(v serving.LineDetails) {
			lobby, waiting := v.Crowd()
			inLine = lobby + waiting
			inside = v.Inside()
		})
	}
	switch {
	case err == nil:
		return inLine, inside
	case errors.Is(err, engine.ErrNoWaitingRoom):
		return 0, event.inside()
	case errors.Is(err, engine.ErrUnknownEvent):
		return 0, 0
	}
	last := m.latest() // the node has just gone down
	return last.InLine, last.Inside
}

func entriesBehind(nodes []cluster.Status) []uint64 {
	var newest uint64
	for _, n := range nodes {
		newest = max(newest, n.Replica.Applied)
	}
	behind := make([]uint64, len(nodes))
	for i, n := range nodes {
		behind[i] = newest - n.Replica.Applied
	}
	return behind
}

func (m *meter) add(event watched, sample measurement) {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := time.Now()
	elapsed := now.Sub(m.since)
	if m.event != event || elapsed < sampleEvery/2 { // follow has just been called
		return
	}
	sample.At = now.UnixMilli()
	sample.Granted = math.Round(float64(m.granted) / elapsed.Seconds())
	sample.Refused = math.Round(float64(m.refused) / elapsed.Seconds())
	if m.granted+m.refused > 0 {
		latency := m.latency.Latency()
		sample.P50 = &latency.P50
		sample.P99 = &latency.P99
	}
	m.restartCounts(now)
	if len(m.samples) == samplesKept {
		m.samples = m.samples[1:]
	}
	m.samples = append(m.samples, sample)
}

func (m *meter) latest() measurement {
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.samples) == 0 {
		return measurement{}
	}
	return m.samples[len(m.samples)-1]
}

// read returns the samples after a Unix time in milliseconds.
func (m *meter) read(since int64) (watched, []measurement) {
	m.mu.Lock()
	defer m.mu.Unlock()
	later := []measurement{}
	if first := slices.IndexFunc(m.samples, func(s measurement) bool { return s.At > since }); first >= 0 {
		later = slices.Clone(m.samples[first:])
	}
	return m.event, later
}
