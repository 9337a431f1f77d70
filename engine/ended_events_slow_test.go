//go:build slow && !race

package engine_test

import (
	"fmt"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

// A node needs at most 1,000 bytes for each event that has ended, while it runs and after a restart. The first list of events
// adds an index, with at most 400 bytes for each.
func TestEndedEventsLeaveMemory(t *testing.T) {
	const (
		events = 10_000
		// logBuffers is an allowance, in bytes, for the latest entries and the spare buffers that the logs keep until a restart.
		// Their size depends on how requests happened to be batched, not on the number of events.
		logBuffers = 1_000_000
	)
	dir := t.TempDir()
	clock := enginetest.NewClock(firstNight)
	nothing := heapInUse()
	y := openYears(t, dir, clock)
	enginetest.Hall(t, y.Engine)
	before := heapInUse()

	var all errgroup.Group
	all.SetLimit(128)
	for i := range events {
		all.Go(func() error {
			_, err := y.playNight(t.Context(), i)
			return err
		})
	}
	noError(t, all.Wait())
	t.Logf("an empty node takes %d bytes, and each of %d events %d while it is on sale", before-nothing, events, (heapInUse()-before)/events)
	want := func(when string, limit int64) int64 {
		t.Helper()
		enginetest.Drain(t, y.Engine)
		var each int64
		defer func() { t.Logf("%s: %d bytes each", when, each) }()
		// The node may be writing a snapshot just now. That takes megabytes, but only for a moment.
		eventually(t, fmt.Sprintf("%s, each ended event takes at most %d bytes", when, limit), func() bool {
			each = (heapInUse() - before) / events
			return each <= limit
		})
		return each
	}
	y.endAll()
	want("after their end", 1000+logBuffers/events)
	y.close()
	y = openYears(t, dir, clock)
	restarted := want("after a restart", 1000)

	begun := time.Now()
	if found := must(y.Bookings(t.Context(), engine.BookingQuery{OrderReference: "r-777"}))(t); len(found.Items) != 1 || found.Items[0].Email != "ann777@example.org" {
		t.Errorf("an order is found in %+v", found)
	}
	t.Logf("an order is found in %v", time.Since(begun))
	for _, which := range []string{"first", "second"} {
		begun = time.Now()
		if page := must(y.Events(t.Context(), engine.EventFilter{Limit: 100}))(t); len(page.Items) != 100 || page.Items[5].Seats.Booked != 2 {
			t.Fatalf("%d events are listed", len(page.Items))
		}
		t.Logf("the %s list of 100 events takes %v", which, time.Since(begun))
	}
	want("after these reads", restarted+400)
}
