package transport

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/listener"
	"github.com/usherhq/usher/transport/internal/request"
)

// countingPort is mainPort, with the number of its requests that have reached net/http.
func (h *testServer) countingPort() (*testServer, *atomic.Int32) {
	var n atomic.Int32
	public := h.server.public
	h.server.public = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		n.Add(1)
		public.ServeHTTP(w, r)
	})
	return h.mainPort(), &n
}

// TestFrontReadsLikeNetHTTP sends the same requests to Handler and to Serve's port, where they share a connection with others.
func TestFrontReadsLikeNetHTTP(t *testing.T) {
	h := newServer(t, seats(600), config(func(c *Config) {
		c.AllowedOrigins = []string{"https://shop.example"}
		c.Limits.VersionWait = time.Millisecond
	}))
	h.put("/v1/venues/arena/origins", `{"origins":["https://arena.example"]}`).is(200)
	hidden := h.event("2030-06-01", `,"unpublished":true`)
	plain := h.unchecked()
	_, room := h.roomEvent("2030-07-01", "", `{"max_active":10,"new_per_minute":600}`)
	port, slow := h.countingPort()
	admin := h.keyOf(access.Admin)
	callers := [][]string{
		{noKey}, {admin}, {"Authorization: Bearer wrong"}, {"Origin: https://shop.example"}, {"Origin: https://evil.example"},
		{admin, "Origin: https://arena.example"}, {"Accept-Encoding: zstd, gzip"}, {"Accept: " + packedType}, {"Accept: image/png"},
	}
	for i, caller := range callers {
		for _, path := range []string{
			testEvent, testEvent + "?consistency=leader", testHeat, testSeats, testSeats + "?format=packed", testSeats + "?section=S1",
			testSeats + "?min_version=99", testSeats + "?unknown=%zz", strings.ReplaceAll(testSeats, ":", "%3A"), "/v1/events/a%2Fb/seats",
			testSeats + "?versions=1", testRoom + "/progress", "/v1/events/" + hidden, "/v1/events/" + hidden + "/seats",
		} {
			headers := append([]string{"Accept-Encoding: identity"}, caller...)
			port.get(path, headers...) // a body is compressed from the second request on
			if tag := sameOnBoth(plain, port, "GET", path, "", headers...).header.Get("ETag"); tag != "" {
				sameOnBoth(plain, port, "GET", path, "", append(headers, "If-None-Match: "+tag)...).is(304)
			}
		}
		port.post("/v1/reservations", strings.Replace(reservation(fmt.Sprint("s", i)), testEventID, hidden, 1), admin)
		port.get("/v1/caller", admin)
		h.block(i)
		port.get(room+"/room/progress", caller[0]) // changes with time, so it is only counted
	}
	if got := int(slow.Load()); got != len(callers) {
		t.Errorf("net/http got %d requests, want only the %d reads of the caller", got, len(callers))
	}
}

// TestFrontServesABuyer sends what a browser sends, with each body in a write of its own.
func TestFrontServesABuyer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log lines
		h := newServer(t, logTo(&log), allowOrigins("https://shop.example"))
		_, event := h.roomEvent("2030-07-01", "", `{"max_active":10,"new_per_minute":600}`)
		port, slow := h.countingPort()
		c := port.connect()
		send := func(method, path, body string, missing int, headers ...string) reply {
			must(fmt.Fprint(c, head(method, path, append(headers, "Connection: keep-alive", fmt.Sprint("Content-Length: ", len(body)+missing),
				`sec-ch-ua-platform: "Linux"`, "content-type: application/json", "Origin: https://shop.example", "Sec-Fetch-Site: cross-site")...)))
			if body != "" {
				must(fmt.Fprint(c, body))
			}
			return readResponse(t, c).hasHeader("Access-Control-Allow-Origin", "https://shop.example")
		}
		send("OPTIONS", event+"/queue", "", 0, "Access-Control-Request-Method: POST").is(204)
		ticket := send("POST", event+"/queue", `{"holder_id":"ann"}`, 0).is(201).location()
		send("GET", ticket, "", 0).is(200).hasHeader("Cache-Control", neverStored)
		send("POST", "/v1/reservations?unknown=1", head("GET", testSeats, noKey), 0).fails(400, "bad_request")
		send("DELETE", send("POST", "/v1/reservations", reservation("s1"), 0).is(201).location(), "", 0).is(204)
		start := time.Now()
		late := send("POST", "/v1/reservations", reservation("s2"), 1).fails(408, "body_timeout")
		late.require(late.raw.Close && time.Since(start) == request.BodyTimeout, "want a closed connection after the timeout")
		synctest.Wait()
		late.require(strings.Contains(log.String(), "receive_ms="), "want the wait in the log: %s", &log)
		if n := slow.Load(); n != 0 {
			t.Errorf("net/http got %d requests", n)
		}
	})
}

