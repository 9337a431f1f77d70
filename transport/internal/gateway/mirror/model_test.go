package mirror

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/backend"
)

// rapidTB makes the fixture part of one of rapid's runs.
type rapidTB struct {
	testing.TB
	rt *rapid.T
}

func (t rapidTB) Context() context.Context          { return bg }
func (t rapidTB) Cleanup(f func())                  { t.rt.Cleanup(f) }
func (t rapidTB) Fatalf(format string, args ...any) { t.rt.Fatalf(format, args...) }

type world struct {
	n        *node
	gateways [3]*gateway
	newest   [3]map[string]uint64 // that each gateway has shown, by epoch
	loaded   [3]any               // the entry of each gateway's events to which newest belongs
	history  map[engine.Cursor]*engine.SeatMap
	holds    []string
	charts   int
	booked   bool
}

func (w *world) record() {
	m := must(w.n.SeatMap(bg, show, 0))
	w.history[engine.Cursor{Epoch: m.Epoch, Version: m.Version}] = m
}

func drawSeat(t *rapid.T) []string {
	return []string{rapid.SampledFrom([]string{"A-1", "A-2", "A-4", "A-5", "Z-6", "Z-7", "AE-1"}).Draw(t, "seat")}
}

func (w *world) claim(r engine.HoldRequest) {
	r.EventID = show
	r.HolderID = "ann"
	r.TTL = time.Hour
	if h, err := w.n.Hold(bg, r); !errors.Is(err, engine.ErrSeatsUnavailable) {
		w.holds = append(w.holds, must(h, err).HoldID)
	}
}

func (w *world) Sit(t *rapid.T) { w.claim(engine.HoldRequest{SeatIDs: drawSeat(t)}) }

func (w *world) Stand(t *rapid.T) {
	w.claim(engine.HoldRequest{Areas: []engine.AreaRequest{{AreaID: rapid.SampledFrom([]string{"pit", "lawn"}).Draw(t, "area"), Quantity: 2}}})
}

func (w *world) Block(t *rapid.T) {
	_, err := w.n.Block(bg, engine.BlockRequest{EventID: show, SeatIDs: drawSeat(t), Unblock: rapid.Bool().Draw(t, "unblock")})
	if !errors.Is(err, engine.ErrSeatsUnavailable) {
		wantErr(w.n.t, err, nil)
	}
}

func (w *world) EndHold(t *rapid.T) {
	if len(w.holds) == 0 {
		return
	}
	if rapid.Bool().Draw(t, "book") {
		must(w.n.Book(bg, engine.BookRequest{HoldID: w.holds[0], PaymentMethod: "sandbox"}))
		w.booked = true
	} else {
		wantErr(w.n.t, w.n.Release(bg, engine.ReleaseRequest{HoldID: w.holds[0]}), nil)
	}
	w.holds = w.holds[1:]
}

func (w *world) NewEpoch(t *rapid.T) {
	switch how := rapid.IntRange(0, 4).Draw(t, "how"); {
	case how == 3 && w.charts < 3:
		w.charts++
		w.n.moveTo(fmt.Sprint("chart", w.charts), 301+w.charts)
	case how == 4 && !w.booked:
		wantErr(w.n.t, w.n.DeleteEvent(bg, engine.EventDeletion{EventID: show}), nil)
		if rapid.Bool().Draw(t, "noticed") { // otherwise only a poll that happens to come now sees the deletion
			advance(maxBackoff)
		}
		w.n.create("hall")
		w.holds = nil
	}
}

func (w *world) Reconnect(t *rapid.T) {
	l := &w.gateways[rapid.IntRange(0, 1).Draw(t, "gateway")].link
	l.connect([]*backend.Backend{nil, w.n.b}[rapid.IntRange(0, 1).Draw(t, "upstream")])
	l.latency.Store(rapid.Int64Range(0, 2).Draw(t, "latency") * int64(30*time.Millisecond))
}

func (w *world) FailOver(t *rapid.T) {
	w.gateways[2].link.connect([]*backend.Backend{w.gateways[0].b, w.n.b, w.gateways[1].b, nil}[rapid.IntRange(0, 3).Draw(t, "upstream")])
}

func (w *world) Wait(t *rapid.T) {
	advance(rapid.SampledFrom([]time.Duration{tick, maxBackoff, tick / 2}).Draw(t, "time"))
}

func (w *world) ReadOwnWrites(t *rapid.T) {
	g := w.gateways[rapid.IntRange(0, 1).Draw(t, "gateway")]
	g.writes.Add(1)
	if g.link.source() != nil {
		w.n.checkCopy(g)
	}
}

// Check checks that each gateway shows a map that the node once had, never an older one than before, and that clients can resume from
// every earlier version.
func (w *world) Check(t *rapid.T) {
	w.record()
	for i, g := range w.gateways {
		_, err := g.SeatVersion(asHub, show)
		advance(0)
		if err == nil && g.has(show) {
			_, err = g.SeatVersion(asHub, show)
		}
		if !g.has(show) || errors.Is(err, engine.ErrNoQuorum) || errors.Is(err, engine.ErrUnknownEvent) {
			clear(w.newest[i]) // it has seen the deletion, and not yet the new event
			continue
		}
		if ev, _ := g.events.Load(show); ev != w.loaded[i] {
			w.loaded[i] = ev
			clear(w.newest[i]) // it has dropped the deleted event with its epochs, and the reads above have loaded the new one
		}
		got := must(g.SeatMap(asHub, show, 0))
		want := w.history[engine.Cursor{Epoch: got.Epoch, Version: got.Version}]
		if want == nil || got.Version < w.newest[i][got.Epoch] {
			t.Fatalf("gateway %d has version %d after %d", i, got.Version, w.newest[i][got.Epoch])
		}
		w.newest[i][got.Epoch] = got.Version
		equal(w.n.t, "seats", got.Packed, want.Packed)
		equal(w.n.t, "areas", got.Areas, want.Areas)
		for at, old := range w.history {
			if at.Epoch == got.Epoch && at.Version <= got.Version {
				checkDelta(t, old, must(g.Changes(asHub, show, at.Version)).Deltas[0], want)
			}
		}
	}
}

func checkDelta(t *rapid.T, from *engine.SeatMap, d engine.Delta, to *engine.SeatMap) {
	for seat := range to.Seats {
		status := from.Status(seat)
		if i := slices.IndexFunc(d.Seats, func(c engine.SeatChange) bool { return int(c.Seat) == seat }); i >= 0 {
			status = d.Seats[i].Status
		}
		if status != to.Status(seat) {
			t.Fatalf("after %+v, seat %d is %v, want %v", d, seat, status, to.Status(seat))
		}
	}
	areas := slices.Clone(from.Areas)
	for _, a := range d.Areas {
		areas[a.Index].Free = a.Free
	}
	if !slices.EqualFunc(areas, to.Areas, func(a, b engine.AreaCount) bool { return a.Free == b.Free }) {
		t.Fatalf("after %+v, the areas are %v, want %v", d, areas, to.Areas)
	}
}
