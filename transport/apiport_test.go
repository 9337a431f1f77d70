package transport

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/enginetest"
	"github.com/usherhq/usher/transport/internal/request"
)

// serveAPI starts the listener for the API of a server, and returns calls to it.
func serveAPI(t *testing.T, h *testServer) *testServer {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- h.server.ServeAPI(ctx, l) }()
	t.Cleanup(func() {
		stop()
		http.DefaultTransport.(*http.Transport).CloseIdleConnections()
		if err := <-ended; err != nil {
			t.Errorf("ServeAPI ended with %v", err)
		}
	})
	port := *h
	port.http = &httptest.Server{URL: "http://" + l.Addr().String()}
	return &port
}

// sameAnswer makes a request of both listeners, and returns the answer.
func sameAnswer(t *testing.T, main, port *testServer, method, path, body string, headers ...string) reply {
	t.Helper()
	want, got := main.call(method, path, body, headers...), port.call(method, path, body, headers...)
	for _, a := range []reply{want, got} {
		a.header.Del("Date")
		slices.Sort(a.header["Vary"])
	}
	if want.code() == "internal" { // each has an id, under which the log tells more
		want.body, got.body = []byte(steady(want.body)), []byte(steady(got.body))
	}
	if got.status != want.status || string(got.body) != string(want.body) || !maps.EqualFunc(got.header, want.header, slices.Equal) {
		t.Errorf("%s %s %.200s %.200q:\ngot  %d, %d bytes, %v %.300s\nwant %d, %d bytes, %v %.300s", method, path, body, headers,
			got.status, len(got.body), got.header, got.body, want.status, len(want.body), want.header, want.body)
	}
	return got
}

// TestAPIPortReadsLikeTheMainListener sends the same requests to both, three times, so that the first is read by a route,
// and the others are answered without that. Then the event changes.
func TestAPIPortReadsLikeTheMainListener(t *testing.T) {
	h := newTestServer(t, 2000, func(c *Config) {
		c.AllowedOrigins, c.Limits.VersionWait = []string{"https://shop.example"}, 10*time.Millisecond
	})
	port := serveAPI(t, h)
	sum := h.call("GET", "/v1/events/"+enginetest.EventID, "").json["chart_sha256"]
	event := "/v1/events/" + enginetest.EventID
	requests := [][]string{
		{event}, {event + "?consistency=leader"}, {"/v1/events"}, {"/v1/events?limit=1&venue_id=hall"}, {"/v1/events?limit=0"},
		{testSeats}, {testSeats, "Accept-Encoding: gzip"}, {testSeats, "Accept-Encoding: gzip, deflate, br, zstd"}, {testSeats + "?section=S1"},
		{testSeats + "?format=packed"}, {testSeats, "Accept: " + packedType, "Accept-Encoding: gzip"}, {testSeats, "Accept: image/png"},
		{testSeats + "?versions=1"}, {testSeats + "?min_version=1"}, {testSeats + "?unknown=1"}, {testSeats + "?section=S99"},
		{testSeats + "?format=packed", "Origin: https://shop.example"}, {testSeats + "?format=packed", "Origin: https://evil.example"},
		{"/v1/events/none/seats"}, {"/v1/events/%68all/seats"}, {event + "/heat"}, {event + "/heat?seats=1"},
		{fmt.Sprint("/v1/charts/hall?sha256=", sum)}, {"/v1/charts/hall", "Accept-Encoding: zstd"}, {"/v1/charts/hall?format=compact"}, {"/v1/charts/none"},
	}
	for version := range 3 {
		for _, r := range requests {
			tag := ""
			for range 3 {
				for _, method := range []string{"GET", "HEAD"} {
					headers := append([]string{"Accept-Encoding: identity"}, r[1:]...) // without it, Go's client asks for gzip
					if tag != "" && method == "GET" {
						headers = append(slices.Clone(headers), "If-None-Match: "+tag)
					}
					if method == "HEAD" && tag == "" {
						continue // a problem without a body is none
					}
					got := sameAnswer(t, h, port, method, r[0], "", headers...)
					if method == "GET" && got.status == 200 {
						tag = got.header.Get("ETag")
					}
				}
			}
		}
		h.fake.Set(enginetest.EventID, engine.SeatHeld, uint32(version))
	}
}

