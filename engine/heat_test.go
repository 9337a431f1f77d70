package engine_test

import (
	"errors"
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/internal/serving"
)

// contest makes ada win, and bob lose A-1 three times. Bob also wants B-1, which is free and so
// does not count as lost.
func contest(t testing.TB, e *engine.Engine, id string) {
	t.Helper()
	first := engine.HoldRequest{EventID: id, SeatIDs: []string{"A-1", "A-2"}, HolderID: "ada", IdempotencyKey: "k"}
	for range 2 { // the second call repeats the first answer
		must(e.Hold(t.Context(), first))(t)
	}
	for range 3 {
		_, err := e.Hold(t.Context(), engine.HoldRequest{EventID: id, SeatIDs: []string{"B-1", "A-1"}, HolderID: "bob"})
		wantRefusal(t, "a claim of a held seat", err, engine.ErrSeatsUnavailable)
	}
	_, err := e.Hold(t.Context(), engine.HoldRequest{EventID: id, SeatIDs: []string{"Z-9"}, HolderID: "bob"})
	wantRefusal(t, "a claim of no seat", err, engine.ErrUnknownSeat)
}

func heatReport(t testing.TB, e *engine.Engine, id string) heat.Report {
	t.Helper()
	return must(e.Heat(t.Context(), id, 20))(t)
}

func TestHeatCountsClaims(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{})
	began := time.Now()
	contest(t, e, id)
	left := func() float64 { return 0.95 * math.Exp2(-time.Since(began).Seconds()/30) } // at least what is left of each count after decay
	eventually(t, "the claims are counted", func() bool { return heatReport(t, e, id).Lost > 3*left() })
	r := heatReport(t, e, id)
	if r.EventID != id || r.HalfLifeSeconds != 30 || r.Won < 2*left() || r.Won > 2 || r.Lost > 3 || len(r.Seats) != 2 {
		t.Fatalf("report %+v", r)
	}
	if s := r.Sections[0]; s.Section != "main" || s.Lost != r.Lost || s.Chance <= 0.5 || s.Chance >= 1 {
		t.Errorf("section %+v", s)
	}
	if s := r.Seats[0]; s.SeatID != "A-1" || s.Attempts < 4*left() || s.Chance != 0 {
		t.Errorf("hottest seat %+v", s)
	}
	wantIs(t, "of no event", errOf(e.Heat(t.Context(), "none:2030-01-01", 1)), engine.ErrUnknownEvent)
	_, err := e.Heat(t.Context(), id, 201)
	wantInvalid(t, "201 seats", err, "seats")
}

func TestHeatCountsManySeats(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{})
	hold(t, e, id, seatIDs(1, 10)...)
	eventually(t, "ten seats are counted", func() bool { return len(heatReport(t, e, id).Seats) == 10 })
}

func TestHeatViewers(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{})
	viewer := func(at heat.Sight) serving.HeatViewer {
		v, err := serving.Of(e).HeatViewer(t.Context(), id)
		if err == nil {
			err = v.Look(at)
		}
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
	one := viewer(heat.Sight{SeatIDs: []string{"B-2", "B-1"}})
	viewer(heat.Sight{SeatIDs: []string{"B-1"}})
	viewer(heat.Sight{Section: "main"})
	r := heatReport(t, e, id)
	if r.Viewers != 3 || r.Sections[0].Viewers != 3 || r.Seats[0].SeatID != "B-1" || r.Seats[0].Viewers != 2 || r.Seats[0].Chance != 0.5 {
		t.Errorf("report %+v", r)
	}
	f := must(serving.Of(e).HeatFrames(t.Context(), id))(t)
	if c := f.Classes(); len(c.Seats) != 15 || c.Seats[5] != 1<<4|1 || len(c.Sections) != 1 {
		t.Errorf("classes %v", c)
	}
	looks, viewers, err := f.Looks([]heat.Focus{one.Focus()})
	if err != nil || viewers != 3 || looks[0] != (heat.Look{Viewers: 2, Chance: 0.5}) {
		t.Errorf("looks %v of %d, %v", looks, viewers, err)
	}
	wantInvalid(t, "a seat twice", one.Look(heat.Sight{SeatIDs: []string{"A-1", "A-1"}}), "seat_ids[1]")
	wantInvalid(t, "no seat", one.Look(heat.Sight{SeatIDs: []string{}}), "seat_ids")
	wantInvalid(t, "both", one.Look(heat.Sight{SeatIDs: []string{"A-1"}, Section: "main"}), "section")
	wantIs(t, "no section", one.Look(heat.Sight{Section: "no"}), engine.ErrUnknownSection)
	wantIs(t, "no seat", one.Look(heat.Sight{SeatIDs: []string{"Z"}}), engine.ErrUnknownSeat)
	one.Close()
	if r := heatReport(t, e, id); r.Viewers != 2 || r.Seats[0].Viewers != 1 {
		t.Errorf("after one left: %+v", r)
	}
	if c := f.Next(); len(c.Seats) != 1 || c.Seats[0].Class != 0 {
		t.Errorf("change %+v, want B-2 to be quiet", c)
	}
}

func TestHeatOffCountsNothing(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{HeatOff: true, Registerer: prometheus.NewRegistry()})
	contest(t, e, id)
	v, err := serving.Of(e).HeatViewer(t.Context(), id)
	if err != nil || v.Look(heat.Sight{Section: "main"}) != nil {
		t.Fatal("look", err)
	}
	if r := heatReport(t, e, id); r.Viewers != 0 || r.Attempts != 0 || r.Chance != 1 || len(r.Sections) != 1 {
		t.Errorf("report %+v", r)
	}
	v.Close()
}

