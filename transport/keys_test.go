package transport

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	realengine "github.com/usherhq/usher/engine/enginetest"
)

// newKeyedServer serves a real engine with an event of 30 seats, and returns the event's id.
func newKeyedServer(t *testing.T, change ...func(*Config)) (*testServer, string) {
	t.Helper()
	e := realengine.Open(t)
	return serveEngine(t, View(e), change...), realengine.Hall(t, e)
}

// key makes a key, and returns its id, the header that sends its secret, and its signing key.
func (h *testServer) key(body string, headers ...string) (id, header, signing string) {
	h.Helper()
	a := h.want(h.call("POST", "/v1/keys", body, headers...), 201, "")
	signing, _ = a.json["signing_key"].(string)
	return a.json["key_id"].(string), "Authorization: Bearer " + a.json["secret"].(string), signing
}

func bearer(t *testing.T, keyID, signing string, claims jwt.MapClaims) string {
	t.Helper()
	token := jwt.NewWithClaims(jwt.SigningMethodHS256, claims)
	token.Header["kid"] = keyID
	text, err := token.SignedString([]byte(signing))
	if err != nil {
		t.Fatal(err)
	}
	return "Authorization: Bearer " + text
}

func TestKeys(t *testing.T) {
	h, event := newKeyedServer(t)
	claim := fmt.Sprintf(`{"event_id":%q,"seat_ids":["A-1"],"holder_id":"ann"}`, event)
	if a := h.want(h.call("GET", "/v1/caller", ""), 200, ""); a.json["trusted"] != true {
		t.Errorf("without keys: %s", a.body)
	}
	_, admin, _ := h.key(`{"name":"ops","role":"admin","expires_at":"2999-12-31"}`)

	// From now on, a caller without a key sees what everybody may see.
	for _, header := range []string{"X-None: 1", "Authorization: Bearer nonsense", "Authorization: Basic YTpi"} {
		h.want(h.call("GET", "/v1/events/"+event+"/seats", "", header), 200, "")
		a := h.want(h.call("POST", "/v1/reservations", claim, header), 401, "unauthenticated")
		if a.header.Get("WWW-Authenticate") != "Bearer" {
			t.Error(a.header)
		}
		h.want(h.call("GET", "/v1/keys", "", header), 401, "unauthenticated")
	}
	if a := h.want(h.call("GET", "/v1/caller", ""), 200, ""); a.json["trusted"] != false || a.json["role"] != nil {
		t.Errorf("without a key: %s", a.body)
	}
	shopID, shop, signing := h.key(`{"name":"web","role":"shop","venues":["`+strings.Split(event, ":")[0]+`"]}`, admin)
	h.want(h.call("POST", "/v1/reservations", claim, shop), 201, "")
	h.want(h.call("GET", "/v1/keys", "", shop), 403, "forbidden")
	h.want(h.call("POST", "/v1/keys", `{"name":"x","role":"buyer"}`, admin), 400, "bad_request")
	h.want(h.call("POST", "/v1/keys", `{"name":"x","role":"shop","expires_at":"soon"}`, admin), 400, "bad_request")

	// A buyer acts for itself alone. Its token names the holder, so its claims need not.
	bob := bearer(t, shopID, signing, jwt.MapClaims{"sub": "bob", "exp": time.Now().Add(time.Hour).Unix(), "events": []string{event}, "tier": "gold"})
	if a := h.want(h.call("GET", "/v1/caller", "", bob), 200, ""); a.json["role"] != "buyer" || a.json["holder_id"] != "bob" || a.json["tier"] != "gold" {
		t.Errorf("%s", a.body)
	}
	held := h.want(h.call("POST", "/v1/reservations", fmt.Sprintf(`{"event_id":%q,"seat_ids":["A-2"]}`, event), bob), 201, "")
	if held.json["holder_id"] != "bob" {
		t.Errorf("%s", held.body)
	}
	h.want(h.call("POST", "/v1/reservations", claim, bob), 403, "forbidden")
	h.want(h.call("GET", "/v1/reservations/"+held.json["hold_id"].(string), "", bob), 200, "")
	h.want(h.call("GET", "/v1/feed", "", bob), 403, "forbidden")

	// What operators do is in the audit, and what buyers do is not.
	h.want(h.call("POST", "/v1/events/"+event+"/seats", `{"action":"block","seat_ids":["B-1"],"reason":"camera"}`, shop), 200, "")
	h.want(h.call("DELETE", "/v1/keys/"+shopID, "", admin, "Usher-Reason: UTF-8''f%C3%BCr%20immer"), 204, "")
	h.want(h.call("DELETE", "/v1/keys/key_none", "", admin), 404, "unknown_key")
	h.want(h.call("POST", "/v1/reservations", claim, shop), 401, "unauthenticated")
	h.want(h.call("POST", "/v1/reservations", claim, bob), 401, "unauthenticated")
	var items []any
	for deadline := time.Now().Add(aWhile); ; time.Sleep(time.Millisecond) {
		items = h.want(h.call("GET", "/v1/audit?limit=3&since=2020-01-01T00:00:00Z", "", admin), 200, "").json["items"].([]any)
		if fmt.Sprint(items[0].(map[string]any)["status"]) == "404" && fmt.Sprint(items[1].(map[string]any)["status"]) == "204" {
			break // how a call ended is stored a moment after its answer
		}
		if time.Now().After(deadline) {
			t.Fatal(items)
		}
	}
	if revoked := items[1].(map[string]any); revoked["reason"] != "für immer" || revoked["name"] != "ops" || revoked["address"] != "127.0.0.1" {
		t.Errorf("%v", revoked)
	}
	if blocked := items[2].(map[string]any); blocked["reason"] != "camera" || blocked["key_id"] != shopID || !strings.Contains(blocked["action"].(string), event) {
		t.Errorf("%v", blocked)
	}
	audit := func(query string) (numbers []any, next any) {
		page := h.want(h.call("GET", "/v1/audit?"+query, "", admin), 200, "").json
		for _, it := range page["items"].([]any) {
			numbers = append(numbers, it.(map[string]any)["number"])
		}
		return numbers, page["next"]
	}
	block := items[2].(map[string]any)["number"]
	if got, next := audit("key_id=" + shopID + "&about=" + event); len(got) != 1 || got[0] != block || next != nil {
		t.Errorf("the shop's changes of the event are %v, then %v", got, next)
	}
	_, next := audit("limit=2")
	if got, _ := audit(fmt.Sprintf("limit=1&after=%v", next)); len(got) != 1 || got[0] != block {
		t.Errorf("after %v comes %v, not %v", next, got, block)
	}
	if a := h.want(h.call("GET", "/v1/keys", "", admin), 200, ""); strings.Contains(string(a.body), "usk_") || len(a.json["items"].([]any)) != 2 {
		t.Errorf("%s", a.body)
	}
}

