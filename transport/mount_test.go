package transport

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/console"
	"github.com/usherhq/usher/transport/web"
)

// mountedAt returns a client of an application that serves h below a path.
func (h *testServer) mountedAt(base string) *testServer {
	mux := http.NewServeMux()
	mux.Handle(base+"/", http.StripPrefix(base, h.server.Handler()))
	app := h.serve(mux)
	app.url += base
	return app
}

func withOwnPages(s *setup) {
	s.config.Page = web.Handler()
	s.config.Console = console.Handler()
}

// checkURLsBelow checks each kind of URL that the API returns, in the responses of call. It holds seat.
func checkURLsBelow(base, seat string, call func(method, path, body string, headers ...string) reply) {
	held := call("POST", "/v1/reservations", reservation(seat)).is(201)
	held.hasHeader("Location", base+"/v1/reservations/"+held.str("hold_id"))
	call("POST", "/v1/reservations", reservation(seat)).field("help", base+"/docs/api/errors#seats_unavailable")
	call("POST", "/v1/reservations", `{}`).field("help", base+"/docs/api/errors#bad_request")
	call("GET", "/v1/events/none", "").field("help", base+"/docs/api/errors#unknown_event")
	booked := call("POST", "/v1/bookings", `{"hold_id":"`+held.str("hold_id")+`","payment":{"method":"sandbox"}}`).is(201)
	booked.hasHeader("Location", base+"/v1/bookings/"+booked.str("booking_id"))
	feed := call("GET", "/v1/feed", "").is(200)
	feed.require(strings.HasPrefix(feed.header.Get("Link"), "<"+base+"/v1/feed?"), "the link is %s", feed.header.Get("Link"))
}

func TestMountedAPI(t *testing.T) {
	h := newServer(t, onlyNode)
	checkURLsBelow("/shop/tickets", "s0", h.mountedAt("/shop/tickets").call)
	checkURLsBelow("", "s1", h.call)
}

func TestMountedPages(t *testing.T) {
	t.Parallel()
	h := newServer(t, onlyNode, withOwnPages)
	paths := regexp.MustCompile(`(?:href="|src="|^<)(/[^">]*)`)
	for _, base := range []string{"/tickets", "/other", ""} { // no mount gets the pages of another
		app := h.mountedAt(base)
		for _, path := range []string{"/", "/console/", "/console/events/hall/map", "/docs", "/docs/api/errors", "/docs/none"} {
			page := must(app.try("GET", path, nil))
			found := paths.FindAllStringSubmatch(string(page.body), -1)
			page.require(len(found) >= 3, "want an icon, a style and a script")
			found = found[:min(len(found), 8)]
			for _, preload := range page.header.Values("Link") {
				found = append(found, paths.FindStringSubmatch(preload))
			}
			for _, m := range found {
				below, ok := strings.CutPrefix(m[1], base)
				if !ok {
					t.Fatalf("%s%s names %s", base, path, m[1])
				}
				app.get(below).is(200)
			}
		}
	}
}

func TestMountedRedirects(t *testing.T) {
	t.Parallel()
	h := newServer(t, onlyNode, noEvent, withOwnPages)
	for _, c := range []struct{ stripped, target, want string }{
		{"/tickets", "/tickets", "/tickets/"},
		{"/tickets", "/tickets/console", "/tickets/console/"},
		{"/tickets", "http://shop.example/tickets/console?a=/console", "/tickets/console/"},
		{"/tickets", "/tickets/v1//events/a%3Ab?q=1", "/tickets/v1/events/a%3Ab?q=1"},
		// An application may strip whatever a client has sent.
		{"//evil.example", "//evil.example/console", "/console/"},
		{`/\evil.example`, `/\evil.example/console`, "/console/"},
		{`/"><b>`, `/"><b>/console`, "/console/"},
		{"/a;b", "/a;b/console", "/console/"},
		{"/a\r\n", "/a%0D%0A/console", "/console/"},
		{"/a/..", "/a/../console", "/console/"},
		{"/", "//console", "/console/"},
		{strings.Repeat("/a", 65), strings.Repeat("/a", 65) + "/console", "/console/"},
	} {
		w := httptest.NewRecorder()
		http.StripPrefix(c.stripped, h.server.Handler()).ServeHTTP(w, localRequest("GET", c.target, nil))
		if got := w.Header().Get("Location"); got != c.want {
			t.Errorf("%s: %d to %q, want %s", c.target, w.Code, got, c.want)
		}
	}
}

func TestMountedSignIn(t *testing.T) {
	h := newServer(t, onlyNode, noEvent, config(func(c *Config) { c.SignIn.Provider = &echoingProvider{} }))
	app := h.mountedAt("/tickets")
	ada := sessionOf(app.signInWith("key", h.newKey(access.NewKey{Name: "ops", Role: access.Admin}).Secret))
	ada.require(ada.raw.Cookies()[0].Path == "/tickets/v1", "the cookie is %s", ada.raw.Cookies()[0])
	app.post("/v1/sessions", `{"name":"Gate","role":"door"}`, ada.headers()...).has(`"url":"` + app.url + "/console/sign-in#")
	app.post("/v1/sign-in/oidc", "").has(url.QueryEscape(app.url + "/console/sign-in"))
	app.get("/v1/audit", ada.headers()...).has("/v1/sessions/").lacks("/tickets")

	// The operations listener must be told where the console is.
	const shop = "https://shop.example/tickets"
	h.linkFor(`"name":"Gate","role":"door","origin":"` + shop + `"`).has(shop + "/console/sign-in#")
	told := newServer(t, onlyNode, onEngine(h.engine), config(func(c *Config) { c.SignIn.URL = shop }))
	told.linkFor(`"name":"Gate","role":"door"`).has(shop + "/console/sign-in#")
}
