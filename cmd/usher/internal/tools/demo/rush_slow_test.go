//go:build slow

package demo

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/tools/demo/cluster"
	"github.com/usherhq/usher/cmd/usher/internal/tools/demo/rush"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// visit is a demo of the theatre, which has boxes and wheelchair places, with a visitor at its panel.
type visit struct {
	*demo
	t   *testing.T
	out testkit.Text
	end func()
}

func startVisit(t *testing.T, dir string) *visit {
	t.Helper()
	v := &visit{t: t}
	theatre := sampleTheatre()
	theatre.shows = []showSpec{{name: "Hamlet", tab: "Theatre", days: 10, time: "19:30"}}
	v.demo = &demo{cmd: &Cmd{Listen: "127.0.0.1:0", AdminListen: "off"}, messages: &messages{w: &v.out}, halls: []*demoHall{theatre}}
	if err := errors.Join(v.listen(), v.openCluster(dir, cli.NewTerm(nil, &v.out, &v.out))); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- errors.Join(v.run(ctx), v.cluster.Close()) }()
	v.end = func() {
		if ctx.Err() == nil {
			cancel()
			if err := <-ended; err != nil {
				t.Error(err)
			}
		}
	}
	t.Cleanup(v.end)
	v.await("the shows to be on sale", func(s panelState) bool { return s.EventID != "" })
	return v
}

func (v *visit) request(method, path string) (int, panelState) {
	w := httptest.NewRecorder()
	v.panelHandler().ServeHTTP(w, httptest.NewRequest(method, "http://127.0.0.1"+path, nil))
	var s panelState
	if err := json.Unmarshal(w.Body.Bytes(), &s); err != nil {
		v.t.Fatalf("%s: %v: %s", path, err, w.Body)
	}
	return w.Code, s
}

func (v *visit) press(path string, status int) panelState {
	v.t.Helper()
	got, s := v.request(http.MethodPost, path)
	if got != status {
		v.t.Fatalf("%s: status %d, want %d\n%s", path, got, status, &v.out)
	}
	return s
}

func (v *visit) await(what string, done func(panelState) bool) panelState {
	v.t.Helper()
	for deadline := time.Now().Add(3 * time.Minute); ; time.Sleep(10 * time.Millisecond) {
		_, s := v.request(http.MethodGet, "/demo/state")
		if done(s) {
			return s
		}
		if s.Rush != nil && s.Rush.Phase == rush.Failed || time.Now().After(deadline) {
			v.t.Fatalf("waiting for %s: %+v\n%s", what, s.Rush, &v.out)
		}
	}
}

func allUp(s panelState) bool {
	for _, n := range s.Nodes {
		if n.State != cluster.Up {
			return false
		}
	}
	return true
}

