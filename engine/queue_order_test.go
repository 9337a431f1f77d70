package engine_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/csv"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

// TestDraw: holders who join before the opening are ordered by a draw that anyone can verify. Those who
// leave before the draw are not in it, and those who come later are behind it.
func TestDraw(t *testing.T) {
	t.Parallel()
	withReplicas(t, func(t *testing.T, replicas int) {
		clock := enginetest.NewRunningClock()
		room := waitingRoom(func(w *engine.WaitingRoom) {
			w.MaxActive = 2
			w.Tiers = map[string]string{"gold, \"the best\"": "1:1"}
		})
		e, ids := openHouse(t, engine.Config{Replicas: replicas, Groups: 1, Clock: clock}, engine.EventSpec{WaitingRoom: room, OnsaleAt: onsaleIn(clock, time.Hour)})
		ctx := t.Context()
		var tickets []string
		for i := range 60 {
			r := engine.JoinRequest{EventID: ids[0], HolderID: fmt.Sprint("holder-", i)}
			if i%3 == 0 {
				r.Tier = "gold, \"the best\""
			}
			p := joinWith(t, e, r)
			wantPosition(t, p, engine.QueueLobby, 0)
			if p.InLobby != i+1 || p.Phase != "before" || p.OpensAt == nil || p.Drawn != 0 || (p.ETA != nil) != (i < room.MaxActive) {
				t.Fatalf("in the lobby: %+v, %+v", p, p.ETA)
			}
			if p.ETA != nil && (p.ETA.Low < 3500 || p.ETA.Low > 3600) { // all who are in the lobby get in at the opening
				t.Fatalf("the wait in the lobby: %+v", p.ETA)
			}
			tickets = append(tickets, p.Ticket)
		}
		noError(t, e.LeaveQueue(ctx, tickets[59]))
		before, err := e.Rooms().DrawOf(ctx, ids[0])
		if err != nil || before.Done || len(before.Commitment) != 64 || before.Seed+before.Digest != "" || before.At != nil {
			t.Fatalf("before the draw: %+v, %v", before, err)
		}
		if err := e.Rooms().WriteEntrants(ctx, ids[0], &bytes.Buffer{}); !errors.Is(err, engine.ErrDrawNotDone) {
			t.Fatalf("the list before the draw: %v", err)
		}
		clock.Advance(time.Hour + time.Second)
		var d engine.Draw
		eventually(t, "the draw", func() bool {
			d = must(e.Rooms().DrawOf(ctx, ids[0]))(t)
			return d.Done && roomOf(t, e, ids[0]).Admitted == 2
		})
		late := join(t, e, ids[0], "late")
		if *late.Position != 58 || late.Phase != "line" {
			t.Errorf("who comes late: %+v", late)
		}
		checkDraw(t, e, ids[0], before.Commitment, d, tickets[:59])
	})
}

func checkDraw(t *testing.T, e *engine.Engine, event, commitment string, d engine.Draw, tickets []string) {
	t.Helper()
	seed, err := hex.DecodeString(d.Seed)
	if sum := sha256.Sum256(seed); err != nil || d.Commitment != commitment || hex.EncodeToString(sum[:]) != commitment || d.Entrants != len(tickets) {
		t.Fatalf("%+v, %v", d, err)
	}
	if len(d.Entropy) != 64 {
		t.Errorf("the leader has added the entropy %q", d.Entropy)
	}
	var list bytes.Buffer
	noError(t, e.Rooms().WriteEntrants(t.Context(), event, &list))
	rows, err := csv.NewReader(&list).ReadAll()
	if err != nil || len(rows) != len(tickets)+1 || !slices.Equal(rows[0], []string{"entrant", "tier", "place"}) {
		t.Fatalf("the list: %v, %d lines", err, len(rows))
	}
	digest := sha256.New()
	positions := make(map[string][]int)
	for i, row := range rows[1:] {
		id, err := hex.DecodeString(row[0])
		n, err2 := strconv.Atoi(row[2])
		noError(t, errors.Join(err, err2))
		digest.Write(id)
		positions[row[1]] = append(positions[row[1]], n)
		if p := positionOf(t, e, tickets[i]); p.Entrant != row[0] || p.Tier != row[1] || p.Drawn != n {
			t.Errorf("line %d is %q, its ticket %+v", i+2, row, p)
		}
	}
	if hex.EncodeToString(digest.Sum(nil)) != d.Digest {
		t.Error("the digest is not that of the list")
	}
	if len(positions) != 2 {
		t.Errorf("%d lanes", len(positions))
	}
	for tier, got := range positions {
		slices.Sort(got)
		for i, n := range got {
			if n != i+1 {
				t.Fatalf("places of %q: %v", tier, got)
			}
		}
	}
}

