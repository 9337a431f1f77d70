package transport

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
)

// key makes a key, and returns its id, the header that sends its secret, and its signing key.
func (h *testServer) key(body string, headers ...string) (id, header, signing string) {
	h.Helper()
	a := h.post("/v1/keys", body, headers...).is(201)
	return a.str("key_id"), "Authorization: Bearer " + a.str("secret"), a.str("signing_key")
}

// bearer returns the header with a buyer's token. Unless more says otherwise, it is valid for an hour at the venue hall.
func bearer(keyID, signing, holder string, more jwt.MapClaims) string {
	claims := jwt.MapClaims{"sub": holder, "exp": time.Now().Add(time.Hour).Unix(), "venues": "hall"}
	maps.Copy(claims, more)
	maps.DeleteFunc(claims, func(_ string, v any) bool { return v == nil })
	token := jwt.NewWithClaims(jwt.SigningMethodHS256, claims)
	token.Header["kid"] = keyID
	return "Authorization: Bearer " + must(token.SignedString([]byte(signing)))
}

// forTestEvent are the claims of a token that names the test event, and no venue.
var forTestEvent = jwt.MapClaims{"events": []string{testEventID}, "venues": nil}

func TestKeys(t *testing.T) {
	h := newServer(t)
	claim := reservation("s1")
	h.get("/v1/caller").is(200).field("trusted", true)
	_, admin, _ := h.key(`{"name":"ops","role":"admin","expires_at":"2999-12-31"}`)

	// From now on, a caller without a key sees what everybody may see.
	for _, header := range []string{"X-None: 1", "Authorization: Bearer nonsense", "Authorization: Basic YTpi"} {
		h.get(testSeats, header).is(200)
		h.post("/v1/reservations", claim, header).fails(401, "unauthenticated").hasHeader("WWW-Authenticate", "Bearer")
		h.get("/v1/keys", header).fails(401, "unauthenticated")
	}
	h.get("/v1/caller").is(200).field("trusted", false).field("role", nil)

	shopID, shop, signing := h.key(`{"name":"web","role":"shop","venues":["hall"]}`, admin)
	h.post("/v1/reservations", claim, shop).is(201)
	h.get("/v1/keys", shop).fails(403, "forbidden")
	h.post("/v1/keys", `{"name":"x","role":"buyer"}`, admin).invalid("role")
	h.post("/v1/keys", `{"name":"x","role":"shop","expires_at":"soon"}`, admin).invalid("expires_at")

	// A buyer acts for itself alone. Its token names the holder, so its claims need not.
	bob := bearer(shopID, signing, "bob", jwt.MapClaims{"events": []string{testEventID}, "venues": nil, "tier": "gold"})
	h.get("/v1/caller", bob).is(200).fields(fields{"role": "buyer", "holder_id": "bob", "tier": "gold"})
	held := h.post("/v1/reservations", `{"event_id":"`+testEventID+`","seat_ids":["s2"]}`, bob).is(201).field("holder_id", "bob")
	h.post("/v1/reservations", claim, bob).fails(403, "forbidden")
	h.get(held.location(), bob).is(200)
	h.get("/v1/feed", bob).fails(403, "forbidden")

	// What operators do is in the audit log, and what buyers do is not.
	h.post(testSeats, `{"action":"block","seat_ids":["s11"],"reason":"camera"}`, shop).is(200)
	h.delete("/v1/keys/"+shopID, admin, "Usher-Reason: UTF-8''f%C3%BCr%20immer").is(204)
	h.delete("/v1/keys/key_none", admin).fails(404, "unknown_key")
	h.post("/v1/reservations", claim, shop).fails(401, "unauthenticated")
	h.post("/v1/reservations", claim, bob).fails(401, "unauthenticated")
	var audit reply
	h.eventually("the statuses are stored, a moment after the responses", func() bool {
		audit = h.get("/v1/audit?limit=3&since=2020-01-01T00:00:00Z", admin).is(200)
		return audit.str("items.0.status") == "404" && audit.str("items.1.status") == "204"
	})
	audit.fields(fields{"items.1.reason": "für immer", "items.1.name": "ops", "items.1.address": "127.0.0.1"}).
		fields(fields{"items.2.reason": "camera", "items.2.key_id": shopID, "items.2.action": "POST " + testSeats})
	block := audit.at("items.2.number")
	h.get("/v1/audit?key_id="+shopID+"&about="+testEventID, admin).is(200).count("items", 1).field("items.0.number", block).field("next", nil)
	h.get("/v1/audit?limit=1&after="+h.get("/v1/audit?limit=2", admin).str("next"), admin).is(200).count("items", 1).field("items.0.number", block)
	h.get("/v1/keys", admin).is(200).count("items", 2).lacks("usk_")
}

