package engine_test

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/internal/serving"
)

// stalledImport is a call of ImportBookings that stands still before one of its waits for the log, as if its node had crashed.
type stalledImport struct {
	waitsLeft atomic.Int32
	stalled   chan struct{}
	resumed   chan struct{}
	returned  chan struct{}

	results []engine.ImportResult
	err     error
}

func (s *stalledImport) Pause() {
	if s.waitsLeft.Add(-1) == -1 {
		close(s.stalled)
		<-s.resumed
	}
}

func (*stalledImport) Resume(context.Context) error { return nil }

// stallImport returns once the call has stalled after the given number of waits. It returns false if the call has ended earlier.
func stallImport(t *testing.T, e *engine.Engine, items []engine.ImportItem, waits int) (*stalledImport, bool) {
	s := &stalledImport{stalled: make(chan struct{}), resumed: make(chan struct{}), returned: make(chan struct{})}
	s.waitsLeft.Store(int32(waits))
	go func() {
		defer close(s.returned)
		s.results, s.err = e.ImportBookings(serving.WithPauser(t.Context(), s), engine.ImportRequest{Items: items})
	}()
	select {
	case <-s.stalled:
		return s, true
	case <-s.returned:
		noError(t, s.err)
		return s, false
	}
}

func (s *stalledImport) finish() ([]engine.ImportResult, error) {
	close(s.resumed)
	<-s.returned
	return s.results, s.err
}

// orderOf returns an order that has the same seat in each event.
func orderOf(events []string, seat string) (items []engine.ImportItem) {
	for _, id := range events {
		item := engine.ImportItem{EventID: id, SeatIDs: []string{seat}, HolderID: "holder-" + seat}
		item.OrderReference = "order-" + seat
		item.Email = "ada@example.org"
		items = append(items, item)
	}
	return items
}

// importCrash is an engine with three events in three groups, in which the import of one order for all of them has stalled.
type importCrash struct {
	*engine.Engine
	cfg    engine.Config
	clock  *enginetest.Clock
	events []string
	order  []engine.ImportItem
	call   *stalledImport
}

// afterEachImportStep calls check with a new engine for each point at which the import can stall.
func afterEachImportStep(t *testing.T, onDisk bool, check func(*testing.T, *importCrash)) {
	t.Parallel()
	for waits, hasStalled := 0, true; hasStalled; waits++ {
		hasStalled = false
		t.Run(fmt.Sprint(waits), func(t *testing.T) {
			c := &importCrash{clock: enginetest.NewClock(firstNight)}
			c.cfg = engine.Config{Groups: 3, Clock: c.clock}
			if onDisk {
				c.cfg.Dir = t.TempDir()
			}
			c.Engine = start(t, c.cfg)
			c.events = eventIDs(nightsIn(t, c.Engine))
			c.order = orderOf(c.events, "A-1")
			c.call, hasStalled = stallImport(t, c.Engine, c.order, waits)
			if hasStalled {
				check(t, c)
				noError(t, enginetest.Check(c.Engine))
			}
		})
	}
}

// settled waits for the background work, and returns how many seats are booked then. None may be held.
func (c *importCrash) settled(t *testing.T) (booked int) {
	t.Helper()
	c.clock.Advance(2 * time.Minute)
	enginetest.Drain(t, c.Engine)
	held, booked := status(t, c.Engine, c.events)
	if held != 0 || booked != 0 && booked != len(c.events) {
		t.Errorf("of the order's %d seats, %d are booked and %d held", len(c.events), booked, held)
	}
	return booked
}

func (c *importCrash) wantImported(t *testing.T, results []engine.ImportResult, err error) {
	t.Helper()
	noError(t, err)
	for i, r := range results {
		if r.Status == engine.ImportFailed || must(c.BookingByID(t.Context(), r.BookingID))(t).EventID != c.events[i] {
			t.Errorf("item %d: %+v", i, r)
		}
	}
	if booked := c.settled(t); booked != len(c.events) {
		t.Errorf("%d seats are booked", booked)
	}
}

