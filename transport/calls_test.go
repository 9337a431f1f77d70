package transport

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/transport/internal/live"
)

// TestCallsMatchHTTP makes the same calls as HTTP requests, over a websocket, in a batch, and on the API-only listener.
func TestCallsMatchHTTP(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	c := h.dial(live.ProtocolBin)
	port := h.apiPort()
	hold := "/v1/reservations/" + h.hold("s0", "s1")
	for _, x := range []struct{ method, path, body, header string }{
		{method: "GET", path: "/v1/events?limit=3"},
		{method: "GET", path: "/v1/events?limit=none"},
		{method: "GET", path: testSeats + "?versions=1"},
		{method: "GET", path: testEvent + "/blocks"},
		{method: "GET", path: testHeat + "?seats=0"},
		{method: "GET", path: "/v1/charts/hall"},
		{method: "GET", path: "/v1/charts/none"},
		{method: "GET", path: hold + "/fence?token=1"},
		{method: "GET", path: hold + "/fence?token=9"},
		{method: "POST", path: hold + "/extend", body: `{"ttl_seconds":10}`},
		{method: "POST", path: hold + "/extend", body: `[1]`},
		{method: "POST", path: "/v1/reservations", body: reservation("s0")},
		{method: "POST", path: "/v1/reservations", body: reservation("none")},
		{method: "POST", path: "/v1/reservations", body: reservation("s5", "s5")},
		{method: "POST", path: "/v1/reservations", body: reservation()},
		{method: "POST", path: "/v1/reservations", body: `{"event_id":"none:2030-01-01","seat_ids":["a"],"holder_id":"Åsa"}`},
		{method: "POST", path: "/v1/reservations", body: wants(`"seat_ids":["s3"],"mode":"queue"`)},
		{method: "POST", path: "/v1/reservations"},
		{method: "POST", path: "/v1/bookings", body: `{"hold_id":"none","payment":{"method":"sandbox"}}`},
		{method: "GET", path: "/v1/bookings?event_id=" + testEventID},
		{method: "GET", path: "/v1/bookings/none", header: "Usher-Holder: Åsa"},
		{method: "GET", path: "/v1/bookings/none", header: "Usher-Holder: ann"},
		{method: "GET", path: "/v1/feed"},
		{method: "GET", path: "/v1/feed", header: "Usher-Holder: ann"},
		{method: "POST", path: testQueue, body: `{"holder_id":"ann"}`},
		{method: "POST", path: "/v1/webhooks/none", body: `{}`},
		{method: "POST", path: testSeats, body: `{"action":"block","seat_ids":["` + strings.Repeat(`none","`, 20_000) + `s1"]}`}, // longer than most bodies may be
		{method: "PATCH", path: "/v1/events", body: `{}`},
		{method: "GET", path: "/v1/nothing"},
	} {
		var headers []string
		if x.header != "" {
			headers = append(headers, x.header)
		}
		want := h.call(x.method, x.path, x.body, headers...)
		port.call(x.method, x.path, x.body, headers...).sameAs(want)
		frame := frameOf(7, x.method, x.path, x.body, headers...)
		for way, got := range map[string]reply{"over a websocket": c.ask("%s", frame), "in a batch": h.batch([]string{frame})[0]} {
			got.about = way
			got.sameAs(want).to(7)
			for _, name := range []string{"ETag", "Allow", "Usher-Version", "Usher-Next", "Link"} {
				got.hasHeader(name, want.header.Get(name))
			}
		}
	}
}

// to checks the id of a response to a call. nil stands for a response without one.
func (a reply) to(id any) reply {
	a.t.Helper()
	return a.require(a.id == nil && id == nil || a.id != nil && *a.id == id, "want the id %v", id)
}

// claimFrame returns the frame of ann's claim for a seat.
func claimFrame(id int, seat string) string {
	return frameOf(id, "POST", "/v1/reservations", reservation(seat))
}

