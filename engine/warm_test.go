package engine_test

import (
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
)

// largeChart returns a chart that is just large enough to be warmed. Charts with different names are different documents.
func largeChart(name string) *chart.Chart {
	c := enginetest.Chart(enginetest.Layout{Seats: 4100, PerRow: 50})
	c.Name = name
	return c
}

func TestChartsAreBuiltForTheirSales(t *testing.T) {
	clock := enginetest.NewClock(time.Date(2030, 5, 1, 12, 0, 0, 0, time.UTC))
	cfg := engine.Config{Dir: t.TempDir(), Clock: clock}
	e := start(t, cfg)
	in := func(d time.Duration) *time.Time { return new(clock.Now().Add(d)) }
	fans := map[string]engine.Channel{"fans": {Key: "fans-only", Presale: &engine.Presale{From: "2030-05-01 14:00", AllSeats: true}}}
	specs := map[string]engine.EventSpec{
		"selling":   {OffsaleAt: in(3 * time.Hour)},
		"later":     {OnsaleAt: in(time.Hour)},
		"presale":   {OnsaleAt: in(48 * time.Hour), Channels: fans},
		"next-week": {OnsaleAt: in(7 * 24 * time.Hour)},
		"cancelled": {},
		"small":     {},
	}
	ids := make(map[string]string)
	for name, spec := range specs {
		c := largeChart(name)
		if name == "small" {
			c = smallChart(3)
		}
		putChart(t, e, name, c)
		spec.VenueID = name
		spec.ChartID = name
		spec.EventDate = "2030-06-01"
		ids[name] = must(e.CreateEvent(t.Context(), spec))(t).EventID
	}
	must(e.CancelEvent(t.Context(), engine.EventCancellation{EventID: ids["cancelled"], Reason: "rain"}))(t)
	wantBuilt := func(when string, want ...string) {
		t.Helper()
		for name := range specs {
			if got := e.HasBuilt(t.Context(), name); got != slices.Contains(want, name) {
				t.Errorf("%s: the chart %s is built: %t", when, name, got)
			}
			if e.HasLoaded(ids[name]) {
				t.Errorf("%s: the event %s is loaded", when, name)
			}
		}
	}
	advance := func(d time.Duration) {
		clock.Advance(d)
		enginetest.Drain(t, e)
	}

	e = reopen(t, e, cfg)
	wantBuilt("as soon as the engine is ready", "selling")
	advance(45 * time.Minute)
	wantBuilt("a quarter of an hour before a sale", "selling")
	advance(10 * time.Minute)
	wantBuilt("five minutes before a sale", "selling", "later")
	advance(time.Hour)
	wantBuilt("five minutes before a presale", "selling", "later", "presale")
	advance(2 * time.Hour)
	wantBuilt("after the end of a sale", "later", "presale")

	noError(t, enginetest.Snapshot(e))
	e = reopen(t, e, cfg)
	wantBuilt("after a start from a snapshot", "later", "presale")
}

func TestChartsAreBuiltAtNodesThatServedNothing(t *testing.T) {
	nodes := openCluster(t, 1)
	writer := nodes[0]
	awaitBuilt := func(chartID string) {
		t.Helper()
		for _, e := range nodes[1:] {
			enginetest.Eventually(t, "the chart "+chartID+" is built", func() bool { return e.HasBuilt(t.Context(), chartID) })
		}
	}
	event := eventOn(t, writer, "created", largeChart("created"))
	awaitBuilt("created")

	putChart(t, writer, "moved", largeChart("moved"))
	must(writer.ChangeChart(t.Context(), engine.ChartChange{EventID: event, ChartID: "moved"}))(t)
	awaitBuilt("moved")

	putChart(t, writer, "earlier", largeChart("earlier"))
	spec := engine.EventSpec{VenueID: "earlier", ChartID: "earlier", EventDate: "2099-01-01", OnsaleAt: new(time.Now().Add(time.Hour))}
	event = must(writer.CreateEvent(t.Context(), spec))(t).EventID
	must(writer.ChangeEvent(t.Context(), engine.EventChange{EventID: event, Change: func(s *engine.EventSpec) error {
		s.OnsaleAt = new(time.Now().Add(time.Minute))
		return nil
	}}))(t)
	awaitBuilt("earlier")
}

// BenchmarkFirstClaim measures the first claim on a stadium at an engine that has just become ready. Each round restarts the
// engine, so run it with -benchtime 5x. "start-ms" is how long a start takes.
func BenchmarkFirstClaim(b *testing.B) {
	cfg := engine.Config{Dir: b.TempDir()}
	e := start(b, cfg)
	putChart(b, e, "stadium", enginetest.Chart(enginetest.Layout{Seats: 90_000, PerRow: 30, PerSection: 1500}))
	spec := engine.EventSpec{VenueID: "stadium", EventDate: "2099-01-01", ChartID: "stadium", Prices: map[string]engine.Money{"seated": euros(2500)}}
	event := must(e.CreateEvent(b.Context(), spec))(b).EventID
	request := engine.HoldRequest{EventID: event, HolderID: "ada", Best: &engine.BestRequest{Quantity: 2}}
	var starting time.Duration
	for b.Loop() {
		b.StopTimer()
		noError(b, e.Close())
		began := time.Now()
		e = start(b, cfg)
		starting += time.Since(began)
		b.StartTimer()
		must(e.Hold(b.Context(), request))(b)
	}
	b.ReportMetric(starting.Seconds()*1000/float64(b.N), "start-ms")
}
