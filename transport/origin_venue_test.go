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
	hallPage     = "Origin: https://hall.example"
	arenaEventID = "arena:2030-05-01"
)

// twoVenues serves the venues hall, which allows hallPage, and arena. claim makes a request for a new seat of an event.
func twoVenues(t *testing.T, options ...option) (h *testServer, claim func(event string) string) {
	h = newServer(t, append(options, seats(100))...)
	must(h.engine.CreateEvent(t.Context(), engine.EventSpec{VenueID: "arena", EventDate: "2030-05-01", ChartID: "hall"}))
	h.put("/v1/venues/hall/origins", `{"origins":["HTTPS://Hall.example:443/","https://hall.example"]}`).is(200).has(`"origins":["https://hall.example"]`)
	seat := 0
	return h, func(event string) string {
		seat++
		return fmt.Sprintf(`{"event_id":%q,"seat_ids":["s%d"],"holder_id":"ann"}`, event, seat)
	}
}

func (h *testServer) keyFor(role access.Role, venues ...string) access.Created {
	return must(h.engine.Access().Create(h.Context(), access.NewKey{Name: "k", Role: role, Venues: venues}))
}

func TestOriginOfAVenue(t *testing.T) {
	t.Parallel()
	h, claim := twoVenues(t, allowOrigins("https://platform.example"))
	ports := []*testServer{h.unchecked(), h.apiPort()}
	confined := func(caller string) {
		t.Helper()
		for _, port := range ports {
			port.post("/v1/reservations", claim(testEventID), hallPage, caller).is(201).hasHeader("Access-Control-Allow-Origin", "https://hall.example")
			port.post("/v1/reservations", claim(arenaEventID), hallPage, caller).fails(404, "unknown_event")
			port.get("/v1/events/"+arenaEventID+"/seats", hallPage, caller).is(200)
			port.get("/v1/keys", hallPage, caller).fails(403, "forbidden")
			port.post("/v1/reservations", claim(arenaEventID), "Origin: https://platform.example", caller).is(201)
		}
		h.batch([]string{frameOf(1, "POST", "/v1/reservations", claim(arenaEventID))}, hallPage, caller)[0].fails(404, "unknown_event")
		socket := h.dial(live.ProtocolJSON, hallPage, caller)
		socket.ask("%s", frameOf(1, "POST", "/v1/reservations", claim(testEventID))).is(201)
		socket.ask("%s", frameOf(2, "POST", "/v1/reservations", claim(arenaEventID))).fails(404, "unknown_event")
	}
	confined("X-None: 1") // a server without keys trusts its callers
	admin := "Authorization: Bearer " + h.keyFor(access.Admin).Secret
	arena := "Authorization: Bearer " + h.keyFor(access.Shop, "arena").Secret
	confined(admin)
	confined("Authorization: Bearer " + h.keyFor(access.Shop, "hall", "arena").Secret)

	for _, port := range ports {
		port.post("/v1/reservations", claim(arenaEventID), hallPage, arena).fails(401, "unauthenticated")
		port.get("/v1/events/"+arenaEventID, hallPage, arena).is(200)
		preflight := func(origin string) reply {
			return port.call(http.MethodOptions, "/v1/reservations", "", origin, "Access-Control-Request-Method: POST")
		}
		preflight(hallPage).is(204).hasHeader("Access-Control-Max-Age", corsVenueMaxAge)
		preflight("Origin: https://other.example").fails(405, "method_not_allowed").hasHeader("Access-Control-Allow-Origin", "")
	}
	h.dialStatus(403, live.ProtocolJSON, "Origin: https://other.example")

	// A venue cannot confine the pages that are allowed everywhere, by listing them.
	h.put("/v1/venues/hall/origins", fmt.Sprintf(`{"origins":["https://platform.example",%q]}`, h.url), admin).is(200)
	h.post("/v1/reservations", claim(arenaEventID), "Origin: https://platform.example", arena).is(201)
	h.post("/v1/reservations", claim(arenaEventID), "Origin: "+h.url, arena).is(201)
}

func TestRemovedOriginLosesItsWebsockets(t *testing.T) {
	t.Parallel()
	h, claim := twoVenues(t)
	keyless := h.dial(live.ProtocolJSON, hallPage)
	admin := h.keyFor(access.Admin).Secret
	keyless.send("%s", frameOf(1, "POST", "/v1/reservations", claim(testEventID)))
	keyless.skipTo("id", 1).field("status", 401)

	socket := h.dial(live.ProtocolJSON, hallPage)
	socket.send(`{"id":1,"auth":{"token":%q}}`, admin)
	socket.skipTo("id", 1).has(`"venues":["hall"]`)
	h.put("/v1/venues/hall/origins", `{"origins":[]}`, "Authorization: Bearer "+admin).is(200)
	socket.send("%s", frameOf(2, "POST", "/v1/reservations", claim(testEventID)))
	socket.skipTo("id", 2).field("status", 401)
	socket.send(`{"id":3,"auth":{"token":%q}}`, admin)
	socket.skipTo("id", 3).field("error.code", "unauthenticated")
	h.dialStatus(403, live.ProtocolJSON, hallPage)
}