// TestTiers: when both the tier and the general lane are full, they are admitted by the tier's ratio, and
// the positions show this order beforehand.
func TestTiers(t *testing.T) {
	t.Parallel()
	room := waitingRoom(func(w *engine.WaitingRoom) {
		w.MaxActive = 1
		w.Tiers = map[string]string{"gold": "3:1"}
	})
	e, ids := openHouse(t, engine.Config{Groups: 1}, engine.EventSpec{WaitingRoom: room})
	join(t, e, ids[0], "first")
	var general, gold []string
	for i := range 12 {
		general = append(general, join(t, e, ids[0], fmt.Sprint("holder-", i)).Ticket)
	}
	for i := range 4 {
		gold = append(gold, joinWith(t, e, engine.JoinRequest{EventID: ids[0], HolderID: fmt.Sprint("gold-", i), Tier: "gold"}).Ticket)
	}
	at := make([]bool, 17) // true at the positions of gold tickets
	for _, ticket := range gold {
		at[*positionOf(t, e, ticket).Position] = true
	}
	for _, ticket := range general {
		if at[*positionOf(t, e, ticket).Position] {
			t.Errorf("two have position %d", *positionOf(t, e, ticket).Position)
		}
	}
	for from := 1; from <= 13; from += 4 {
		n := 0
		for _, g := range at[from : from+4] {
			if g {
				n++
			}
		}
		if n != 1 {
			t.Errorf("%d of positions %d…%d are gold", n, from, from+3)
		}
	}
}

func night(date string, change func(*engine.WaitingRoom)) engine.EventSpec {
	return engine.EventSpec{VenueID: "hall", EventDate: date, ChartID: "small", Series: "run", WaitingRoom: waitingRoom(change)}
}

// TestSeriesHasOneRoom: a holder has one place for all nights, in the order of preference. An admission is
// valid for each night, and a sold-out night is skipped.
func TestSeriesHasOneRoom(t *testing.T) {
	t.Parallel()
	withReplicas(t, func(t *testing.T, replicas int) {
		cfg := engine.Config{Dir: t.TempDir(), Replicas: replicas, Groups: 2}
		e, _ := open(t, cfg)
		ctx := t.Context()
		var ids []string
		for _, date := range []string{"2094-08-01", "2094-08-02", "2094-08-03"} {
			ev := must(e.CreateEvent(ctx, night(date, func(w *engine.WaitingRoom) { w.MaxActive = 1 })))(t)
			ids = append(ids, ev.EventID)
		}
		alone := must(e.CreateEvent(ctx, night("2094-08-04", func(w *engine.WaitingRoom) { w.Scope = engine.ScopeEvent })))(t)
		ada := joinWith(t, e, engine.JoinRequest{EventID: ids[0], HolderID: "ada", Nights: []string{ids[2], ids[0]}})
		if ada.EventID != ids[2] || !slices.Equal(ada.Events, []string{ids[2], ids[0]}) {
			t.Errorf("ada: %+v", ada)
		}
		if again := join(t, e, ids[1], "ada"); again.Ticket != ada.Ticket || again.New {
			t.Errorf("ada at another night: %+v", again)
		}
		bob := joinWith(t, e, engine.JoinRequest{EventID: ids[1], HolderID: "bob"})
		wantPosition(t, bob, engine.QueueWaiting, 1)
		if bob.EventID != ids[0] || !slices.Equal(bob.Events, ids) {
			t.Errorf("bob wants all: %+v", bob)
		}
		if r := roomOf(t, e, ids[1]); r.RoomID != "series/run" || !slices.Equal(r.Events, ids) || r.Joined != 2 {
			t.Errorf("%+v", r)
		}
		if r := roomOf(t, e, alone.EventID); r.RoomID != "event/"+alone.EventID || r.Joined != 0 {
			t.Errorf("%+v", r)
		}
		sellOut(t, e, ids[2], "ada", ada.AdmissionToken)
		if p := positionOf(t, e, ada.Ticket); p.EventID != ids[0] || p.State != engine.QueueAdmitted {
			t.Errorf("the third night is sold out: %+v", p)
		}
		h := claim(t, e, engine.HoldRequest{HolderID: "ada", AdmissionToken: ada.AdmissionToken, Items: items(ids[:2], "A-1")})
		if len(h.Items) != 2 {
			t.Errorf("two nights at once: %+v", h)
		}
		e = reopen(t, e, cfg)
		wantPosition(t, positionOf(t, e, bob.Ticket), engine.QueueWaiting, 1)
		if p := positionOf(t, e, ada.Ticket); !p.SessionStarted || !slices.Equal(p.Events, []string{ids[2], ids[0]}) {
			t.Errorf("ada, later: %+v", p)
		}
	})
}

