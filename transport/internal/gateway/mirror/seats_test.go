package mirror

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
)

func TestOnePacedPollForAllWatchers(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node, g *gateway) {
		var watchers sync.WaitGroup
		for range 100 {
			watchers.Go(func() { <-must(g.Signals(bg, show, "")).Signal() })
		}
		advance(time.Second)
		equal(t, "a snapshot and a poll", g.link.seats.Swap(0), 2)
		x := must(n.SeatMap(bg, show, 0)).Chart
		start := time.Now()
		for i := range uint32(100) {
			n.hold(x.ID(3 * i))
			advance(5 * time.Millisecond)
		}
		advance(tick)
		watchers.Wait()
		n.checkCopy(g)
		if polls, ticks := g.link.seats.Load(), int64(time.Since(start)/tick); polls > ticks {
			t.Errorf("%d polls in %d ticks", polls, ticks)
		}
	})
}

func TestResumesFromBeforeItStarted(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node, g *gateway) {
		n.hold("A-1")
		at := must(n.SeatVersion(bg, show)).Version
		n.hold("A-2", "AD-1")
		equal(t, "changes", must(g.Changes(bg, show, 0, at)), must(n.Changes(bg, show, 0, at)))
		equal(t, "error", errOf(g.Changes(bg, show, 99)), errOf(n.Changes(bg, show, 99)))
		wantErr(t, errOf(g.Signals(bg, show, "other")), engine.ErrEpochChanged)
	})
}

func TestMinVersion(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node, g *gateway) {
		next := must(g.SeatVersion(bg, show)).Version + 1
		ctx, cancel := context.WithTimeout(bg, time.Second)
		defer cancel()
		wantErr(t, errOf(g.SeatMap(ctx, show, next)), context.DeadlineExceeded)
		time.AfterFunc(time.Second, func() { n.hold("A-1") })
		equal(t, "status", must(g.SeatMap(bg, show, next)).Status(0), engine.SeatHeld)
		time.AfterFunc(time.Second, g.Close)
		wantErr(t, errOf(g.SeatMap(bg, show, next+1)), engine.ErrClosed)
	})
}

func TestCallersReadTheirWrites(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node, g *gateway) {
		before := must(g.SeatVersion(bg, show))
		g.link.latency.Store(int64(100 * time.Millisecond))
		advance(time.Second)
		n.hold("A-1")
		g.writes.Add(1)
		g.link.seats.Store(0)
		equal(t, "the hub's version", must(g.SeatVersion(asHub, show)), before)
		var readers sync.WaitGroup
		for range 20 {
			readers.Go(func() { n.checkCopy(g) })
		}
		readers.Wait()
		equal(t, "refreshes", g.link.seats.Load(), 1)

		g.link.latency.Store(int64(time.Hour))
		g.writes.Add(1)
		start := time.Now()
		n.checkCopy(g)
		n.checkCopy(g)
		equal(t, "wait for an upstream that hangs", time.Since(start), writesTimeout)
		advance(requestTimeout)
		equal(t, "stale", must(g.Stale(asHub, show)), time.Since(start))
	})
}

func TestOutage(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node, g *gateway) {
		edge := newGateway(t, g.b)
		n.checkCopy(edge)
		advance(time.Second)
		g.link.connect(nil)
		advance(time.Minute)
		equal(t, "the upstream's staleness", must(edge.Stale(bg, show)), time.Minute)
		edge.link.connect(nil)
		advance(2 * idleTimeout)
		equal(t, "both", must(edge.SeatMap(bg, show, 0)).Stale, time.Minute+2*idleTimeout)
		wantErr(t, errOf(edge.SeatVersion(bg, n.create("club"))), engine.ErrNoQuorum)

		n.hold("A-1")
		g.link.connect(n.b)
		edge.link.connect(g.b)
		advance(2 * maxBackoff)
		n.checkCopy(edge)
	})
}

func TestFormerEpochDoesNotGoBack(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node, g *gateway) {
		lagging := newGateway(t, n.b)
		n.checkCopy(lagging)
		lagging.link.connect(nil)
		n.hold("A-1")
		n.checkCopy(g)
		n.moveTo("larger", 400)
		advance(2 * time.Second)
		g.link.connect(lagging.b)
		advance(2 * time.Second)
		equal(t, "cursor", must(g.SeatVersion(bg, show)), must(n.SeatVersion(bg, show)))
		equal(t, "stale", must(g.Stale(bg, show)), 2*time.Second)
	})
}

func TestUnpublishedAndDeleted(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node, g *gateway) {
		edge := newGateway(t, g.b)
		w := must(edge.Signals(bg, show, ""))
		last := must(edge.SeatVersion(bg, show))
		n.setUnpublished(true)
		n.hold("A-1")
		<-w.Signal()
		equal(t, "published, for the hub", must(edge.Published(asHub, show)), false)
		equal(t, "the hub's version", must(edge.SeatVersion(asHub, show)), last)
		follower := asVisitor(bg, engine.Local)
		equal(t, "a follower's error", errOf(edge.Published(follower, show)), errOf(serving.Of(n.Engine).Published(follower, show)))
		wantErr(t, errOf(edge.SeatMap(bg, show, 0)), engine.ErrUnknownEvent)
		<-w.Signal()
		wantErr(t, errOf(edge.Published(asHub, show)), engine.ErrUnknownEvent)

		n.setUnpublished(false)
		n.checkCopy(edge)
		<-w.Signal()
		wantErr(t, n.DeleteEvent(bg, engine.EventDeletion{EventID: show}), nil)
		advance(2 * time.Second)
		<-w.Signal()
		edge.link.seats.Store(0)
		wantErr(t, errOf(edge.Published(asHub, show)), engine.ErrUnknownEvent)
		equal(t, "requests for the hub", edge.link.seats.Load(), 0)
		w.Close()
		advance(time.Second)
		equal(t, "in memory", edge.has(show) || g.has(show), false)
	})
}

