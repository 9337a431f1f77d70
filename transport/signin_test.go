package transport

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/transport/internal/live"
)

func (w *rightsWorld) newLink() access.Link {
	return must(w.e.Access().CreateLink(w.Context(), access.NewLink{Name: "Ada", Role: access.Door}))
}

func (w *rightsWorld) signIn() asked {
	return asked{path: "/v1/sign-in", body: fmt.Sprintf(`{"link":%q}`, w.newLink().Token)}
}

// signedIn is what a browser keeps of a sign-in.
type signedIn struct {
	reply
	id, cookie string
}

func sessionOf(a reply) signedIn {
	a.is(201)
	cookies := a.raw.Cookies()
	last := cookies[len(cookies)-1]
	return signedIn{a, a.str("session_id"), "Cookie: other=\"; " + last.Name + "=" + last.Value}
}

func (s signedIn) headers(more ...string) []string {
	return append([]string{s.cookie, "Usher-Session: " + s.id}, more...)
}

func (s signedIn) protocols() string { return live.ProtocolJSON + " usher.session." + s.id }

func (h *testServer) signInWith(field, value string, headers ...string) reply {
	return h.post("/v1/sign-in", fmt.Sprintf(`{%q:%q}`, field, value), headers...)
}

// linkFor makes a link as usher console does.
func (h *testServer) linkFor(fields string) reply {
	return h.ops().post("/v1/sessions", "{"+fields+"}", asOperator).is(201)
}

func (h *testServer) sessionFor(role string) signedIn {
	return sessionOf(h.signInWith("link", h.linkFor(`"name":"Ada","role":"`+role+`","origin":"`+h.url+`"`).str("token"), "Origin: "+h.url))
}

func (h *testServer) newKey(n access.NewKey) access.Created {
	return must(h.engine.Access().Create(h.Context(), n))
}

func TestOneTimeLink(t *testing.T) {
	h := newServer(t, onlyNode, withClock)
	admin := h.newKey(access.NewKey{Name: "ops", Role: access.Admin})
	asAdmin := "Authorization: Bearer " + admin.Secret
	h.get("/v1/sign-in").is(200).fields(fields{"sessions": true, "keyless": "public"})

	link := h.post("/v1/sessions", `{"name":"Ada","role":"box-office","venues":["hall"],"valid_seconds":60,"session_seconds":3600}`, asAdmin).is(201)
	link.fields(fields{"status": "unused", "method": "link", "key_id": admin.KeyID, "url": h.url + "/console/sign-in#" + link.str("token")}).has("svg xmlns")
	h.get("/v1/sessions", asAdmin).is(200).count("items", 1).lacks(link.str("token"))
	h.get("/v1/caller", "Cookie: usher_"+link.str("session_id")+"="+link.str("token"), "Usher-Session: "+link.str("session_id")).fails(401, "unauthenticated")

	h.clock.Advance(50 * time.Second)
	ada := sessionOf(h.signInWith("link", link.str("token")))
	ada.fields(fields{"status": "active", "name": "Ada"}).lacks("uss_")
	if c := ada.raw.Cookies()[0]; !c.HttpOnly || c.SameSite != http.SameSiteStrictMode || c.Secure || c.MaxAge != 3600 || c.Name != "usher_"+ada.id {
		t.Errorf("the cookie is %s", c)
	}
	h.signInWith("link", link.str("token")).fails(401, "unauthenticated")

	h.get("/v1/caller", ada.headers()...).is(200).fields(fields{"name": "Ada", "role": "box-office", "session_id": ada.id}).
		has(`"permissions":["ask","buy","check-in","read","read-door","read-own","run","see"]`, `"venues":["hall"]`).lacks("key_id")
	h.post(testSeats, `{"block":["s1"]}`, ada.headers()...)
	h.get("/v1/keys", ada.headers()...).fails(403, "forbidden")
	h.get("/v1/keys", asAdmin).count("items", 1)
	h.get("/v1/audit?key_id="+ada.id, asAdmin).is(200).has(`"privilege":"sign_in"`, `"name":"Ada"`, `"session_id":"`+ada.id, `"key_id":"`+admin.KeyID)

	h.clock.Advance(59 * time.Minute) // the hour counts from the sign-in
	h.get("/v1/caller", ada.headers()...).is(200)
	late := h.post("/v1/sessions", `{"name":"Bob","role":"door","valid_seconds":60}`, asAdmin).is(201)
	h.clock.Advance(time.Minute)
	h.get("/v1/caller", ada.headers()...).fails(401, "unauthenticated")
	h.signInWith("link", late.str("token")).fails(401, "unauthenticated")
	h.get("/v1/sessions", asAdmin).count("items", 0)

	for field, body := range map[string]string{
		"name": `"name":" ","role":"door"`, "role": `"name":"a","role":"gateway"`, "venues": `"name":"a","role":"admin","venues":["hall"]`,
		"origin": `"name":"a","role":"door","origin":"https://a.example/console"`, "valid_seconds": `"name":"a","role":"door","valid_seconds":86401`,
	} {
		h.post("/v1/sessions", "{"+body+"}", asAdmin).invalid(field)
	}
	h.delete("/v1/sessions/ses_aaaaaaaaaaaa", asAdmin).fails(404, "unknown_session")
}

