package check

import (
	"encoding/json"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync"
	"testing"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/protect/gate"
)

// proxy plays whatever stands before a gate. site has no gate.
type proxy func(w http.ResponseWriter, r *http.Request, gated, site http.Handler)

// changing returns a proxy that edits each request.
func changing(edit func(*http.Request)) proxy {
	return func(w http.ResponseWriter, r *http.Request, gated, _ http.Handler) {
		edit(r)
		gated.ServeHTTP(w, r)
	}
}

// caching returns a proxy that stores the responses below a path, whatever they say.
func caching(prefix string) proxy {
	var stored sync.Map
	return func(w http.ResponseWriter, r *http.Request, gated, _ http.Handler) {
		fresh := httptest.NewRecorder()
		gated.ServeHTTP(fresh, r)
		if strings.HasPrefix(r.URL.Path, prefix) {
			first, _ := stored.LoadOrStore(r.RequestURI, fresh)
			fresh = first.(*httptest.ResponseRecorder)
		}
		maps.Copy(w.Header(), fresh.Header())
		w.WriteHeader(fresh.Code)
		_, _ = w.Write(fresh.Body.Bytes()) // the test notices a failure
	}
}

// bypassing returns a proxy that sends the paths below prefix straight to the site.
func bypassing(prefix string, header http.Header) proxy {
	return func(w http.ResponseWriter, r *http.Request, gated, site http.Handler) {
		if strings.HasPrefix(r.URL.Path, prefix) {
			maps.Copy(w.Header(), header)
			gated = site
		}
		gated.ServeHTTP(w, r)
	}
}

func forwardedFor(peer, visitor string) proxy {
	return changing(func(r *http.Request) {
		r.RemoteAddr = peer + ":1"
		r.Header["X-Forwarded-For"] = strings.Fields(visitor)
		if visitor == "" {
			r.Header.Del("X-Forwarded-For")
		}
	})
}

func TestFindings(t *testing.T) {
	direct := changing(func(*http.Request) {})
	for name, c := range map[string]struct {
		proxy     proxy
		paths     []string
		event     map[string]any // nil: one that works
		want      string         // in the report, with single spaces
		isProblem bool
	}{
		"all is well":         {proxy: direct, paths: []string{"buy?size=9", "/about"}, want: "/buy?size=9 guarded /about open"},
		"a space in a query":  {proxy: direct, paths: []string{"/buy?q=red shoes"}, want: "/buy?q=red%20shoes guarded"},
		"the gate's own list": {proxy: direct, want: "/buy guarded /gr%C3%B6%C3%9Fe?a=b guarded"},
		"a trusted proxy":     {proxy: forwardedFor("10.0.0.1", "203.0.113.7"), want: "arrives as 203.0.113.7"},
		"a slash is added": {want: "/buy guarded", proxy: func(w http.ResponseWriter, r *http.Request, gated, _ http.Handler) {
			if r.URL.Path == "/buy" {
				gated = http.RedirectHandler("/buy/", http.StatusMovedPermanently)
			}
			gated.ServeHTTP(w, r)
		}},

		"a site that is down": {bypassing("/broken", nil), []string{"/broken"}, nil, "fails with the status 502", true},
		"no gate":             {bypassing("/", nil), []string{"/buy"}, nil, "/buy NOT guarded", true},
		"the gate is skipped": {bypassing("/buy", nil), nil, nil, "/buy NOT guarded: a new visitor gets the status 200 Fix: Make the proxy ask", true},
		"a cached page":       {bypassing("/buy", http.Header{"Age": {"3"}}), nil, nil, "from a cache", true},
		"a cached redirect":   {caching("/buy"), nil, nil, "all visitors share one place", true},
		"a cached gate":       {caching(gate.Prefix), nil, nil, "its responses are cached", true},
		"no queue page":       {bypassing("/.usher/queue", nil), nil, nil, "has no queue page", true},
		"no cookies":          {changing(func(r *http.Request) { r.Header.Del("Cookie") }), nil, nil, "gets no cookies", true},
		"another host":        {changing(func(r *http.Request) { r.Host = "backend:3000" }), nil, nil, "keep the Host header", true},
		"another scheme":      {changing(func(r *http.Request) { r.TLS = nil }), nil, nil, "X-Forwarded-Proto", true},
		"a rewrite":           {changing(func(r *http.Request) { r.RequestURI = "/index.php" }), nil, nil, "sees it as /index.php", true},
		"an endless redirect": {changing(func(r *http.Request) { r.URL.Path = "/buy" }), nil, nil, "highest priority", true},
		"an untrusted proxy":  {forwardedFor("192.168.0.2", "203.0.113.7"), nil, nil, "Add --trusted-proxy 192.168.0.2", true},
		"a silent proxy":      {forwardedFor("127.0.0.1", ""), nil, nil, "send X-Forwarded-For", true},
		"a load balancer":     {forwardedFor("10.0.0.1", "192.168.0.2"), nil, nil, "trusted_proxies", true},
		"a forged address": {changing(func(r *http.Request) {
			r.RemoteAddr = "10.0.0.1:1"
			r.Header["X-Forwarded-For"] = append([]string{"203.0.113.7"}, r.Header["X-Forwarded-For"]...)
		}), nil, nil, "can be forged", true},
		"no return URL":     {direct, nil, map[string]any{}, "cannot send visitors back", true},
		"a cancelled event": {direct, nil, map[string]any{"offsale_at": "2020-01-01T00:00:00Z"}, "cancelled or over", true},
		"a deleted event":   {direct, nil, map[string]any{"code": "unknown_event"}, "unknown_event", true},
	} {
		t.Run(name, func(t *testing.T) {
			var report strings.Builder
			command := Cmd{URL: startSite(t, c.proxy, c.event), Paths: c.paths}
			err := command.Run(t.Context(), cli.NewTerm(nil, &report, io.Discard))
			if (err != nil) != c.isProblem || !strings.Contains(strings.Join(strings.Fields(report.String()), " "), c.want) {
				t.Errorf("want %q, got %v:\n%s", c.want, err, &report)
			}
		})
	}
}