func TestImportedOrderIsWholeOrAbsentAfterACrash(t *testing.T) {
	afterEachImportStep(t, false, func(t *testing.T, c *importCrash) {
		c.settled(t)

		// The call was only slow after all.
		results, err := c.call.finish()
		c.wantImported(t, results, err)
	})
}

func TestImportedOrderIsWholeOrAbsentAfterALongOutage(t *testing.T) {
	afterEachImportStep(t, true, func(t *testing.T, c *importCrash) {
		for group := 1; group <= c.cfg.Groups; group++ {
			noError(t, c.Snapshot(group))
		}
		noError(t, c.Close())
		results, _ := c.call.finish()
		for _, r := range results {
			wantIs(t, "an item, which is not to blame for the closed engine", r.Err, nil)
		}
		c.clock.Advance(20 * time.Hour)
		c.Engine = start(t, c.cfg)
		c.settled(t)
	})
}

func TestImportCanBeRetriedRightAfterACrash(t *testing.T) {
	afterEachImportStep(t, false, func(t *testing.T, c *importCrash) {
		for _, r := range must(c.ImportBookings(t.Context(), engine.ImportRequest{Items: c.order, DryRun: true}))(t) {
			noError(t, r.Err)
		}
		results, err := c.ImportBookings(t.Context(), engine.ImportRequest{Items: c.order})
		c.wantImported(t, results, err)
		results, err = c.call.finish()
		c.wantImported(t, results, err)
	})
}

func TestHolderCannotReleaseAPartOfAnImport(t *testing.T) {
	afterEachImportStep(t, false, func(t *testing.T, c *importCrash) {
		ref := refOf(t, c.Engine, c.events[2])
		release := engine.ReleaseRequest{HoldID: ref.HoldID(1)}
		if c.Release(t.Context(), release) == nil {
			t.Error("the seat is released")
		}
		results, err := c.call.finish()
		c.wantImported(t, results, err)
	})
}

func TestCancellationReachesAnInterruptedImport(t *testing.T) {
	afterEachImportStep(t, false, func(t *testing.T, c *importCrash) {
		defer c.call.finish()
		must(c.CancelEvent(t.Context(), engine.EventCancellation{EventID: c.events[2], Reason: "storm"}))(t)
		c.clock.Advance(2 * time.Minute)
		enginetest.Drain(t, c.Engine)
		wantHeld(t, c.Engine, c.events[2:], 0, 0)
		if held, booked := status(t, c.Engine, c.events[:2]); held != 0 || booked == 1 {
			t.Errorf("in the other two events, %d seats are booked and %d held", booked, held)
		}
	})
}

func TestErasureReachesAnInterruptedImport(t *testing.T) {
	afterEachImportStep(t, false, func(t *testing.T, c *importCrash) {
		defer c.call.finish()
		c.clock.Advance(time.Second)
		must(c.Admin().Erase(t.Context(), engine.EraseRequest{Email: c.order[0].Email}))(t)
		c.settled(t)
		for _, id := range c.events {
			for _, b := range must(c.Bookings(t.Context(), engine.BookingQuery{EventID: id}))(t).Items {
				if b.Email != "" || b.HolderID == c.order[0].HolderID {
					t.Errorf("the booking of %s has %q and %q", id, b.Email, b.HolderID)
				}
			}
		}
	})
}

func TestConcurrentImportsOfAnOrderAllSucceed(t *testing.T) {
	t.Parallel()
	e, refs := openNights(t, engine.Config{})
	events := eventIDs(refs)
	items := append(orderOf(events, "A-1"), orderOf(events[1:], "A-2")...)
	var imported atomic.Int32
	var all sync.WaitGroup
	for range 3 {
		all.Go(func() {
			results, err := e.ImportBookings(t.Context(), engine.ImportRequest{Items: items})
			wantIs(t, "the import", err, nil)
			for _, r := range results {
				wantIs(t, "an item", r.Err, nil)
				if r.Status == engine.ImportDone {
					imported.Add(1)
				}
			}
		})
	}
	all.Wait()
	wantHeld(t, e, events, 0, len(items))
	if int(imported.Load()) != len(items) {
		t.Errorf("%d of %d items are reported as imported", imported.Load(), len(items))
	}
}