func TestLinkLeadsToTheMainListener(t *testing.T) {
	h := newServer(t, onlyNode, noEvent)
	port := h.mainPort()
	port.get("/v1/caller").is(200)
	h.linkFor(`"name":"Ada","role":"door"`).has(`"url":"` + port.url + "/console/sign-in#usl_")

	h = newServer(t, onlyNode, noEvent, config(func(c *Config) { c.SignIn.URL = "https://office.example" }))
	h.linkFor(`"name":"Ada","role":"door"`).has(`"url":"https://office.example/console/sign-in#usl_`)
}

func TestSessionCountsOnlyForItsOwnPages(t *testing.T) {
	h := newServer(t, onlyNode, allowOrigins("https://shop.example"))
	key := h.newKey(access.NewKey{Name: "ops", Role: access.Admin})
	ada := h.sessionFor("admin")
	h.get("/v1/keys", ada.headers("Origin: "+h.url, "Sec-Fetch-Site: same-origin")...).is(200)

	h.get("/v1/keys", ada.cookie).fails(401, "unauthenticated") // as from the buyers' page
	h.get("/v1/keys", "Usher-Session: "+ada.id).fails(401, "unauthenticated")
	secret := strings.Split(ada.raw.Cookies()[0].Value, "|")[0]
	h.get("/v1/keys", "Authorization: Bearer "+secret).fails(401, "unauthenticated")
	for _, foreign := range []string{"Origin: https://shop.example", "Origin: null", "Origin: http://127.0.0.1:1", "Sec-Fetch-Site: same-site"} {
		h.get("/v1/keys", ada.headers(foreign)...).fails(401, "unauthenticated")
		h.signInWith("key", key.Secret, foreign).fails(403, "origin_not_allowed")
		h.delete("/v1/sign-in", ada.headers(foreign)...).fails(403, "origin_not_allowed")
	}
	preflight := h.unchecked().call("OPTIONS", "/v1/keys", "", "Origin: https://shop.example", "Access-Control-Request-Method: GET").is(204).header
	if strings.Contains(preflight.Get("Access-Control-Allow-Headers"), SessionHeader) || preflight.Get("Access-Control-Allow-Credentials") != "" {
		t.Errorf("a shop's page may send a session: %v", preflight)
	}

	h.dial(ada.protocols(), ada.cookie, "Origin: "+h.url).ask(`{"id":1,"call":"GET /v1/keys"}`).is(200)
	h.dial(live.ProtocolJSON, ada.cookie, "Origin: "+h.url).ask(`{"id":1,"call":"GET /v1/keys"}`).fails(401, "unauthenticated")
	h.dialStatus(401, ada.protocols(), ada.cookie, "Origin: https://shop.example")
	h.dialStatus(401, ada.protocols(), ada.cookie)

	// Behind a proxy that ends TLS and does not pass the Host on.
	proxied := sessionOf(h.signInWith("key", key.Secret, "Origin: https://office.example", "Sec-Fetch-Site: same-origin"))
	if c := proxied.raw.Cookies()[0]; !c.Secure || c.MaxAge < 12*3600-60 || c.MaxAge > 12*3600 {
		t.Errorf("the cookie is %s", c)
	}
}

