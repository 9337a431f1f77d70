package gate

import (
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// These tests run on virtual time, against a model of the room that can fail at will. Those in proptest/product/gate use real nodes.

const (
	origin   = "http://shop.test"
	queueURL = "http://usher.test/"
	bank     = "https://bank.test"
)

type ticket struct {
	id, holder, session string
	admitted, left      bool
	lease, ends         time.Time
}

func (k *ticket) isLive() bool { return !k.left && (k.lease.IsZero() || time.Now().Before(k.lease)) }

// room is the model. A ticket's id is also its admission token.
type room struct {
	mu      sync.Mutex
	size    int
	tickets []*ticket
	calls   int // without reports
	// These are added to the responses about the room and about the event.
	status, event map[string]any
	reported      counts
	fault         func(http.ResponseWriter, *http.Request) bool // returns true if it has responded
}

func (m *room) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	m.mu.Lock()
	fault := m.fault
	m.mu.Unlock()
	if fault == nil || !fault(w, r) {
		m.serve(w, r)
	}
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	return w.Result(), nil
}

func (m *room) serve(w http.ResponseWriter, r *http.Request) {
	m.mu.Lock()
	defer m.mu.Unlock()
	var body struct {
		counts
		Holder  string `json:"holder_id"`
		Token   string `json:"admission_token"`
		Session string
		Idle    time.Duration `json:"idle_seconds"`
	}
	_ = json.NewDecoder(r.Body).Decode(&body) // some calls have none
	name := path.Base(r.URL.Path)
	if name == "health" {
		m.reported.Requests += body.Requests
		m.reported.Slow += body.Slow
		return
	}
	m.calls++
	if m.describe(w, name) {
		return
	}
	var k *ticket
	for _, other := range m.tickets {
		if other.id == name || other.id == body.Token || name == "queue" && other.holder == body.Holder && other.isLive() {
			k = other
		}
	}
	if k == nil && name == "queue" {
		k = &ticket{id: fmt.Sprint("tick_", len(m.tickets)), holder: body.Holder}
		m.tickets = append(m.tickets, k)
	}
	m.admit()

	switch {
	case r.Method == http.MethodDelete:
		k.left = true
	case name != "admissions" && k.admitted:
		respond(w, position{Ticket: k.id, State: "admitted", Token: k.id})
	case name != "admissions":
		respond(w, position{Ticket: k.id, State: "waiting", Phase: "line", Position: 1})
	case k == nil || !k.admitted || !k.isLive() || body.Holder != "" && body.Holder != k.holder:
		refuse(403, "admission_invalid", "")(w, r)
	case k.session != "" && k.session != body.Session:
		refuse(403, "admission_in_use", "")(w, r)
	default:
		if k.session == "" {
			k.ends = time.Now().Add(time.Hour)
		}
		k.session = body.Session
		k.lease = time.Now().Add(min(body.Idle*time.Second, time.Until(k.ends)))
		const skew = -7 * time.Hour
		respond(w, map[string]any{"ticket": k.id, "expires_at": k.lease.Add(skew), "session_ends_at": k.ends.Add(skew), "server_time": time.Now().Add(skew)})
	}
}

// describe responds to a read of the room or of the event.
func (m *room) describe(w http.ResponseWriter, name string) bool {
	switch name {
	case "room":
		inside := m.admit()
		waiting := len(slices.DeleteFunc(slices.Clone(m.tickets), func(k *ticket) bool { return !k.isLive() })) - inside
		status := map[string]any{"state": "open", "phase": "line", "max_active": m.size, "in_shop": inside, "waiting": waiting, "server_time": time.Now()}
		maps.Copy(status, m.status)
		respond(w, status)
	case "shop:2030-01-01":
		respond(w, m.event)
	default:
		return false
	}
	return true
}

// admit returns how many are inside.
func (m *room) admit() (inside int) {
	for _, k := range m.tickets {
		if k.isLive() && inside < m.size {
			k.admitted = true
			inside++
		}
	}
	return inside
}

