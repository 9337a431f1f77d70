package transport

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"
	"go.opentelemetry.io/otel/attribute"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/raftfsm/testkit"
	"github.com/usherhq/usher/transport/internal/observe"
)

func withID(id string) string { return RequestIDHeader + ": " + id }

func (a reply) requestID() string { return a.header.Get(RequestIDHeader) }

// lines is a log that can be read while it is written.
type lines struct{ testkit.Text }

func (l *lines) with(part string) []string {
	return slices.DeleteFunc(slices.Collect(strings.Lines(l.String())), func(line string) bool { return !strings.Contains(line, part) })
}

// about waits until the node and its gateway, if there is one, have each logged a request, and returns their lines.
func (l *lines) about(h *testServer, id string, parts ...string) string {
	h.Helper()
	want := 1
	if h.server != h.node {
		want = 2
	}
	h.eventually("the lines about "+id, func() bool { return len(l.with("request_id="+id+" ")) >= want })
	all := l.with("request_id=" + id + " ")
	text := strings.Join(all, "")
	if len(all) != want || slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(text, part) }) {
		h.Errorf("want %d lines with %q, got\n%s", want, parts, text)
	}
	return text
}

func TestEveryResponseHasARequestID(t *testing.T) {
	t.Parallel()
	const page = "Origin: https://shop.example"
	h := newServer(t, allowOrigins("https://shop.example"))
	ways := map[string]func(method, path, body string, headers ...string) reply{
		"handler": h.unchecked().call, "main listener": h.mainPort().call, "API-only listener": h.apiPort().call,
	}
	ws := h.dial("")
	ways["websocket"] = func(method, path, body string, headers ...string) reply {
		return ws.ask("%s", frameOf(1, method, path, body, headers...))
	}
	ways["batch"] = func(method, path, body string, headers ...string) reply {
		return h.batch([]string{frameOf(1, method, path, body, headers...)})[0]
	}
	seen := map[string]bool{}
	seat := 0
	for way, call := range ways {
		for _, given := range []string{"", "Root=1-67891233-abcdef012345678912345678", "ann@example.com", `a"b`, strings.Repeat("x", observe.MaxID+1)} {
			var headers []string
			if given != "" {
				headers = []string{withID(given)}
			}
			seat++
			for _, a := range []reply{
				call("POST", "/v1/reservations", reservation(fmt.Sprint("s", seat%20)), headers...),
				call("POST", "/v1/reservations", reservation(fmt.Sprint("s", seat%20)), headers...).is409(),
				call("POST", "/v1/reservations", `{}`, headers...),
				call("GET", testSeats, "", headers...), // these two come from caches
				call("GET", "/v1/charts/hall", "", headers...),
				call("GET", "/v1/nothing", "", headers...),
			} {
				id := a.requestID()
				a.require(len(a.header.Values(RequestIDHeader)) == 1, "%s: want one id, got %v", way, a.header)
				if strings.HasPrefix(given, "Root") {
					a.require(id == given, "%s: got the id %q, want the caller's", way, id)
				} else {
					a.require(observe.IsID(id) && id != given && !seen[id], "%s: got the id %q for %q, want a new one", way, id, given)
				}
				seen[id] = true
			}
		}
		if way != "websocket" && way != "batch" {
			a := call("OPTIONS", "/v1/reservations", "", page, "Access-Control-Request-Method: POST", withID("pre")).hasHeader(RequestIDHeader, "pre")
			a.require(strings.Contains(a.header.Get("Access-Control-Allow-Headers"), RequestIDHeader), "%s: pages cannot send it", way)
			a = call("GET", testSeats, "", page)
			a.require(strings.Contains(a.header.Get("Access-Control-Expose-Headers"), RequestIDHeader), "%s: pages cannot read it", way)
		}
	}

	for i, a := range h.batch([]string{claimFrame(7, "s1"), frameOf(8, "GET", testEvent, ""), `{"call":7}`}, withID("all")) {
		a.hasHeader(RequestIDHeader, fmt.Sprint("all.", i))
	}
	h.get("/v1/bookings?format=csv&event_id="+testEventID, withID("stream")).is(200).hasHeader(RequestIDHeader, "stream")
	for _, path := range []string{"/readyz", "/keys", "/v1/keys", "/docs"} {
		a, err := h.remoteOps().try("GET", path, nil, withID("ops"))
		check(err)
		a.hasHeader(RequestIDHeader, "ops")
	}

	d := websocket.Dialer{NetDialContext: h.carrier.DialContext}
	c, res, err := d.Dial("ws://"+h.addr()+"/v1/live", headerOf([]string{withID("socket")}))
	check(err)
	defer c.Close()
	if got := res.Header.Get(RequestIDHeader); got != "socket" {
		t.Errorf("the handshake has the id %q", got)
	}

	api, ops := Starting(func() string { return "waiting" })
	for _, handler := range []http.Handler{api, ops} {
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, localRequest("GET", "/v1/events", nil))
		if w.Header().Get(RequestIDHeader) == "" {
			t.Errorf("no id while starting: %v", w.Header())
		}
	}
}