// TestTooManyKeys fills the directory with keys. A key that is revoked makes room for another one.
func TestTooManyKeys(t *testing.T) {
	e := realengine.Open(t)
	h := serveEngine(t, View(e))
	_, admin, _ := h.key(`{"name":"ops","role":"admin"}`)
	var wg sync.WaitGroup
	for range 64 {
		wg.Go(func() {
			for {
				if _, err := e.Access().Create(t.Context(), accessKey(access.Viewer)); err != nil {
					if !errors.Is(err, access.ErrTooManyKeys) {
						t.Error(err)
					}
					return
				}
			}
		})
	}
	wg.Wait()
	h.want(h.call("POST", "/v1/keys", `{"name":"x","role":"shop"}`, admin), 409, "too_many_keys")
	keys := h.want(h.call("GET", "/v1/keys", "", admin), 200, "").json["items"].([]any)
	h.want(h.call("DELETE", "/v1/keys/"+keys[1].(map[string]any)["key_id"].(string), "", admin), 204, "")
	h.want(h.call("POST", "/v1/keys", `{"name":"x","role":"shop"}`, admin), 201, "")
}

// TestTrustedWithoutKey: with TrustCallers, callers move over to keys one by one.
func TestTrustedWithoutKey(t *testing.T) {
	h, event := newKeyedServer(t, func(c *Config) { c.TrustCallers = true })
	_, shop, _ := h.key(`{"name":"web","role":"shop"}`)
	for i, header := range []string{"X-None: 1", "Authorization: Basic YTpi", "Authorization: Bearer of-the-shop's-own", shop} {
		h.want(h.call("POST", "/v1/reservations", fmt.Sprintf(`{"event_id":%q,"seat_ids":["A-%d"],"holder_id":"ann"}`, event, i+1), header), 201, "")
	}
	h.want(h.call("POST", "/v1/reservations", fmt.Sprintf(`{"event_id":%q,"seat_ids":["A-9"],"holder_id":"ann"}`, event), shop+"x"), 401, "unauthenticated")
}

