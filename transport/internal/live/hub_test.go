package live

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// FuzzRequest checks that a client's frame gives a request or an error that names a field, and never a panic.
func FuzzRequest(f *testing.F) {
	f.Add([]byte(`{"id":1,"subscribe":{"event_id":"wembley:2024-08-16:19:30","since":{"epoch":"ab","version":48100}}}`))
	f.Add([]byte(`{"id":3,"subscribe":{"hold_id":"h"}}`))
	f.Add([]byte(`{"id":4,"unsubscribe":{"ticket":"t"}}`))
	f.Add([]byte(`{"id":5,"focus":{"event_id":"e","seat_ids":["127-12-14"]}}`))
	f.Add([]byte(`{"id":6,"subscribe":{"event_id":"e","heat":true}}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		req, id, err := parseRequest(request.ReadObject(data))
		if err != nil {
			if p := problem.Of(err); p.Code != "bad_request" || p.Extra["field"] == nil {
				t.Fatalf("rejected with %v", err)
			}
			errorFrame(id, err)
			return
		}
		if id == nil || *id != req.id || (req.eventID == "") == (req.holdID == "" && req.ticket == "") {
			t.Fatalf("accepted %+v", req)
		}
	})
}

// TestFramesAreCounted checks that the metrics have the label of each frame.
func TestFramesAreCounted(t *testing.T) {
	l := serve(t, enginetest.Open(t), 1000)
	for _, f := range []frame{holdFrame(nil, engine.Hold{HoldID: "h", Status: "held"}), errorFrame(nil, engine.ErrUnknownEvent)} {
		if l.metrics.frames[f.label] == nil {
			t.Errorf("%q is not counted", f.label)
		}
	}
}

// benchHub returns a hub of an event of n seats, whose goroutine does not run.
func benchHub(b *testing.B, n int) (*hub, *engine.Engine) {
	e := enginetest.Open(b)
	if _, _, err := e.PutChart(b.Context(), "bench", enginetest.Chart(enginetest.Layout{Seats: n, PerRow: 100, PerSection: 100})); err != nil {
		b.Fatal(err)
	}
	id := enginetest.Hall(b, e, func(s *engine.EventSpec) {
		s.ChartID = "bench"
		s.Prices = nil
	})
	cursor := must(e.SeatVersion(b.Context(), id))
	h := newHub(serve(b, e, 1<<20), id, cursor, must(e.Watch(b.Context(), id, cursor)))
	b.Cleanup(h.stop)
	return h, e
}

// BenchmarkBroadcast measures one tick's delta of ten seats to 1,000 clients, half of them in each subprotocol, until
// it is in their queues.
func BenchmarkBroadcast(b *testing.B) {
	h, e := benchHub(b, 1000)
	conns := make([]*conn, 1000)
	for i := range conns {
		conns[i] = newConn(b.Context(), h.server, nil, i%2 == 0)
		h.addFollower(&seatSub{conn: conns[i], id: 1, hub: h})
	}
	change := engine.BlockRequest{EventID: h.eventID, SeatIDs: strings.Fields("A-1 A-2 A-3 A-5 A-8 A-13 A-21 A-34 A-55 A-89")}
	b.ReportAllocs()
	for b.Loop() {
		b.StopTimer()
		for _, c := range conns {
			c.queue = nil
			c.bytes = 0
		}
		must(e.Block(b.Context(), change))
		change.Unblock = !change.Unblock
		b.StartTimer()
		start := time.Now()
		if err := h.tick(); err != nil {
			b.Fatal(err)
		}
		b.ReportMetric(float64(time.Since(start).Nanoseconds())/1000, "ns/client")
	}
}

// TestHeatGivesWay checks that a half-full queue takes no heat frames, and that a full queue drops them before any seat
// frame. A client that missed some is then sent all of the heat.
func TestHeatGivesWay(t *testing.T) {
	l := serve(t, enginetest.Open(t), 1000)
	c := newConn(t.Context(), l, nil, false)
	s := &sub{conn: c}
	heat := func(size int, fresh bool) bool {
		return c.sendHeat(s, frame{label: "heat", size: size, fresh: fresh})
	}
	seats := func(size int) { c.send(frame{label: "delta", size: size, sub: s, seats: true}) }
	labels := func() (out []string) {
		for _, f := range c.queue {
			out = append(out, f.label)
		}
		return out
	}
	if !heat(100, true) || !heat(400, false) || heat(1, false) {
		t.Fatalf("queue %v, %d bytes", labels(), c.bytes)
	}
	if heat(1, false) || !s.missedHeat {
		t.Error("a change after one that was lost")
	}
	seats(400)
	seats(300) // does not fit unless the heat is dropped
	if got := fmt.Sprint(labels()); got != "[delta delta]" || c.bytes != 700 || s.needsSnapshot {
		t.Fatalf("queue %s, %d bytes, stale %v", got, c.bytes, s.needsSnapshot)
	}
	if heat(1, true) {
		t.Error("heat in a queue that is more than half full")
	}
	c.queue = nil
	c.bytes = 0
	if heat(1, false) || !heat(900, true) || s.missedHeat {
		t.Error("everything, into an empty queue")
	}
}

// steppedHeat counts as an engine does, but its time passes only with Tick.
type steppedHeat struct {
	*heat.Heat
	shape  *heat.Shape
	frames *heat.Frames
}

func (s steppedHeat) Sections() int          { return s.shape.Sections() }
func (s steppedHeat) Classes() heat.Snapshot { return s.frames.Snapshot() }
func (s steppedHeat) Next() heat.Change {
	return s.Heat.Next(heat.Key{}, s.frames, heat.FrameSeats)
}

func (s steppedHeat) Looks(foci []heat.Focus) ([]heat.Look, int, error) {
	looks, viewers := s.Heat.Looks(heat.Key{}, s.shape, foci, func(uint32) bool { return true })
	return looks, viewers, nil
}

// BenchmarkHeatRound measures one round of heat for 1,000 followers of an event, until it is in their queues. 200 seats
// have changed, and each follower must be sent how contested the one of 50 seats is that it looks at.
func BenchmarkHeatRound(b *testing.B) {
	h, e := benchHub(b, 90_000)
	shape := must(heat.NewShape(90_000, must(e.SeatMap(b.Context(), h.eventID, 0)).Chart.SectionStarts()))
	counts := steppedHeat{must(heat.New(heat.Config{})), shape, heat.NewFrames(shape)}
	h.heat.frames = counts
	defer h.heat.stop()
	subs := make([]*seatSub, 1000)
	for i := range subs {
		c := newConn(b.Context(), h.server, nil, i%2 == 0)
		focus := must(shape.OnSeats([]uint32{uint32(i % 50)}))
		counts.Viewer(heat.Key{}, shape).Look(focus)
		subs[i] = &seatSub{conn: c, heat: &heatFollow{focus: focus, hasFocus: true}}
		h.heat.handleOp(subs[i], op{verb: join, sub: subs[i]})
	}
	hot := make([]uint32, 200)
	for i := range hot {
		hot[i] = uint32(i * 449)
	}
	b.ReportAllocs()
	for round := 0; b.Loop(); round++ {
		b.StopTimer()
		for _, s := range subs {
			s.conn.queue = nil
			s.conn.bytes = 0
			s.heat.lookSent = false
		}
		if round%2 == 0 {
			for range 4 {
				counts.Attempt(heat.Key{}, shape, hot, false)
			}
		}
		counts.Tick(time.Minute * time.Duration(round%2))
		h.heat.due = true
		b.StartTimer()
		start := time.Now()
		if err := h.heat.sendUpdates(h); err != nil {
			b.Fatal(err)
		}
		b.ReportMetric(float64(time.Since(start).Nanoseconds())/1000, "ns/client")
	}
}