// The front of the main listener serves these reads itself, and knows no sessions.
func TestSessionReadsAnUnpublishedEvent(t *testing.T) {
	h := newServer(t, onlyNode, eventSpec(func(s *engine.EventSpec) { s.Unpublished = true }))
	h.newKey(access.NewKey{Name: "ops", Role: access.Admin})
	ada := h.sessionFor("viewer")
	port := h.mainPort()
	port.get(testSeats, ada.cookie).fails(404, "unknown_event")
	port.get(testSeats, ada.headers()...).is(200)
}

// A proxy may send the reads of events and charts to the API-only listener, also those of the console.
func TestSessionCountsOnTheAPIListener(t *testing.T) {
	t.Parallel()
	h := newServer(t, onlyNode, eventSpec(func(s *engine.EventSpec) { s.Unpublished = true }))
	h.newKey(access.NewKey{Name: "ops", Role: access.Admin})
	ada := h.sessionFor("box-office")
	port := h.apiPort()
	port.get(testEvent, ada.headers("Sec-Fetch-Site: same-origin")...).is(200)
	port.get(testEvent, ada.cookie).fails(404, "unknown_event")
	for _, foreign := range []string{"Sec-Fetch-Site: same-site", "Origin: https://shop.example"} {
		port.get("/v1/caller", ada.headers(foreign)...).fails(401, "unauthenticated")
	}
	port.post(testEvent+"/seats", `{"action":"block","seat_ids":["s0"],"reason":"camera"}`, ada.headers()...).is(200)
	h.ops().get("/v1/audit?about=/seats").is(200).fields(fields{"items.0.session_id": ada.id, "items.0.address": "127.0.0.1"})
	h.ops().delete("/v1/sessions/"+ada.id, asOperator).is(204)
	port.get("/v1/caller", ada.headers()...).fails(401, "unauthenticated")
}

func TestHowSessionsEnd(t *testing.T) {
	t.Parallel()
	h := newServer(t, onlyNode)
	own := "Origin: " + h.url
	for name, end := range map[string]func(s signedIn, key access.Created){
		"sign-out": func(s signedIn, _ access.Created) {
			if c := h.delete("/v1/sign-in", s.headers(own)...).is(204).raw.Cookies(); len(c) != 1 || c[0].MaxAge >= 0 {
				t.Errorf("the cookie stays: %v", c)
			}
			h.delete("/v1/sign-in", s.headers(own)...).is(204)
		},
		"revocation": func(s signedIn, _ access.Created) {
			h.delete("/v1/sessions/"+s.id+"?dependents=keep", s.headers()...).is(204)
		},
		"its key":         func(s signedIn, k access.Created) { h.delete("/v1/keys/"+k.KeyID, s.headers()...).is(204) },
		"another sign-in": func(s signedIn, k access.Created) { h.signInWith("key", k.Secret, s.headers(own)...).is(201) },
	} {
		key := h.newKey(access.NewKey{Name: name, Role: access.Admin})
		s := sessionOf(h.signInWith("key", key.Secret, own))
		s.fields(fields{"method": "key", "key_id": key.KeyID, "name": name})
		phone := sessionOf(h.signInWith("link", h.post("/v1/sessions", `{"name":"Gate","role":"door"}`, s.headers()...).is(201).str("token")))
		socket := h.dial(s.protocols(), s.cookie, own)

		end(s, key)
		h.get("/v1/caller", s.headers()...).fails(401, "unauthenticated")
		defer socket.closedWith(live.CloseSignedOut) // each takes up to a second, so they wait together
		a := h.get("/v1/caller", phone.headers()...)
		a.require((a.status == 401) == (name == "its key"), "the link that it made, after %s", name)
	}
}

func TestGatewayServesNoSessions(t *testing.T) {
	h := newServer(t, onlyNode, noEvent)
	admin, own := h.newKey(access.NewKey{Name: "ops", Role: access.Admin}), h.newKey(access.NewKey{Name: "edge", Role: access.Gateway})
	ada := h.sessionFor("admin")
	gateway := h.gateway(newNetwork().plug("node", h), own.Secret, "node")
	gateway.get("/v1/keys", "Authorization: Bearer "+admin.Secret).is(200)
	gateway.get("/v1/keys", ada.headers()...).fails(401, "unauthenticated")
	gateway.unchecked().signInWith("key", admin.Secret).fails(404, "not_found")
}