// TestAPIPortClaimsLikeTheMainListener sends the same claims to both. The engine's answer follows from all that it is asked, so
// that a header which one of them overlooks shows.
func TestAPIPortClaimsLikeTheMainListener(t *testing.T) {
	for _, origins := range [][]string{nil, {"https://shop.example"}} {
		h := newTestServer(t, 10, func(c *Config) { c.AllowedOrigins = origins })
		refusals := map[string]error{
			"s2": &engine.SeatsUnavailableError{EventID: enginetest.EventID, Version: 7, Conflicts: []engine.SeatConflict{{SeatID: "s2", Status: engine.SeatHeld}}},
			"s3": engine.ErrUnknownSeat, "s4": engine.ErrNoQuorum, "s5": errors.New("broken"), "s6": engine.ErrAdmissionRequired,
		}
		at := time.UnixMilli(1_800_000_000_123)
		h.fake.Grant = func(r engine.HoldRequest) (engine.Hold, error) {
			if len(r.SeatIDs) > 0 && r.SeatIDs[0] == "s7" {
				panic("a bug")
			}
			asked, _ := json.Marshal(r)
			sum := crc32.ChecksumIEEE(asked)
			hold := engine.Hold{HoldID: fmt.Sprint("hold_", sum), EventID: r.EventID, SeatIDs: r.SeatIDs, HolderID: r.HolderID, Status: engine.HoldHeld, ExpiresAt: at, ServerTime: at, Mode: r.Mode}
			return hold, refusals[strings.Join(r.SeatIDs, "+")]
		}
		for seat := range uint32(10) { // so that no answer has other seats, which are searched for only now and then
			h.fake.Set(enginetest.EventID, engine.SeatHeld, seat)
		}
		port := serveAPI(t, h)
		bodies := []string{
			reservation("s1"), reservation("s1", "s8"), reservation("s2"), reservation("s3"), reservation("s4"), reservation("s5"), reservation("s6"), reservation("s7"),
			wants(`"best":{"quantity":2}`), wants(`"seat_ids":["s1"],"mode":"lease","ttl_seconds":30`), wants(`"seat_ids":["s1"],"unknown":1`),
			`{"event_id":"e","seat_ids":["s1"],"holder_id":"Åsa"}`, `{"event_id":"e","seat_ids":["s1"]}`, `[]`, `{`, "", reservation(strings.Repeat("s", request.MaxBody)),
		}
		headers := [][]string{
			nil, {"Idempotency-Key: order-1"}, {"Idempotency-Key: "}, {"Idempotency-Key: é"}, {"Idempotency-Key: " + strings.Repeat("k", request.MaxKey+1)},
			{"Admission-Token: token"}, {"Admission-Token: " + strings.Repeat("t", 1025)}, {"Idempotency-Key: order-1", "Admission-Token: token", "X-Forwarded-For: 10.0.0.1"},
			{"Usher-Holder: ann"}, {"Usher-Holder: someone else"}, {"Usher-Holder: Åsa"}, {"Origin: https://shop.example"}, {"Origin: https://evil.example"},
			{"Content-Type: text/plain"}, {"Content-Type: application/json; charset=utf-8"}, {"Content-Type: application/json; charset=latin1"}, {noType},
			{noType, "Origin: https://shop.example"}, {"Content-Encoding: gzip"}, {"Cookie: a=b"}, {"Accept: image/png"},
		}
		for _, body := range bodies {
			for _, more := range headers {
				sameAnswer(t, h, port, "POST", "/v1/reservations", body, more...)
			}
		}
		sameAnswer(t, h, port, "POST", "/v1/reservations?holder_id=ann", reservation("s1"))
		for _, method := range []string{"PUT", "PATCH", "DELETE", "OPTIONS", "SELL"} {
			for _, more := range headers {
				sameAnswer(t, h, port, method, "/v1/reservations", "", append([]string{"Access-Control-Request-Method: POST"}, more...)...)
			}
		}
	}
}

// TestAPIPortRefusesLikeTheMainListener sends all mistakes that the other tests know.
func TestAPIPortRefusesLikeTheMainListener(t *testing.T) {
	h := newTestServer(t, 10)
	port := serveAPI(t, h)
	for _, c := range badCalls {
		if c.method == "PUT" && strings.HasPrefix(c.path, "/v1/charts/") || strings.Contains(c.path, "/room/entrants") {
			continue // only the main listener has these
		}
		if a := sameAnswer(t, h, port, c.method, c.path, c.body); a.status < 400 {
			t.Errorf("%s %s %s: %d", c.method, c.path, c.body, a.status)
		}
	}
}

