package engine_test

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
)

func TestOperateRoom(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Replicas: 3, Groups: 1}, engine.EventSpec{WaitingRoom: waitingRoom(func(w *engine.WaitingRoom) { w.MaxActive = 1 })}, engine.EventSpec{})
	ctx := t.Context()
	admittedTo(t, e, ids[0], "ada")
	bob := join(t, e, ids[0], "bob")
	r := setRoom(t, e, ids[0], engine.RoomChange{State: new("paused"), Reason: "fire drill"})
	if r.State != "paused" || r.Reason != "fire drill" || r.MaxActive != 1 {
		t.Errorf("paused: %+v", r)
	}
	r = setRoom(t, e, ids[0], engine.RoomChange{MaxActive: new(2), NewPerMinute: new(60_000)})
	if r.MaxActive != 2 || r.NewPerMinute != 60_000 || r.Pace != 60_000 || r.State != "paused" {
		t.Errorf("wider: %+v", r)
	}
	if p := positionOf(t, e, bob.Ticket); p.State != engine.QueueWaiting || !p.Paused || p.PausedReason != "fire drill" || p.ETA != nil {
		t.Errorf("bob while it is paused: %+v", p)
	}
	if cyd := join(t, e, ids[0], "cyd"); !cyd.New {
		t.Errorf("a paused room takes people: %+v", cyd)
	}
	setRoom(t, e, ids[0], engine.RoomChange{State: new("closed")})
	_, err := e.Join(ctx, engine.JoinRequest{EventID: ids[0], HolderID: "dan"})
	wantRefusal(t, "closed", err, engine.ErrRoomClosed)
	setRoom(t, e, ids[0], engine.RoomChange{State: new("draining")})
	eventually(t, "bob is admitted", func() bool { return positionOf(t, e, bob.Ticket).State == engine.QueueAdmitted })
	_, err = e.Join(ctx, engine.JoinRequest{EventID: ids[0], HolderID: "dan"})
	wantRefusal(t, "draining", err, engine.ErrRoomClosed)
	r = setRoom(t, e, ids[0], engine.RoomChange{State: new("open")})
	if r.State != "open" || r.Reason != "" || r.Waiting != 1 || r.Admitted != 2 {
		t.Errorf("open again: %+v", r)
	}
	join(t, e, ids[0], "dan")
	if same := setRoom(t, e, ids[0], engine.RoomChange{}); same.Joined != 4 {
		t.Errorf("nothing is changed: %+v", same)
	}
	for _, c := range []struct {
		field string
		c     engine.RoomChange
	}{
		{"max_active", engine.RoomChange{MaxActive: new(0)}}, {"new_per_minute", engine.RoomChange{NewPerMinute: new(10_000_001)}},
		{"pace", engine.RoomChange{Pace: new(10)}}, {"state", engine.RoomChange{State: new("ajar")}},
		{"reason", engine.RoomChange{Reason: "why"}}, {"reason", engine.RoomChange{State: new("open"), Reason: "why"}},
		{"reason", engine.RoomChange{State: new("paused"), Reason: strings.Repeat("a", 201)}},
	} {
		_, err := e.Rooms().SetRoom(ctx, ids[0], c.c)
		wantInvalid(t, c.field, err, c.field)
	}
	wantIs(t, "no room", errOf(e.Rooms().Room(ctx, ids[1])), engine.ErrNoWaitingRoom)
}

// TestAutoPace: while claims are fast, the pace of admissions rises in steps.
func TestAutoPace(t *testing.T) {
	t.Parallel()
	room := waitingRoom(func(w *engine.WaitingRoom) {
		w.Pace = "auto"
		w.NewPerMinute = 100
	})
	clock := enginetest.NewRunningClock()
	e, ids := openHouse(t, engine.Config{Groups: 1, Clock: clock}, engine.EventSpec{WaitingRoom: room})
	join(t, e, ids[0], "ada")
	if r := setRoom(t, e, ids[0], engine.RoomChange{Pace: new(91)}); r.Pace < 91 || r.PaceMode != "auto" {
		t.Errorf("slower: %+v", r)
	}
	eventually(t, "the pace is back", func() bool {
		clock.Advance(time.Second)
		return roomOf(t, e, ids[0]).Pace == 100
	})
	_, err := e.Rooms().SetRoom(t.Context(), ids[0], engine.RoomChange{Pace: new(101)})
	wantInvalid(t, "faster than allowed", err, "pace")
}