// TestSaleOverAWebsocket sells a seat with nothing but frames.
func TestSaleOverAWebsocket(t *testing.T) {
	h := newServer(t)
	c := h.dial("")
	const keyed = `{"id":1,"call":"POST /v1/reservations","body":%s,"idempotency_key":"order-1"}`
	held := c.ask(keyed, reservation("s1")).is(201)
	hold := held.str("hold_id")
	held.hasHeader("Location", "/v1/reservations/"+hold)
	h.post("/v1/reservations", reservation("s1"), "Idempotency-Key: order-1").is(201).field("hold_id", hold)
	c.ask(keyed, reservation("s2")).fails(422, "idempotency_mismatch")
	booked := c.ask(`{"id":2,"call":"POST /v1/bookings","body":{"hold_id":%q,"payment":{"method":"sandbox"}}}`, hold).is(201)
	c.ask(`{"id":3,"call":"DELETE %s"}`, booked.hasHeader("Location", "/v1/bookings/"+booked.str("booking_id")).location()).is(200)
	c.ask(`{"id":3,"call":"GET /v1/bookings?event_id=%s&format=csv"}`, testEventID).fails(400, "http_only")
	c.ask(`{"id":5,"call":"DELETE %s"}`, c.ask("%s", claimFrame(4, "s3")).location()).is(204).equals("")
}

// TestInvalidCalls checks that invalid frames get a response, and that the websocket stays open.
func TestInvalidCalls(t *testing.T) {
	c := newServer(t).dial("")
	for _, x := range []struct {
		frame, code string
		field, id   any
	}{
		{`{"id":5,"call":"POST /v1/nothing"}`, "not_found", nil, 5},
		{`{"id":5,"call":"SELL /v1/events"}`, "method_not_allowed", nil, 5},
		{`{"id":5,"call":"GET"}`, "bad_request", "call", 5},
		{`{"id":5,"call":"GET https://shop.example/v1/events"}`, "bad_request", "call", 5},
		{`{"id":5,"call":""}`, "bad_request", "call", 5},
		{`{"id":5,"call":"GET /v1/events","subscribe":{}}`, "bad_request", "subscribe", 5},
		{`{"id":5,"call":"GET /v1/events","headers":{"A b":"c"}}`, "bad_request", "headers.A b", 5},
		{`{"id":5,"call":"GET /v1/events","idempotency_key":7}`, "bad_request", "idempotency_key", 5},
		{`{"call":"GET /v1/events"}`, "bad_request", "id", nil},
		{`{"id":"5","call":"GET /v1/events"}`, "bad_request", "id", nil},
		{`{"call":"POST /v1/reservations","body":` + reservation("s1") + `}`, "bad_request", "id", nil},
		{`{"id":5,"call":"POST /v1/batch","body":{"calls":[]}}`, "http_only", nil, 5},
		{`{"id":5,"call":"GET /v1/live"}`, "http_only", nil, 5},
		{`{"id":5,"call":"PUT /v1/charts/hall","body":{}}`, "http_only", nil, 5},
		{`{"id":5,"call":"GET ` + testSeats + `?format=packed"}`, "http_only", nil, 5},
		{`{"id":5,"call":"POST /v1/bookings","body":{"hold_id":"` + strings.Repeat("x", 65<<10) + `"}}`, "too_large", nil, 5},
	} {
		a := c.ask("%s", x.frame)
		a.about = x.frame
		a.to(x.id).field("code", x.code).field("field", x.field).present("detail")
	}
	a := c.ask(`{"id":5,"call":"GET /v1/x/../events"}`).hasHeader("Location", "/v1/events")
	a.require(a.status/100 == 3, "want a redirect")
	for range 2 * live.MaxMalformed {
		c.ask(`{"id":5,"call":7}`)
	}
	c.subscribe(1)
	c.response(1, "snapshot")
}