// TestClosedWithoutKeys: a server before the public answers nobody until it has a key.
func TestClosedWithoutKeys(t *testing.T) {
	e := realengine.Open(t)
	h := serveEngine(t, View(e), func(c *Config) { c.ClosedWithoutKeys = true })
	h.want(h.call("GET", "/v1/events", ""), 401, "unauthenticated")
	if _, err := e.Access().Create(t.Context(), accessKey("admin")); err != nil {
		t.Fatal(err)
	}
	h.want(h.call("GET", "/v1/events", ""), 200, "")
	h.want(h.call("GET", "/v1/feed", ""), 401, "unauthenticated")
}

// TestOwnCheckOfCallers: an embedder decides itself who calls.
func TestOwnCheckOfCallers(t *testing.T) {
	h := newTestServer(t, 3, func(c *Config) {
		c.Callers = func(r *http.Request) (engine.Caller, error) {
			switch r.Header.Get("X-User") {
			case "":
				return engine.Caller{}, fmt.Errorf("no user")
			case "ann":
				return engine.Caller{Name: "ann", Holder: "ann", Identity: buyerNamed("ann")}, nil
			}
			return engine.Caller{}, nil
		}
	})
	h.want(h.call("GET", "/v1/feed", ""), 401, "unauthenticated")
	h.want(h.call("GET", "/v1/feed", "", "X-User: ann"), 403, "forbidden")
	h.want(h.call("GET", "/v1/caller", "", "X-User: root"), 200, "")
	h.want(h.call("GET", "/v1/keys", "", "X-User: root"), 404, "not_found")
	h.want(h.call("GET", "/v1/audit", "", "X-User: root"), 404, "not_found")
	h.want(h.call("POST", "/v1/keys", `{"name":"x","role":"shop"}`, "X-User: root"), 404, "not_found")
	h.want(h.call("DELETE", "/v1/keys/x", "", "X-User: root"), 404, "not_found")
}

func accessKey(role access.Role) access.NewKey { return access.NewKey{Name: string(role), Role: role} }

func buyerNamed(holder string) *access.Identity {
	return &access.Identity{Role: access.Buyer, Holder: holder}
}

// TestClaimsInBatchesNeedTheRight: claims that come together go to the engine without a route.
func TestClaimsInBatchesNeedTheRight(t *testing.T) {
	h, event := newKeyedServer(t)
	_, admin, _ := h.key(`{"name":"ops","role":"admin"}`)
	_, viewer, _ := h.key(`{"name":"screen","role":"viewer"}`, admin)
	claims := fmt.Sprintf(`{"calls":[{"id":1,"call":"POST /v1/reservations","body":{"event_id":%q,"seat_ids":["A-1"],"holder_id":"ann"}}]}`, event)
	for header, status := range map[string]string{"X-None: 1": "401", viewer: "403", admin: "201"} {
		a := h.want(h.call("POST", "/v1/batch", claims, header), 200, "")
		if got := fmt.Sprint(a.json["answers"].([]any)[0].(map[string]any)["status"]); got != status {
			t.Errorf("%.30s: %s, want %s", header, got, status)
		}
	}
}