// TestLine: a line's view agrees with the state of each ticket.
func TestLine(t *testing.T) {
	clock := enginetest.NewRunningClock()
	room := waitingRoom(func(w *engine.WaitingRoom) { w.MaxActive = 1 })
	e, ids := openHouse(t, engine.Config{Groups: 1, Clock: clock}, engine.EventSpec{WaitingRoom: room, OnsaleAt: onsaleIn(clock, time.Hour)})
	ctx := t.Context()
	var tickets []string
	for _, h := range holders(20) {
		tickets = append(tickets, join(t, e, ids[0], h).Ticket)
	}
	line, n, err := serving.Of(e).Line(ctx, tickets[0])
	if err != nil {
		t.Fatal(err)
	}
	if other, m, err := serving.Of(e).Line(ctx, tickets[1]); err != nil || other != line || m == n {
		t.Errorf("another ticket of the room: %p, %d, %v; the first: %p, %d", other, m, err, line, n)
	}
	var before uint64
	local := must(serving.Of(e).LineOf(ctx, ids[0]))(t)
	look := func(fn func(v serving.LineDetails)) {
		t.Helper()
		noError(t, local.Inspect(fn))
	}
	look(func(v serving.LineDetails) {
		before = v.Version()
		if lobby, waiting := v.Crowd(); lobby != 20 || waiting != 0 {
			t.Errorf("%d in the lobby, %d in line", lobby, waiting)
		}
		if state, position := v.At(n); engine.QueueState(state) != engine.QueueLobby || position != 0 {
			t.Errorf("%s, %d", state, position)
		}
	})
	at := func(v serving.LineView) { v.At(n) }
	if got := testing.AllocsPerRun(100, func() { _ = line.View(at) }); got != 0 {
		t.Errorf("a position: %v allocations", got)
	}
	clock.Advance(time.Hour + time.Second)
	eventually(t, "the first is admitted", func() bool { return roomOf(t, e, ids[0]).Admitted == 1 })
	for _, ticket := range tickets {
		_, n, err := serving.Of(e).Line(ctx, ticket)
		if err != nil {
			t.Fatal(err)
		}
		p, err := line.Place(ctx, n)
		if err != nil || p.Ticket != ticket || (p.State == engine.QueueAdmitted) != (p.AdmissionToken != "") {
			t.Errorf("%+v, %v", p, err)
		}
		look(func(v serving.LineDetails) {
			state, position := v.At(n)
			wantPosition(t, p, engine.QueueState(state), position)
			if v.Version() <= before {
				t.Errorf("version %d, %d before", v.Version(), before)
			}
		})
	}
	forged := []byte(tickets[0])
	forged[len(forged)-1] ^= 1
	if _, _, err := serving.Of(e).Line(ctx, string(forged)); !errors.Is(err, engine.ErrUnknownTicket) {
		t.Errorf("%s, made of %s: %v", forged, tickets[0], err)
	}
}

func TestAllowsReturn(t *testing.T) {
	t.Parallel()
	w := &engine.WaitingRoom{ReturnURLs: []string{"https://shop.example/buy", "https://Tickets.example:8443", "http://localhost:3000/"}}
	for raw, want := range map[string]bool{
		"https://shop.example/buy":                             true,
		"https://shop.example:443/buy/":                        true,
		"https://SHOP.example/buy/now?night=2":                 true,
		"https://tickets.example:8443/?x=%2F":                  true,
		"http://localhost:3000/a/b":                            true,
		"https://shop.example/buying":                          false,
		"https://shop.example/":                                false,
		"https://shop.example/buy/../steal":                    false,
		"https://shop.example/buy/%2e%2e/steal":                false,
		"https://shop.example/buy%2f..%2fsteal":                false,
		"https://shop.example:444/buy":                         false,
		"http://shop.example/buy":                              false,
		"https://shop.example.evil.com/buy":                    false,
		"https://shop.example@evil.com/buy":                    false,
		"https://evil.com\\@shop.example/buy":                  false,
		"https://evil.com/https://shop.example/":               false,
		"//shop.example/buy":                                   false,
		"/buy":                                                 false,
		"javascript:alert(1)":                                  false,
		"https://tickets.example/":                             false,
		"https://shop.example/buy\n":                           false,
		"https://shop.example/buy#usher_token":                 false,
		"":                                                     false,
		"https://shop.example/buy/" + strings.Repeat("a", 500): false,
	} {
		if got := w.AllowsReturn(raw); got != want {
			t.Errorf("%q: %v", raw, got)
		}
	}
	if (*engine.WaitingRoom)(nil).AllowsReturn("https://shop.example/buy") {
		t.Error("an event without a waiting room sends buyers away")
	}
}

