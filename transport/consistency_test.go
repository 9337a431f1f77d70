package transport

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/live"
)

func TestReadsNameTheirConsistency(t *testing.T) {
	h := newServer(t, withFaults)
	for path, method := range map[string]string{
		"/v1/events": "Events", testEvent: "Event", testSeats: "SeatVersion", "/v1/reservations/hold_1": "HoldByID", "/v1/bookings/book_1": "BookingByID",
	} {
		for query, want := range map[string]engine.Consistency{
			"": engine.Stale, "?consistency=stale": engine.Stale, "?consistency=leader": engine.Leader, "?consistency=linearizable": engine.Linearizable,
		} {
			h.faults.take(method)
			a := h.get(path + query)
			// What is read after the first call may come from this replica, which has caught up.
			calls := h.faults.take(method)
			if throughGateway { // its mirror polls in the background
				calls = slices.DeleteFunc(calls, func(c engineCall) bool { return c.level == engine.Local })
			}
			a.require(len(calls) > 0 && calls[0].level == want, "calls of %s: %v, want the level %v", method, calls, want)
		}
		for _, query := range []string{"?consistency=strong", "?consistency=", "?consistency=leader&consistency=stale", "?consistency=Leader"} {
			h.get(path + query).invalid("consistency")
		}
	}
	h.get(testSeats+"?consistency=leader").hasHeader("Cache-Control", "private, no-cache")
}

// TestHubsReadTheirOwnReplica checks that hubs read this replica's memory, so that no follower waits for a leader.
func TestHubsReadTheirOwnReplica(t *testing.T) {
	h := newServer(t, withFaults)
	h.follower(live.ProtocolJSON).until(h.take(3))
	calls := h.faults.take("Changes")
	if len(calls) == 0 || slices.ContainsFunc(calls, func(c engineCall) bool { return c.level != engine.Local }) {
		t.Errorf("the hub's reads: %v", calls)
	}
}

// setStale makes the engine report that it may be behind by so much.
func (h *testServer) setStale(d time.Duration) {
	h.faults.stub("Stale", func(string) (time.Duration, error) { return d, nil })
}

// TestStaleIsMarked checks that header and body of a stale response say so. Stale and fresh responses must have different
// ETags, so that a cache cannot mix them up.
func TestStaleIsMarked(t *testing.T) {
	h := newServer(t, withFaults)
	_, season := h.season(2040, "hall", "hall")
	for _, c := range []struct{ path, accept string }{
		{testSeats, "application/json"}, {testSeats + "?section=S0", "application/json"}, {testSeats, packedType}, {testEvent, "application/json"},
		{season + "/seats", "application/json"},
	} {
		ask := func(behind time.Duration, tag string, status int, seconds string) string {
			t.Helper()
			h.setStale(behind)
			a := h.get(c.path, "Accept: "+c.accept, "If-None-Match: "+tag).is(status).hasHeader("Usher-Stale", seconds)
			a.require(a.json == nil || (a.at("stale") == true) == (behind > 0), "the engine is %v behind", behind)
			return a.header.Get("ETag")
		}
		fresh := ask(0, `"none"`, 200, "")
		ask(0, fresh, 304, "")
		stale := ask(4200*time.Millisecond, fresh, 200, "4")
		ask(100*time.Millisecond, stale, 304, "1")
		if again, back := ask(9*time.Second, stale, 304, "9"), ask(0, stale, 200, ""); stale == fresh || again != stale || back != fresh {
			t.Errorf("%s: the ETags are %s, %s, %s and %s", c.path, fresh, stale, again, back)
		}
	}
}

// TestStaleIsToldLive checks that followers are told when an event becomes stale and when it is fresh again. New
// followers are told right after the seat map, and changes continue.
func TestStaleIsToldLive(t *testing.T) {
	bothProtocols(t, func(t *testing.T, protocol string) {
		h := newServer(t, withFaults)
		c := h.follower(protocol)
		since := time.Now().Add(-4 * time.Second)
		h.faults.stub("Stale", func(string) (time.Duration, error) { return time.Since(since), nil })
		c.next("stale").field("event_id", testEventID).field("seconds", int(time.Since(since).Round(time.Second).Seconds()))
		h.follower(protocol).next("stale").field("event_id", testEventID)
		c.until(h.take(3))
		back := c.reconnect(2)
		back.response(2, "recovered")
		back.next("stale")

		h.setStale(0)
		c.next("fresh").field("event_id", testEventID)
		c.checkQuiet()
	})
}

// TestStaleWhileUnreadable checks that followers are told that an event is stale even if its replica has stopped and
// cannot be read.
func TestStaleWhileUnreadable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, withFaults)
		c := h.follower(live.ProtocolJSON)
		h.faults.fail("SeatVersion", engine.ErrHalted)
		h.setStale(5 * time.Second)
		c.next("stale")
		if throughGateway { // its own copy can still be read
			h.get(testSeats).is(200).field("stale", true)
		} else {
			h.get(testSeats).fails(503, "halted")
		}
	})
}