func respond(w io.Writer, v any) { _ = json.NewEncoder(w).Encode(v) }

func refuse(status int, code, detail string) func(http.ResponseWriter, *http.Request) bool {
	return func(w http.ResponseWriter, _ *http.Request) bool {
		w.WriteHeader(status)
		respond(w, refusal{Code: code, Detail: detail})
		return true
	}
}

func hang(_ http.ResponseWriter, r *http.Request) bool {
	<-r.Context().Done()
	return true
}

// world is a site behind a gate whose room has one place.
type world struct {
	*testing.T
	room   *room
	config Config
	gate   *Gate
	site   http.HandlerFunc
	mode   mode
}

// mode puts a gate before a site.
type mode func(g *Gate, site http.Handler) http.Handler

// asProxy plays a proxy with forward auth. ask turns a copy of the visitor's request into the question. reply is the path of nginx's
// error page, or "".
func asProxy(ask func(question, r *http.Request), reply string) mode {
	return func(g *Gate, site http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if strings.HasPrefix(r.URL.Path, Prefix) {
				g.ForwardAuth().ServeHTTP(w, r)
				return
			}
			question := r.Clone(r.Context())
			question.Method = http.MethodGet
			question.ContentLength = 0
			ask(question, r)
			verdict := httptest.NewRecorder()
			g.ForwardAuth().ServeHTTP(verdict, question)
			switch {
			case verdict.Code == http.StatusOK:
				r.Header["Cookie"] = verdict.Header()["Cookie"]
				site.ServeHTTP(w, r)
			case reply != "":
				question.URL.Path = reply
				g.ForwardAuth().ServeHTTP(w, question)
			default:
				maps.Copy(w.Header(), verdict.Header())
				w.WriteHeader(verdict.Code)
				_, _ = verdict.Body.WriteTo(w) // a recorder does not fail
			}
		})
	}
}

var modes = map[string]mode{
	"middleware": (*Gate).Wrap,
	"Caddy": asProxy(func(question, r *http.Request) {
		question.URL = &url.URL{Path: AuthPath}
		question.Header.Set("X-Forwarded-Method", r.Method)
		question.Header.Set("X-Forwarded-Uri", r.RequestURI)
	}, ""),
	"nginx": asProxy(func(question, r *http.Request) {
		question.URL = &url.URL{Path: NginxCheckPath}
		question.Header.Set(nginxHeader, fmt.Sprint("http ", r.Method, " ", r.RequestURI, " HTTP/1.1"))
	}, nginxReplyPath),
}

func inAllModes(t *testing.T, config Config, test func(*world)) {
	for name, m := range modes {
		t.Run(name, func(t *testing.T) {
			inWorld(t, config, func(w *world) {
				w.mode = m
				test(w)
			})
		})
	}
}

func inWorld(t *testing.T, config Config, test func(*world)) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{T: t, room: &room{size: 1}, config: config, mode: (*Gate).Wrap}
		w.config.Server = queueURL
		w.config.EventID = "shop:2030-01-01"
		w.config.Key = "usk_0123456789abcdef"
		w.config.Transport = w.room
		w.config.Logger = slog.New(slog.DiscardHandler)
		w.site = func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.Method, " ", r.RequestURI) }
		w.useNewGate()
		test(w)
	})
}

func (w *world) useNewGate() {
	g, err := New(w.config)
	if err != nil {
		w.Fatal(err)
	}
	w.Cleanup(g.Close)
	w.gate = g
}

func (w *world) fail(fault func(http.ResponseWriter, *http.Request) bool) {
	w.room.mu.Lock()
	defer w.room.mu.Unlock()
	w.room.fault = fault
}

