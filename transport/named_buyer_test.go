package transport

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/live"
)

const (
	namedBob       = "Usher-Holder: bob"
	foreignToken   = "Authorization: Bearer of-another-system"
	unpublishedGig = `{"venue_id":"hall","event_date":"2030-06-01","chart_id":"hall","prices":{"gold":{"amount":1,"currency":"EUR"},"grey":{"amount":1,"currency":"EUR"}},"unpublished":true}`
)

var trustingCallers = config(func(c *Config) { c.TrustCallers = true })

func TestNamedHolderIsOnlyABuyer(t *testing.T) {
	withNodeAndGateway(t, func(t *testing.T, where option) {
		h := newServer(t, where, trustingCallers)
		h.put("/v1/venues/hall/origins", `{"origins":["https://hall.example"]}`).is(200)
		booking := h.book("s0")
		hold := h.hold("s1")
		hidden := h.post("/v1/events", unpublishedGig).is(201).str("event_id")
		port := h.apiPort()

		for _, other := range []string{noKey, foreignToken, hallPage} {
			socket, unnamed := h.dial("", namedBob, other), h.dial("", other)
			for i, call := range []struct {
				method, path, body string
				status             int
				code               string
			}{
				{"GET", testEvent + "/door-list", "", 403, "forbidden"},
				{"PATCH", testEvent, `{"name":"mine"}`, 403, "forbidden"},
				{"POST", "/v1/keys", `{"name":"bob","role":"admin"}`, 403, "forbidden"},
				{"DELETE", booking, "", 403, "forbidden"},
				{"GET", booking, "", 404, "unknown_booking"},
				{"DELETE", "/v1/reservations/" + hold, "", 404, "unknown_hold"},
				{"GET", "/v1/events/" + hidden, "", 404, "unknown_event"},
				{"POST", "/v1/reservations", fmt.Sprintf(`{"event_id":%q,"seat_ids":["s2"]}`, hidden), 404, "unknown_event"},
			} {
				h.call(call.method, call.path, call.body, namedBob, other).fails(call.status, call.code)
				port.call(call.method, call.path, call.body, namedBob, other).fails(call.status, call.code)
				h.inBatch(call.method, call.path, call.body, namedBob, other).fails(call.status, call.code)
				h.batch([]string{frameOf(1, call.method, call.path, call.body, namedBob)}, other)[0].fails(call.status, call.code)
				socket.ask("%s", frameOf(i+1, call.method, call.path, call.body)).fails(call.status, call.code)
				unnamed.ask("%s", frameOf(i+1, call.method, call.path, call.body, namedBob)).fails(call.status, call.code)
			}

			followsNothingOfOthers := func() {
				socket.send(`{"id":20,"subscribe":{"hold_id":%q}}`, hold)
				socket.rejected(20, "unknown_hold")
				socket.send(`{"id":21,"subscribe":{"event_id":%q}}`, hidden)
				socket.rejected(21, "unknown_event")
			}
			followsNothingOfOthers()
			socket.authenticate(22, foreignToken).response(22, "ok")
			followsNothingOfOthers()
		}

		h.get(testEvent+"/tickets", namedBob).fails(403, "forbidden")
		h.get("/v1/caller", namedBob).is(200).fields(fields{"trusted": false, "role": "buyer", "holder_id": "bob"})
		h.get("/v1/keys", namedBob).fails(403, "forbidden").has("Usher-Holder", "holder_id")
		h.get("/v1/keys", "Usher-Holder: ").invalid("Usher-Holder")
		own := h.post("/v1/reservations", fmt.Sprintf(`{"event_id":%q,"seat_ids":["s2"]}`, testEventID), namedBob).is(201).str("hold_id")
		h.get(h.payWith(own, `{"method":"sandbox"}`, namedBob).is(201).location(), namedBob).is(200)

		// A key keeps its role, since a backend names the holder only to narrow a call.
		h.delete(booking, h.keyOf(access.Shop), "Usher-Holder: ann").is(200)
	})
}

func TestNamedBuyerEndsWithTheFirstKey(t *testing.T) {
	h := newServer(t, onlyNode)
	socket := h.dial("", namedBob)
	socket.ask("%s", frameOf(1, "GET", "/v1/bookings", "")).is(200)
	h.keyOf(access.Admin)
	socket.send("%s", frameOf(2, "GET", "/v1/bookings", ""))
	socket.skipTo("id", 2).field("status", 401)
}

func TestMapHandlerBorrowsNoTrust(t *testing.T) {
	const staff = "X-User: staff"
	for name, trust := range map[string]option{
		"trusted callers": trustingCallers,
		"the application's callers": config(func(c *Config) {
			c.Callers = func(*http.Request) (engine.Caller, error) {
				return engine.Caller{Identity: &access.Identity{Role: access.Admin}}, nil
			}
		}),
	} {
		t.Run(name, func(t *testing.T) {
			withNodeAndGateway(t, func(t *testing.T, where option) {
				h := newServer(t, where, trust)
				nights, _ := h.season(2040, "hall", "hall", "hall")
				hidden := "/v1/events/" + nights[1]
				h.patch(hidden, `{"unpublished":true}`).is(200)
				h.get(hidden).is(200)

				maps := h.serve(h.server.MapHandler())
				maps.get("/v1/caller", staff).is(200).fields(fields{"trusted": false, "role": nil})
				for _, path := range []string{hidden, hidden + "/seats", hidden + "/heat", hidden + "?consistency=leader"} {
					maps.get(path, staff).fails(404, "unknown_event")
				}
				maps.get("/v1/events/"+nights[0]+"/seats?through="+nights[2], staff).fails(409, "not_on_sale")

				socket := maps.dial(live.ProtocolJSON, staff)
				socket.send(`{"id":1,"subscribe":{"event_id":%q}}`, nights[1])
				socket.rejected(1, "unknown_event")
				socket.send(`{"id":2,"subscribe":{"event_id":%q,%s}}`, nights[0], endingWith(nights[2]))
				socket.rejected(2, "not_on_sale")
			})
		})
	}
}

func TestMiddlewareRestrictsTrustedCallers(t *testing.T) {
	withNodeAndGateway(t, func(t *testing.T, where option) {
		h := newServer(t, where, trustingCallers)
		hold := h.hold("s1")
		for holder, refusal := range map[string]struct {
			status int
			code   string
		}{"": {401, "unauthenticated"}, "bob": {403, "forbidden"}} {
			restricted := h.serve(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				h.server.Handler().ServeHTTP(w, r.WithContext(engine.WithCaller(r.Context(), engine.BuyerCaller(holder))))
			}))
			restricted.get("/v1/keys").fails(refusal.status, refusal.code)
			restricted.inBatch("GET", "/v1/keys", "").fails(refusal.status, refusal.code)
			socket := restricted.dial("")
			socket.ask("%s", frameOf(1, "GET", "/v1/keys", "")).fails(refusal.status, refusal.code)
			socket.send(`{"id":2,"subscribe":{"hold_id":%q}}`, hold)
			socket.response(2, "error")
		}
	})
}