// TestWaitingRoomSpec: errors name the field with the invalid value.
func TestWaitingRoomSpec(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	room := func(change func(*engine.WaitingRoom)) engine.EventSpec {
		w := &engine.WaitingRoom{MaxActive: 10, NewPerMinute: 60}
		change(w)
		return engine.EventSpec{VenueID: "hall", EventDate: "2094-06-01", ChartID: "small", WaitingRoom: w}
	}
	many := make([]string, 17)
	for i := range many {
		many[i] = "https://shop.example/"
	}
	for _, c := range []struct {
		field  string
		change func(*engine.WaitingRoom)
	}{
		{"scope", func(w *engine.WaitingRoom) { w.Scope = "venue" }},
		{"scope", func(w *engine.WaitingRoom) { w.Scope = engine.ScopeSeries }},
		{"tiers.gold", func(w *engine.WaitingRoom) { w.Tiers = map[string]string{"gold": "0:1"} }},
		{"tiers.gold", func(w *engine.WaitingRoom) { w.Tiers = map[string]string{"gold": "1:1001"} }},
		{"tiers.gold", func(w *engine.WaitingRoom) { w.Tiers = map[string]string{"gold": "03:1"} }},
		{"tiers.gold", func(w *engine.WaitingRoom) { w.Tiers = map[string]string{"gold": "3"} }},
		{"max_active", func(w *engine.WaitingRoom) { w.MaxActive = 0 }},
		{"pace", func(w *engine.WaitingRoom) { w.Pace = "brisk" }},
		{"return_urls", func(w *engine.WaitingRoom) { w.ReturnURLs = many }},
		{"return_urls[0]", func(w *engine.WaitingRoom) { w.ReturnURLs = []string{"http://shop.example/"} }},
		{"return_urls[1]", func(w *engine.WaitingRoom) {
			w.ReturnURLs = []string{"https://shop.example/", "https://shop.example/?a=1"}
		}},
		{"return_urls[0]", func(w *engine.WaitingRoom) { w.ReturnURLs = []string{"https:shop.example"} }},
	} {
		_, err := e.CreateEvent(t.Context(), room(c.change))
		wantInvalid(t, c.field, err, "waiting_room."+c.field)
	}
}

// TestLineInside: LineOf finds a line by its event. On each replica the line has its tickets by number and
// by id, and its admissions.
func TestLineInside(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewRunningClock()
	room := waitingRoom(func(w *engine.WaitingRoom) {
		w.MaxActive = 2
		w.FirstUseSeconds = 300
		w.SessionSeconds = 1200
	})
	opened := onsaleIn(clock, time.Hour)
	e, ids := openHouse(t, engine.Config{Replicas: 3, Groups: 1, Clock: clock},
		engine.EventSpec{WaitingRoom: room, OnsaleAt: opened}, engine.EventSpec{})
	ctx := t.Context()
	line := must(serving.Of(e).LineOf(ctx, ids[0]))(t)
	wantIs(t, "the line of an event without a room", errOf(serving.Of(e).LineOf(ctx, ids[1])), engine.ErrNoWaitingRoom)
	const people = 5
	for n, holder := range holders(people) {
		p := join(t, e, ids[0], holder)
		if got, ok := line.Number(p.Ticket); !ok || got != uint32(n+1) || line.Ticket(got) != p.Ticket {
			t.Errorf("ticket %s is number %d, %v: %s", p.Ticket, got, ok, line.Ticket(got))
		}
		forged := p.Ticket[:len(p.Ticket)-2] + map[bool]string{true: "00", false: "11"}[p.Ticket[len(p.Ticket)-2] != '0']
		if _, ok := line.Number(forged); ok {
			t.Errorf("%s has a number", forged)
		}
	}
	if line.Replicas() != 3 {
		t.Fatalf("%d replicas", line.Replicas())
	}
	look := func(replica int) (drawn bool, inside, started, told, bytes int, until int64) {
		noError(t, line.InspectReplica(replica, func(v serving.LineDetails) {
			drawn = v.Drawn()
			inside = v.Inside()
			bytes = v.Bytes()
			v.Admitted(func(n uint32, deadline int64, begun bool) {
				until = deadline
				started += countIf(begun)
				if state, _ := v.At(n); engine.QueueState(state) != engine.QueueAdmitted {
					t.Errorf("ticket %d has an admission, and is %s", n, state)
				}
			})
			for n := range uint32(people + 2) {
				told += countIf(v.ETA(n) != nil)
			}
		}))
		return
	}
	for r := range line.Replicas() {
		eventually(t, "the replica has everybody", func() bool {
			var last string
			err := line.InspectReplica(r, func(v serving.LineDetails) { last, _ = v.At(people) })
			return err == nil && engine.QueueState(last) == engine.QueueLobby // before that, this replica may not even have the waiting room
		})
		if drawn, inside, _, told, bytes, _ := look(r); drawn || inside != 0 || told != 0 || bytes < 26*people {
			t.Errorf("replica %d before the opening: drawn %v, %d inside, %d were told a wait, %d bytes", r, drawn, inside, told, bytes)
		}
	}
	clock.Advance(time.Hour)
	for r := range line.Replicas() {
		eventually(t, "two are inside", func() bool {
			drawn, inside, _, told, _, _ := look(r)
			return drawn && inside == 2 && told == 0 // nobody has left yet
		})
		if _, _, started, _, _, until := look(r); started != 0 || until < opened.Add(298*time.Second).UnixMilli() || until > clock.Wall().Add(301*time.Second).UnixMilli() {
			t.Errorf("replica %d: %d sessions, until %d", r, started, until)
		}
	}
	for _, holder := range holders(people) {
		if p := join(t, e, ids[0], holder); p.AdmissionToken != "" {
			must(e.Rooms().VerifyAdmission(ctx, engine.VerifyRequest{EventID: ids[0], HolderID: holder, Token: p.AdmissionToken, Start: true}))(t)
		}
	}
	eventually(t, "both sessions have begun", func() bool {
		_, _, started, _, _, until := look(2)
		return started == 2 && until > clock.Wall().Add(10*time.Minute).UnixMilli()
	})
}

