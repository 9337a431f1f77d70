package transport

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/live"
)

// byUser authenticates by the header X-User.
func byUser(caller func(user string) engine.Caller) option {
	return config(func(c *Config) {
		c.Limits.Callers.HolderCalls = 100_000
		c.Limits.Callers.AddressCalls = 100_000
		c.Callers = func(r *http.Request) (engine.Caller, error) { return caller(r.Header.Get("X-User")), nil }
	})
}

func onlyHolder(user string) engine.Caller { return engine.Caller{Holder: user} }

// buyerForms are the ways in which an application can describe a buyer.
var buyerForms = map[string]func(user string) engine.Caller{
	"BuyerCaller":     engine.BuyerCaller,
	"holder":          onlyHolder,
	"name and holder": func(u string) engine.Caller { return engine.Caller{Name: u, Holder: u} },
	"identity": func(u string) engine.Caller {
		return engine.Caller{Identity: &access.Identity{Role: access.Buyer, Holder: u}}
	},
	"holder and role": func(u string) engine.Caller {
		return engine.Caller{Holder: u, Identity: &access.Identity{Role: access.Buyer}}
	},
}

func TestHolderHasABuyersPermissions(t *testing.T) { checkBuyerForm(t, onlyHolder, "http") }

// checkBuyerForm makes every call, for the caller's own objects and for another's. It expects what a buyer's token gets.
func checkBuyerForm(t *testing.T, form func(string) engine.Caller, through ...string) {
	t.Parallel()
	w := newRightsWorldOf(t, 1000*len(through))
	h := newServer(t, onEngine(w.e), byUser(form))
	w.h = h.unchecked()
	w.port = h.apiPort()
	ways := map[string]func(string, string, asked) reply{"http": w.overHTTP, "api": w.overAPIPort, "batch": w.inBatch, "socket": w.overSocket}
	for _, row := range rights {
		method, path, _ := strings.Cut(row.call, " ")
		if strings.HasPrefix(path, "/v1/sign-in") || throughGateway && path == "/v1/relay" { // no sessions; the fixture's own caller
			continue
		}
		if row.about == "one of the events is another venue's" { // the table's buyer has one venue, and these have all
			continue
		}
		for _, way := range through {
			if row.only != "" && !strings.Contains(row.only, way) {
				continue
			}
			for column, prefix := range map[string]string{"buyer": "", "another": "not "} {
				w.nextHolder()
				r := row.ask(w)
				got := ways[way]("X-User: "+prefix+w.holder, method, r)
				want, hidden := strings.CutSuffix(strings.Fields(row.want)[slices.Index(rightsColumns, column)], "-")
				if fmt.Sprint(got.status) != want || r.shows != "" && got.status == 200 && strings.Contains(string(got.body), r.shows) == hidden {
					t.Errorf("%s %s %s for %s: %d, want %s: %.200s", way, row.call, row.about, column, got.status, want, got.body)
				}
			}
		}
	}
}

func seatClaim(seat string) string {
	return fmt.Sprintf(`{"event_id":%q,"seat_ids":[%q]}`, testEventID, seat)
}

func TestEachFormOfABuyerBuys(t *testing.T) {
	for name, form := range buyerForms {
		t.Run(name, func(t *testing.T) {
			h := newServer(t, byUser(form))
			for seat, user := range map[string]string{"s0": "X-User: ann", "s2": "X-User: bob"} {
				id := h.post("/v1/reservations", seatClaim(seat), user, "Idempotency-Key: k").is(201).str("hold_id")
				h.post("/v1/reservations", seatClaim(seat), user, "Idempotency-Key: k").is(201).field("hold_id", id)
				h.payWith(id, `{"method":"sandbox"}`, user, "Idempotency-Key: k").is(201)
				h.remoteOps().get("/backup", user).fails(403, "forbidden")
			}
			c := h.dial(live.ProtocolJSON, "X-User: ann")
			c.send(`{"id":1,"subscribe":{"hold_id":%q}}`, h.post("/v1/reservations", seatClaim("s4"), "X-User: bob").str("hold_id"))
			c.rejected(1, "unknown_hold")
		})
	}
}

func TestBuyerWithoutOneHolderMayOnlyLook(t *testing.T) {
	for _, caller := range []engine.Caller{
		engine.BuyerCaller(""),
		onlyHolder(""),
		{Name: "web"},
		{Identity: &access.Identity{Role: access.Buyer}},
		{Identity: &access.Identity{Holder: "ann"}},
		{Holder: "ann", Identity: &access.Identity{Role: access.Buyer, Holder: "bob"}},
	} {
		h := newServer(t, byUser(func(string) engine.Caller { return caller }))
		h.get(testSeats).is(200)
		h.get("/v1/bookings").fails(401, "unauthenticated")
		h.reserve("s0").fails(401, "unauthenticated")
	}
}