func TestSaleOverTheAPIPort(t *testing.T) {
	h := newRealServer(t, 20)
	port := serveAPI(t, h)
	held := port.want(port.call("POST", "/v1/reservations", reservation("s1"), "Idempotency-Key: order-1"), 201, "")
	hold, token := held.header.Get("Location"), held.json["fencing_token"]
	if again := h.call("POST", "/v1/reservations", reservation("s1"), "Idempotency-Key: order-1"); again.header.Get("Location") != hold {
		t.Errorf("the key is another one on the main listener: %s", again.body)
	}
	port.want(port.call("POST", "/v1/reservations", reservation("s2"), "Idempotency-Key: order-1"), 422, "idempotency_mismatch")
	port.want(port.call("POST", "/v1/reservations", reservation("s1")), 409, "seats_unavailable")
	port.want(port.call("POST", hold+"/extend", fmt.Sprintf(`{"fencing_token":%v,"ttl_seconds":60}`, token)), 200, "")
	booked := port.want(port.call("POST", "/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"payment":{"method":"sandbox"}}`, held.json["hold_id"]), "Usher-Holder: ann"), 201, "")
	booking := booked.header.Get("Location")
	port.want(port.call("GET", booking, "", "Usher-Holder: someone"), 404, "unknown_booking")
	port.want(port.call("DELETE", booking, "", "Usher-Holder: someone"), 404, "unknown_booking")
	port.want(port.call("DELETE", booking, ""), 200, "")
	other := port.want(port.call("POST", "/v1/reservations", reservation("s3")), 201, "")
	port.want(port.call("DELETE", other.header.Get("Location"), ""), 204, "")
}

func TestAPIPortNamesTheMainListener(t *testing.T) {
	h := newRealServer(t, 10)
	port := serveAPI(t, h)
	h.server.places.main.Store(&net.TCPAddr{Port: 8080})
	for _, call := range []string{
		"GET /", "GET /metrics", "GET /v1/live", "POST /v1/batch", "PUT /v1/charts/hall", "GET /v1/events/" + enginetest.EventID + "/room/entrants",
		"GET /v1/bookings?format=csv&event_id=" + enginetest.EventID,
	} {
		method, path, _ := strings.Cut(call, " ")
		a := port.want(port.call(method, path, ""), 404, "not_found")
		if !strings.Contains(string(a.body), "main listener, http://127.0.0.1:8080") {
			t.Errorf("%s: %s", call, a.body)
		}
	}
}

// TestAPIPortRefusesWhatItCannotRead sends requests of which no route gets a body.
func TestAPIPortRefusesWhatItCannotRead(t *testing.T) {
	h := newTestServer(t, 10)
	port := serveAPI(t, h)
	post := "POST /v1/reservations HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\n"
	for text, status := range map[string]int{
		"nonsense\r\n\r\n": 400,
		"GET /v1/events HTTP/1.1\r\nHost: x\r\nCookie: " + strings.Repeat("x", maxHeaderBytes) + "\r\n\r\n": 400,
		post + "Content-Length: 7\r\nContent-Length: 8\r\n\r\n":                                             400,
		post + "Content-Length: 3000000\r\n\r\n":                                                            413,
		post + "Transfer-Encoding: chunked\r\n\r\n300000\r\n":                                               413,
	} {
		c, err := net.Dial("tcp", strings.TrimPrefix(port.http.URL, "http://"))
		if err != nil {
			t.Fatal(err)
		}
		go func() { _, _ = c.Write([]byte(text)) }()
		a, err := http.ReadResponse(bufio.NewReader(c), nil)
		if err != nil || a.StatusCode != status || a.Header.Get("Content-Type") != "application/problem+json" || !a.Close {
			t.Errorf("%.120q: %+v, %v", text, a, err)
		}
		_ = c.Close()
	}
	var late fasthttp.RequestCtx
	newAPIPort(h.server).unreadable(&late, &net.OpError{Op: "read", Err: os.ErrDeadlineExceeded})
	if late.Response.StatusCode() != 408 {
		t.Errorf("too late: %s", late.Response.Body())
	}
	var head fasthttp.RequestHeader
	if head.SetContentLength(5); timeForBody(&head).ReadTimeout != request.BodyTimeout {
		t.Error("a body has no time of its own")
	}
}

// Pages of the main listener may read, but not those of other ports.
func TestAPIPortKnowsTheServersPage(t *testing.T) {
	var p places
	p.main.Store(&net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 8080})
	p.api.Store(&net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 8081})
	for host, want := range map[string]string{"localhost:8081": "http://localhost:8080", "[::1]:8081": "http://[::1]:8080", "tickets.example": "", "localhost:80": "", "8081": ""} {
		if got := p.mainFor(host); got != want {
			t.Errorf("%s: the page is of %q, want %q", host, got, want)
		}
	}
	o := newOrigins(nil)
	for origin, want := range map[string]bool{"http://localhost:8080": true, "http://localhost:3000": false, "https://localhost:8080": false, "": false, "null": false} {
		if matters, allowed := o.judge(origin, "http://localhost:8080"); !matters || allowed != want {
			t.Errorf("%q is allowed: %v", origin, allowed)
		}
	}
	if matters, _ := o.judge("http://localhost:3000", ""); matters {
		t.Error("behind a proxy the answers must be the same for all origins")
	}
}