func TestSignInWithKey(t *testing.T) {
	h := newServer(t, onlyNode, noEvent, withClock)
	key := h.newKey(access.NewKey{Name: "till", Role: access.BoxOffice, Venues: []string{"hall"}, Expires: h.clock.Now().Add(time.Hour)})
	s := sessionOf(h.signInWith("key", key.Secret))
	s.field("expires_at", key.ExpiresAt.Format(time.RFC3339Nano)).has(`"venues":["hall"]`)
	h.signInWith("key", key.Secret+"X").fails(401, "unauthenticated")
	h.signInWith("key", "hunter2").fails(401, "unauthenticated")
	h.signInWith("key", h.newKey(access.NewKey{Name: "edge", Role: access.Gateway}).Secret).fails(403, "forbidden")
	h.post("/v1/sign-in", `{"key":"a","link":"b"}`).invalid("link")
	h.post("/v1/sign-in", `{}`).invalid("link")

	for err := error(nil); !errors.Is(err, access.ErrTooManySessions); {
		if _, err = h.engine.Access().SignInWithKey(t.Context(), key.Secret, 0); err != nil && !errors.Is(err, access.ErrTooManySessions) {
			t.Fatal(err)
		}
	}
	h.signInWith("key", key.Secret).fails(409, "too_many_sessions")
	h.sessionFor("admin") // others are not affected
}

func TestSessionsOnServersWithoutKeys(t *testing.T) {
	open := newServer(t, onlyNode, noEvent)
	open.get("/v1/caller", open.sessionFor("door").headers()...).fields(fields{"trusted": false, "name": "Ada"})
	open.get("/v1/caller").is(200).field("trusted", true).has(`"govern"`)
	open.get("/v1/sign-in").field("keyless", "everything")

	closed := newServer(t, onlyNode, noEvent, config(func(c *Config) {
		c.ClosedWithoutKeys = true
		c.Console = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "console") })
	}))
	closed.unchecked().get("/console/events").is(200)
	closed.get("/v1/sign-in").field("keyless", "nothing")
	ada := closed.sessionFor("admin")
	closed.get("/v1/events").fails(401, "unauthenticated")
	closed.post("/v1/keys", `{"name":"ops","role":"admin"}`, ada.headers()...).is(201)
	closed.get("/v1/events").is(200)

	embedded := newServer(t, onEngine(open.engine), onlyNode, config(func(c *Config) {
		c.Callers = func(*http.Request) (engine.Caller, error) {
			return engine.Caller{Identity: &access.Identity{Role: access.Admin, Name: "the application's"}}, nil
		}
	}))
	embedded.get("/v1/sign-in").field("sessions", false)
	embedded.get("/v1/caller", open.sessionFor("door").headers()...).field("name", "the application's")
	embedded.signInWith("link", "usl_x").fails(404, "not_found")
	embedded.get("/v1/sessions").fails(404, "not_found")
}

// An application with Config.Callers can still start sessions with package access, and carry their secrets in its own way.
func TestApplicationUsesSessionsItself(t *testing.T) {
	e := enginetest.Open(t)
	h := newServer(t, onEngine(e), onlyNode, config(func(c *Config) {
		c.Callers = func(r *http.Request) (engine.Caller, error) {
			i, err := e.Access().RecogniseSession(r.Context(), bearerOf(r.Header.Get("Authorization")))
			return engine.Caller{Identity: i}, err
		}
	}))
	person := access.Person{Name: "Ada", Role: access.Viewer}
	first, second := must(e.Access().SignIn(t.Context(), person, 0)), must(e.Access().SignIn(t.Context(), person, 0))
	socket := h.dial(live.ProtocolJSON, "Authorization: Bearer "+first.Secret)
	socket.send(`{"id":1,"auth":{"token":%q}}`, second.Secret)
	socket.skipTo("id", 1).field("caller.session_id", second.SessionID)
}

// echoingProvider accepts the code that names the attempt's verifier.
type echoingProvider struct{ down bool }

func (*echoingProvider) Name() string { return "Example" }

