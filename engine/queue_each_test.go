package engine_test

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
)

type positionResult struct {
	engine.Place
	err     error
	answers int
}

// collect returns the results of a call of JoinEach or QueuePlaces with n items.
func collect(t *testing.T, n int, call func(answer func(int, engine.Place, error))) []positionResult {
	t.Helper()
	all := make([]positionResult, n)
	call(func(i int, p engine.Place, err error) { all[i] = positionResult{p, err, all[i].answers + 1} })
	for i, r := range all {
		if r.answers != 1 {
			t.Fatalf("item %d has %d results", i, r.answers)
		}
	}
	return all
}

func joinEach(ctx context.Context, t *testing.T, e *engine.Engine, rs ...engine.JoinRequest) []positionResult {
	t.Helper()
	callers := make([]context.Context, len(rs))
	for i, r := range rs {
		callers[i] = engine.WithCaller(ctx, engine.BuyerCaller(r.HolderID))
	}
	return collect(t, len(rs), func(answer func(int, engine.Place, error)) { e.JoinEach(ctx, callers, rs, answer) })
}

func (r positionResult) wantSame(t *testing.T, what any, p engine.Place, err error) {
	t.Helper()
	p.New, p.ServerTime = r.New, r.ServerTime
	if !reflect.DeepEqual(r.Place, p) || fmt.Sprint(r.err) != fmt.Sprint(err) {
		t.Errorf("%+v:\nin a batch %+v, %v\nalone      %+v, %v", what, r.Place, r.err, p, err)
	}
}

// Each item of a batch gets what it gets alone, whatever the others are.
func TestJoinEachAndQueuePlaces(t *testing.T) {
	t.Parallel()
	withReplicas(t, func(t *testing.T, replicas int) {
		tiers := engine.EventSpec{Series: "tour", WaitingRoom: waitingRoom(func(w *engine.WaitingRoom) {
			w.Scope = "series"
			w.Tiers = map[string]string{"gold": "3:1"}
		})}
		e, ids := openHouse(t, engine.Config{Replicas: replicas, Groups: 2, Clock: enginetest.NewClock(time.Now())}, tiers, tiers,
			engine.EventSpec{WaitingRoom: waitingRoom(invitedOnly)}, engine.EventSpec{WaitingRoom: waitingRoom(nil)},
			engine.EventSpec{WaitingRoom: waitingRoom(nil), Unpublished: true}, engine.EventSpec{})
		ctx := t.Context()
		tour := ids[0]
		invited := ids[2]
		closed := ids[3]
		invite(t, e, invited, engine.Invitation{Code: "for-one-only"})
		admittedTo(t, e, closed, "early")
		join(t, e, ids[4], "staff")
		for event, state := range map[string]string{tour: "paused", invited: "paused", closed: "closed"} {
			setRoom(t, e, event, engine.RoomChange{State: &state})
		}
		rs := []engine.JoinRequest{
			{EventID: tour}, {EventID: tour, HolderID: "a", Tier: "iron"}, {EventID: tour, HolderID: "a", Nights: []string{ids[4]}},
			{EventID: invited, HolderID: "a"}, {EventID: invited, HolderID: "a", Invitation: "no-such-code"},
			{EventID: invited, HolderID: "a", Invitation: "for-one-only"}, {EventID: invited, HolderID: "b", Invitation: "for-one-only"},
			{EventID: closed, HolderID: "early"}, {EventID: closed, HolderID: "late"},
			{EventID: ids[4], HolderID: "a"}, {EventID: ids[5], HolderID: "a"}, {EventID: "nowhere:2030-01-01", HolderID: "a"},
		}
		const crowd = 300
		for i, holder := range append(holders(crowd), "holder-0") {
			rs = append(rs, engine.JoinRequest{EventID: tour, HolderID: holder, Tier: []string{"", "gold"}[i%2], Nights: [][]string{nil, nil, {ids[1]}, {ids[1], tour}}[i%4]})
		}
		fresh := 0
		tickets := []string{"", "no ticket"}
		for i, got := range joinEach(ctx, t, e, rs...) {
			p, err := e.Join(engine.WithCaller(ctx, engine.BuyerCaller(rs[i].HolderID)), rs[i])
			got.wantSame(t, rs[i], p, err)
			if got.New {
				fresh++
			}
			if err == nil {
				tickets = append(tickets, p.Ticket, p.Ticket[:len(p.Ticket)-3]+"000")
			}
		}
		if fresh != crowd+1 {
			t.Errorf("%d new places, want %d", fresh, crowd+1)
		}
		for i, got := range collect(t, len(tickets), func(answer func(int, engine.Place, error)) { e.QueuePlaces(ctx, tickets, answer) }) {
			p, err := e.QueuePlace(ctx, tickets[i])
			got.wantSame(t, tickets[i], p, err)
		}
	})
}

// The log rejects the joins of a key that was revoked after they were authenticated, and only those.
func TestJoinEachKeepsItsCallersKeys(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 1}, engine.EventSpec{WaitingRoom: waitingRoom(nil)})
	ctx := t.Context()
	join(t, e, ids[0], "first")
	var callers []context.Context
	for _, name := range []string{"kept", "revoked"} {
		key := must(e.Access().Create(ctx, access.NewKey{Name: name, Role: access.Shop}))(t)
		callers = append(callers, engine.WithCaller(ctx, engine.Caller{Identity: must(e.Access().Recognise(ctx, key.Secret))(t)}))
	}
	must(e.Access().Revoke(ctx, engine.CallerFrom(callers[1]).Identity.KeyID))(t)
	var rs []engine.JoinRequest
	for _, holder := range holders(6) {
		rs = append(rs, engine.JoinRequest{EventID: ids[0], HolderID: holder})
	}
	for i, got := range collect(t, len(rs), func(answer func(int, engine.Place, error)) { e.JoinEach(ctx, slices.Repeat(callers, 3), rs, answer) }) {
		if revoked := i%2 == 1; errors.Is(got.err, access.ErrUnauthenticated) != revoked || got.New == revoked {
			t.Errorf("join %d: %+v", i, got)
		}
	}
	for _, got := range collect(t, len(rs), func(answer func(int, engine.Place, error)) { e.JoinEach(ctx, callers, rs, answer) }) {
		wantInvalid(t, "too few callers", got.err, "callers")
	}
}

func TestJoinEachTakesAsManyAsFit(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{Groups: 1, MaxInFlight: 8}, engine.EventSpec{WaitingRoom: waitingRoom(nil)})
	join(t, e, ids[0], "first")
	var rs []engine.JoinRequest
	for _, holder := range holders(12) {
		rs = append(rs, engine.JoinRequest{EventID: ids[0], HolderID: holder})
	}
	for i, got := range joinEach(t.Context(), t, e, rs...) {
		if i >= 8 {
			wantRefusal(t, rs[i].HolderID, got.err, engine.ErrOverloaded)
		} else if !got.New {
			t.Errorf("%+v", got)
		}
	}
}