// startSite returns the host of a guarded site with HTTPS. Its waiting room fails the test if anything is written to it.
func startSite(t *testing.T, front proxy, event map[string]any) string {
	if event == nil {
		event = map[string]any{"waiting_room": map[string]any{"return_urls": []string{gate.Prefix}}}
	}
	event["server_time"] = "2030-01-01T00:00:00Z" // the room gives the same response
	usher := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet {
			t.Errorf("the check has caused %s %s", r.Method, r.URL)
		}
		if event["code"] != nil {
			w.WriteHeader(http.StatusNotFound)
		}
		_ = json.NewEncoder(w).Encode(event) // the test notices a failure
	}))
	t.Cleanup(usher.Close)

	g, err := gate.New(gate.Config{
		Server: usher.URL, EventID: "shop:2030-01-01", QueueURL: "/.usher/queue", Guard: []string{"/buy", "/größe?a=b"},
		TrustedProxies: []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}, Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(g.Close)
	site := http.NewServeMux()
	site.Handle(gate.Prefix, http.NotFoundHandler())
	site.HandleFunc("/broken", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) })
	site.HandleFunc("/", func(http.ResponseWriter, *http.Request) {})
	gated := http.NewServeMux()
	gated.Handle("/", g.Wrap(site))
	gated.HandleFunc("/.usher/queue/", func(http.ResponseWriter, *http.Request) {})

	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { front(w, r, gated, site) }))
	t.Cleanup(server.Close)
	standard := http.DefaultTransport
	http.DefaultTransport = server.Client().Transport
	t.Cleanup(func() { http.DefaultTransport = standard })
	return strings.TrimPrefix(server.URL, "https://")
}

func TestPathsAsPeopleTypeThem(t *testing.T) {
	command := Cmd{URL: " shop.test/.usher/", Paths: []string{"buy", "/buy", "shop.test/buy", "https://SHOP.test/buy#top"}}
	origin, paths, err := command.targets()
	if err != nil || origin.String() != "https://shop.test" || strings.Join(paths, " ") != "/buy" {
		t.Errorf("%v, %q, %v", origin, paths, err)
	}
}

func TestInvalidArguments(t *testing.T) {
	for _, command := range []Cmd{{URL: "ftp://127.0.0.1"}, {URL: "http://"}, {URL: "http://127.0.0.1", Paths: []string{"//127.0.0.2/buy"}}} {
		if _, _, err := command.targets(); err == nil {
			t.Errorf("%+v is accepted", command)
		}
	}
}
