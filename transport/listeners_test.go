package transport

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/listener"
	"github.com/usherhq/usher/transport/internal/request"
)

// failingListener fails once with each of its errors before it accepts anything.
type failingListener struct {
	net.Listener
	errs []syscall.Errno
}

func (l *failingListener) Accept() (net.Conn, error) {
	if len(l.errs) == 0 {
		return l.Listener.Accept()
	}
	errno := l.errs[0]
	l.errs = l.errs[1:]
	return nil, &net.OpError{Op: "accept", Net: "tcp", Err: os.NewSyscallError("accept4", errno)}
}

func TestAFailedAcceptEndsNoListener(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	for path, serve := range map[string]func(context.Context, net.Listener) error{
		"/v1/events": h.server.ServeAPI,
		"/v1/caller": func(ctx context.Context, l net.Listener) error { return h.server.Serve(ctx, l, nil) },
		"/livez":     func(ctx context.Context, l net.Listener) error { return h.server.Serve(ctx, listen(), l) },
	} {
		h.runOn(&failingListener{listen(), []syscall.Errno{syscall.EMFILE, syscall.ENOBUFS, syscall.EPERM}}, serve).get(path).is(200)
	}
}

// TestIdleConnectionsMakeRoom has no room for a new caller until the server has closed an idle connection.
func TestIdleConnectionsMakeRoom(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	var open atomic.Int32
	h.server.files = &listener.FileLimit{Most: 4, Count: func() int { return int(open.Load()) }, Full: h.server.conns.Shed}
	main := h.mainPort()
	for range 4 {
		open.Add(1)
		c := main.connect()
		must(fmt.Fprint(c, head("GET", "/v1/caller", noKey)))
		readResponse(t, c).is(200)
		go func() {
			io.Copy(io.Discard, c)
			open.Add(-1)
		}()
	}
	main.get("/v1/events").is(200)
	if open.Load() == 4 {
		t.Error("a fifth caller was let in")
	}
}

// TestBothListenersTreatRequestsAlike has requests that the fronts leave to net/http.
func TestBothListenersTreatRequestsAlike(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	admin := h.keyOf(access.Admin)
	for i, l := range []*testServer{h.mainPort(), h.apiPort()} {
		l.get("/v1/events", "Cookie: "+strings.Repeat("x", 17<<10)).is(200)
		long := must(l.try("GET", "/v1/events", nil, "Cookie: "+strings.Repeat("x", 25<<10)))
		long.require(long.status == 431, "want 431")
		l.announce("POST", "/v1/reservations", 1<<20, admin).fails(413, "too_large")
		l.post("/v1/reservations", strings.Repeat(" ", 1<<20)).fails(401, "unauthenticated") // its client reads only when all is sent

		c := l.connect()
		body := reservation(fmt.Sprint("s", i)) + strings.Repeat(" ", 2*listener.MaxFrontBody)
		must(fmt.Fprint(c, head("POST", "/v1/reservations", admin, "Expect: 100-continue", fmt.Sprint("Content-Length: ", len(body)))))
		readResponse(t, c).is(100)
		must(fmt.Fprint(c, body))
		a := readResponse(t, c).is(201).hasHeader("Content-Type", "application/json")
		a.require(!a.raw.Close && len(a.header["X-Content-Type-Options"]) == 1, "want an open connection, and each header once: %v", a.header)

		c = l.connect()
		must(fmt.Fprint(c, head("POST", "/v1/reservations", admin, fmt.Sprint("Content-Length: ", len(body)+1)), body))
		check(c.(*net.TCPConn).CloseWrite())
		readResponse(t, c).invalid("body")
	}
}

// TestOwnCheckMayReadTheBody: on the API-only listener, what Config.Callers reads is left for the route.
func TestOwnCheckMayReadTheBody(t *testing.T) {
	t.Parallel()
	port := newServer(t, config(func(c *Config) {
		c.Callers = func(r *http.Request) (engine.Caller, error) {
			if body, _ := io.ReadAll(r.Body); !strings.Contains(string(body), "ann") {
				return engine.Caller{}, engine.ErrForbidden
			}
			return engine.Caller{Identity: &access.Identity{Role: access.Admin}}, nil
		}
	})).apiPort()
	for i, padding := range []int{0, request.MaxBody / 2} {
		body := strings.Repeat(" ", padding) + reservation(fmt.Sprint("s", i))
		port.post("/v1/reservations", body).is(201)
		port.post("/v1/reservations", body, "Expect: 100-continue").fails(409, "seats_unavailable")
	}
}

// deadlineListener records the latest read deadline of its connections.
type deadlineListener struct {
	net.Listener
	latest atomic.Int64 // Unix time
}

func (l *deadlineListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &deadlineConn{c, l}, nil
}

type deadlineConn struct {
	net.Conn
	of *deadlineListener
}

func (c *deadlineConn) SetReadDeadline(t time.Time) error {
	c.of.latest.Store(t.Unix())
	return c.Conn.SetReadDeadline(t)
}

// Google's load balancers reuse a connection that has been idle for up to 600 s, and AWS's for 60 s.
func TestIdleConnectionsOutlastLoadBalancers(t *testing.T) {
	h := newServer(t)
	main := func(ctx context.Context, l net.Listener) error { return h.server.Serve(ctx, l, nil) }
	for path, serve := range map[string]func(context.Context, net.Listener) error{
		"/v1/events": main, testSeats: main, testEvent: h.node.ServeAPI,
		"/livez": func(ctx context.Context, l net.Listener) error { return h.server.Serve(ctx, listen(), l) },
	} {
		l := &deadlineListener{Listener: listen()}
		reused := time.Now().Add(610 * time.Second)
		h.runOn(l, serve).get(path).is(200)
		h.eventually("the connection is kept after "+path, func() bool { return l.latest.Load() > reused.Unix() })
	}
}