// A rush sells every seat once through a partition, a crash, a loss of the quorum and changes by staff. The audit reports the
// false sales that are planted, and a reset and a restart keep the real ones.
func TestRushSurvivesFaults(t *testing.T) {
	dir := t.TempDir()
	v := startVisit(t, dir)
	v.press("/demo/audit", http.StatusConflict)
	event := v.press("/demo/rush", http.StatusOK).EventID
	v.await("the first sales", func(s panelState) bool { return s.Seats.Sold >= 20 })
	v.changeBookings(event)

	first := v.press("/demo/nodes/leader/cut", http.StatusOK).Failover.Node
	cut := v.await("the failover", func(s panelState) bool { return s.Failover.Seconds != nil })
	v.await("more sales", func(s panelState) bool { return s.Seats.Sold > cut.Seats.Sold+cut.Seats.Held })
	if a := v.press("/demo/audit", http.StatusOK).Audit; a.Err() != nil || a.Checked() != 2 {
		t.Errorf("the audit with a node cut off: %+v", a)
	}

	down := v.press("/demo/nodes/leader/stop", http.StatusOK)
	if down.Quorum {
		t.Error("one node has a quorum")
	}
	v.press("/demo/audit", http.StatusConflict)
	v.press("/demo/rush", http.StatusConflict)
	for _, n := range down.Nodes {
		if n.State == cluster.Up {
			v.press("/demo/nodes/"+n.ID+"/stop", http.StatusConflict) // it serves the page
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
	defer cancel()
	if _, err := v.cluster.Engine().Join(ctx, engine.JoinRequest{EventID: event, HolderID: "visitor"}); err == nil {
		t.Error("one node of three has acknowledged a write")
	}
	v.press("/demo/nodes/"+first+"/stop", http.StatusOK)
	for _, n := range down.Nodes {
		v.press("/demo/nodes/"+n.ID+"/restore", http.StatusOK)
	}

	end := v.await("the last audit", func(s panelState) bool { return s.Rush.Phase == rush.SoldOut && s.Audit.Checked() == cluster.Size })
	if a := end.Audit; a.Err() != nil || a.Seats <= 568 || end.Seats != (rush.Seats{Total: 568, Sold: 568}) {
		t.Errorf("%+v with the audit %+v; want all seats sold, and those of the cancelled booking once more", end.Seats, a)
	}
	if a := v.press("/demo/plant", http.StatusOK).Audit; a.SoldTwice != 1 || a.SalesLost != 1 || !a.Planted || !a.DigestsAgree {
		t.Errorf("the audit with planted sales: %+v", a)
	}

	v.press("/demo/nodes/"+first+"/stop", http.StatusOK)
	if s := v.press("/demo/reset", http.StatusOK); s.Rush != nil || s.Audit != nil || s.EventID == event || len(s.Earlier) != 1 {
		t.Errorf("after the reset: %+v", s)
	}
	v.await("all nodes", allUp)
	v.end()

	v = startVisit(t, dir)
	if kept, err := v.cluster.Engine().Event(t.Context(), event); err != nil || kept.Seats.Booked != 568 {
		t.Errorf("after a restart: %+v, %v", kept.Seats, err)
	}
	if next := v.press("/demo/rush?waiting_room=false", http.StatusOK); next.EventID == event || next.Seats.Sold != 0 || next.Rush.WaitingRoom {
		t.Errorf("the next rush: %+v", next)
	}
	v.press("/demo/reset", http.StatusOK) // in the lobby
}

// changeBookings cancels one booking of the crowd, and moves a ticket of another one, as staff might.
func (v *visit) changeBookings(event string) {
	v.t.Helper()
	ctx := v.t.Context()
	e := v.cluster.Engine()
	page, err := e.Bookings(ctx, engine.BookingQuery{EventID: event})
	if err != nil {
		v.t.Fatal(err)
	}
	if _, err := e.CancelBooking(ctx, engine.CancelRequest{BookingID: page.Items[0].BookingID}); err != nil {
		v.t.Fatal(err)
	}
	for _, b := range page.Items[1:] {
		move := engine.MoveRequest{BookingID: b.BookingID, Best: &engine.BestRequest{Quantity: 1, Category: categoryBalcony}, BestFor: b.SeatIDs[:1]}
		if _, err = e.MoveBooking(ctx, move); err == nil {
			return
		}
	}
	v.t.Fatalf("no booking could be moved: %v", err)
}

// Staff may change the rules of a rush, or cancel its event.
func TestRushFollowsStaff(t *testing.T) {
	v := startVisit(t, t.TempDir())
	ctx := t.Context()
	e := v.cluster.Engine()
	event := v.press("/demo/rush?waiting_room=false", http.StatusOK).EventID
	if _, err := e.ChangeEvent(ctx, engine.EventChange{EventID: event, Change: func(spec *engine.EventSpec) error {
		spec.Limits.PerHolder = 2
		spec.Orphans = engine.OrphansAvoid
		return nil
	}}); err != nil {
		t.Fatal(err)
	}
	v.await("sales", func(s panelState) bool { return s.Seats.Sold >= 200 })
	if _, err := e.CancelEvent(ctx, engine.EventCancellation{EventID: event, Reason: "rain"}); err != nil {
		t.Fatal(err)
	}
	if a := v.press("/demo/audit", http.StatusOK).Audit; a.Err() != nil {
		t.Errorf("%+v", a)
	}
	v.press("/demo/rush", http.StatusOK)
}

// A crowd that only waits in line makes no call that could fail, and the panel still tells what staff have done.
func TestPanelFollowsStaffWhileAllWait(t *testing.T) {
	v := startVisit(t, t.TempDir())
	ctx := t.Context()
	e := v.cluster.Engine()
	event := v.press("/demo/rush", http.StatusOK).EventID
	must(e.Rooms().SetRoom(ctx, event, engine.RoomChange{State: new("paused")}))
	v.await("the pause", func(s panelState) bool { return s.Rush.Phase == rush.Selling && s.Rush.Paused })
	must(e.CancelEvent(ctx, engine.EventCancellation{EventID: event, Reason: "rain"}))
	v.await("the end", func(s panelState) bool { return s.Rush.Problem == "the event was taken off sale" })
}

func TestRushSaysWhyItHasEnded(t *testing.T) {
	v := startVisit(t, t.TempDir())
	ctx := t.Context()
	staff := keptData{v.cluster.Engine(), t}
	for problem, change := range map[string]func(event string){
		"the start of the sale was moved": func(event string) {
			staff.change(event, func(spec *engine.EventSpec) { spec.OnsaleAt = new(time.Now().Add(time.Hour)) })
		},
		"the event was given a waiting room": func(event string) {
			staff.change(event, func(spec *engine.EventSpec) { spec.WaitingRoom = demoWaitingRoom() })
		},
		"all seats were blocked": func(event string) {
			m := must(staff.SeatMap(ctx, event, 0))
			block := engine.BlockRequest{EventID: event}
			for i := range m.Seats {
				block.SeatIDs = append(block.SeatIDs, m.Chart.ID(uint32(i)))
			}
			must(staff.Block(ctx, block))
		},
		"the event was moved to another chart": func(event string) {
			small := sampleTheatre()
			small.chart.Sections = small.chart.Sections[:1]
			small.chart.Drawings = nil
			if err := small.storeChart(ctx, staff.Engine); err != nil {
				t.Fatal(err)
			}
			must(staff.ChangeChart(ctx, engine.ChartChange{EventID: event, ChartID: small.venue}))
		},
	} {
		change(v.press("/demo/rush?waiting_room=false", http.StatusOK).EventID)
		v.await(problem, func(s panelState) bool { return s.Rush.Problem == problem })
		ended := v.onSale.Load().controls.meter.following().rush
		<-ended.Done()
		if n := ended.Inside(); n != 0 {
			t.Errorf("%s, and %d people are still inside", problem, n)
		}
	}
}

// The panel measures a failover without its event, and a rush needs neither that event nor its chart.
func TestPanelOutlivesItsShow(t *testing.T) {
	v := startVisit(t, t.TempDir())
	ctx := t.Context()
	e := v.cluster.Engine()
	_, before := v.request(http.MethodGet, "/demo/state")
	if err := errors.Join(e.DeleteEvent(ctx, engine.EventDeletion{EventID: before.EventID}), e.DeleteChart(ctx, engine.ChartDeletion{ChartID: v.halls[0].venue})); err != nil {
		t.Fatal(err)
	}
	v.press("/demo/nodes/leader/stop", http.StatusOK)
	after := v.await("the failover", func(s panelState) bool { return s.Failover.Seconds != nil })
	if after.Failover.Leader == after.Failover.Node || after.Seats.Total != 0 {
		t.Errorf("%+v with %+v", after.Failover, after.Seats)
	}
	v.press("/demo/nodes/"+after.Failover.Leader+"/restore", http.StatusOK)
	if strings.Contains(v.out.String(), "is back") {
		t.Errorf("no node is back:\n%s", &v.out)
	}
	v.press("/demo/rush", http.StatusOK)
}

// The report of --rush has what the audit finds, and makes the demo fail.
func TestReportOfAFailedAudit(t *testing.T) {
	v := startVisit(t, t.TempDir())
	v.press("/demo/rush?waiting_room=false", http.StatusOK)
	v.await("a sale", func(s panelState) bool { return s.Seats.Sold >= 20 })
	audit := v.press("/demo/plant", http.StatusOK).Audit
	result := newRushResult(v.onSale.Load().controls.meter.following().rush, audit, nil)
	line, _ := json.Marshal(report{rushResult: result})
	if !strings.Contains(string(line), `"sold_twice":1,"sales_lost":1,`) || !strings.Contains(fmt.Sprint(result.err()), "1 seat sold twice, 1 sale lost") {
		t.Errorf("%s ends with the error %v", line, result.err())
	}
}
