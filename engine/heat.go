package engine

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
)

// This file exposes an event's heat: how contested its seats are, measured by claims and viewers. Package heat does the counting.
//
// A viewer is a person with the seat map open, and their focus is the seats or the section that they look at. Heat is sent to
// browsers as a class for each seat, from quiet to hot, and a frame is one update of these classes. An event's counts are stored
// under ref.HeatKey, and ref.Shape describes the layout of its chart.

// newHeat returns empty counts with the default limits.
func newHeat() *heat.Heat {
	h, err := heat.New(heat.Config{})
	if err != nil {
		panic(err) // the defaults are valid
	}
	return h
}

// heatMetrics returns metrics about the counting itself.
func heatMetrics(h *heat.Heat) []prometheus.Collector {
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

// MaxFocus is the maximum number of seats in one viewer's focus.
const MaxFocus = heat.MaxFocus // 64

// Sight is what a viewer is viewing: 1…MaxFocus seats, or a section. The zero Sight is nothing.
type Sight struct {
	SeatIDs []string
	Section string
}

// HeatFocus is what a HeatViewer looks at, ready for HeatFrames.Looks. It is immutable and can be shared.
type HeatFocus = heat.Focus

// HeatViewer is a person who is viewing an event. It counts in the event's heat until Close. It must not be used
// concurrently.
type HeatViewer struct {
	impl any // *heatViewer, hidden to keep builds fast: see instance.go
}

// heatViewer is the state of a HeatViewer.
type heatViewer struct {
	e      *instance
	ref    *catalog.Event
	viewer *heat.Viewer
	focus  HeatFocus
}

// HeatViewer creates a viewer of an event, with no focus yet.
func (eng *Engine) HeatViewer(ctx context.Context, eventID string) (*HeatViewer, error) {
	e := instanceOf(eng)
	ref, _, err := e.find(ctx, catalog.EventID(eventID))
	if err != nil {
		return nil, err
	}
	return &HeatViewer{&heatViewer{e: e, ref: ref, viewer: e.heat.Viewer(ref.HeatKey(), ref.Shape)}}, nil
}

// Look sets the viewer's focus, which is unchanged after an error. Errors: *InvalidError, *invalid.UnknownSeatError,
// ErrUnknownSection, ErrClosed. If too many events are active, the focus is silently not counted.
func (viewer *HeatViewer) Look(at Sight) error { return viewer.LookAs(1, at) }

// maxCrowd keeps the counts of viewers, which have 32 bits, far from overflowing.
const maxCrowd = 1 << 24

// LookAs sets the focus of a viewer that stands for 1…2²⁴ people who all view the same thing. It costs no more than one viewer, and
// has the errors of Look.
func (viewer *HeatViewer) LookAs(people int, at Sight) error {
	v := viewer.impl.(*heatViewer)
	if err := input.InRange("people", people, 1, maxCrowd); err != nil {
		return err
	}
	if v.e.closed.Load() {
		return ErrClosed
	}

	// If the event has moved to another chart, its heat is counted under a new key, so the viewer moves too.
	if ref, err := v.e.catalog.ByNumber(context.Background(), v.ref.Group, v.ref.No); err == nil && ref.HeatKey() != v.ref.HeatKey() {
		v.viewer.Close()
		v.viewer = v.e.heat.Viewer(ref.HeatKey(), ref.Shape)
		v.ref = ref
	}

	focus, err := at.Focus(v.ref.Chart.Shown(), v.ref.Shape)
	if err != nil {
		return err
	}
	v.focus = focus
	if !v.e.cfg.HeatOff {
		v.viewer.LookAs(people, focus)
	}
	return nil
}

// Focus returns the viewer's current focus.
//
//go:noinline
func (viewer *HeatViewer) Focus() HeatFocus { return viewer.impl.(*heatViewer).focus }

// Close removes the viewer from the event's heat.
//
//go:noinline
func (viewer *HeatViewer) Close() { viewer.impl.(*heatViewer).viewer.Close() }

// Focus finds the sight in a chart, such as SeatMap.Chart, that has this shape. Errors: *InvalidError, *invalid.UnknownSeatError,
// ErrUnknownSection.
func (at Sight) Focus(x *chart.Index, shape *heat.Shape) (HeatFocus, error) {
	switch {
	case at.SeatIDs != nil && at.Section != "":
		return HeatFocus{}, input.Invalid("section", "cannot be combined with seat_ids")
	case at.Section != "":
		i := slices.IndexFunc(x.Chart().Sections, func(s chart.Section) bool { return s.Name == at.Section })
		if i < 0 {
			return HeatFocus{}, fmt.Errorf("%w: %q", ErrUnknownSection, at.Section)
		}
		return shape.OnSection(i)
	case at.SeatIDs != nil:
		seats, err := input.Seats(x, at.SeatIDs, MaxFocus, nil)
		if err != nil {
			return HeatFocus{}, err
		}
		return shape.OnSeats(seats)
	}
	return HeatFocus{}, nil
}

// The parts of heat frames. Package [heat] defines the classes 0…7, from quiet to hot.
type (
	// HeatClasses holds the classes of all seats in Seats, and of all sections in Sections. Each byte holds two classes, the lower
	// four bits first.
	HeatClasses = heat.Snapshot
	// HeatChange lists the classes that have changed: Seats and Sections are lists of HeatClass. More is true if other changes
	// follow in the next frame.
	HeatChange = heat.Change
	// HeatClass is the new Class of the seat or section with this Index in chart order.
	HeatClass = heat.ClassAt
	// HeatLook says how many Viewers look at the most contested seat of a focus, and what Chance (0…1) one more
	// buyer has to get it.
	HeatLook = heat.Look
)

// HeatFrames produces frames that say how contested an event's seats are, for a group of subscribers. Send Classes to
// each new subscriber, and each result of Next to all of them. It must not be used concurrently, and needs no Close.
type HeatFrames struct {
	impl any // *heatFrames, hidden to keep builds fast: see instance.go
}

// heatFrames is the state of a HeatFrames.
type heatFrames struct {
	e      *instance
	ref    *catalog.Event
	frames *heat.Frames
}

// HeatFrames returns a source of frames whose Classes are the event's current heat.
func (eng *Engine) HeatFrames(ctx context.Context, eventID string) (*HeatFrames, error) {
	e := instanceOf(eng)
	ref, _, err := e.find(ctx, catalog.EventID(eventID))
	if err != nil {
		return nil, err
	}
	f := &heatFrames{e: e, ref: ref, frames: heat.NewFrames(ref.Shape)}

	// Produce and discard a first frame that is large enough for all seats and sections, so that Classes starts at the current
	// heat.
	e.heat.Next(ref.HeatKey(), f.frames, max(ref.Shape.Seats(), ref.Shape.Sections()))
	return &HeatFrames{f}, nil
}

// Classes returns the classes that were sent so far.
func (frames *HeatFrames) Classes() HeatClasses { return frames.impl.(*heatFrames).frames.Snapshot() }

// Next returns the classes that have changed since the last frame. Its size is limited: the remaining
// changes follow in later frames.
func (frames *HeatFrames) Next() HeatChange {
	f := frames.impl.(*heatFrames)
	return f.e.heat.Next(f.ref.HeatKey(), f.frames, heat.FrameSeats)
}

// Looks returns the state of the viewers' foci, all at one moment, and the number of the event's viewers.
// It returns the errors of SeatMap.
func (frames *HeatFrames) Looks(foci []HeatFocus) (looks []HeatLook, viewers int, err error) {
	f := frames.impl.(*heatFrames)
	var available func(uint32) bool
	if len(foci) > 0 {
		available, err = availability(f.ref)
		if err != nil {
			return nil, 0, err
		}
	}
	looks, viewers = f.e.heat.Looks(f.ref.HeatKey(), f.ref.Shape, foci, available)
	return looks, viewers, nil
}

// Sections returns the number of sections in Classes.
//
//go:noinline
func (frames *HeatFrames) Sections() int { return frames.impl.(*heatFrames).ref.Shape.Sections() }

// MaxHeatSeats is the most seats in a HeatReport.
const MaxHeatSeats = 200

// HeatReport is an event's contention as this node has seen it. Package [heat] defines what is counted, how counts
// decay, and what a chance is.
//
// EventID, HalfLifeSeconds, Attempts, Won, Lost, Viewers and Chance are about the whole event. Sections has a
// HeatSection for each section, and Seats a HeatSeat for each of the most contested seats, the hottest first.
type HeatReport = heat.Report

// The parts of a HeatReport.
type (
	// HeatSection has Index, Section (its name), Viewers, Attempts, Won, Lost and Chance of a section.
	HeatSection = heat.SectionReport
	// HeatSeat has Index, SeatID, Viewers, Attempts and Chance of a seat.
	HeatSeat = heat.SeatReport
)

// Heat reports an event's contention, with the most contested seats: 0 ≤ seats ≤ MaxHeatSeats. It scans
// every seat: call it about once a second and share the result.
func (eng *Engine) Heat(ctx context.Context, eventID string, seats int) (HeatReport, error) {
	e := instanceOf(eng)
	ref, _, err := e.find(ctx, catalog.EventID(eventID))
	if err = cmp.Or(err, input.InRange("seats", seats, 0, MaxHeatSeats)); err != nil {
		return HeatReport{}, err
	}
	available, err := availability(ref)
	if err != nil {
		return HeatReport{}, err
	}

	// The report identifies sections and seats by their index in the chart. Add their names.
	r := e.heat.Report(ref.HeatKey(), ref.Shape, seats, available)
	r.EventID = ref.ID
	sections := ref.Chart.Shown().Chart().Sections
	for i := range r.Sections {
		r.Sections[i].Section = sections[r.Sections[i].Index].Name
	}
	for i := range r.Seats {
		r.Seats[i].SeatID = ref.Chart.Shown().ID(r.Seats[i].Index)
	}
	return r, nil
}

// availability copies the status of all of an event's seats at one moment. It returns a function that reports from that copy
// whether the seat at a position in chart order was available.
func availability(ref *catalog.Event) (func(position uint32) bool, error) {
	var packed []byte
	err := txn.Local(context.Background(), ref, func(v txn.View) error {
		packed = v.Inventory().Packed(make([]byte, 0, packedCapacity(ref.Chart.Len())))
		return nil
	})
	if err != nil {
		return nil, err
	}
	m := SeatMap{Packed: packed}
	return func(position uint32) bool { return m.Status(int(ref.Chart.Number(position))) == SeatAvailable }, nil
}
