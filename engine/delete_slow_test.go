//go:build slow

package engine_test

import (
	"runtime"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/quota"
	"github.com/usherhq/usher/shard/boxoffice"
)

// heapInUse returns how many bytes of the heap are reachable.
func heapInUse() int64 {
	var m runtime.MemStats
	for range 3 { // the first ones only empty pools and run finalizers
		runtime.GC()
	}
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

// TestDeletionFreesMemory measures the heap, so it does not run in parallel.
func TestDeletionFreesMemory(t *testing.T) {
	others := heapInUse() // the ballast, and what earlier tests have left
	live := func() int64 { return heapInUse() - others }
	e := start(t, engine.Config{Dir: t.TempDir(), Groups: 2, HeatOff: true})
	ctx := t.Context()
	round := func(seats int) (full int64) {
		putChart(t, e, "small", enginetest.Chart(enginetest.Layout{Seats: seats, PerRow: 100, PerSection: 2000}))
		var ids []string
		for day := 1; day <= 10; day++ {
			ids = append(ids, must(e.CreateEvent(ctx, eventAt("hall", day)))(t).EventID)
			hold(t, e, ids[day-1], "A-1")
		}
		must(e.ChangeChart(ctx, engine.ChartChange{EventID: ids[0], ChartID: "small"}))(t)
		full = live()
		for _, id := range ids {
			noError(t, deleteEvent(t, e, id))
		}
		noError(t, e.DeleteChart(ctx, engine.ChartDeletion{ChartID: "small"}))
		return full
	}
	round(100_000) // it fills the logs' buffers
	before := live()
	full := round(102_000)
	after := live()
	t.Logf("%d KiB before, %d KiB with the events, %d KiB after", before>>10, full>>10, after>>10)
	if after-before > (full-before)/5 || before > full/2 {
		t.Error("most of the memory is not freed")
	}
}

// TestDeletionOnThreeNodes: nodes that forward to a leader get the same errors, and one that lags ends up with the new event.
func TestDeletionOnThreeNodes(t *testing.T) {
	t.Parallel()
	nodes := openCluster(t, 2)
	ctx := organizer(t, "arena")
	setQuota(t, nodes[0], "arena", quota.Events, 1)
	id := must(nodes[0].CreateEvent(ctx, eventAt("arena", 1)))(t).EventID
	for i, e := range nodes {
		wantQuota(t, "a second event", errOf(e.CreateEvent(ctx, eventAt("arena", 2))), quota.Events, 1)
		wantRefusal(t, "its chart", e.DeleteChart(t.Context(), engine.ChartDeletion{ChartID: "small"}), engine.ErrChartInUse)
		old := hold(t, e, id, "A-1")
		creator := nodes[(i+2)%3]
		must(creator.Event(ctx, id))(t)
		noError(t, deleteEvent(t, nodes[(i+1)%3], id))
		ev := must(creator.CreateEvent(ctx, eventAt("arena", 1)))(t)
		h := hold(t, creator, id, "B-1")
		if got := readHold(t, e, h.HoldID); got.SeatIDs[0] != "B-1" {
			t.Errorf("the new event's hold is %+v", got)
		}
		latest := engine.WithConsistency(ctx, engine.Linearizable)
		if got := must(e.Event(latest, id))(t); got.Epoch != ev.Epoch || got.Seats.Held != 1 {
			t.Errorf("the new event is %+v", got)
		}
		wantIs(t, "the old event's hold", errOf(e.HoldByID(latest, old.HoldID)), engine.ErrUnknownHold)
		for _, other := range nodes {
			must(other.Event(latest, id))(t)
		}
	}
	bookFor(t, nodes[0], "ada", id, "C-1")
	for _, e := range nodes {
		wantRefusal(t, "with a booking", deleteEvent(t, e, id), engine.ErrEventInUse)
	}
}

// Cluster version 9 told the directory neither whose a series is, nor that an event has moved to another chart.
func TestDirectoryLearnsWhatOldEventsUse(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	e, _ := open(t, engine.Config{Groups: 1})
	a, b := organizer(t, "arena"), organizer(t, "club")
	noError(t, storeRows(ctx, e, "arena", 5))
	id := must(e.CreateEvent(ctx, tourAt("arena", 1, "summer")))(t).EventID

	// Move the event without reserving its new chart.
	p := e.Parts()
	ref := must(p.Catalog.Event(ctx, id))(t)
	sum := must(p.Catalog.ChartForEvent(ctx, "arena", ""))(t)
	plan, grown, err := p.Charts.Grow(ref.Group, ref.ChartSum, ref.PlanSum, must(p.Charts.Index(sum))(t), nil, nil)
	noError(t, err)
	noError(t, p.Charts.Copy(ctx, ref.Group, sum))
	noError(t, p.Charts.Send(ctx, ref.Group, plan))
	meta := must(ref.Settings.OnChart("arena", grown, nil, nil, nil).Encode())(t)
	move := &boxoffice.ChangeChart{Event: ref.No, IfVersion: ref.Version, From: ref.PlanSum, Chart: sum, Plan: plan.Sum, Meta: meta}
	must(p.Replicas.Commit(ctx, ref.Group, move))(t)

	wantRefusal(t, "the chart that the event has moved to", e.DeleteChart(a, engine.ChartDeletion{ChartID: "arena"}), engine.ErrChartInUse)
	if used := usedBy(t, e, "arena", quota.Seats); used != 50 {
		t.Errorf("%d seats", used)
	}
	must(e.CreateEvent(b, tourAt("club", 1, "summer")))(t)
	must(e.CreateEvent(a, tourAt("arena", 2, "summer")))(t)
	if r := roomOf(t, e, id); len(r.Events) != 2 || r.RoomID != "series/summer" {
		t.Errorf("the old series has the room %+v", r)
	}
}