func countIf(b bool) int {
	if b {
		return 1
	}
	return 0
}

// TestWaitingRoomRestored: after a restore, places from before the backup continue, later ones are unknown,
// and tokens of the old cluster are invalid.
func TestWaitingRoomRestored(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 1}, engine.EventSpec{WaitingRoom: waitingRoom(func(w *engine.WaitingRoom) { w.MaxActive = 1 })})
	ada := admittedTo(t, e, ids[0], "ada")
	bob := join(t, e, ids[0], "bob")
	raw := backupOf(t, e)
	after := join(t, e, ids[0], "after")
	again, _ := restore(t, raw, engine.RestoreOptions{})
	if p := positionOf(t, again, bob.Ticket); p.Ticket != bob.Ticket || p.Entrant != bob.Entrant {
		t.Errorf("bob: %+v, and restored %+v", bob, p)
	}
	other := join(t, again, ids[0], "other")
	if other.Ticket == after.Ticket {
		t.Errorf("the ticket %s was given twice", other.Ticket)
	}
	wantIs(t, "of after the backup", errOf(again.QueuePlace(t.Context(), after.Ticket)), engine.ErrUnknownTicket)
	turnedAway(t, "a token of the old cluster", again, seat(ids[0], "ada", ada.AdmissionToken, "A-1"), engine.ErrAdmissionInvalid)
	if r := roomOf(t, again, ids[0]); r.Epoch == roomOf(t, e, ids[0]).Epoch {
		t.Error("the epoch is the old one")
	}
}

func TestRoomMetrics(t *testing.T) {
	t.Parallel()
	reg := prometheus.NewRegistry()
	e, ids := openHouse(t, engine.Config{Groups: 1, Registerer: reg}, engine.EventSpec{WaitingRoom: waitingRoom(nil)})
	p := admittedTo(t, e, ids[0], "ada")
	join(t, e, ids[0], "ada")
	claim(t, e, seat(ids[0], "ada", p.AdmissionToken, "A-1"))
	turnedAway(t, "no token", e, seat(ids[0], "ada", "", "A-1"), engine.ErrAdmissionRequired)
	turnedAway(t, "another's", e, seat(ids[0], "bob", p.AdmissionToken, "A-1"), engine.ErrAdmissionForeign)
	setRoom(t, e, ids[0], engine.RoomChange{State: new("closed")})
	if _, err := e.Join(t.Context(), engine.JoinRequest{EventID: ids[0], HolderID: "late"}); !errors.Is(err, engine.ErrRoomClosed) {
		t.Error(err)
	}
	families := must(reg.Gather())(t)
	var got bytes.Buffer
	for _, f := range families {
		for _, m := range f.GetMetric() {
			if name := f.GetName(); (name == "usher_queue_joins_total" || name == "usher_admissions_shown_total") && m.GetCounter().GetValue() > 0 {
				fmt.Fprintf(&got, "%s %s %v\n", name, m.GetLabel()[0].GetValue(), m.GetCounter().GetValue())
			}
		}
	}
	want := strings.Join([]string{
		"usher_admissions_shown_total foreign 1", "usher_admissions_shown_total granted 1", "usher_admissions_shown_total required 1",
		"usher_queue_joins_total known 1", "usher_queue_joins_total new 1", "usher_queue_joins_total refused 1", "",
	}, "\n")
	if got.String() != want {
		t.Errorf("metrics:\n%swant:\n%s", got.String(), want)
	}
}