func (a reply) is409() reply { return a.fails(409, "seats_unavailable") }

func TestMiddlewareChoosesTheRequestID(t *testing.T) {
	h := newServer(t)
	h.serve(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set(RequestIDHeader, "of-the-app")
		h.server.Handler().ServeHTTP(w, r)
	})).get(testEvent, withID("of-the-caller")).hasHeader(RequestIDHeader, "of-the-app")
}

func TestFailedRequestsAreLogged(t *testing.T) {
	var log lines
	h := newServer(t, withFaults, logTo(&log))
	h.faults.fail("Hold", errors.New("the cable is loose"))
	a := h.reserve("s1").fails(500, "internal")
	log.about(h, a.field("id", a.requestID()).requestID(), "level=ERROR", "the cable is loose", "route=/v1/reservations status=500")

	h.faults.fail("Hold", engine.ErrNoQuorum)
	h.post("/v1/reservations", reservation("s1"), withID("one")).fails(503, "no_quorum")
	log.about(h, "one", "level=WARN", "code=no_quorum outcome=")
	h.dial("").ask("%s", frameOf(1, "POST", "/v1/reservations", reservation("s1"), withID("two"))).fails(503, "no_quorum")
	log.about(h, "two", "method=POST route=/v1/reservations status=503")

	h.faults.fail("Bookings", engine.ErrNoQuorum)
	h.unchecked().get("/v1/bookings?email=secret@example.com", withID("three"), "Usher-Holder: secret").fails(503, "no_quorum")
	log.about(h, "three", "route=/v1/bookings ")
	h.get("/v1/events/secret:2030-01-01", withID("four")).fails(404, "unknown_event")
	if got := append(log.with("secret"), log.with("four")...); len(got) > 0 {
		t.Errorf("logged %q", got)
	}
}

func TestSlowRequestsAreLogged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log lines
		h := newServer(t, logTo(&log))
		h.payWith(h.hold("s1"), `{"method":"sandbox","delay_ms":900}`, withID("fast")).is(201)
		h.payWith(h.hold("s2"), `{"method":"sandbox","delay_ms":6000}`, withID("slow"), "Traceparent: "+testParent).is(201)
		log.about(h, "slow", `"a request was slow"`, "method=POST route=/v1/bookings status=201 duration_ms=600", "payment_ms=6000", "trace_id="+testTrace)

		next := h.settled("/v1/feed").str("next")
		h.get("/v1/feed?wait_seconds=20&after="+next, withID("poll")).is(200)
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		if _, err := h.carrier.RoundTrip(must(http.NewRequestWithContext(ctx, "GET", h.url+"/v1/feed?wait_seconds=20&after="+next, nil))); err == nil {
			t.Error("the poll has not waited")
		}
		c := h.follower("")
		time.Sleep(5 * time.Second)
		c.ws.Close()

		body, rest := io.Pipe()
		go func() {
			time.Sleep(2 * time.Second)
			_, _ = io.WriteString(rest, reservation("s3"))
			rest.Close()
		}()
		must(h.unchecked().try("POST", "/v1/reservations", body, withID("phone"))).is(201)
		synctest.Wait()
		if got := log.with("request_id=phone"); len(got) != 1 || !strings.Contains(got[0], "receive_ms=2000") {
			t.Errorf("a slow client: %q", got)
		}
		if got := log.with("request_id="); len(got) != len(log.with("request_id=slow"))+1 {
			t.Errorf("only two requests were slow: %q", got)
		}
	})
}

// TestSlowClaimsAreLogged has claims that are decided together, for which any time is too long.
func TestSlowClaimsAreLogged(t *testing.T) {
	var log lines
	h := newServer(t, logTo(&log), config(func(c *Config) { c.SlowRequest = time.Nanosecond }))
	c := h.dial("")
	c.ask("%s", frameOf(1, "POST", "/v1/reservations", reservation("s1"), withID("won"))).is(201)
	log.about(h, "won", "route=/v1/reservations status=201", "log_ms=")
	c.ask("%s", frameOf(1, "POST", "/v1/reservations", reservation("s1"), withID("lost"))).is409()
	log.about(h, "lost", "status=409")
}

