package transport

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/live"
)

// oneFrameASecond makes a crowd of a few followers.
func oneFrameASecond(s *setup) { s.config.Limits.LiveFrames = 1 }

func (h *testServer) followers(n int, protocol string) (all []*client) {
	for range n {
		c := h.dial(protocol)
		c.subscribe(1)
		c.readSeats()
		all = append(all, c)
	}
	return all
}

// catchUpTime returns how long the clients take to have the event's seat map.
func catchUpTime(clients ...*client) time.Duration {
	start := time.Now()
	for _, c := range clients {
		c.catchUp()
	}
	return time.Since(start)
}

func TestACrowdTakesTurns(t *testing.T) {
	bothProtocols(t, func(t *testing.T, protocol string) {
		h := newServer(t, oneFrameASecond)
		crowd := h.followers(4, protocol)
		h.block(1)
		if took := catchUpTime(crowd...); took > 100*time.Millisecond {
			t.Errorf("a lone change took %v", took)
		}
		h.block(7, 2)
		time.Sleep(200 * time.Millisecond)
		h.unblock(1, 2)
		if took := catchUpTime(crowd...); took < 3*time.Second || took > 5*time.Second {
			t.Errorf("four turns took %v", took)
		}
	})
}

func TestOwnChangesSkipTheTurns(t *testing.T) {
	const call = `{"id":5,"call":"POST /v1/reservations","body":{"event_id":%q,"seat_ids":[%q]}}`
	for name, act := range map[string]func(c *client, token string){
		"granted on the websocket":  func(c *client, _ string) { c.send(call, testEventID, "s5") },
		"rejected on the websocket": func(c *client, _ string) { c.send(call, testEventID, "s2") },
		"granted over HTTP":         func(c *client, token string) { c.claim(testEventID, "42", `"seat_ids":["s5"]`, token).is(201) },
		"rejected over HTTP": func(c *client, token string) {
			c.claim(testEventID, "42", `"seat_ids":["s2"]`, token).fails(409, "seats_unavailable")
		},
		"elsewhere": func(c *client, _ string) {
			c.send(`{"id":5,"subscribe":{"event_id":%q,"topic":"holder","holder_id":"42"}}`, testEventID)
			c.response(5, "holder")
			must(c.engine.Hold(c.Context(), engine.HoldRequest{EventID: testEventID, SeatIDs: []string{"s5"}, HolderID: "42"}))
			c.response(5, "holder")
		},
		"a priority": func(c *client, _ string) {
			c.send(`{"id":5,"priority":{"event_id":%q,"level":"low"}}`, testEventID)
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := newServer(t, oneFrameASecond)
				_, admin, _ := h.key(`{"name":"ops","role":"admin"}`)
				shopID, _, signing := h.key(`{"name":"web","role":"shop"}`, admin)
				token := bearer(shopID, signing, "42", jwt.MapClaims{"exp": time.Now().Add(time.Hour).Unix()})
				crowd := h.followers(4, live.ProtocolJSON)
				buyer := crowd[3]
				buyer.authenticate(2, token).response(2, "caller")
				h.take(1)
				catchUpTime(crowd...)
				h.take(2)
				act(buyer, token)
				time.Sleep(50 * time.Millisecond)
				if took := catchUpTime(buyer); took > 100*time.Millisecond {
					t.Errorf("the buyer's map took %v", took)
				}
				if took := catchUpTime(crowd...); took < time.Second {
					t.Errorf("the others took only %v", took)
				}
			})
		})
	}
}

func TestHeatWaitsForTheTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, oneFrameASecond)
		crowd := h.followers(5, live.ProtocolJSON)
		c := h.dial(live.ProtocolJSON)
		c.send(`{"id":1,"subscribe":{"event_id":%q,"heat":true}}`, testEventID)
		c.readSeats()
		c.next("heat")
		h.block(1)
		catchUpTime(append(crowd, c)...)
		h.block(2)
		start := time.Now()
		h.dial(live.ProtocolJSON).send(`{"id":2,"focus":{"event_id":%q,"seat_ids":["s9"]}}`, testEventID)
		time.Sleep(2 * time.Second)
		c.skipTo("heat.viewers", 1)
		if time.Since(start) < 4*time.Second {
			t.Errorf("the heat came after %v", time.Since(start))
		}
	})
}

func TestPriorityFrames(t *testing.T) {
	c := newServer(t).dial(live.ProtocolJSON)
	c.send(`{"id":1,"priority":{"event_id":%q,"level":"normal"}}`, testEventID)
	c.read().field("ok", true)
	c.send(`{"id":2,"priority":{"event_id":%q,"level":"high"}}`, testEventID)
	c.rejected(2, "bad_request").has("level")
}

func TestSubjectOf(t *testing.T) {
	for token, want := range map[string]string{"x.eyJzdWIiOiJhZGEifQ.x": "ada", "x.eyJzdWIiOjQyfQ.x": "42", "x.e30.x": "", "x.!.x": "", "": ""} {
		if got := subjectOf(token); got != want {
			t.Errorf("%q names %q, want %q", token, got, want)
		}
	}
}
