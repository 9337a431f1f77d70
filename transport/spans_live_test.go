package transport

import (
	"fmt"
	"net/netip"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/live"
)

// followNights subscribes to a span or a package, and reads its snapshot. subject has the members besides event_id.
func (c *client) followNights(id int, eventID, subject string) {
	c.Helper()
	c.send(`{"id":%d,"subscribe":{"event_id":%q,%s}}`, id, eventID, subject)
	c.readSeats()
}

// exchange sends a frame, and returns the next one that is not about seats.
func (c *client) exchange(format string, args ...any) reply {
	c.Helper()
	c.send(format, args...)
	return c.skipSeats()
}

// skipSeats returns the next frame that is not about seats.
func (c *client) skipSeats() reply {
	c.Helper()
	for {
		if m := c.read(); !c.apply(m) {
			return m
		}
	}
}

// untilFree reads frames until the pit has so many places.
func (c *client) untilFree(places int) {
	c.Helper()
	for c.areas[0] != places {
		c.readSeats()
	}
}

// untilError reads frames of seats until one ends a subscription.
func (c *client) untilError(id int, code string) {
	c.Helper()
	c.skipSeats().fields(fields{"id": id, "error.code": code})
}

func endingWith(eventID string) string { return fmt.Sprintf(`"through":%q`, eventID) }

const placeInPit = `"areas":[{"area_id":"pit","quantity":1}]`

func TestSpanAndPackageAreLive(t *testing.T) {
	onNodeAndGateway(t, func(t *testing.T, h *testServer) {
		nights, season := h.season(2040, "hall", "hall", "hall")
		span := h.dial(live.ProtocolJSON)
		binary := h.dial(live.ProtocolBin)
		pkg := h.dial(live.ProtocolJSON)
		span.followNights(1, nights[0], endingWith(nights[2]))
		binary.followNights(1, nights[0], endingWith(nights[2]))
		pkg.followNights(1, nights[2], `"package":"season"`)
		all := []*client{span, binary, pkg}

		held := h.claim(nights[1], "bob", `"seat_ids":["s2"],`+placeInPit).is(201)
		name := nights[0] + "/through/" + nights[2]
		span.readSeats().fields(fields{"delta.event_id": name, "delta.seats.0.0": 2, "delta.seats.0.1": 2})
		for _, c := range all {
			c.untilFree(99)
			if c.status[2] != engine.SeatBooked {
				t.Errorf("the seat is %v", c.status[2])
			}
		}
		h.delete(held.location() + "?fencing_token=" + held.shown("fencing_token")).is(204)
		for _, c := range all {
			c.untilFree(100)
			if c.status[2] != engine.SeatAvailable {
				t.Errorf("the released seat is %v", c.status[2])
			}
		}
		span.exchange(`{"id":2,"priority":{"event_id":%q,"level":"low"}}`, name).field("ok", true)

		// A night is added between two others.
		added := h.event("2040-06-02", `,"series":"y2040","show_time":"20:00"`+noCharge)
		h.claim(added, "bob", placeInPit).is(201)
		span.untilFree(99)
		binary.untilFree(99)

		binary.send(`{"id":1,"unsubscribe":{"event_id":%q,%s}}`, nights[0], endingWith(nights[2]))
		binary.response(1, "ok")
		h.post("/v1/events/"+added+"/cancel", `{"reason":"flood"}`).is(202)
		span.untilError(1, "event_cancelled")
		binary.checkQuiet()
		h.delete(season).is(204)
		pkg.untilError(1, "unknown_package")
		pkg.exchange(`{"id":1,"unsubscribe":{"event_id":%q,"package":"season"}}`, nights[2]).field("ok", true)
		h.eventually("the hubs end", func() bool { return h.server.live.HubCount()+h.node.live.HubCount() == 0 })
	}, withAreas)
}