const (
	testTrace  = "4bf92f3577b34da6a3ce929d0e0e4736"
	testParent = "00-" + testTrace + "-00f067aa0ba902b7-01"
)

// tracedServer samples only what its callers have sampled.
func tracedServer(t *testing.T) (*testServer, *tracetest.SpanRecorder) {
	spans := tracetest.NewSpanRecorder()
	p := sdk.NewTracerProvider(sdk.WithSpanProcessor(spans), sdk.WithSampler(sdk.ParentBased(sdk.NeverSample())))
	return newServer(t, config(func(c *Config) { c.TracerProvider = p }), engineConfig(func(c *engine.Config) { c.TracerProvider = p })), spans
}

// awaitPaths waits until the trace has a span at the end of each path of names, and returns all its spans.
func (h *testServer) awaitPaths(recorder *tracetest.SpanRecorder, traceID string, paths ...string) (spans []sdk.ReadOnlySpan) {
	h.Helper()
	var got []string
	defer func() {
		if h.Failed() {
			h.Logf("the trace has %q", got)
		}
	}()
	h.eventually(fmt.Sprint("spans at ", paths), func() bool {
		spans = slices.DeleteFunc(recorder.Ended(), func(s sdk.ReadOnlySpan) bool { return s.SpanContext().TraceID().String() != traceID })
		got = nil
		for _, s := range spans {
			path := s.Name()
			for at := 0; at >= 0; {
				at = slices.IndexFunc(spans, func(p sdk.ReadOnlySpan) bool { return p.SpanContext().SpanID() == s.Parent().SpanID() })
				if at >= 0 {
					s = spans[at]
					path = s.Name() + " > " + path
				}
			}
			got = append(got, path)
		}
		return !slices.ContainsFunc(paths, func(want string) bool {
			return !slices.ContainsFunc(got, func(path string) bool { return strings.HasSuffix(path, want) })
		})
	})
	return spans
}

func TestTraces(t *testing.T) {
	t.Parallel()
	h, recorder := tracedServer(t)
	traces := 0
	parent := func() (traceID, header string) {
		traces++
		traceID = fmt.Sprintf("%032x", traces)
		return traceID, "Traceparent: 00-" + traceID + "-00f067aa0ba902b7-01"
	}
	claim := "POST /v1/reservations > log > propose"
	if h.server != h.node {
		claim = "upstream > " + claim
	}

	id, header := parent()
	h.apiPort().post("/v1/reservations", reservation("s0"), header, withID("claim")).is(201)
	for _, s := range h.awaitPaths(recorder, id, claim) {
		if s.Name() == "POST /v1/reservations" && !slices.Contains(s.Attributes(), attribute.String("usher.request_id", "claim")) {
			t.Errorf("the span has %v", s.Attributes())
		}
	}
	id, header = parent()
	h.dial("").ask("%s", frameOf(1, "POST", "/v1/reservations", reservation("s1"), header)).is(201)
	h.awaitPaths(recorder, id, claim)
	id, header = parent()
	h.batch([]string{claimFrame(1, "s3")}, header)[0].is(201)
	h.awaitPaths(recorder, id, "POST /v1/batch > POST /v1/reservations > log > propose")

	id, header = parent()
	booking := h.payWith(h.hold("s2"), `{"method":"sandbox"}`, header).is(201).location()
	h.awaitPaths(recorder, id, "POST /v1/bookings > payment", "POST /v1/bookings > log > provider authorize", "log > provider capture")
	id, header = parent()
	h.delete(booking, header).is(200)
	h.awaitPaths(recorder, id, "DELETE /v1/bookings/{booking_id} > log > provider refund")
	id, header = parent()
	h.post(h.book("s5")+"/move", `{"seats":{"s5":"s6"},"payment":{"method":"sandbox"}}`, header).is(200)
	h.awaitPaths(recorder, id, "/move > log > provider authorize")

	enginetest.Drain(t, h.engine)
	before := len(recorder.Started())
	h.post("/v1/reservations", reservation("s8"), "Traceparent: "+strings.TrimSuffix(testParent, "1")+"0").is(201)
	h.post("/v1/reservations", reservation("s9"), "Traceparent: nonsense").is(201)
	h.book("s10")
	if all := recorder.Started(); len(all) != before {
		t.Errorf("%s was not to be sampled", all[before].Name())
	}
	for _, s := range recorder.Ended() {
		for _, a := range s.Attributes() {
			if value := a.Value.String(); value == "ann" || strings.Contains(value, "hall") {
				t.Errorf("%s has %s=%s", s.Name(), a.Key, value)
			}
		}
	}
}
