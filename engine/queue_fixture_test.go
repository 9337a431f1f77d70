package engine_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

// waitingRoom returns settings with fast admissions, which a test can change.
func waitingRoom(change func(*engine.WaitingRoom)) *engine.WaitingRoom {
	w := &engine.WaitingRoom{MaxActive: 1000, NewPerMinute: 600_000}
	if change != nil {
		change(w)
	}
	return w
}

func join(t testing.TB, e *engine.Engine, event, holder string) engine.Place {
	t.Helper()
	return joinWith(t, e, engine.JoinRequest{EventID: event, HolderID: holder})
}

func joinWith(t testing.TB, e *engine.Engine, r engine.JoinRequest) engine.Place {
	t.Helper()
	return must(e.Join(t.Context(), r))(t)
}

func positionOf(t testing.TB, e *engine.Engine, ticket string) engine.Place {
	t.Helper()
	return must(e.QueuePlace(t.Context(), ticket))(t)
}

// admittedTo joins, waits until the holder is admitted, and returns the place with its token.
func admittedTo(t testing.TB, e *engine.Engine, event, holder string) engine.Place {
	t.Helper()
	p := join(t, e, event, holder)
	eventually(t, holder+" is admitted", func() bool {
		p = positionOf(t, e, p.Ticket)
		return p.State == engine.QueueAdmitted
	})
	if p.AdmissionToken == "" || p.ExpiresAt == nil {
		t.Fatalf("admitted: %+v", p)
	}
	return p
}

func roomOf(t testing.TB, e *engine.Engine, event string) engine.Room {
	t.Helper()
	return must(e.Rooms().Room(t.Context(), event))(t)
}

func setRoom(t testing.TB, e *engine.Engine, event string, c engine.RoomChange) engine.Room {
	t.Helper()
	return must(e.Rooms().SetRoom(t.Context(), event, c))(t)
}

// wantPosition checks the state and position of a queue ticket; position 0 means none.
func wantPosition(t testing.TB, p engine.Place, state engine.QueueState, position int) {
	t.Helper()
	got := 0
	if p.Position != nil {
		got = *p.Position
	}
	if p.State != state || got != position || (p.Ahead == nil) != (position == 0) || p.Ahead != nil && *p.Ahead != position-1 {
		t.Fatalf("%s, position %d: %+v; want %s, %d", p.State, got, p, state, position)
	}
}

func holders(n int) []string {
	out := make([]string, n)
	for i := range out {
		out[i] = fmt.Sprintf("holder-%d", i)
	}
	return out
}

// onsaleIn returns the time after d, for the fields of an EventSpec.
func onsaleIn(c *enginetest.Clock, d time.Duration) *time.Time {
	at := c.Wall().Add(d)
	return &at
}