func TestIntegrationsAreValidated(t *testing.T) {
	t.Parallel()
	h := newServer(t, noEvent)
	for _, origin := range []string{"*", "null", "https://*.hall.example", "https://hall.example/shop", "hall.example", "https://bühne.example", "https://u@hall.example", ""} {
		h.put("/v1/venues/hall/origins", fmt.Sprintf(`{"origins":[%q]}`, origin)).invalid("origins[0]")
	}
	h.put("/v1/venues/a:b/origins", `{"origins":[]}`).invalid("venue_id")

	const all = "/v1/venues/hall/webhooks" // the venue has no bookings, so nothing is sent
	for _, url := range []string{"http://shop.example/", "https://127.0.0.1/", "https://10.0.0.1/", "http://localhost/"} {
		h.post(all, fmt.Sprintf(`{"url":%q}`, url)).invalid("url")
	}
	create := func(n int, headers ...string) reply {
		return h.post(all, fmt.Sprintf(`{"url":"https://shop.example/%d"}`, n), headers...)
	}
	first := create(0, "Idempotency-Key: k").is(201).present("secret")
	create(0, "Idempotency-Key: k").equals(string(first.body))
	create(1, "Idempotency-Key: k").fails(422, "idempotency_mismatch")
	create(0).fails(409, "webhook_exists")
	for n := range 4 {
		create(n + 1).is(201)
	}
	create(5).fails(409, "too_many_webhooks")
	h.get(all).is(200).count("items", 5).lacks("secret")
	h.patch(first.location(), `{"url":"https://shop.example/1"}`).fails(409, "webhook_exists")
	h.patch(first.location(), `{"url":"https://10.0.0.1/"}`).invalid("url")
	h.patch(first.location(), `{"news":true,"other_venues":["arena"]}`).is(200).fields(fields{"news": true, "url": "https://shop.example/0"})
	h.get("/v1/venues/arena/webhooks/"+first.str("webhook_id")).fails(404, "unknown_webhook")

	// A key for only this venue must not redirect the bookings that include the other one.
	hall := "Authorization: Bearer " + h.keyFor(access.Shop, "hall").Secret
	h.patch(first.location(), `{"url":"https://shop.example/mine"}`, hall).fails(403, "forbidden")
	h.patch(first.location(), `{"url":"https://shop.example/mine","other_venues":[]}`, hall).is(200)
	h.post(all, `{"url":"https://shop.example/x","other_venues":["arena"]}`, hall).fails(403, "forbidden")
	h.delete(first.location(), hall).is(204)
	h.delete(first.location(), hall).fails(404, "unknown_webhook")
}

// An application's Callers can name an admin of some venues. Keys, backups and open payments belong to all venues.
func TestLimitedAdminDoesNotGovern(t *testing.T) {
	t.Parallel()
	h := newServer(t, noEvent, config(func(c *Config) {
		c.Callers = func(*http.Request) (engine.Caller, error) {
			return engine.Caller{Identity: &access.Identity{Role: access.Admin, Venues: []string{"hall"}}}, nil
		}
	}))
	h.get("/v1/keys").fails(403, "forbidden")
	h.remoteOps().get("/payments/open").fails(403, "forbidden")
}

// A listed origin confines the keys that come with it, so only a caller for all venues may choose one.
func TestOrganizerCannotClaimAnOrigin(t *testing.T) {
	t.Parallel()
	h, claim := twoVenues(t)
	const arenaPage, listed = "Origin: https://arena.example", `{"origins":["https://hall.example"]}`
	admin := h.keyOf(access.Admin)
	hall := h.keyOf(access.Shop, "hall", "annex")
	arena := h.keyOf(access.Shop, "arena")

	h.put("/v1/venues/hall/origins", `{"origins":["https://hall.example","https://arena.example"]}`, hall).fails(403, "forbidden").has("https://arena.example")
	h.put("/v1/venues/arena/origins", listed, arena).fails(403, "forbidden")
	for _, key := range []string{arena, admin} {
		h.post("/v1/reservations", claim(arenaEventID), arenaPage, key).is(201)
	}

	// An organizer moves its origins between its venues, but cannot bring back one that it has lost.
	h.put("/v1/venues/hall/origins", listed, hall).is(200)
	h.put("/v1/venues/annex/origins", listed, hall).is(200)
	h.put("/v1/venues/hall/origins", `{"origins":[]}`, hall).is(200)
	h.put("/v1/venues/annex/origins", `{"origins":[]}`, admin).is(200)
	h.put("/v1/venues/annex/origins", listed, hall).fails(403, "forbidden")
}
