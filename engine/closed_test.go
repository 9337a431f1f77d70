package engine

import (
	"context"
	"errors"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/catalog"
	"github.com/usherhq/usher/shard"
)

// openWithEvent returns an engine with one event of ten seats.
func openWithEvent(t *testing.T, cfg Config) (*Engine, *catalog.Event) {
	t.Helper()
	cfg.Dir, cfg.Groups = t.TempDir(), 1
	e, err := Open(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { closeEngine(t, e) })
	row := chart.Row{Name: "A"}
	for _, n := range []string{"1", "2", "3", "4", "5", "6", "7", "8", "9", "10"} {
		row.Seats = append(row.Seats, chart.Seat{SeatID: "A-" + n, Number: n, Category: "stalls"})
	}
	if _, _, err := e.PutChart(t.Context(), "hall", &chart.Chart{
		Name: "Hall", Categories: []chart.Category{{Name: "stalls"}}, Sections: []chart.Section{{Name: "main", Rows: []chart.Row{row}}},
	}); err != nil {
		t.Fatal(err)
	}
	ev, err := e.CreateEvent(t.Context(), EventSpec{VenueID: "hall", EventDate: "2027-05-01", ChartID: "hall"})
	if err != nil {
		t.Fatal(err)
	}
	ref, err := e.catalog.Event(t.Context(), ev.EventID)
	if err != nil {
		t.Fatal(err)
	}
	return e, ref
}

// TestClosedEngineLetsItsStateGo: a closed engine no longer keeps its state in memory, even if the caller
// keeps the engine.
func TestClosedEngineLetsItsStateGo(t *testing.T) {
	t.Parallel()
	var gone sync.WaitGroup
	let := func(what string) { gone.Done() }
	e := func() *Engine { // a function, so that nothing else here refers to the engine's state
		e, ref := openWithEvent(t, Config{Replicas: 3})
		if _, err := e.Hold(t.Context(), HoldRequest{EventID: ref.ID, SeatIDs: []string{"A-1"}, HolderID: "ada", IdempotencyKey: "1"}); err != nil {
			t.Fatal(err)
		}
		for _, n := range e.replicas.Nodes() {
			if err := n.Group(1).View(func(s *shard.State) {
				gone.Add(1)
				runtime.AddCleanup(s, let, "seats")
			}); err != nil {
				t.Fatal(err)
			}
		}
		gone.Add(3)
		runtime.AddCleanup(ref, let, "event")
		runtime.AddCleanup(ref.Chart, let, "chart")
		runtime.AddCleanup(ref.Shape, let, "heat")
		closeEngine(t, e)
		return e
	}()
	all := make(chan struct{})
	go func() { gone.Wait(); close(all) }()
	for deadline := time.Now().Add(time.Minute); ; {
		runtime.GC()
		select {
		case <-all:
			runtime.KeepAlive(e)
			return
		case <-time.After(10 * time.Millisecond):
		}
		if time.Now().After(deadline) {
			t.Fatal("a closed engine keeps its state")
		}
	}
}

// TestCloseUnderCalls: Close ends the calls that are under way. From then on every call returns ErrClosed,
// also those of watchers and open views.
func TestCloseUnderCalls(t *testing.T) {
	t.Parallel()
	e, ref := openWithEvent(t, Config{})
	w, err := e.Watch(t.Context(), ref.ID, Cursor{})
	if err != nil {
		t.Fatal(err)
	}
	all, err := e.WatchAll(t.Context(), EventFilter{}, nil)
	if err != nil {
		t.Fatal(err)
	}
	frames, err := e.HeatFrames(t.Context(), ref.ID)
	if err != nil {
		t.Fatal(err)
	}
	viewer, err := e.HeatViewer(t.Context(), ref.ID)
	if err != nil {
		t.Fatal(err)
	}
	var callers sync.WaitGroup
	begun := make(chan struct{}, 64)
	for name, call := range map[string]func(context.Context) error{
		"hold": func(ctx context.Context) error {
			h, err := e.Hold(ctx, HoldRequest{EventID: ref.ID, SeatIDs: []string{"A-1"}, HolderID: "ada"})
			if err == nil {
				err = e.Release(ctx, ReleaseRequest{HoldID: h.HoldID, FencingToken: h.FencingToken})
			}
			if errors.Is(err, ErrSeatsUnavailable) || errors.Is(err, ErrNoQuorum) { // a call that was under way at the end may return ErrNoQuorum
				err = nil
			}
			return err
		},
		"map":     func(ctx context.Context) error { _, err := e.SeatMap(ctx, ref.ID, 0); return err },
		"changes": func(ctx context.Context) error { _, err := e.Changes(ctx, ref.ID, 0); return err },
		"events":  func(ctx context.Context) error { _, err := e.Events(ctx, EventFilter{}); return err },
		"feed":    func(ctx context.Context) error { _, err := e.Feed(ctx, FeedQuery{}); return err },
		"heat":    func(ctx context.Context) error { _, err := e.Heat(ctx, ref.ID, 1); return err },
		"watcher": func(ctx context.Context) error { _, err := w.Next(ctx); return err },
		"all":     func(ctx context.Context) error { _, err := all.Next(ctx); return err },
	} {
		callers.Go(func() {
			for {
				err := call(t.Context())
				select {
				case begun <- struct{}{}:
				default:
				}
				if err != nil {
					if !errors.Is(err, ErrClosed) {
						t.Errorf("%s: %v", name, err)
					}
					return
				}
			}
		})
	}
	for range cap(begun) {
		<-begun
	}
	closeEngine(t, e)
	callers.Wait()
	select {
	case <-w.Signal():
	default:
		t.Error("who waits for a watcher's signal waits for ever")
	}
	if _, _, err := frames.Looks([]HeatFocus{{}}); !errors.Is(err, ErrClosed) {
		t.Errorf("heat frames: %v", err)
	}
	if err := viewer.Look(Sight{}); !errors.Is(err, ErrClosed) {
		t.Errorf("heat viewer: %v", err)
	}
	frames.Next()
	viewer.Close()
	w.Close()
}