func (p *echoingProvider) URL(_ context.Context, a access.SignInAttempt) (string, error) {
	if p.down {
		return "", errors.New("it is down")
	}
	return "https://login.example/?" + url.Values{"state": {a.State}, "code": {a.Verifier}, "back": {a.RedirectURL}}.Encode(), nil
}

func (*echoingProvider) Identify(_ context.Context, a access.SignInAttempt, code string) (access.Person, error) {
	if code != a.Verifier {
		return access.Person{}, access.ErrForbidden
	}
	return access.Person{Name: "ada@example.com", Role: access.Viewer, Subject: "7"}, nil
}

func TestSignInThroughAProvider(t *testing.T) {
	provider := &echoingProvider{}
	with := config(func(c *Config) { c.SignIn = SignIn{Provider: provider, SessionLength: time.Hour} })
	h := newServer(t, onlyNode, noEvent, with)
	other := newServer(t, onlyNode, onEngine(h.engine), with)
	h.get("/v1/sign-in").field("provider", "Example")
	begin := func() (url.Values, string) {
		begun := h.post("/v1/sign-in/oidc", "").is(200)
		cookie := begun.raw.Cookies()[0]
		return must(url.Parse(begun.str("url"))).Query(), "Cookie: " + cookie.Name + "=" + cookie.Value
	}
	back, cookie := begin()
	_, ofAnother := begin()
	if back.Get("back") != h.url+"/console/sign-in" {
		t.Errorf("the provider redirects to %s", back.Get("back"))
	}
	body := fmt.Sprintf(`{"code":%q,"state":%q}`, back.Get("code"), back.Get("state"))
	other.post("/v1/sign-in", body).fails(401, "unauthenticated")
	other.post("/v1/sign-in", body, ofAnother).fails(401, "unauthenticated")
	other.post("/v1/sign-in", fmt.Sprintf(`{"code":"x","state":%q}`, back.Get("state")), cookie).fails(403, "forbidden")
	ada := sessionOf(other.post("/v1/sign-in", body, cookie))
	ada.fields(fields{"method": "oidc", "subject": "7", "role": "viewer"})
	h.get("/v1/caller", ada.headers()...).field("name", "ada@example.com")
	h.get("/v1/sessions").is(200).has(`"subject":"7"`)

	down := newServer(t, onlyNode, onEngine(h.engine), config(func(c *Config) { c.SignIn.Provider = &echoingProvider{down: true} }))
	down.post("/v1/sign-in/oidc", "").fails(502, "identity_provider_failed")
}

// A page on a sibling host name can set any cookie for the console's, unless its name begins with __Host-.
func TestPlantedAttempt(t *testing.T) {
	h := newServer(t, onlyNode, noEvent, config(func(c *Config) { c.SignIn.Provider = &echoingProvider{} }))
	const origin, site = "Origin: https://office.example", "Sec-Fetch-Site: same-origin"
	begun := h.post("/v1/sign-in/oidc", "", origin, site).is(200)
	back := must(url.Parse(begun.str("url"))).Query()
	cookie := begun.raw.Cookies()[0]
	body := fmt.Sprintf(`{"code":%q,"state":%q}`, back.Get("code"), back.Get("state"))
	h.post("/v1/sign-in", body, origin, site, "Cookie: "+strings.TrimPrefix(cookie.Name, "__Host-")+"="+cookie.Value).fails(401, "unauthenticated")
	removed := h.post("/v1/sign-in", body, origin, site, "Cookie: "+cookie.Name+"="+cookie.Value).is(201).raw.Cookies()[0]
	for _, c := range []*http.Cookie{cookie, removed} {
		if c.Name != cookie.Name || !c.Secure || c.Path != "/" || c.Domain != "" {
			t.Errorf("browsers would ignore %s", c)
		}
	}
}

func TestPlantedSession(t *testing.T) {
	h := newServer(t, onlyNode, noEvent)
	own, other := h.sessionFor("viewer"), h.sessionFor("shop")
	planted := strings.Replace(other.cookie, other.id, own.id, 1)
	h.get("/v1/caller", planted, "Usher-Session: "+own.id).fails(401, "unauthenticated")
	h.dialStatus(401, own.protocols(), planted, "Origin: "+h.url)
}
