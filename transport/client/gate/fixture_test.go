package gate

import (
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"path"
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
)

type ticket struct {
	id, holder, session string
	admitted, left      bool
	lease, ends         time.Time
}

func (k *ticket) isLive() bool { return !k.left && (k.lease.IsZero() || time.Now().Before(k.lease)) }

// room is the model. A ticket's id is also its admission token.
type room struct {
	mu       sync.Mutex
	size     int
	tickets  []*ticket
	calls    int // without reports
	reported counts
	fault    func(http.ResponseWriter, *http.Request) bool // returns true if it has responded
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
}

func inWorld(t *testing.T, config Config, test func(*world)) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{T: t, room: &room{size: 1}, config: config}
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
}

func (w *world) browser() *browser {
	jar, _ := cookiejar.New(nil) // cannot fail
	return &browser{world: w, jar: jar}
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
	r.Host = "shop.test"
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	for _, cookie := range b.jar.Cookies(&url.URL{Scheme: "http", Host: r.Host, Path: r.URL.Path}) {
		r.AddCookie(cookie)
	}
	return r
}

func (b *browser) send(r *http.Request) *httptest.ResponseRecorder {
	got := httptest.NewRecorder()
	reached := false
	b.gate.Wrap(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		reached = true
		b.site(w, r)
	})).ServeHTTP(got, r)
	if !reached {
		b.equal("the gate's Cache-Control", got.Header().Get("Cache-Control"), "no-store")
	}
	if !b.frozen {
		b.jar.SetCookies(&url.URL{Scheme: "http", Host: r.Host}, got.Result().Cookies())
	}
	return got
}

// navigate follows the redirects within the site.
func (b *browser) navigate(method, address string) *httptest.ResponseRecorder {
	b.Helper()
	for range 5 {
		got := b.send(b.request(method, strings.TrimPrefix(address, origin), "Accept", "text/html"))
		address = got.Header().Get("Location")
		if !strings.HasPrefix(address, origin+"/") {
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
	return back + "&usher_token=" + strings.TrimPrefix(page.Fragment, "ticket=")
}

// call returns the status of a script's POST, which never takes a new place.
func (b *browser) call() int { return b.send(b.request("POST", "/cart")).Code }
