package transport

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/transport/internal/live"
)

const testOnSale = testEvent + "/onsale"

func TestOnSaleCountsPlacesByCategory(t *testing.T) {
	h := newServer(t, withAreas, withFaults)
	h.get(testOnSale).is(200).present("server_time").fields(fields{"event_id": testEventID, "places.free": 140, "bookings": 0, "room": nil, "latency": nil, "stale_seconds": nil})
	h.book("s0", "s1", "s2")
	h.hold("s4")
	h.block(3)
	h.fill("pit", 7)
	sale := h.get(testOnSale).is(200).fields(fields{"bookings": 1, "bookings_last_minute": 1})
	sale.part("places").fields(fields{"total": 140, "free": 128, "held": 8, "booked": 3, "blocked": 1})
	sale.part("categories.0").fields(fields{"name": "gold", "total": 110, "standing": 100, "free": 100, "held": 8, "booked": 2, "blocked": 0})
	sale.part("categories.1").fields(fields{"name": "grey", "total": 30, "standing": 20, "free": 28, "held": 0, "booked": 1, "blocked": 1})
	h.setStale(4500 * time.Millisecond)
	h.get(testOnSale).field("stale_seconds", 5)
	h.get("/v1/events/nowhere:2030-01-01/onsale").fails(404, "unknown_event")
}

func TestOnSaleCountsTheEventsOwnPayments(t *testing.T) {
	h := newServer(t, withClock, func(s *setup) { s.engine.Groups = 1 })
	other := "/v1/events/" + h.event("2030-06-01", "") + "/onsale"
	const decline = `{"method":"sandbox","outcome":"decline"}`
	h.book("s0")
	h.payWith(h.hold("s2"), decline).fails(402, "payment_declined")
	h.patch(testEvent, `{"keep_after_decline":true}`).is(200)
	h.payWith(h.hold("s4"), decline).fails(402, "payment_declined")
	h.payWith(h.hold("s6"), `{"method":"sandbox","outcome":"capture_fail"}`)
	all := fields{"booked": 2, "declined": 2, "failed": 1}
	none := fields{"booked": 0, "declined": 0, "failed": 0}
	after := func(d time.Duration, lastMinute int, recent, lastDay fields) {
		t.Helper()
		h.clock.Advance(d)
		sale := h.settled(testOnSale).fields(fields{"bookings": 2, "bookings_last_minute": lastMinute})
		sale.part("recent").present("since").fields(recent)
		sale.part("last_day").fields(lastDay)
		h.get(other).part("last_day").fields(none)
		check(enginetest.Check(h.engine))
	}
	after(0, 2, all, all)
	after(61*time.Second, 0, all, all)
	after(4*time.Minute, 0, none, all)
	after(24*time.Hour, 0, none, none)
}

func TestOnSaleShowsLatencyOnlyToAnEventWithClaims(t *testing.T) {
	h := newServer(t, func(s *setup) { s.engine.Groups = 1 })
	other := "/v1/events/" + h.event("2030-06-01", "") + "/onsale"
	h.eventually("a claim is timed", func() bool {
		h.delete("/v1/reservations/" + h.hold("s0"))
		return h.get(testOnSale).at("latency.p99_ms") != nil
	})
	h.get(other).field("latency", nil)
	h.hold("s0")
	h.get(testOnSale).field("latency.window_seconds", 5)
}

func TestRoomMessage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, withRoom)
		ticket := "/v1/queue/" + h.queueUp(1)[0]
		const text = "<b>Stalls</b> sold out"
		h.patch(testRoom, fmt.Sprintf(`{"message":" %s "}`, text)).is(200).fields(fields{"message": text, "state": "open"})
		h.patch(testRoom, `{"new_per_minute":60}`).is(200).field("message", text)
		for _, bad := range []string{`"a\nb"`, `7`, fmt.Sprintf("%q", strings.Repeat("é", 251))} {
			h.patch(testRoom, `{"message":`+bad+`}`).fails(400, "bad_request").field("field", "message")
		}
		h.get(ticket).field("message", text)
		h.post(testQueue, `{"holder_id":"later"}`).is(201).field("message", text)
		h.post(testQueue, `{"holder_id":"first"}`).fields(fields{"state": "admitted", "message": nil})
		h.get(testRoom+"/progress").field("message", text)
		h.get(testOnSale).fields(fields{"room.message": text, "room.waiting": 2})

		h.patch(testRoom, `{"message":"","state":"paused","reason":"Rain."}`).is(200).field("message", nil)
		h.get(ticket).field("message", nil)
		time.Sleep(3 * time.Second)
		h.get(testRoom+"/progress").field("message", nil)
	})
}

func TestRoomMessageIsAudited(t *testing.T) {
	h := newServer(t, withRoom)
	admin := h.adminHeader()
	h.patch(testRoom, `{"message":"Stalls sold out"}`, admin).is(200)
	h.patch(testRoom, `{"message":"","state":"paused","reason":"Rain."}`, admin).is(200)
	h.get("/v1/audit", admin).has(`"reason":"Message: Stalls sold out"`, `"reason":"Rain. · Message withdrawn"`)
}

// TestRoomMessageIsOneFrameForTheLine has followers so far back that their places are sent only every 15 seconds.
func TestRoomMessageIsOneFrameForTheLine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, withRoom)
		tickets := h.queueUp(10_010)[10_007:]
		clients := []*client{h.dial(live.ProtocolJSON), h.dial(live.ProtocolJSON)}
		for i, c := range clients {
			c.follow(1, "ticket", tickets[i]).field("message", nil)
		}
		time.Sleep(2 * time.Second)
		for _, text := range []string{"Stalls sold out", "", "Balcony too"} {
			start := time.Now()
			h.patch(testRoom, fmt.Sprintf(`{"message":%q}`, text)).is(200)
			var frames []string
			for _, c := range clients {
				frame := c.skipTo("announcement.event_id", testEventID).field("announcement.message", text).present("announcement.server_time")
				frames = append(frames, fmt.Sprint(frame.at("announcement")))
			}
			if took := time.Since(start); took > 2*time.Second || frames[0] != frames[1] {
				t.Errorf("after %v of the bubble's time: %s", took, frames)
			}
		}
		h.dial(live.ProtocolJSON).follow(1, "ticket", tickets[2]).field("message", "Balcony too")
		h.patch(testRoom, `{"state":"paused"}`).is(200)
		clients[0].skipTo("queue.paused", true).field("queue.message", "Balcony too")
	})
}

func TestRoomMessageReachesTheLobby(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, withLobby)
		c := h.dial(live.ProtocolJSON)
		c.follow(1, "ticket", h.queueUp(2)[0])
		h.patch(testRoom, `{"message":"Have your card ready"}`).is(200)
		c.skipTo("queue.message", "Have your card ready").fields(fields{"queue.ticket": nil, "queue.state": "lobby"})
		h.patch(testRoom, `{"message":""}`).is(200)
		c.next("queue").fields(fields{"message": nil, "state": "lobby"})
	})
}