// The first attempt reaches the engine with the caller as the application has made it, as it does in release 0.1.0.
func TestBuyersRetryAcrossAnUpgrade(t *testing.T) {
	for name, form := range buyerForms {
		t.Run(name, func(t *testing.T) {
			h := newServer(t, byUser(form))
			first := must(h.engine.Hold(engine.WithCaller(t.Context(), form("ann")),
				engine.HoldRequest{EventID: testEventID, SeatIDs: []string{"s0"}, HolderID: "ann", IdempotencyKey: "k"}))
			h.post("/v1/reservations", seatClaim("s0"), "X-User: bob", "Idempotency-Key: k").fails(409, "seats_unavailable")
			h.post("/v1/reservations", seatClaim("s0"), "X-User: ann", "Idempotency-Key: k").is(201).field("hold_id", first.HoldID)
			h.batch([]string{frameOf(1, "POST", "/v1/reservations", seatClaim("s0"), "Idempotency-Key: k")}, "X-User: ann")[0].field("hold_id", first.HoldID)
		})
	}
}

func TestBuyerInTheRequestsContext(t *testing.T) {
	type userKey struct{}
	behindLogin := func(h *testServer) *testServer {
		return h.serve(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			ctx := context.WithValue(engine.WithCaller(r.Context(), onlyHolder("ann")), userKey{}, "ann")
			h.server.Handler().ServeHTTP(w, r.WithContext(ctx))
		}))
	}
	for name, callers := range map[string]func(*http.Request) (engine.Caller, error){
		"no Callers": nil,
		"CallerFrom": func(r *http.Request) (engine.Caller, error) { return engine.CallerFrom(r.Context()), nil },
		"own value": func(r *http.Request) (engine.Caller, error) {
			user, _ := r.Context().Value(userKey{}).(string)
			return onlyHolder(user), nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			h := behindLogin(newServer(t, onlyNode, config(func(c *Config) { c.Callers = callers })))
			c := h.dial(live.ProtocolJSON)
			c.authenticate(1, "anything").read().field("caller.holder_id", "ann")
			c.ask("%s", frameOf(2, "GET", "/v1/keys", "")).fails(403, "forbidden")
			h.get("/v1/keys").fails(403, "forbidden")
			h.inBatch("GET", "/v1/keys", "").fails(403, "forbidden")
			h.post("/v1/reservations", seatClaim("s0")).is(201).field("holder_id", "ann")
		})
	}
	t.Run("it replaces no key", func(t *testing.T) {
		h := newServer(t, onlyNode)
		h.key(`{"name":"ops","role":"admin"}`)
		behindLogin(h).reserve("s0").fails(401, "unauthenticated")
	})
}

func TestErrorsOfCallersAreOnlyLogged(t *testing.T) {
	const secret, user = "db7.internal", "Authorization: Bearer user"
	for _, c := range []struct {
		err    error
		status int
		code   string
	}{
		{errors.New(secret), 401, "unauthenticated"},
		{fmt.Errorf("%s: %w", secret, context.DeadlineExceeded), 401, "unauthenticated"},
		{fmt.Errorf("%s: %w", secret, engine.ErrForbidden), 403, "forbidden"},
		{fmt.Errorf("%s: %w", secret, engine.ErrOverloaded), 503, "overloaded"},
		{&engine.InvalidError{Field: secret, Problem: secret}, 400, "bad_request"},
	} {
		t.Run(c.code, func(t *testing.T) {
			var log lines
			h := newServer(t, onlyNode, logTo(&log), config(func(cfg *Config) {
				cfg.Callers = func(r *http.Request) (engine.Caller, error) {
					switch r.Header.Get("Authorization") {
					case "Bearer edge":
						return engine.Caller{Identity: &access.Identity{Role: access.Gateway}}, nil
					case "":
						return engine.BuyerCaller(""), nil
					}
					return engine.Caller{}, c.err
				}
			})).unchecked()
			for _, s := range []*testServer{h, h.gateway(newNetwork().plug("a", h), "edge", "a").unchecked()} {
				s.get("/v1/bookings", user).fails(c.status, c.code).lacks(secret)
				s.post("/v1/batch", "["+frameOf(1, "GET", "/v1/bookings", "")+"]", user).has(c.code).lacks(secret)
				s.get("/v1/live", user).fails(c.status, c.code).lacks(secret)
				s.dial(live.ProtocolJSON).authenticate(1, "user").rejected(1, c.code).lacks(secret)
			}
			h.apiPort().post("/v1/reservations", seatClaim("s0"), user).fails(c.status, c.code).lacks(secret)
			h.remoteOps().get("/cluster", user).fails(c.status, c.code).lacks(secret)
			if len(log.with(secret)) != 1 {
				t.Errorf("want the error once in the log:\n%s", log.String())
			}
		})
	}
}

func TestErrorsOfCallersDoNotFloodTheLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log lines
		h := newServer(t, onlyNode, logTo(&log), config(func(c *Config) {
			c.Callers = func(r *http.Request) (engine.Caller, error) {
				return engine.Caller{}, errors.New("no session " + r.Header.Get("X-User"))
			}
		}))
		for minute := 1; minute <= 2; minute++ {
			for i := range 30 {
				h.get("/v1/caller", fmt.Sprint("X-User: ", i)).fails(401, "unauthenticated")
			}
			if got := len(log.with("no session")); got != 20*minute {
				t.Errorf("%d lines in %d minutes", got, minute)
			}
			time.Sleep(time.Minute)
		}
	})
}
