package transport

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/live"
)

// routedCalls restores the default that newServer changes.
func routedCalls(s *setup) { s.config.DirectCalls = false }

// routerFor returns a router that gives only these patterns to a handler.
func routerFor(h http.Handler, patterns ...string) *http.ServeMux {
	router := http.NewServeMux()
	for _, pattern := range patterns {
		router.Handle(pattern, h)
	}
	return router
}

// nestedWays returns the two ways to make a call within another request.
func (h *testServer) nestedWays() []func(method, path, body string, headers ...string) reply {
	socket := h.dial(live.ProtocolJSON)
	id := 0
	return []func(method, path, body string, headers ...string) reply{h.inBatch, func(method, path, body string, _ ...string) reply {
		id++
		return socket.ask("%s", frameOf(id, method, path, body))
	}}
}

func TestCallsReachOnlyMountedPaths(t *testing.T) {
	refuse := func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) }
	for name, mount := range map[string]func(api http.Handler) http.Handler{
		"single paths": func(api http.Handler) http.Handler { return routerFor(api, "/v1/live", "/v1/batch", "GET /v1/events/") },
		"exceptions": func(api http.Handler) http.Handler {
			router := routerFor(api, "/v1/")
			for _, pattern := range []string{"/v1/bookings", "/v1/reservations", "PATCH /v1/events/"} {
				router.HandleFunc(pattern, refuse)
			}
			return router
		},
		"middleware": func(api http.Handler) http.Handler {
			return routerFor(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.Method == "PATCH" || strings.HasPrefix(r.URL.Path, "/v1/bookings") || strings.HasPrefix(r.URL.Path, "/v1/reservations") {
					refuse(w, r)
					return
				}
				api.ServeHTTP(w, r)
			}), "/v1/")
		},
	} {
		t.Run(name, func(t *testing.T) {
			withNodeAndGateway(t, func(t *testing.T, where option) {
				h := newServer(t, where, routedCalls)
				app := h.serve(mount(h.server.Handler()))
				for _, call := range app.nestedWays() {
					call("GET", testEvent, "").is(200)
					call("GET", "/v1/bookings?event_id="+testEventID, "").field("code", "http_only")
					call("GET", "/v1/%62ookings?event_id="+testEventID, "").field("code", "http_only")
					call("POST", "/v1/reservations", reservation("s0")).fields(fields{"code": "http_only", "outcome": "not_applied"})
					call("PATCH", testEvent, `{"name":"Changed"}`).field("code", "http_only")
				}
				socket := app.dial(live.ProtocolJSON)
				socket.subscribeHolder(1, "ann").rejected(1, "bad_request")
				socket.subscribe(2)
				socket.response(2, "snapshot")
				h.get(testEvent).lacks("Changed").field("seats.held", 0)
			})
		})
	}
}

func TestCallsPassAMiddlewareThatAllowsThem(t *testing.T) {
	withNodeAndGateway(t, func(t *testing.T, where option) {
		h := newServer(t, where, routedCalls)
		var claims atomic.Int32
		api := http.TimeoutHandler(h.server.Handler(), time.Minute, "") // serves on another goroutine
		router := routerFor(h.server.Handler(), "/v1/live")
		router.HandleFunc("/v1/", func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/v1/reservations" && r.Method == "POST" && r.ContentLength > 0 {
				claims.Add(1)
			}
			api.ServeHTTP(w, r)
		})
		app := h.serve(router)
		for i, call := range app.nestedWays() {
			held := call("POST", "/v1/reservations", reservation([]string{"s0", "s1"}[i])).is(201)
			call("GET", held.location(), "").is(200)
		}
		if got := claims.Load(); got != 2 {
			t.Errorf("the middleware has seen %d claims", got)
		}
		app.dial(live.ProtocolJSON).subscribeHolder(1, "ann").response(1, "holder")

		// A call has the permissions of the websocket's token, although its request has only the opening request's headers.
		admin := h.keyOf(access.Admin)
		h.settle()
		socket := app.dial(live.ProtocolJSON)
		socket.ask("%s", frameOf(1, "PATCH", testEvent, `{"name":"a"}`)).fails(401, "unauthenticated")
		socket.authenticate(2, admin).response(2, "ok")
		socket.ask("%s", frameOf(3, "PATCH", testEvent, `{"name":"a"}`)).is(200)
		app.inBatch("PATCH", testEvent, `{"name":"b"}`).fails(401, "unauthenticated")
		app.inBatch("PATCH", testEvent, `{"name":"b"}`, admin).is(200)
	})
}

func TestCallThatTheApplicationServesHasNoKnownOutcome(t *testing.T) {
	h := newServer(t, onlyNode, routedCalls)
	router := routerFor(h.server.Handler(), "/v1/")
	router.HandleFunc("PATCH /v1/events/", func(http.ResponseWriter, *http.Request) {})
	router.HandleFunc("DELETE /v1/events/", func(http.ResponseWriter, *http.Request) { panic("the application's fault") })
	for _, call := range h.serve(router).nestedWays() {
		call("PATCH", testEvent, `{"name":"a"}`).fails(500, "internal").field("outcome", "unknown")
		call("DELETE", testEvent, "").fails(500, "internal").field("outcome", "unknown")
	}
}

func TestMapHandlerServesOnlyMaps(t *testing.T) {
	withNodeAndGateway(t, func(t *testing.T, where option) {
		h := newServer(t, where)
		hold := h.reserve("s0").is(201)
		hidden := h.post("/v1/events", `{"venue_id":"hall","event_date":"2030-06-01","chart_id":"hall","unpublished":true}`).is(201).str("event_id")
		maps := h.serve(h.server.MapHandler())
		checkMaps := func(headers ...string) {
			for _, path := range []string{testEvent, testSeats, testEvent + "/heat", "/v1/charts/hall", "/v1/caller"} {
				maps.get(path, headers...).is(200)
			}
			for _, path := range []string{"/v1/bookings?event_id=" + testEventID, hold.location(), "/v1/relay", "/docs/"} {
				maps.get(path, headers...).fails(404, "not_found")
			}
			maps.get("/v1/events/"+hidden, headers...).fails(404, "unknown_event")
			maps.patch(testEvent, `{"name":"a"}`, headers...).fails(404, "not_found")
			maps.post("/v1/batch", `{"calls":[`+frameOf(1, "GET", testEvent, "")+`]}`, headers...).fails(404, "not_found")

			socket := maps.dial(live.ProtocolJSON, headers...)
			socket.subscribeHolder(1, "ann").rejected(1, "forbidden")
			socket.send(`{"id":2,"subscribe":{"hold_id":%q}}`, hold.str("hold_id"))
			socket.rejected(2, "forbidden")
			socket.send(`{"id":3,"subscribe":{"event_id":%q}}`, hidden)
			socket.rejected(3, "unknown_event")
			socket.send("%s", frameOf(4, "PATCH", testEvent, `{"name":"a"}`))
			socket.rejected(4, "bad_request")
			socket.authenticate(5, "Authorization: Bearer any").rejected(5, "forbidden")
			socket.subscribe(6)
			socket.response(6, "snapshot")
		}
		checkMaps()
		checkMaps(h.keyOf(access.Admin))
	})
}

func TestMapHandlerNamesOnlyRoutes(t *testing.T) {
	calls := strings.Join(described().Calls(), "\n") + "\n"
	for pattern := range mapReads {
		if !strings.Contains(calls, "GET "+pattern+"\n") {
			t.Error("the API has no read", pattern)
		}
	}
}
