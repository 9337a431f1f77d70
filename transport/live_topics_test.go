package transport

import (
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/internal/live"
)

func (c *client) subscribeHolder(id int, holder string) *client {
	c.Helper()
	c.send(`{"id":%d,"subscribe":{"event_id":%q,"topic":"holder","holder_id":%q}}`, id, testEventID, holder)
	return c
}

func (c *client) followSettings(id int) reply {
	c.Helper()
	c.send(`{"id":%d,"subscribe":{"event_id":%q,"topic":"settings"}}`, id, testEventID)
	return c.response(id, "settings")
}

func TestAHolderIsToldOfChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t)
		booking := h.pay(h.hold("s0", "s2", "s4")).is(201).str("booking_id")
		h.settled("/v1/bookings/" + booking)
		c := h.dial(live.ProtocolBin)
		last := c.subscribeHolder(1, "ann").response(1, "holder").fields(fields{"event_id": testEventID, "holder_id": "ann"}).present("bookings." + booking)
		h.claim(testEventID, "bob", `"seat_ids":["s1"]`).is(201)
		c.checkQuiet()

		for _, change := range [][2]string{{"reissue", `{}`}, {"move", `{"seats":{"s0":"s6"}}`}, {"resale", `{"seat_ids":["s2"]}`}} {
			start := time.Now()
			h.post("/v1/bookings/"+booking+"/"+change[0], change[1]).is(200)
			now := c.response(1, "holder")
			now.require(now.str("bookings."+booking) != last.str("bookings."+booking) && time.Since(start) < time.Second, "%s took %v", change[0], time.Since(start))
			last = now
		}
		h.dial("").subscribeHolder(1, "ann").response(1, "holder").field("bookings."+booking, last.str("bookings."+booking))
		c.response(1, "holder")

		all := h.claim(testEventID, "sue", `"best":{"quantity":17,"adjacent":false}`).is(201)
		entry := h.post(testEvent+"/waitlist", `{"holder_id":"ann","quantity":1}`).is(201).str("entry_id")
		c.response(1, "holder").present("entries." + entry).has(`"holds":{}`)
		h.delete(all.location()).is(204)
		c.response(1, "holder").present("holds." + h.get("/v1/waitlist/"+entry).str("hold_id"))

		c.send(`{"id":2,"unsubscribe":{"event_id":%q,"topic":"holder","holder_id":"ann"}}`, testEventID)
		c.response(2, "ok")
		h.delete("/v1/waitlist/" + entry).is(204)
		c.checkQuiet()
	})
}

func TestAHolderWithTooManyHolds(t *testing.T) {
	h := newServer(t, func(s *setup) { s.areas = []chart.Area{{AreaID: "pit", Name: "Pit", Capacity: 101, Category: "gold"}} })
	for range 101 {
		must(h.engine.Hold(t.Context(), engine.HoldRequest{EventID: testEventID, HolderID: "ann", Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 1}}}))
	}
	h.dial("").subscribeHolder(1, "ann").response(1, "holder").field("truncated", true).occurs("hold_", 100)
}

func TestOnlyTheirOwnHolderIsFollowed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t)
		c := h.dial("", "Usher-Holder: bob")
		c.subscribeHolder(1, "ann").rejected(1, "bad_request")
		c.subscribeHolder(2, "").rejected(2, "bad_request")
		c.send(`{"id":3,"subscribe":{"event_id":%q,"topic":"holders"}}`, testEventID)
		c.rejected(3, "bad_request").has("topic")
		c.subscribeHolder(4, "bob").response(4, "holder")

		_, admin, _ := h.key(`{"name":"ops","role":"admin"}`)
		c.next("auth").field("status", "ended")
		c.rejected(4, "unauthenticated")

		shopID, _, signing := h.key(`{"name":"web","role":"shop"}`, admin)
		c = h.dial("", bearer(shopID, signing, "rita", nil))
		c.subscribeHolder(1, "rita").response(1, "holder")
		c.authenticate(2, bearer(shopID, signing, "sam", nil)).rejected(1, "unauthenticated")
		c.response(2, "ok")
		c.subscribeHolder(3, "rita").rejected(3, "forbidden")
	})
	t.Run("an application names the holder", func(t *testing.T) {
		c := newServer(t, config(func(c *Config) {
			c.Callers = func(r *http.Request) (engine.Caller, error) {
				r.Header.Set("Usher-Holder", "bob")
				return engine.Caller{Identity: &access.Identity{Role: access.Admin}}, nil
			}
		})).dial("")
		c.subscribeHolder(1, "ann").response(1, "error")
		c.subscribeHolder(2, "bob").response(2, "holder")
	})
	t.Run("a proxy decides who may list", func(t *testing.T) {
		newServer(t, config(func(c *Config) { c.NoCalls = true })).dial("").subscribeHolder(1, "ann").rejected(1, "bad_request")
	})
}