// TestRoomOfOldEvent: an event from an older release has a waiting room in its settings, but none in the
// log. The first call that needs the room creates it.
func TestRoomOfOldEvent(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	e := start(t, engine.Config{Groups: 1})
	putChart(t, e, "one", smallChart(1))
	spec := engine.EventSpec{VenueID: "hall", EventDate: "2094-05-01", ChartID: "one", Series: "run", WaitingRoom: &engine.WaitingRoom{MaxActive: 1, NewPerMinute: 60}}
	set := must(settings.New((*settings.Spec)(&spec)))(t)
	set.WaitingRoom.Scope = "" // this field did not exist then
	sum := must(e.Parts().Catalog.ChartSum(ctx, "one", ""))(t)
	meta := must(set.Encode())(t)
	assignment := &directory.PlaceEvent{Series: set.Series, ChartID: set.ChartID, Create: shard.CreateEvent{
		ID: set.EventID(), Chart: sum, Meta: meta, Rules: set.Rules(), Epoch: [16]byte{1}, Secret: [32]byte{2},
	}}
	commit(t, e, 0, assignment)
	var p *directory.Placement
	var create shard.CreateEvent
	noError(t, e.Parts().Replicas.Reader(0).ViewDirectory(func(d *directory.Directory) {
		p = d.Placement(assignment.Create.ID)
		create = d.CreationOf(p)
		wantIs(t, "Send", e.Parts().Charts.Send(ctx, int(p.Group), d.Chart(sum)), nil)
	}))
	commit(t, e, int(p.Group), &create)
	commit(t, e, 0, &directory.ActivateEvent{EventID: create.ID})
	got, err := e.Join(ctx, engine.JoinRequest{EventID: create.ID, HolderID: "ada"})
	if err != nil || got.State != engine.QueueAdmitted {
		t.Fatalf("%+v, %v", got, err)
	}
	if r, err := e.Rooms().Room(ctx, create.ID); err != nil || r.RoomID != "event/"+create.ID || r.MaxActive != 1 {
		t.Errorf("%+v, %v", r, err)
	}
	if _, err := e.Hold(ctx, engine.HoldRequest{EventID: create.ID, SeatIDs: []string{"A-1"}, HolderID: "ada", AdmissionToken: got.AdmissionToken}); err != nil {
		t.Error(err)
	}
}

func TestEventHasThePresentLimitsOfItsRoom(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	night := engine.EventSpec{Series: "run", WaitingRoom: waitingRoom(nil)}
	e, ids := openHouse(t, engine.Config{Groups: 1}, night, night)
	setRoom(t, e, ids[0], engine.RoomChange{MaxActive: new(7), NewPerMinute: new(30)})
	wantLimits := func(what string, ev engine.Event, err error) {
		t.Helper()
		if err != nil {
			t.Errorf("%s: %v", what, err)
		} else if w := ev.WaitingRoom; w.MaxActive != 7 || w.NewPerMinute != 30 {
			t.Errorf("%s has the room %+v", what, w)
		}
	}
	shown, err := e.Event(ctx, ids[1])
	wantLimits("the other night", shown, err)

	// Settings may be sent as they were read, or as they were first written.
	present := waitingRoom(func(w *engine.WaitingRoom) {
		w.MaxActive = 7
		w.NewPerMinute = 30
	})
	for i, room := range []*engine.WaitingRoom{present, night.WaitingRoom} {
		ev, err := change(t, e, ids[0], func(s *engine.EventSpec) { s.WaitingRoom = room })
		wantLimits("a changed night", ev, err)
		ev, err = e.CreateEvent(ctx, engine.EventSpec{VenueID: "house", ChartID: "house", Series: "run", EventDate: fmt.Sprint("2099-07-0", i+1), WaitingRoom: room})
		wantLimits("a new night", ev, err)
	}
	wantInvalid(t, "other limits", errOf(e.ChangeEvent(ctx, editRoom(ids[0], func(w *engine.WaitingRoom) { w.MaxActive = 8 }))), "waiting_room")

	for i, series := range []string{"run", "another"} {
		ev, err := e.CopyEvent(ctx, engine.EventCopy{EventID: ids[0], Change: func(s *engine.EventSpec) error {
			s.EventDate = fmt.Sprint("2099-08-0", i+1)
			s.Series = series
			return nil
		}})
		wantLimits("a copy", ev, err)
	}
}