func (w *world) sleep(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

type roomState struct {
	inside, tickets, calls int
	reported               counts
}

func (w *world) state() roomState {
	m := w.room
	m.mu.Lock()
	defer m.mu.Unlock()
	return roomState{m.admit(), len(m.tickets), m.calls, m.reported}
}

func (w *world) equal(what string, got, want any) {
	w.Helper()
	if got != want {
		w.Fatalf("%s: got %v, want %v", what, got, want)
	}
}

type browser struct {
	*world
	jar    *cookiejar.Jar
	frozen bool // it ignores Set-Cookie
	https  bool
}

func (w *world) browser() *browser {
	jar, _ := cookiejar.New(&cookiejar.Options{PublicSuffixList: suffixes{}}) // cannot fail
	return &browser{world: w, jar: jar}
}

// suffixes has gov.test, and all last labels.
type suffixes struct{}

func (suffixes) String() string { return "test" }

func (suffixes) PublicSuffix(domain string) string {
	if strings.HasSuffix("."+domain, ".gov.test") {
		return "gov.test"
	}
	return domain[strings.LastIndex(domain, ".")+1:]
}

func (w *world) admitted() *browser {
	w.Helper()
	b := w.browser()
	b.reaches("/")
	return b
}

// request takes headers as names and values.
func (b *browser) request(method, target string, headers ...string) *http.Request {
	r := httptest.NewRequest(method, target, nil)
	if r.URL.Host == "" {
		r.Host = "shop.test"
	}
	r.TLS = nil
	r.RequestURI = strings.TrimPrefix(target, r.URL.Scheme+"://"+r.URL.Host)
	if b.https {
		r.Header.Set("X-Forwarded-Proto", "https")
	}
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	isLaxWithheld := !b.https && method == "POST" && r.Header.Get("Origin") == bank
	for _, cookie := range b.jar.Cookies(&url.URL{Scheme: schemeOf(r), Host: r.Host, Path: r.URL.Path}) {
		if !isLaxWithheld {
			r.AddCookie(cookie)
		}
	}
	return r
}

func (b *browser) send(r *http.Request) *httptest.ResponseRecorder {
	got := httptest.NewRecorder()
	reached := false
	b.mode(b.gate, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		reached = true
		b.site(w, r)
	})).ServeHTTP(got, r)
	if !reached {
		b.equal("the gate's Cache-Control", got.Header().Get("Cache-Control"), "no-store")
	}
	if !b.frozen {
		b.jar.SetCookies(&url.URL{Scheme: schemeOf(r), Host: r.Host}, got.Result().Cookies())
	}
	return got
}

func (b *browser) navigate(method, address string, headers ...string) *httptest.ResponseRecorder {
	b.Helper()
	return b.follow(method, address, append([]string{"Accept", "text/html"}, headers...)...)
}

// follow follows the redirects that do not lead to the queue page.
func (b *browser) follow(method, address string, headers ...string) *httptest.ResponseRecorder {
	b.Helper()
	for range 10 {
		got := b.send(b.request(method, strings.TrimPrefix(address, origin), headers...))
		address = got.Header().Get("Location")
		if address == "" || strings.HasPrefix(address, queueURL) {
			return got
		}
		if got.Code != http.StatusTemporaryRedirect {
			method = "GET"
		}
	}
	b.Fatal("the redirects do not end")
	return nil
}

func (b *browser) reaches(target string) {
	b.Helper()
	b.equal("the page", b.navigate("GET", target).Body.String(), "GET "+target)
}

// waits returns the address to which the queue page will send the browser at its turn.
func (b *browser) waits(address string) string {
	b.Helper()
	got := b.navigate("GET", address)
	page, err := url.Parse(got.Header().Get("Location"))
	if err != nil || page.Host != "usher.test" {
		b.Fatalf("not sent to the queue: %d %v %s", got.Code, got.Header(), got.Body)
	}
	back := page.Query().Get("return_url")
	b.equal("return_url fits", len(back) <= 500, true)
	return withTurn(back, strings.TrimPrefix(page.Fragment, "ticket="))
}

// withTurn returns the address to which the queue page sends the holder of a ticket.
func withTurn(back, ticket string) string {
	return back + "&usher_ticket=" + ticket + "&usher_token=" + ticket
}

// call returns the status of a script's POST, which never takes a new place.
func (b *browser) call() int { return b.send(b.request("POST", "/cart")).Code }