func TestLiveSpanIsSharedAndCounted(t *testing.T) {
	onNodeAndGateway(t, func(t *testing.T, h *testServer) {
		nights, _ := h.season(2040, "hall", "hall", "hall")
		for range 3 {
			h.dial(live.ProtocolBin).followNights(1, nights[0], endingWith(nights[1]))
		}
		if hubs := h.node.live.HubCount(); hubs != 1 {
			t.Errorf("the node has %d hubs", hubs)
		}
		c := h.dial(live.ProtocolJSON)
		ask := func(subject string) reply {
			return c.exchange(`{"id":9,"subscribe":{"event_id":%q,%s}}`, nights[1], subject)
		}
		for _, wrong := range []string{endingWith(nights[0]), endingWith(nights[2]) + `,"heat":true`, endingWith(nights[2]) + `,"package":"season"`, endingWith(nights[2]) + `,"topic":"settings"`} {
			ask(wrong).field("error.code", "bad_request")
		}
		ask(`"package":"none"`).field("error.code", "unknown_package")
		c.followNights(1, nights[0], endingWith(nights[1])+`,"since":{"epoch":"0","version":0}`)
		c.followNights(2, nights[0], endingWith(nights[2]))
		ask(endingWith(nights[2])).field("error.code", "too_many_subscriptions")
	}, config(func(c *Config) { c.Limits.Subscriptions = 2 }))
}

func TestLiveSpanEndsForThoseWhoMayNotSeeIt(t *testing.T) {
	onNodeAndGateway(t, func(t *testing.T, h *testServer) {
		nights, _ := h.season(2040, "hall", "hall", "hall")
		_, admin, _ := h.key(`{"name":"boss","role":"admin"}`)
		visitor, staff := h.dial(live.ProtocolJSON), h.dial(live.ProtocolJSON, admin)
		visitor.followNights(1, nights[0], endingWith(nights[2]))
		staff.followNights(1, nights[0], endingWith(nights[2]))

		h.patch("/v1/events/"+nights[1], `{"unpublished":true}`, admin).is(200)
		visitor.rejected(1, "not_on_sale")
		visitor.exchange(`{"id":2,"subscribe":{"event_id":%q,%s}}`, nights[0], endingWith(nights[2])).field("error.code", "not_on_sale")
		later := h.dial(live.ProtocolJSON, admin)
		later.followNights(1, nights[0], endingWith(nights[2]))
		h.claim(nights[0], "bob", placeInPit, admin).is(201)
		staff.untilFree(99)
		later.untilFree(99)
		visitor.checkQuiet()

		end := h.clock.Now().Add(time.Minute).UTC().Format(time.RFC3339)
		h.patch("/v1/events/"+nights[0], `{"offsale_at":"`+end+`"}`, admin).is(200)
		h.clock.Advance(2 * time.Minute)
		staff.untilError(1, "not_on_sale")
	}, withAreas, withClock)
}

// TestOneAddressCannotTakeAllLiveSpans has maps of six slots each, of which the share of an address has room for 75.
func TestOneAddressCannotTakeAllLiveSpans(t *testing.T) {
	onNodeAndGateway(t, func(t *testing.T, h *testServer) {
		var nights []string
		for day := 10; day < 22; day++ {
			nights = append(nights, h.event(fmt.Sprint("2040-06-", day), `,"series":"june"`))
		}
		shop := h.keyOf(access.Shop, "hall") // from now on, callers without a key are visitors
		ask := func(c *client, first, last int) reply {
			c.send(`{"id":1,"subscribe":{"event_id":%q,%s}}`, nights[first], endingWith(nights[last]))
			return c.read()
		}
		const greedy = "X-Forwarded-For: 203.0.113.9"
		opened := 0
		for first := range nights {
			c := h.dial(live.ProtocolJSON, greedy)
			for last := first; last < len(nights) && opened < 75; last++ {
				ask(c, first, last).present("snapshot")
				opened++
			}
		}
		c := h.dial(live.ProtocolJSON, greedy)
		ask(c, 11, 11).field("error.code", "overloaded").has("span-maps")
		ask(h.dial(live.ProtocolJSON, "X-Forwarded-For: 198.51.100.1"), 11, 11).present("snapshot")
		ask(c, 11, 11).present("snapshot") // it is open now

		// Visitors have used up their share of the node, which a gateway's own subscriptions count for.
		all := h.budget().SpanMaps.Open(limits.VisitorParty(netip.Addr{}))
		defer all.Release()
		for all.Grow(1) == nil {
		}
		ask(h.dial(live.ProtocolJSON, "X-Forwarded-For: 198.51.100.1"), 10, 11).field("error.code", "overloaded")
		ask(h.dial(live.ProtocolJSON, shop), 10, 11).present("snapshot")
	}, seats(20_500), config(func(c *Config) { c.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")} }))
}