func TestFrontRejectsLikeNetHTTP(t *testing.T) {
	h := newServer(t)
	plain := h.unchecked()
	port := h.mainPort()
	for _, c := range badCalls {
		sameOnBoth(plain, port, c.method, c.path, c.body)
	}
	for _, header := range []string{noKey, "Origin: https://evil.example", "Sec-WebSocket-Protocol: other"} {
		sameOnBoth(plain, port, "GET", livePath, "", "Connection: Upgrade", "Upgrade: websocket", header)
	}
	c := port.connect()
	body := reservation("s1")
	must(fmt.Fprint(c, head("POST", "/v1/reservations", fmt.Sprint("Content-Length: ", len(body)+1)), body))
	check(c.(*net.TCPConn).CloseWrite())
	readResponse(t, c).invalid("body")
}

func TestFrontOverTLS(t *testing.T) {
	t.Parallel()
	both := serveSecurely(t, seats(600))
	http2, http1 := both[0], both[1]
	http1.url = http2.url
	http1.carrier.ForceAttemptHTTP2 = false
	for _, path := range []string{testSeats, "/v1/caller", testEvent} {
		a := sameOnBoth(http2, http1, "GET", path, "", "Host: shop.example", "Accept-Encoding: identity")
		a.is(200).hasHeader("Strict-Transport-Security", strictTransport).require(a.raw.ProtoMajor == 1, "want HTTP/1.1")
	}
	sameOnBoth(http2, http1, "POST", "/v1/reservations", reservation("none"), "Host: shop.example").hasHeader("Strict-Transport-Security", strictTransport)
	http1.reserve("s1").is(201)
}

func TestFrontLimitsEachAddress(t *testing.T) {
	h := newServer(t, config(func(c *Config) {
		c.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
		c.Limits.Callers.AddressCalls = 1
	}))
	h.keyOf(access.Admin)
	port := h.mainPort()
	h.eventually("a visitor is limited", func() bool { return port.get(testSeats, "X-Forwarded-For: 203.0.113.9").status == 429 })
	port.get(testSeats, "X-Forwarded-For: 198.51.100.1").is(200)
}

func TestFrontNoticesThatAClientHasGone(t *testing.T) {
	t.Parallel()
	h := newServer(t, config(func(c *Config) { c.Limits.VersionWait = time.Hour }))
	c := h.mainPort().connect()
	must(fmt.Fprint(c, head("GET", testSeats+"?min_version=99", noKey)))
	h.eventually("the connection is tracked", func() bool { return h.server.conns.Len() == 1 })
	c.Close()
	h.eventually("its request ends", func() bool { return h.server.conns.Len() == 0 })
}

// fileCounter counts the connections that a server has accepted and not closed.
type fileCounter struct {
	net.Listener
	open atomic.Int32
}

type countedFile struct {
	net.Conn
	uncount func()
}

func (l *fileCounter) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	l.open.Add(1)
	return &countedFile{c, sync.OnceFunc(func() { l.open.Add(-1) })}, nil
}

func (c *countedFile) Close() error {
	c.uncount()
	return c.Conn.Close()
}

// TestFullServerStillResponds has far more newcomers than spare files, and none of them closes its connection.
func TestFullServerStillResponds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const files = 32
		h := newServer(t, config(func(c *Config) {
			c.Limits.OpenFiles = files
			c.Limits.Connections = files - files/8
		}))
		l := &fileCounter{Listener: listen()}
		h.server.files = &listener.FileLimit{Most: files, Count: func() int { return int(l.open.Load()) }, Full: h.server.conns.Shed}
		port := h.runOn(l.Listener, func(ctx context.Context, _ net.Listener) error { return h.server.Serve(ctx, l, nil) })
		watcher := port.dial("")
		for c := watcher; c != nil; {
			c, _ = port.tryDial("")
		}
		start := time.Now()
		for i := range 4 * files {
			c := port.connect()
			must(fmt.Fprint(c, head("GET", "/v1/live", "Connection: Upgrade", "Upgrade: websocket", "Sec-WebSocket-Version: 13", "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==")))
			a := readResponse(t, c).fails(503, "overloaded")
			a.require(a.header.Get("Retry-After") != "", "want Retry-After")
			synctest.Wait()
			if i%files == 0 {
				port.post("/v1/reservations", reservation(fmt.Sprint("s", i/files)), "Connection: close").is(201)
			}
		}
		if waited := time.Since(start); waited > 100*time.Millisecond {
			t.Errorf("callers waited %v for a connection", waited)
		}
		watcher.subscribe(1)
		watcher.response(1, "snapshot")
	})
}
