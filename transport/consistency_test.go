package transport

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/enginetest"
	"github.com/usherhq/usher/transport/internal/live"
)

// levelRecorder is a fake engine that records, by method, with which consistency levels it was read.
type levelRecorder struct {
	fakeEngine
	mu   sync.Mutex
	seen map[string][]engine.Consistency
}

func (l *levelRecorder) note(ctx context.Context, method string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.seen[method] = append(l.seen[method], engine.ConsistencyFrom(ctx))
}

// take returns the levels of a method's calls, and clears all records.
func (l *levelRecorder) take(method string) []engine.Consistency {
	l.mu.Lock()
	defer l.mu.Unlock()
	seen := l.seen[method]
	clear(l.seen)
	return seen
}

func (l *levelRecorder) Event(ctx context.Context, id string) (engine.Event, error) {
	l.note(ctx, "Event")
	return l.Fake.Event(ctx, id)
}

func (l *levelRecorder) Events(ctx context.Context, f engine.EventFilter) (engine.EventPage, error) {
	l.note(ctx, "Events")
	return l.Fake.Events(ctx, f)
}

func (l *levelRecorder) SeatVersion(ctx context.Context, id string) (engine.Cursor, error) {
	l.note(ctx, "SeatVersion")
	return l.Fake.SeatVersion(ctx, id)
}

func (l *levelRecorder) Changes(ctx context.Context, id string, since ...uint64) (engine.Changes, error) {
	l.note(ctx, "Changes")
	return l.Fake.Changes(ctx, id, since...)
}

func (l *levelRecorder) HoldByID(ctx context.Context, id string) (engine.Hold, error) {
	l.note(ctx, "HoldByID")
	return l.Fake.HoldByID(ctx, id)
}

func (l *levelRecorder) BookingByID(ctx context.Context, id string) (engine.Booking, error) {
	l.note(ctx, "BookingByID")
	return l.Fake.BookingByID(ctx, id)
}

func newLevelRecorder(t *testing.T) (*testServer, *levelRecorder) {
	f := enginetest.NewFake()
	f.AddEvent(enginetest.EventID, 20)
	l := &levelRecorder{fakeEngine: fakeEngine{Fake: f}, seen: map[string][]engine.Consistency{}}
	h := serveEngine(t, l)
	h.fake = f
	return h, l
}

func TestReadsNameTheirConsistency(t *testing.T) {
	h, l := newLevelRecorder(t)
	for path, method := range map[string]string{
		"/v1/events": "Events", "/v1/events/" + enginetest.EventID: "Event", testSeats: "SeatVersion",
		"/v1/reservations/hold_1": "HoldByID", "/v1/bookings/book_1": "BookingByID",
	} {
		for query, want := range map[string]engine.Consistency{
			"": engine.Stale, "?consistency=stale": engine.Stale, "?consistency=leader": engine.Leader, "?consistency=linearizable": engine.Linearizable,
		} {
			l.take("")
			a := h.call("GET", path+query, "")
			// What is read after the first call may come from this replica, which has caught up.
			if seen := l.take(method); len(seen) == 0 || seen[0] != want {
				t.Errorf("%s%s: %d, read at %v, want %v", path, query, a.status, seen, want)
			}
		}
		for _, query := range []string{"?consistency=strong", "?consistency=", "?consistency=leader&consistency=stale", "?consistency=Leader"} {
			a := h.want(h.call("GET", path+query, ""), 400, "bad_request")
			if a.json["field"] != "consistency" {
				t.Errorf("%s%s: %v", path, query, a.json)
			}
		}
	}
	for query, want := range map[string]string{"": "public, max-age=1, stale-while-revalidate=5", "?consistency=leader": "no-cache"} {
		if got := h.call("GET", testSeats+query, "").header.Get("Cache-Control"); got != want {
			t.Errorf("%s%s may be cached: %s", testSeats, query, got)
		}
	}
}

// TestHubsReadTheirOwnReplica checks that hubs read this replica's memory, so that no follower waits for a leader.
func TestHubsReadTheirOwnReplica(t *testing.T) {
	h, l := newLevelRecorder(t)
	c := h.dial(live.ProtocolJSON)
	c.subscribe(1)
	c.readFrame()
	l.take("")
	h.fake.Set(enginetest.EventID, engine.SeatHeld, 3)
	var seen []engine.Consistency
	for deadline := time.Now().Add(aWhile); len(seen) == 0 && time.Now().Before(deadline); time.Sleep(5 * time.Millisecond) {
		seen = l.take("Changes")
	}
	if len(seen) == 0 || seen[0] != engine.Local {
		t.Errorf("the hub read at %v", seen)
	}
}
