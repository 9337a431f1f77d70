package transport

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/request"
)

// sameOnBoth makes a request of both listeners, and returns the response.
func sameOnBoth(main, port *testServer, method, path, body string, headers ...string) reply {
	main.Helper()
	want := main.call(method, path, body, headers...)
	got := port.call(method, path, body, headers...)
	for _, a := range []reply{want, got} {
		a.require(a.header.Get(RequestIDHeader) != "", "want a request id")
		a.header.Del(RequestIDHeader)
		a.header.Del("Date")
		slices.Sort(a.header["Vary"])
	}
	if want.code() == "internal" { // each has an id, under which the log tells more
		want.body, got.body = []byte(steady(want.body)), []byte(steady(got.body))
	}
	got.about += fmt.Sprintf(" %.60s %.60q", body, headers)
	return got.fails(want.status, want.code()).equals(string(want.body)).
		require(maps.EqualFunc(got.header, want.header, slices.Equal), "the headers are %v, want %v", got.header, want.header)
}

// TestAPIPortRejectsWhatItCannotRead sends requests of which no route gets a body.
func TestAPIPortRejectsWhatItCannotRead(t *testing.T) {
	h := newServer(t)
	port := h.apiPort()
	post := "POST /v1/reservations HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
	for text, status := range map[string]int{
		"nonsense\r\n\r\n": 400,
		"GET /v1/events HTTP/1.1\r\nHost: localhost\r\nCookie: " + strings.Repeat("x", 2*maxHeaderBytes) + "\r\n\r\n": 431,
		post + "Content-Length: 7\r\nContent-Length: 8\r\n\r\n":                                                       400,
		post + "Content-Length: 3000000\r\n\r\n":                                                                      413,
		post + "Transfer-Encoding: chunked\r\n\r\n300000\r\n" + strings.Repeat(" ", request.MaxBody+1):                413,
	} {
		c := port.connect()
		go fmt.Fprint(c, text)
		a := readResponse(t, c).field("status", status)
		a.require(a.status == status && a.raw.Close, "want %d and a closed connection after %.120q", status, text)
		c.Close()
	}
}

func TestAPIPortNamesTheMainListener(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	port := h.apiPort()
	main := h.mainPort()
	main.get("/v1/events").is(200) // it is running
	for _, call := range []string{
		"GET /", "GET /metrics", "GET /v1/live", "POST /v1/batch", "PUT /v1/charts/hall", "GET " + testRoom + "/entrants",
		"GET /v1/bookings?format=csv&event_id=" + testEventID,
	} {
		method, path, _ := strings.Cut(call, " ")
		port.call(method, path, "").fails(404, "not_found").has(main.url)
	}
}

// TestAPIPortReadsLikeTheMainListener sends the same requests to both, three times, so that the first is read by a route,
// and the others come from the cache. Then the event changes.
func TestAPIPortReadsLikeTheMainListener(t *testing.T) {
	t.Parallel()
	h := newServer(t, seats(300), config(func(c *Config) {
		c.AllowedOrigins = []string{"https://shop.example"}
		c.Limits.VersionWait = 10 * time.Millisecond
	}))
	port := h.apiPort()
	sum := h.get(testEvent).str("chart_sha256")
	requests := [][]string{
		{testEvent}, {testEvent + "?consistency=leader"}, {"/v1/events"}, {"/v1/events?limit=1&venue_id=hall"}, {"/v1/events?limit=0"},
		{testSeats}, {testSeats, "Accept-Encoding: gzip"}, {testSeats, "Accept-Encoding: gzip, deflate, br, zstd"}, {testSeats + "?section=S1"},
		{testSeats + "?format=packed"}, {testSeats, "Accept: " + packedType, "Accept-Encoding: gzip"}, {testSeats, "Accept: image/png"},
		{testSeats + "?versions=1"}, {testSeats + "?min_version=1"}, {testSeats + "?unknown=1"}, {testSeats + "?section=S99"},
		{testSeats + "?format=packed", "Origin: https://shop.example"}, {testSeats + "?format=packed", "Origin: https://evil.example"},
		{"/v1/events/none/seats"}, {"/v1/events/%68all/seats"}, {testHeat}, {testHeat + "?seats=1"},
		{"/v1/charts/hall?sha256=" + sum}, {"/v1/charts/hall", "Accept-Encoding: zstd"}, {"/v1/charts/hall?format=compact"}, {"/v1/charts/none"},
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
						continue // an error has no ETag
					}
					got := sameOnBoth(h, port, method, r[0], "", headers...)
					if method == "GET" && got.status == 200 {
						tag = got.header.Get("ETag")
					}
				}
			}
		}
		h.block(version) // unlike a hold, this leaves the heat as it is
	}
}