// TestAuditSaysWhyAnOperatorWasNeeded: buyers may hold and pay too, but not in these ways.
func TestAuditSaysWhyAnOperatorWasNeeded(t *testing.T) {
	h := newServer(t, provider("external", must(payment.NewExternal())))
	_, admin, _ := h.key(`{"name":"ops","role":"admin"}`)
	claim := fmt.Sprintf(`{"event_id":%q,"seat_ids":["s1"],"ttl_seconds":86400}`, testEventID)
	held := h.post("/v1/reservations", claim, admin, "Usher-Holder: ann").is(201)
	h.post("/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"payment":{"method":"external","reference":"cash"}}`, held.str("hold_id")), admin).is(201)
	h.get("/v1/audit", admin).is(200).
		fields(fields{"items.0.privilege": "external_payment", "items.1.privilege": "long_hold", "items.1.holder_id": "ann"})
}

// TestTrustedWithoutKey: with TrustCallers, callers move over to keys one by one.
func TestTrustedWithoutKey(t *testing.T) {
	h := newServer(t, config(func(c *Config) { c.TrustCallers = true }))
	_, shop, _ := h.key(`{"name":"web","role":"shop"}`)
	for i, header := range []string{"X-None: 1", "Authorization: Basic YTpi", "Authorization: Bearer of-the-shop's-own", shop} {
		h.post("/v1/reservations", reservation(fmt.Sprint("s", i)), header).is(201)
	}
	h.post("/v1/reservations", reservation("s9"), shop+"x").fails(401, "unauthenticated")
}

// TestClaimsInBatchesNeedPermission: claims that come together go to the engine without a route.
func TestClaimsInBatchesNeedPermission(t *testing.T) {
	h := newServer(t)
	_, admin, _ := h.key(`{"name":"ops","role":"admin"}`)
	_, viewer, _ := h.key(`{"name":"screen","role":"viewer"}`, admin)
	h.inBatch("POST", "/v1/reservations", reservation("s1")).fails(401, "unauthenticated")
	h.inBatch("POST", "/v1/reservations", reservation("s1"), viewer).fails(403, "forbidden")
	h.inBatch("POST", "/v1/reservations", reservation("s1"), admin).is(201)
}

// TestOwnCheckOfCallersEverywhere: an application's Config.Callers decides who calls, on both listeners.
func TestOwnCheckOfCallersEverywhere(t *testing.T) {
	t.Parallel()
	const ann, root = "Authorization: Bearer of-the-shop's-own", "X-User: root"
	h := newServer(t, config(func(c *Config) {
		c.Callers = func(r *http.Request) (engine.Caller, error) {
			switch {
			case r.Header.Get("X-User") == "root":
				return engine.Caller{Identity: &access.Identity{Role: access.Admin}}, nil
			case r.Header.Get("Authorization") == "Bearer of-the-shop's-own":
				return engine.Caller{Name: "ann", Holder: "ann", Identity: &access.Identity{Role: access.Buyer, Holder: "ann"}}, nil
			}
			return engine.Caller{}, errors.New("no session")
		}
	}))
	for i, port := range []*testServer{h, h.apiPort()} {
		seat := fmt.Sprintf(`"seat_ids":["s%d"]`, i)
		port.claim(testEventID, "ann", seat).fails(401, "unauthenticated")
		port.claim(testEventID, "bob", seat, ann).fails(403, "forbidden")
		port.claim(testEventID, "ann", seat, ann).is(201)
		port.get("/v1/feed").fails(401, "unauthenticated")
		port.get("/v1/feed", ann).fails(403, "forbidden")
		port.get("/v1/caller", root).is(200)
	}
}

// TestBuyerNamedInAnotherUnicodeForm: shops write the same holder in other Unicode forms, in tokens as in requests.
func TestBuyerNamedInAnotherUnicodeForm(t *testing.T) {
	h := newServer(t)
	id, _, signing := h.key(`{"name":"web","role":"shop"}`)
	forms := []string{"\u00c5sa", "A\u030asa"}
	for i, sub := range forms {
		buyer := bearer(id, signing, sub, nil)
		for k, named := range forms {
			a := h.claim(testEventID, named, fmt.Sprintf(`"seat_ids":["s%d"]`, 2*i+k), buyer).is(201)
			h.get(a.location(), buyer).is(200)
			h.get("/v1/bookings?holder_id=%C3%85sa", buyer).is(200)
		}
	}
}

// TestKeyEndsWhileItsCallerWaits: a caller who waits for the feed gets nothing that happened after its key was revoked, or after
// the first key was made.
func TestKeyEndsWhileItsCallerWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t)
		var admin string
		waits := func(header, seat string, meanwhile func()) {
			t.Helper()
			next := h.get("/v1/feed", header).is(200).str("next")
			waiting := later(func() reply { return h.get("/v1/feed?wait_seconds=30&after="+next, header) })
			synctest.Wait()
			meanwhile()
			h.payWith(h.post("/v1/reservations", reservation(seat), admin).is(201).str("hold_id"), `{"method":"sandbox"}`, admin).is(201)
			(<-waiting).fails(401, "unauthenticated")
			enginetest.Drain(t, h.engine) // the capture must not end the next caller's wait
		}
		waits("X-None: 1", "s0", func() { _, admin, _ = h.key(`{"name":"ops","role":"admin"}`) })
		id, viewer, _ := h.key(`{"name":"board","role":"viewer"}`, admin)
		waits(viewer, "s2", func() { h.delete("/v1/keys/"+id, admin).is(204) })
	})
}