func TestSourceHidesUnpublishedEvents(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node, g *gateway) {
		n.setUnpublished(true)
		epoch := must(n.SeatVersion(bg, show)).Epoch
		wantErr(t, errOf(g.link.Seats(bg, SeatsRequest{EventID: show})), engine.ErrUnknownEvent)
		wantErr(t, errOf(g.link.Seats(bg, SeatsRequest{EventID: show, Epoch: "other", Wait: true})), engine.ErrUnknownEvent)
		wantErr(t, errOf(g.link.Chart(bg, ChartRequest{EventID: show})), engine.ErrUnknownEvent)
		wantErr(t, errOf(g.link.Heat(bg, HeatRequest{EventID: show, Epoch: epoch, Follow: true})), engine.ErrUnknownEvent)
		equal(t, "with the epoch", must(g.link.Seats(bg, SeatsRequest{EventID: show, Epoch: epoch})), SeatsResponse{Unpublished: true})
	})
}

func TestEventsShareTheirChart(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node, g *gateway) {
		other := n.create("club")
		g.link.latency.Store(int64(time.Second))
		go func() { must(g.SeatVersion(bg, other)) }()
		equal(t, "one index", must(g.SeatMap(bg, show, 0)).Chart == must(g.SeatMap(bg, other, 0)).Chart, true)
		equal(t, "fetches", g.link.charts.Load(), 1)
	})
}

func TestIdleEventsAreDropped(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node, g *gateway) {
		watched, read := n.create("watched"), n.create("read")
		must(g.SeatVersion(bg, show))
		must(g.Signals(bg, watched, ""))
		for range 3 {
			must(g.SeatVersion(bg, read))
			advance(idleTimeout / 2)
		}
		equal(t, "in memory", []bool{g.has(show), g.has(watched), g.has(read)}, []bool{false, true, true})
		n.checkCopy(g)
	})
}

func TestEviction(t *testing.T) {
	for name, room := range map[string]limits{
		"events": {2, maxLoading, maxBytes},
		"bytes":  {MaxEvents, maxLoading, 301 * (chartSeatBytes + 2*tableSeatBytes)},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, n *node, g *gateway) {
				g.limits = room
				second, third := n.create("second"), n.create("third")
				for _, id := range []string{show, second, show, third} {
					must(g.SeatVersion(bg, id))
					advance(time.Second)
				}
				equal(t, "in memory", []bool{g.has(show), g.has(second), g.has(third)}, []bool{true, false, true})
				must(g.Signals(bg, show, ""))
				must(g.Signals(bg, third, ""))
				wantErr(t, errOf(g.SeatVersion(bg, second)), engine.ErrOverloaded)
			})
		})
	}
}

func TestUnknownIDsLeaveNothing(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node, g *gateway) {
		n.checkCopy(g)
		g.link.latency.Store(int64(time.Second))
		var unknown, rejected atomic.Int64
		for i := range maxLoading + 50 {
			go func() {
				if _, err := g.SeatVersion(bg, fmt.Sprint("none:", i)); errors.Is(err, engine.ErrUnknownEvent) {
					unknown.Add(1)
				} else if errors.Is(err, engine.ErrOverloaded) {
					rejected.Add(1)
				}
			}()
		}
		advance(time.Millisecond)
		n.checkCopy(g)
		advance(2 * time.Second)
		equal(t, "unknown and rejected", []int64{unknown.Load(), rejected.Load()}, []int64{maxLoading, 50})
		for id := range g.events.Range {
			equal(t, "in memory", id, any(show))
		}
		must(g.SeatVersion(bg, n.create("club")))
	})
}

func TestMalformedDeltaChangesNothing(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node, g *gateway) {
		_, st, err := g.find(bg, show)
		wantErr(t, err, nil)
		for _, res := range []SeatsResponse{
			{Version: 9, Changed: []byte{1, 0x80}},
			{Version: 9, Changed: encodeChanges([]engine.SeatChange{{Status: engine.SeatHeld}, {Seat: 301}})},
			{Version: 9, Changed: []byte{1}, Areas: []Area{{Index: 2}}},
		} {
			wantErr(t, st.table.apply(&res), errMalformed)
		}
		n.checkCopy(g)
	})
}

func TestHotReadsDoNotAllocate(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node, g *gateway) {
		id := n.create("club")
		equal(t, "allocations", testing.AllocsPerRun(1000, func() {
			must(g.SeatVersion(bg, id))
			must(g.Stale(bg, id))
			must(g.Published(bg, id))
		}), 0)
	})
}