// TestCallsDoNotWaitForEachOther checks that responses are sent as calls are decided, and that an id counts as used until
// then.
func TestCallsDoNotWaitForEachOther(t *testing.T) {
	h := newServer(t, withFaults)
	entered, release := h.faults.stall("Hold")
	c := h.dial("")
	c.send("%s", claimFrame(1, "s1"))
	<-entered
	c.ask(`{"id":2,"call":"GET /v1/events"}`).to(2).is(200)
	c.ask(`{"id":1,"call":"GET /v1/events"}`).to(nil).fails(400, "bad_request")
	release()
	c.readReply().to(1).is(201)
	c.ask(`{"id":1,"call":"GET /v1/events"}`).to(1).is(200)
}

// TestTooManyCalls checks that calls beyond the limit wait, are then rejected, and do not hold up a subscription.
func TestTooManyCalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, seats(1030), withFaults)
		_, release := h.faults.stall("Hold")
		c := h.dial("")
		for i := range 1030 {
			c.send("%s", claimFrame(i, fmt.Sprint("s", i)))
		}
		for range 6 {
			a := c.readReply().fails(503, "overloaded").hasHeader("Retry-After", "1")
			a.require(*a.id >= 1024, "call %d is within the limit", *a.id)
		}
		c.subscribe(1)
		c.response(1, "snapshot")
		release()
		for range 1024 {
			c.readReply().is(201)
		}
		c.ask(`{"id":1,"call":"GET /v1/events"}`).is(200)
	})
}

// TestCloseFinishesCallsFirst checks that a server that stops finishes the calls in flight, and cuts off those that take
// too long.
func TestCloseFinishesCallsFirst(t *testing.T) {
	for _, inTime := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			h := newServer(t, withFaults, config(func(c *Config) { c.Limits.Drain = time.Second }))
			entered, release := h.faults.stall("Hold")
			c, idle := h.dial(""), h.dial("")
			c.send("%s", claimFrame(1, "s1"))
			<-entered
			var closing sync.WaitGroup
			closing.Go(h.server.Close)
			idle.closedWith(live.CloseRestart)
			if inTime {
				c.ask("%s", claimFrame(2, "s2")).fails(503, "closing")
				release()
				c.readReply().is(201)
			} else {
				c.readReply().field("outcome", "unknown")
			}
			c.closedWith(live.CloseRestart)
			closing.Wait()
		})
	}
}

// TestCallerThatDoesNotReadIsDropped has a client that only sends calls. Its websocket must be closed, and may not take
// more and more memory until then.
func TestCallerThatDoesNotReadIsDropped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newServer(t).dial(live.ProtocolJSON)
		for sent := 0; c.ws.WriteMessage(websocket.TextMessage, []byte(`{"call":"GET /v1/nothing"}`)) == nil; sent++ {
			if sent > 5000 {
				t.Fatalf("the server has read %d calls", sent)
			}
		}
	})
}

// TestCallsEndWithTheConnection checks that no work continues for a client that has gone.
func TestCallsEndWithTheConnection(t *testing.T) {
	h := newServer(t, withFaults)
	entered := make(chan struct{})
	cancelled := make(chan struct{})
	h.faults.before("Hold", func(ctx context.Context) error {
		close(entered)
		<-ctx.Done()
		close(cancelled)
		return ctx.Err()
	})
	c := h.dial("")
	c.send("%s", claimFrame(1, "s1"))
	<-entered
	c.ws.Close()
	<-cancelled
}

// TestCallsActForTheHolderOfTheConnection checks that a proxy that names the holder of a connection is believed, and not
// the frames in it.
func TestCallsActForTheHolderOfTheConnection(t *testing.T) {
	h := newServer(t)
	booking := h.book("s1")
	for holder, want := range map[string]int{"ann": 200, "mallory": 404} {
		c := h.dial("", "Usher-Holder: "+holder)
		for _, a := range []reply{c.ask("%s", frameOf(1, "GET", booking, "")), h.inBatch("GET", booking, "", "Usher-Holder: "+holder)} {
			a.require(a.status == want, "want %d for %s", want, holder)
		}
		a := c.ask("%s", frameOf(1, "GET", booking, "", "Usher-Holder: ann"))
		a.require((a.status == 200) == (want == 200), "%s asks in ann's name", holder)
	}
}

