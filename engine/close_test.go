package engine_test

import (
	"context"
	"errors"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/shard"
)

// TestClosedEngineLetsItsStateGo: a closed engine no longer keeps its state in memory, even if the caller
// keeps the engine.
func TestClosedEngineLetsItsStateGo(t *testing.T) {
	t.Parallel()
	var kept atomic.Int32
	let := func(string) { kept.Add(-1) }
	e := func() *engine.Engine { // a function, so that nothing else here refers to the engine's state
		e, id := open(t, engine.Config{Groups: 1, Replicas: 3})
		ref := refOf(t, e, id)
		must(e.Hold(t.Context(), engine.HoldRequest{EventID: id, SeatIDs: []string{"A-1"}, HolderID: "ada", IdempotencyKey: "1"}))(t)
		for _, n := range e.Parts().Replicas.Nodes() {
			noError(t, n.Replica(1).View(func(s *shard.State) {
				kept.Add(1)
				runtime.AddCleanup(s, let, "seats")
			}))
		}
		kept.Add(3)
		runtime.AddCleanup(ref, let, "event")
		runtime.AddCleanup(ref.Chart, let, "chart")
		runtime.AddCleanup(ref.Shape, let, "heat")
		noError(t, e.Close())
		return e
	}()
	eventually(t, "the state is collected", func() bool {
		runtime.GC()
		return kept.Load() == 0
	})
	runtime.KeepAlive(e)
}

// TestCloseUnderCalls: Close ends the calls that are in flight. From then on every call returns ErrClosed,
// also those of watchers and open views.
func TestCloseUnderCalls(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Dir: t.TempDir(), Groups: 1})
	w := must(e.Watch(t.Context(), id, engine.Cursor{}))(t)
	all := must(e.WatchAll(t.Context(), engine.EventFilter{}, nil))(t)
	frames := must(serving.Of(e).HeatFrames(t.Context(), id))(t)
	viewer := must(serving.Of(e).HeatViewer(t.Context(), id))(t)
	var callers sync.WaitGroup
	begun := make(chan struct{}, 64)
	for name, call := range map[string]func(context.Context) error{
		"hold": func(ctx context.Context) error {
			h, err := e.Hold(ctx, engine.HoldRequest{EventID: id, SeatIDs: []string{"A-1"}, HolderID: "ada"})
			if err == nil {
				err = e.Release(ctx, engine.ReleaseRequest{HoldID: h.HoldID, FencingToken: h.FencingToken})
			}
			if errors.Is(err, engine.ErrSeatsUnavailable) || errors.Is(err, engine.ErrNoQuorum) { // a call that was in flight at the end may return engine.ErrNoQuorum
				err = nil
			}
			return err
		},
		"map":     func(ctx context.Context) error { _, err := e.SeatMap(ctx, id, 0); return err },
		"changes": func(ctx context.Context) error { _, err := e.Changes(ctx, id, 0); return err },
		"events":  func(ctx context.Context) error { _, err := e.Events(ctx, engine.EventFilter{}); return err },
		"feed":    func(ctx context.Context) error { _, err := e.Feed(ctx, engine.FeedQuery{}); return err },
		"heat":    func(ctx context.Context) error { _, err := e.Heat(ctx, id, 1); return err },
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
					if !errors.Is(err, engine.ErrClosed) {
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
	noError(t, e.Close())
	callers.Wait()
	select {
	case <-w.Signal():
	default:
		t.Error("who waits for a watcher's signal waits forever")
	}
	if _, _, err := frames.Looks([]heat.Focus{{}}); !errors.Is(err, engine.ErrClosed) {
		t.Errorf("heat frames: %v", err)
	}
	if err := viewer.Look(heat.Sight{}); !errors.Is(err, engine.ErrClosed) {
		t.Errorf("heat viewer: %v", err)
	}
	frames.Next()
	viewer.Close()
	w.Close()
}

// TestCloseWhileInside: every pending call gets a response. Close can be called concurrently and repeatedly.
func TestCloseWhileInside(t *testing.T) {
	t.Parallel()
	withReplicas(t, func(t *testing.T, replicas int) {
		e, id := open(t, engine.Config{Groups: 1, Replicas: replicas})
		w := must(e.Watch(context.Background(), id, engine.Cursor{Version: 1 << 40}))(t)
		defer w.Close()
		var callers sync.WaitGroup
		callers.Go(func() {
			if _, err := w.Next(context.Background()); !errors.Is(err, engine.ErrClosed) {
				t.Errorf("watcher was told %v", err)
			}
		})
		callers.Go(func() {
			if _, err := e.SeatMap(context.Background(), id, 1<<40); !errors.Is(err, engine.ErrClosed) {
				t.Errorf("reader was told %v", err)
			}
		})
		for c := range 64 {
			callers.Go(func() {
				seat := seatIDs(3, 10)[c%30]
				for i := 0; ; i++ {
					_, err := e.Hold(context.Background(), keyed(engine.HoldRequest{EventID: id, SeatIDs: []string{seat}, HolderID: "ada"}))
					if err == nil || errors.Is(err, engine.ErrSeatsUnavailable) {
						continue
					}
					if !errors.Is(err, engine.ErrClosed) && !(errors.Is(err, engine.ErrNoQuorum) && e.Err() != nil) {
						t.Errorf("caller was told %v", err)
					}
					return
				}
			})
		}
		eventually(t, "claims are in flight", func() bool { return readCounts(t, e, id).Seats.Held > 0 })
		var closers sync.WaitGroup
		for range 3 {
			closers.Go(func() {
				wantIs(t, "Close", e.Close(), nil)
			})
		}
		closers.Wait()
		callers.Wait()
		<-e.Done()
		wantRefusal(t, "Err", e.Err(), engine.ErrClosed)
		wantRefusal(t, "Ready", e.Ready(), engine.ErrClosed)
		_, err := e.Hold(context.Background(), engine.HoldRequest{EventID: id, SeatIDs: []string{"A-1"}, HolderID: "ada"})
		wantRefusal(t, "Hold after Close", err, engine.ErrClosed)
	})
}