// sellOut holds all seats of an event on smallChart.
func sellOut(t *testing.T, e *engine.Engine, event, holder, token string) (all []engine.Hold) {
	t.Helper()
	for row := range 3 {
		all = append(all, claim(t, e, engine.HoldRequest{EventID: event, HolderID: holder, AdmissionToken: token, SeatIDs: seatIDs(3, 10)[row*10 : row*10+10]}))
	}
	return all
}

// TestSoldOutIsPassedOver: a holder who wants only a sold-out night keeps the place, and the next one who
// wants another night is admitted.
func TestSoldOutIsPassedOver(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	ctx := t.Context()
	var ids []string
	for _, date := range []string{"2094-08-01", "2094-08-02"} {
		ev := must(e.CreateEvent(ctx, night(date, func(w *engine.WaitingRoom) { w.MaxActive = 1 })))(t)
		ids = append(ids, ev.EventID)
	}
	ada := admittedTo(t, e, ids[0], "ada")
	first := joinWith(t, e, engine.JoinRequest{EventID: ids[0], HolderID: "bob", Nights: ids[:1]})
	second := joinWith(t, e, engine.JoinRequest{EventID: ids[0], HolderID: "cyd", Nights: ids[1:]})
	holds := sellOut(t, e, ids[0], "ada", ada.AdmissionToken)
	if p := positionOf(t, e, first.Ticket); !p.NothingLeft || p.ETA != nil || p.State != engine.QueueWaiting {
		t.Errorf("bob: %+v", p)
	}
	noError(t, e.LeaveQueue(ctx, ada.Ticket))
	eventually(t, "cyd is admitted", func() bool { return positionOf(t, e, second.Ticket).State == engine.QueueAdmitted })
	wantPosition(t, positionOf(t, e, first.Ticket), engine.QueueWaiting, 1)
	noError(t, e.LeaveQueue(ctx, second.Ticket))
	noError(t, e.Release(ctx, engine.ReleaseRequest{HoldID: holds[0].HoldID}))
	eventually(t, "bob is admitted, as a hold was released", func() bool { return positionOf(t, e, first.Ticket).State == engine.QueueAdmitted })
}

// TestSeriesRoomsAreEqual: an event with other waiting room settings than its series is refused before it
// is placed.
func TestSeriesRoomsAreEqual(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	ctx := t.Context()
	must(e.CreateEvent(ctx, night("2094-08-01", nil)))(t)
	for what, change := range map[string]func(*engine.WaitingRoom){
		"more people": func(w *engine.WaitingRoom) { w.MaxActive++ },
		"a tier":      func(w *engine.WaitingRoom) { w.Tiers = map[string]string{"gold": "1:1"} },
		"an address":  func(w *engine.WaitingRoom) { w.ReturnURLs = []string{"https://shop.example/"} },
	} {
		_, err := e.CreateEvent(ctx, night("2094-08-02", change))
		wantInvalid(t, what, err, "waiting_room")
		if _, err := e.Event(ctx, "hall:2094-08-02"); err == nil {
			t.Errorf("%s: the event was placed", what)
		}
	}
	plain := night("2094-08-03", nil)
	plain.WaitingRoom = nil
	wantIs(t, "without a waiting room", errOf(e.CreateEvent(ctx, plain)), nil)
	filled := night("2094-08-04", func(w *engine.WaitingRoom) {
		yes := true
		w.SessionSeconds = 600
		w.FirstUseSeconds = 120
		w.Lobby = &yes
		w.Pace = "fixed"
		w.Scope = engine.ScopeSeries
	})
	wantIs(t, "the same, spelled out", errOf(e.CreateEvent(ctx, filled)), nil)
}