func TestHeatMetrics(t *testing.T) {
	t.Parallel()
	reg := prometheus.NewRegistry()
	e, id := open(t, engine.Config{Registerer: reg})
	hold(t, e, id, "A-1")
	families := must(reg.Gather())(t)
	got := map[string]float64{}
	for _, f := range families {
		if g := f.Metric[0].GetGauge(); g != nil {
			got[f.GetName()] = g.GetValue()
		}
	}
	if got["usher_heat_events"] != 1 || got["usher_heat_bytes"] != 5376 {
		t.Errorf("metrics %v", got)
	}
}

// TestAutoRoutes: a claim uses the mode that the router chose, and its response says so. It gets other seats
// only if the request accepts them, and needs an admission only for an event with a waiting room.
func TestAutoRoutes(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewRunningClock()
	room := &engine.WaitingRoom{MaxActive: 10, NewPerMinute: 60}
	specs := []engine.EventSpec{{Strategy: engine.ModeAuto}, {Strategy: engine.ModeAuto, WaitingRoom: room, EventDate: "2099-07-01"}}
	for day := range 8 {
		specs = append(specs, engine.EventSpec{Strategy: engine.ModeAuto, Series: "run", EventDate: fmt.Sprintf("2099-09-%02d", 1+day/2), ShowTime: fmt.Sprintf("%d:30", 14+5*(day%2))})
	}
	e, ids := openHouse(t, engine.Config{Groups: 2, Clock: clock, Admission: doorman{}}, specs...)
	quiet := claim(t, e, engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-1"}})
	if quiet.Routing == nil || quiet.Routing.Pattern != engine.ModeDirect || quiet.Routing.Because == "" {
		t.Errorf("quiet: %+v", quiet.Routing)
	}
	nights := claim(t, e, engine.HoldRequest{Mode: engine.ModeAuto, Items: items(ids[2:5], "B-1")})
	if nights.Routing.Pattern != engine.ModeOptimistic {
		t.Errorf("nights: %+v", nights.Routing)
	}
	// One event of the series becomes contested: many claims want the same seat.
	makeContested(t, e, ids[3], "B-1")
	clock.Advance(2 * senseTime)
	refused(t, e, engine.HoldRequest{EventID: ids[3], SeatIDs: []string{"B-1"}}, engine.ErrSeatsUnavailable)
	other := claim(t, e, engine.HoldRequest{EventID: ids[3], SeatIDs: []string{"B-1"}, Accept: engine.AcceptSubstitute})
	if other.Routing.Pattern != engine.ModeSkipLocked || len(other.Substituted) != 1 {
		t.Errorf("contested: %+v, %+v", other.Routing, other.Substituted)
	}
	// An event with a waiting room needs an admission, whatever mode the router chooses.
	refused(t, e, engine.HoldRequest{EventID: ids[1], SeatIDs: []string{"A-1"}}, engine.ErrAdmissionRequired)
	claim(t, e, engine.HoldRequest{EventID: ids[1], SeatIDs: []string{"A-1"}, AdmissionToken: "let-in:ada"})
}

// senseTime is how long the router keeps the signals of an event.
const senseTime = time.Second

// TestAutoRefusesNoRequest: Accept, Expected and IfVersion are valid with every mode that the router may
// choose. A request must not become invalid only because an event is contested.
func TestAutoRefusesNoRequest(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewRunningClock()
	run := engine.EventSpec{Strategy: engine.ModeAuto}
	e, ids := openHouse(t, engine.Config{Groups: 1, Clock: clock}, run, run, run)
	nights := claim(t, e, engine.HoldRequest{Items: items(ids, "A-1"), Accept: engine.AcceptSubstitute})
	if nights.Routing.Pattern != engine.ModeOptimistic {
		t.Errorf("nights: %+v", nights.Routing)
	}
	hold(t, e, ids[0], "B-1")
	makeContested(t, e, ids[0], "B-1")
	clock.Advance(2 * senseTime)
	read := readCounts(t, e, ids[0]).Version
	r := engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"C-1"}, IfVersion: &read, Accept: engine.AcceptSubstitute}
	if h := claim(t, e, r); h.Routing.Pattern == engine.ModeSkipLocked {
		t.Errorf("what was read is to be taken, and nothing else: %+v", h.Routing)
	}
	other := claim(t, e, engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"B-1"}, Accept: engine.AcceptSubstitute})
	if other.Routing.Pattern != engine.ModeSkipLocked {
		t.Errorf("contested: %+v", other.Routing)
	}
}

// makeContested makes many claims for a taken seat, until the heat shows it.
func makeContested(t *testing.T, e *engine.Engine, event, seat string) {
	t.Helper()
	for range 200 {
		_, err := e.Hold(t.Context(), engine.HoldRequest{EventID: event, SeatIDs: []string{seat}, HolderID: "crowd", Mode: engine.ModeDirect})
		if !errors.Is(err, engine.ErrSeatsUnavailable) {
			t.Fatal(err)
		}
	}
	eventually(t, "the crowd is felt", func() bool {
		p, err := e.Heat(t.Context(), event, 0)
		return err == nil && p.Lost > 100
	})
}

// TestConflictsAreContention: a claim that fails because its seats have changed counts as lost to another
// claim. If all claims are optimistic, nothing else shows the contention.
func TestConflictsAreContention(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 1}, engine.EventSpec{})
	hold(t, e, ids[0], "A-1")
	stale := uint64(0)
	for range 50 {
		refused(t, e, engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-1", "A-2"}, Mode: engine.ModeOptimistic, IfVersion: &stale}, engine.ErrVersionConflict)
	}
	eventually(t, "the conflicts are felt", func() bool {
		p, err := e.Heat(t.Context(), ids[0], 2)
		return err == nil && p.Lost > 40 && p.Seats[0].SeatID == "A-1" && p.Seats[0].Chance == 0
	})
}