// TestAPIPortClaimsLikeTheMainListener sends the same claims to both. The engine's result depends on the whole request, so a
// header that one of them overlooks makes a difference.
func TestAPIPortClaimsLikeTheMainListener(t *testing.T) {
	t.Parallel()
	for _, origins := range [][]string{nil, {"https://shop.example"}} {
		h := newServer(t, seats(10), withFaults, allowOrigins(origins...))
		errs := map[string]error{
			"s2": &engine.SeatsUnavailableError{EventID: testEventID, Version: 7, Conflicts: []engine.SeatConflict{{SeatID: "s2", Status: engine.SeatHeld}}},
			"s3": engine.ErrUnknownSeat, "s4": engine.ErrNoQuorum, "s5": errors.New("broken"), "s6": engine.ErrAdmissionRequired,
		}
		at := time.UnixMilli(1_800_000_000_123)
		h.faults.stub("Hold", func(r engine.HoldRequest) (engine.Hold, error) {
			if len(r.SeatIDs) > 0 && r.SeatIDs[0] == "s7" {
				panic("a bug")
			}
			sum := crc32.ChecksumIEEE(must(json.Marshal(r)))
			hold := engine.Hold{HoldID: fmt.Sprint("hold_", sum), EventID: r.EventID, SeatIDs: r.SeatIDs, HolderID: r.HolderID, Status: engine.HoldHeld, ExpiresAt: at, ServerTime: at, Mode: r.Mode}
			return hold, errs[strings.Join(r.SeatIDs, "+")]
		})
		h.take(0, 1, 2, 3, 4, 5, 6, 7, 8, 9) // so that no response has alternatives, whose search is rate-limited
		port := h.apiPort()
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
				sameOnBoth(h, port, "POST", "/v1/reservations", body, more...)
			}
		}
		sameOnBoth(h, port, "POST", "/v1/reservations?holder_id=ann", reservation("s1"))
		for _, method := range []string{"PUT", "PATCH", "DELETE", "OPTIONS", "SELL"} {
			for _, more := range headers {
				sameOnBoth(h, port, method, "/v1/reservations", "", append([]string{"Access-Control-Request-Method: POST"}, more...)...)
			}
		}
		main := h.mainPort() // only now: with it, the API-only listener allows the origin of its page
		for _, more := range headers {
			sameOnBoth(h, main, "POST", "/v1/reservations", reservation("s1"), more...)
			sameOnBoth(h, main, "OPTIONS", "/v1/reservations", "", append([]string{"Access-Control-Request-Method: POST"}, more...)...)
		}
	}
}

// TestAPIPortRejectsLikeTheMainListener sends all invalid requests of badCalls.
func TestAPIPortRejectsLikeTheMainListener(t *testing.T) {
	h := newServer(t)
	port := h.apiPort()
	for _, c := range badCalls {
		if c.method == "PUT" && strings.HasPrefix(c.path, "/v1/charts/") || strings.Contains(c.path, "/room/entrants") {
			continue // only the main listener has these
		}
		a := sameOnBoth(h, port, c.method, c.path, c.body)
		a.require(a.status >= 400, "want an error")
	}
}

func TestAPIPortIgnoresTheHeadersOfGateways(t *testing.T) {
	h, _, buyer := limitedServer(t, CallerLimits{HolderCalls: 1})
	port := h.apiPort()
	headers := []string{buyer("ann"), link.ClientHeader + ": x", link.CountedHeader + ": 1"}
	port.get("/v1/caller", headers...).is(200)
	h.eventually("the buyer is limited", func() bool { return port.get("/v1/caller", headers...).status == 429 })
}

func TestSaleOverTheAPIPort(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	port := h.apiPort()
	held := port.post("/v1/reservations", reservation("s1"), "Idempotency-Key: order-1").is(201)
	hold := held.location()
	token := held.at("fencing_token")
	h.post("/v1/reservations", reservation("s1"), "Idempotency-Key: order-1").hasHeader("Location", hold)
	port.post("/v1/reservations", reservation("s2"), "Idempotency-Key: order-1").fails(422, "idempotency_mismatch")
	port.reserve("s1").fails(409, "seats_unavailable")
	port.post(hold+"/extend", fmt.Sprintf(`{"fencing_token":%v,"ttl_seconds":60}`, token)).is(200)
	booking := port.payWith(held.str("hold_id"), `{"method":"sandbox"}`, "Usher-Holder: ann").is(201).location()
	port.get(booking, "Usher-Holder: someone").fails(404, "unknown_booking")
	port.delete(booking, "Usher-Holder: ann").fails(403, "forbidden")
	port.delete(booking).is(200)
	other := port.reserve("s3").is(201)
	port.delete(other.location()).is(204)
}

// Pages of the main listener may read, but not those of other ports.
func TestAPIPortKnowsTheServersPage(t *testing.T) {
	var p listenerAddresses
	p.main.Store(&net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 8080})
	p.api.Store(&net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 8081})
	for host, want := range map[string]string{"localhost:8081": "http://localhost:8080", "[::1]:8081": "http://[::1]:8080", "tickets.example": "", "localhost:80": "", "8081": ""} {
		if got := p.mainFor(host); got != want {
			t.Errorf("%s: the page is of %q, want %q", host, got, want)
		}
	}
	o := newOrigins(nil, nil)
	for origin, want := range map[string]bool{"http://localhost:8080": true, "http://localhost:3000": false, "https://localhost:8080": false, "": false, "null": false} {
		if matters, allowed := o.judge(origin, "http://localhost:8080"); !matters || allowed != want {
			t.Errorf("%q is allowed: %v", origin, allowed)
		}
	}
	if matters, _ := o.judge("http://localhost:3000", ""); matters {
		t.Error("behind a proxy the responses must be the same for all origins")
	}
}