// TestCallsAreMeasured checks that dashboards which count requests count calls, too.
func TestCallsAreMeasured(t *testing.T) {
	t.Parallel()
	h := newServer(t, withMetrics)
	c := h.dial("")
	c.ask("%s", claimFrame(1, "s1"))
	c.ask(`{"id":1,"call":"GET /v1/events/none"}`)
	h.inBatch("GET", "/v1/events/none", "")
	h.apiPort().reserve("s2")
	h.ops().awaitMetrics(
		`usher_http_request_duration_seconds_count{code="2xx",method="POST",route="/v1/reservations"} 2`,
		`usher_http_request_duration_seconds_count{code="4xx",method="GET",route="/v1/events/{event_id}"} 2`,
		`usher_http_request_duration_seconds_count{code="2xx",method="POST",route="/v1/batch"} 1`,
		`usher_live_frames_total{type="answer"} 2`,
	)
}

// TestNoCalls checks that a server without calls rejects their frames as malformed, so that clients use HTTP.
func TestNoCalls(t *testing.T) {
	h := newServer(t, config(func(c *Config) { c.NoCalls = true }))
	c := h.dial("")
	c.send(`{"id":1,"call":"GET /v1/events"}`)
	c.read().field("error.code", "bad_request").has("subscribe")
	h.post("/v1/batch", `{"calls":[]}`).fails(404, "not_found")
}

// TestBatch checks what is special about a batch: its calls are independent, and the responses are in their order.
func TestBatch(t *testing.T) {
	h := newServer(t)
	got := h.batch([]string{
		`{"call":"POST /v1/reservations","body":` + reservation("s1") + `}`, `{"id":9,"call":"GET /v1/events/none"}`, claimFrame(9, "s2"),
		`{"call":"POST /v1/batch","body":{"calls":[]}}`, `7`, `{"id":4}`,
	})
	got[0].to(nil).is(201)
	got[1].to(9).fails(404, "unknown_event")
	got[2].to(9).is(201)
	got[3].to(nil).fails(400, "http_only")
	got[4].to(nil).fails(400, "bad_request")
	got[5].to(4).fails(400, "bad_request")
	for _, body := range []string{`{"calls":[` + strings.Repeat(`{},`, 1000) + `{}]}`, `{"calls":{}}`, `{}`, `{"calls":[{]}`} {
		h.post("/v1/batch", body).fails(400, "bad_request")
	}
	h.post("/v1/batch", `{"calls":[]}`, "Idempotency-Key: k").fails(400, "bad_request")
	h.post("/v1/batch", `{"calls":[]}`).is(200).equals(`{"answers":[]}` + "\n")
}

// TestManyClaimsOverOneWebsocket lets several websockets claim the same seats, many at a time.
func TestManyClaimsOverOneWebsocket(t *testing.T) {
	const n, sockets = 600, 4
	h := newServer(t, seats(n))
	var won sync.Map
	var clients sync.WaitGroup
	for k := range sockets {
		c := h.dial("")
		clients.Go(func() {
			for i := range n {
				check(c.ws.WriteMessage(websocket.TextMessage, []byte(claimFrame(i, fmt.Sprint("s", (i*7+k*13)%n)))))
			}
		})
		clients.Go(func() {
			seen := map[int]bool{}
			for range n {
				a := c.readReply()
				a.require(!seen[*a.id], "a second response to call %d", *a.id)
				seen[*a.id] = true
				if a.status != 201 {
					a.fails(409, "seats_unavailable")
				} else if _, twice := won.LoadOrStore(a.str("seat_ids.0"), true); twice {
					t.Errorf("%s was granted twice", a.str("seat_ids.0"))
				}
			}
		})
	}
	clients.Wait()
	for i := range n {
		if _, ok := won.Load(fmt.Sprint("s", i)); !ok {
			t.Errorf("s%d was not granted", i)
		}
	}
}