func TestSettingsAreSent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t)
		released := h.follower(live.ProtocolJSON)
		c := h.dial(live.ProtocolBin)
		c.followSettings(1).fields(fields{"settings_version": 1, "event": nil, "cancelled": nil})
		h.hold("s0")
		released.readSeats()
		c.checkQuiet()

		start := time.Now()
		h.patch(testEvent, `{"prices":{"gold":{"amount":6000,"currency":"EUR"}},"event_date":"2030-06-01"}`).is(200)
		c.next("settings").fields(fields{"settings_version": 2, "event.prices.gold.amount": 6000, "event.event_date": "2030-06-01", "spread_seconds": nil}).
			require(time.Since(start) < time.Second, "it took %v", time.Since(start))
		released.checkQuiet()

		h.post(testEvent+"/cancel", `{"reason":"The singer is ill"}`).is(202)
		c.next("settings").fields(fields{"cancelled": true, "event.status": "cancelled", "event.cancel_reason": "The singer is ill"})
		h.dial("").followSettings(1).fields(fields{"settings_version": 2, "cancelled": true})
		c.send(`{"id":2,"unsubscribe":{"event_id":%q,"topic":"settings"}}`, testEventID)
		c.response(2, "ok")
	})
}

func TestSettingsThatNotEverybodyIsSent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, seats(600))
		_, admin, _ := h.key(`{"name":"ops","role":"admin"}`)
		visitor, staff := h.dial(""), h.dial("", admin)
		visitor.followSettings(1)
		staff.followSettings(1)

		h.patch(testEvent, `{"ticket_types":{"guest":{"gold":{"amount":0,"currency":"EUR"}}},"reserved_types":{"guest":{}}}`, admin).is(200)
		visitor.next("settings").present("event").lacks("guest")
		staff.next("settings").fields(fields{"settings_version": 2, "event": nil, "spread_seconds": 1})

		long := `"s0":{"amount":1,"currency":"EUR"}`
		for i := 1; i < 600; i++ {
			long += fmt.Sprintf(`,"s%d":{"amount":1,"currency":"EUR"}`, i)
		}
		h.patch(testEvent, `{"seat_prices":{`+long+`}}`, admin).is(200)
		for _, c := range []*client{visitor, staff} {
			c.next("settings").fields(fields{"settings_version": 3, "event": nil, "spread_seconds": 1})
		}

		h.patch(testEvent, `{"unpublished":true}`, admin).is(200)
		visitor.rejected(1, "unknown_event")
		staff.skipTo("settings.settings_version", 4)
	})
}

// TestGatewayKeepsPagesWhenItsLinkEnds: every page follows a holder, so that must not make them all reconnect.
func TestGatewayKeepsPagesWhenItsLinkEnds(t *testing.T) {
	atEachDepth(t, func(n *keyedNode, g *testServer) {
		c := g.dial(live.ProtocolJSON, n.buyer("ann"))
		c.followSettings(1)
		c.subscribeHolder(2, "bob").rejected(2, "forbidden")
		c.subscribeHolder(2, "ann").response(2, "holder").has(`"holds":{}`)

		n.net.kill("a")
		c.rejected(2, "no_quorum")
		held := n.post("/v1/reservations", reservation("s1"), n.shop).is(201).str("hold_id")
		n.patch(testEvent, `{"name":"Hamlet"}`, n.shop).is(200)
		n.net.plug("a", n.testServer)
		c.next("settings").field("event.name", "Hamlet")
		time.Sleep(2 * time.Second) // virtual time, in which the gateways reconnect
		c.subscribeHolder(2, "ann").response(2, "holder").present("holds." + held)
	})
}
