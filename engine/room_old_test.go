package engine

import (
	"context"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/settings"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
)

// TestRoomOfOldEvent: an event from an older program has a waiting room in its settings, but none in the
// log. The first call that needs the room creates it.
func TestRoomOfOldEvent(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	e, err := Open(ctx, Config{Dir: t.TempDir(), Groups: 1})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { closeEngine(t, e) })
	c := &chart.Chart{Name: "One", Categories: []chart.Category{{Name: "stalls"}}}
	row := chart.Row{Name: "A", Seats: []chart.Seat{{SeatID: "A-1", Number: "1", Category: "stalls"}}}
	c.Sections = []chart.Section{{Name: "main", Rows: []chart.Row{row}}}
	if _, _, err := e.PutChart(ctx, "one", c); err != nil {
		t.Fatal(err)
	}
	spec := EventSpec{VenueID: "hall", EventDate: "2027-05-01", ChartID: "one", Series: "run", WaitingRoom: &WaitingRoom{MaxActive: 1, NewPerMinute: 60}}
	set, err := settings.New(&spec)
	if err != nil {
		t.Fatal(err)
	}
	set.WaitingRoom.Scope = "" // this field did not exist then
	sum, err := e.catalog.ChartSum(ctx, "one", "")
	if err != nil {
		t.Fatal(err)
	}
	meta, err := set.Encode()
	if err != nil {
		t.Fatal(err)
	}
	place := &directory.PlaceEvent{Series: set.Series, ChartID: set.ChartID, Create: shard.CreateEvent{
		ID: set.EventID(), Chart: sum, Meta: meta, Rules: set.Rules(), Epoch: [16]byte{1}, Secret: [32]byte{2},
	}}
	propose := func(group int, c command.Command) {
		t.Helper()
		r := propose.NewRequest()
		r.Cmd = c
		if res, err := e.replicas.Propose(ctx, group, r, true); err != nil || res.Err != nil {
			t.Fatal(err, res.Err)
		}
	}
	propose(0, place)
	var p *directory.Placement
	var create shard.CreateEvent
	if err := e.replicas.Reader(0).ViewDirectory(func(d *directory.Directory) {
		p = d.Placement(place.Create.ID)
		create = d.CreationOf(p)
		if err = e.charts.Send(ctx, int(p.Group), d.Chart(sum)); err != nil {
			t.Error(err)
		}
	}); err != nil {
		t.Fatal(err)
	}
	propose(int(p.Group), &create)
	propose(0, &directory.ActivateEvent{EventID: create.ID})
	got, err := e.Join(ctx, JoinRequest{EventID: create.ID, HolderID: "ada"})
	if err != nil || got.State != QueueAdmitted {
		t.Fatalf("%+v, %v", got, err)
	}
	if r, err := e.Room(ctx, create.ID); err != nil || r.RoomID != "event/"+create.ID || r.MaxActive != 1 {
		t.Errorf("%+v, %v", r, err)
	}
	if _, err := e.Hold(ctx, HoldRequest{EventID: create.ID, SeatIDs: []string{"A-1"}, HolderID: "ada", AdmissionToken: got.AdmissionToken}); err != nil {
		t.Error(err)
	}
}