// TestTokenNamesChannels checks that a buyer gets a channel's seats without its key if the token names the channel.
func TestTokenNamesChannels(t *testing.T) {
	h := newServer(t)
	id, shop, signing := h.key(`{"name":"web","role":"shop"}`)
	h.post(testSeats, `{"action":"allot","seat_ids":["s1","s2"],"channel":"fans","channel_key":"fans-2030"}`, shop).is(200)
	token := func(channels ...string) string {
		return bearer(id, signing, "ann", jwt.MapClaims{"channels": channels})
	}
	h.post("/v1/reservations", reservation("s1"), token("press")).fails(409, "seats_unavailable")
	h.post("/v1/reservations", reservation("s1"), token("press", "fans")).is(201)
}

// TestCachedResponsesAfterTheFirstKey: a response that was cached before there was a key is sent to those who may see it, in
// the same form, and to no others.
func TestCachedResponsesAfterTheFirstKey(t *testing.T) {
	h := newServer(t, allowOrigins("https://shop.example"))
	port := h.apiPort()
	const blocks, bookings = testEvent + "/blocks", "/v1/bookings?event_id=" + testEventID
	tag := port.get(testEvent).is(200).header.Get("ETag")
	port.get(blocks).is(200)
	port.get(bookings).is(200)
	_, admin, _ := h.key(`{"name":"ops","role":"admin"}`)
	for _, s := range []*testServer{h, port} {
		for range 2 {
			s.get(testEvent, "If-None-Match: "+tag).is(304)
			s.get(blocks).fails(401, "unauthenticated")
			s.get(bookings).fails(401, "unauthenticated")
			s.get(blocks, admin).is(200).hasHeader("Cache-Control", neverStored)
		}
		a := s.call("OPTIONS", "/v1/reservations", "", "Origin: https://shop.example", "Access-Control-Request-Method: POST",
			"Access-Control-Request-Headers: authorization,content-type").is(204)
		a.require(strings.Contains(strings.ToLower(a.header.Get("Access-Control-Allow-Headers")), "authorization"), "pages may not send a token: %v", a.header)
	}
}

// TestTooManyKeys fills the directory with keys. A key that is revoked makes room for another one.
func TestTooManyKeys(t *testing.T) {
	h := newServer(t)
	_, admin, _ := h.key(`{"name":"ops","role":"admin"}`)
	var wg sync.WaitGroup
	for range 64 {
		wg.Go(func() {
			var err error
			for err == nil {
				_, err = h.engine.Access().Create(t.Context(), accessKey(access.Viewer))
			}
			if !errors.Is(err, access.ErrTooManyKeys) {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	h.post("/v1/keys", `{"name":"x","role":"shop"}`, admin).fails(409, "too_many_keys")
	h.delete("/v1/keys/"+h.get("/v1/keys", admin).is(200).str("items.1.key_id"), admin).is(204)
	h.post("/v1/keys", `{"name":"x","role":"shop"}`, admin).is(201)
}

// TestClosedWithoutKeys: a public server serves nobody until it has a key.
func TestClosedWithoutKeys(t *testing.T) {
	h := newServer(t, config(func(c *Config) { c.ClosedWithoutKeys = true }))
	h.get("/v1/events").fails(401, "unauthenticated")
	must(h.engine.Access().Create(t.Context(), accessKey("admin")))
	h.get("/v1/events").is(200)
	h.get("/v1/feed").fails(401, "unauthenticated")
}

func accessKey(role access.Role) access.NewKey { return access.NewKey{Name: string(role), Role: role} }

// TestRoutesSeeHeadersThatTheOwnCheckSets: Config.Callers may tie a request to a holder by setting Usher-Holder.
func TestRoutesSeeHeadersThatTheOwnCheckSets(t *testing.T) {
	t.Parallel()
	h := newServer(t, config(func(c *Config) {
		c.Callers = func(r *http.Request) (engine.Caller, error) {
			if user := r.Header.Get("X-User"); user != "" {
				r.Header.Set("Usher-Holder", user)
			}
			return engine.Caller{Identity: &access.Identity{Role: access.Admin}}, nil
		}
	}))
	path := h.book("s0")
	for _, listener := range []*testServer{h, h.apiPort()} {
		listener.get(path).is(200)
		listener.get(path, "X-User: somebody else").fails(404, "unknown_booking")
	}
	frame := frameOf(1, "GET", path, "")
	h.batch([]string{frame}, "X-User: somebody else")[0].fails(404, "unknown_booking")
	h.dial("", "X-User: somebody else").ask("%s", frame).fails(404, "unknown_booking")
	h.dial("", "X-User: somebody else").ask("%s", frameOf(1, "GET", path, "", "Usher-Holder: ann")).invalid("Usher-Holder")
}
