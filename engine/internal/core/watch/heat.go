package watch

import (
	"context"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard/inventory"
)

func NewHeat() *heat.Heat {
	h, err := heat.New(heat.Config{})
	if err != nil {
		panic(err) // the defaults are valid
	}
	return h
}

func HeatMetrics(h *heat.Heat) []prometheus.Collector {
	return []prometheus.Collector{
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "usher_heat_events", Help: "Events whose contention is being counted.",
		}, func() float64 { return float64(h.Stats().Events) }),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "usher_heat_bytes", Help: "Memory of the contention counts.",
		}, func() float64 { return float64(h.Stats().Bytes) }),
		prometheus.NewCounterFunc(prometheus.CounterOpts{
			Name: "usher_heat_missed_total", Help: "Attempts and views that were not fully counted because the memory limit was reached.",
		}, func() float64 { return float64(h.Stats().Missed) }),
	}
}

type HeatViewer struct {
	catalog *catalog.Catalog
	closed  *atomic.Bool
	counted bool // false if Config.HeatOff is set
	ref     *catalog.Event
	viewer  *heat.Viewer
	focus   heat.Focus
}

// NewHeatViewer returns a viewer without a focus. Unless it is counted, it only checks and keeps its focus.
func NewHeatViewer(c *catalog.Catalog, ref *catalog.Event, counted bool, closed *atomic.Bool) *HeatViewer {
	return &HeatViewer{catalog: c, closed: closed, counted: counted, ref: ref, viewer: c.Heat.Viewer(ref.HeatKey(), ref.Shape)}
}

// maxCrowd keeps the counts of viewers, which have 32 bits, far from overflowing.
const maxCrowd = 1 << 24

func (v *HeatViewer) Look(at heat.Sight) error { return v.LookAs(1, at) }

func (v *HeatViewer) LookAs(people int, at heat.Sight) error {
	if err := input.InRange("people", people, 1, maxCrowd); err != nil {
		return err
	}
	if v.closed.Load() {
		return outcome.ErrClosed
	}

	// If the event has moved to another chart, its heat is counted under a new key, so the viewer moves too.
	if ref, err := v.catalog.ByNumber(context.Background(), v.ref.Group, v.ref.No); err == nil && ref.HeatKey() != v.ref.HeatKey() {
		v.viewer.Close()
		v.viewer = v.catalog.Heat.Viewer(ref.HeatKey(), ref.Shape)
		v.ref = ref
	}

	focus, err := at.Focus(v.ref.Chart.Shown(), v.ref.Shape)
	if err != nil {
		return err
	}
	v.focus = focus
	if v.counted {
		v.viewer.LookAs(people, focus)
	}
	return nil
}

func (v *HeatViewer) Focus() heat.Focus { return v.focus }

func (v *HeatViewer) Close() { v.viewer.Close() }

type HeatFrames struct {
	heat   *heat.Heat
	ref    *catalog.Event
	frames *heat.Frames
}

// NewHeatFrames returns a source of frames whose Classes are the event's current heat.
func NewHeatFrames(h *heat.Heat, ref *catalog.Event) *HeatFrames {
	f := &HeatFrames{heat: h, ref: ref, frames: heat.NewFrames(ref.Shape)}
	// A first frame that has room for all seats and sections brings Classes up to date.
	h.Next(ref.HeatKey(), f.frames, max(ref.Shape.Seats(), ref.Shape.Sections()))
	return f
}

func (f *HeatFrames) Sections() int { return f.ref.Shape.Sections() }

func (f *HeatFrames) Classes() heat.Snapshot { return f.frames.Snapshot() }

func (f *HeatFrames) Next() heat.Change {
	return f.heat.Next(f.ref.HeatKey(), f.frames, heat.FrameSeats)
}

func (f *HeatFrames) Looks(foci []heat.Focus) (looks []heat.Look, viewers int, err error) {
	var available func(uint32) bool
	if len(foci) > 0 {
		available, err = Availability(f.ref)
		if err != nil {
			return nil, 0, err
		}
	}
	looks, viewers = f.heat.Looks(f.ref.HeatKey(), f.ref.Shape, foci, available)
	return looks, viewers, nil
}

// Availability copies the status of all seats at one moment, and returns a test on that copy for a position in chart order.
func Availability(ref *catalog.Event) (func(position uint32) bool, error) {
	var packed []byte
	err := txn.Local(context.Background(), ref, func(v txn.View) error {
		packed = v.Inventory().Packed(make([]byte, 0, ref.PackedCapacity()))
		return nil
	})
	if err != nil {
		return nil, err
	}
	return func(position uint32) bool {
		return catalog.StatusIn(packed, ref.Chart.Number(position)) == inventory.Available
	}, nil
}
