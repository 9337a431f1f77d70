package transport

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"time"

	"github.com/usherhq/usher/transport/internal/calls"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/observe"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/proxy"
	"github.com/usherhq/usher/transport/internal/request"
)

func (s *Server) serveHTTP(w http.ResponseWriter, r *http.Request) {
	s.serveConn(newHTTPConn(w, r, s.authenticate))
}

func (s *Server) serveConn(c *httpConn) {
	r := c.r
	c.server = s

	if s.pipeline.Match(&c.Request) {
		s.callers.describe(r, &c.Request)
	} else if s.console != nil && inConsole(r.URL.Path) {
		c.Resource = s.console
	} else if s.isPage(&c.Request) {
		c.Resource = s.page
	}
	if c.Resource.Pattern == "/v1/events" {
		s.announceReadURL(c.w, r)
	}
	s.serveMatched(c)
}

func (s *Server) serveMatched(c *httpConn) {
	const sameOrigin = ""
	if isPreflight := s.cors(&c.Request, sameOrigin, c.addHeader); isPreflight {
		c.w.WriteHeader(http.StatusNoContent)
		return
	}
	c.serve(s.pipeline)
}

// httpConn is the [dispatch.Conn] of one request of net/http.
type httpConn struct {
	dispatch.Request
	w            http.ResponseWriter
	r            *http.Request
	authenticate func(*http.Request) (context.Context, error)
	server       *Server // nil on the operations listener
	apiOnly      bool
	mapsOnly     bool
	mount        *calls.Mount // the way that its calls must take, if it opens a websocket or is a batch

	// values saves addHeader an allocation each for the request ID, nosniff, the cluster, and three headers of CORS.
	values [6]string
	used   int
}

func newHTTPConn(w http.ResponseWriter, r *http.Request, authenticate func(*http.Request) (context.Context, error)) *httpConn {
	c := &httpConn{w: w, r: r, authenticate: authenticate}
	c.Conn = c
	c.Method = r.Method
	c.URL = *r.URL
	c.Header = r.Header
	c.Multiplexed = r.ProtoMajor > 1
	c.ID = observe.GivenID(w.Header()) // an application's middleware may have chosen one
	c.addHeader(observe.IDHeader, c.RequestID())
	return c
}

// serve runs the request through a pipeline. Its Resource must be set.
func (c *httpConn) serve(p *dispatch.Pipeline) {
	c.addHeader("X-Content-Type-Options", "nosniff")
	if c.r.ContentLength != 0 {
		// The deadline is for a body that the route does not read: net/http drains it afterwards.
		c.SetReadDeadline(time.Now().Add(request.BodyTimeout))
	}
	p.Serve(&c.Request)
}

func (c *httpConn) BaseContext() context.Context { return c.r.Context() }

func (c *httpConn) Host() string { return c.r.Host }

// Base returns the base path that the client has used. A gateway's header for it is ignored for pages and files, which a cache
// could give to other clients. API responses that contain URLs are never cached.
func (c *httpConn) Base() string {
	if c.r.Header[link.ClientHeader] == nil || outsideAPI(&c.Request) {
		return proxy.BasePath(c.r)
	}
	if base := c.r.Header.Get(proxy.BasePathHeader); proxy.ValidBasePath(base) {
		return base
	}
	return ""
}

func (c *httpConn) Authenticate() (context.Context, error) {
	// Any client could send the header which says that a gateway has already counted its read against the rate limit. But a
	// request with link.ClientHeader passes authentication only if it comes from a gateway, so the header counts only if
	// authentication succeeds.
	namesClient := c.r.Header[link.ClientHeader] != nil
	saysCounted := namesClient && c.Method == http.MethodGet && c.r.Header[link.CountedHeader] != nil
	ctx, err := c.authenticate(c.r)
	c.Counted = saysCounted && err == nil
	if err != nil || c.server == nil {
		return ctx, err
	}
	return c.server.callers.vet(ctx, &c.Request)
}

func (c *httpConn) OpenBody(limit int64) (io.Reader, int64) {
	if c.r.ContentLength < 0 { // this reader tells net/http not to wait for the rest of a body that is too long
		return http.MaxBytesReader(c.w, c.r.Body, limit), c.r.ContentLength
	}
	return c.r.Body, c.r.ContentLength
}

// SetReadDeadline does nothing if the writer has no deadlines, such as a test's recorder.
func (c *httpConn) SetReadDeadline(t time.Time) {
	control := http.NewResponseController(c.w)
	_ = control.SetReadDeadline(t)
	if c.IsUpload() { // the time for the response began with the headers, and an upload may take longer than that
		_ = control.SetWriteDeadline(time.Now().Add(request.BodyTimeout + writeTimeout))
	}
}

func (c *httpConn) Breaker() func() {
	return func() { _ = http.NewResponseController(c.w).SetWriteDeadline(longAgo) }
}

var longAgo = time.Unix(1, 0)

func (c *httpConn) CanStream() error {
	if c.apiOnly {
		return c.server.notOnAPIPort(c.r.Host)
	}
	return nil
}

func (c *httpConn) Send() error {
	err := c.write()
	// With HTTP/2, net/http would wait for a slow client after the handler has returned. Wait here instead, where the response still
	// counts against its caller's memory budget.
	if c.Multiplexed && c.Sent != 0 {
		_ = http.NewResponseController(c.w).Flush()
	}
	return err
}

// write fails only if a stream does.
func (c *httpConn) write() error {
	res := &c.Response
	if res.Stream != nil && c.apiOnly {
		return c.CanStream()
	}

	res.MoveBelow(c.Base())
	if res.Type == problem.Type {
		problem.ResetHeader(c.w.Header())
	}
	c.CopyHeaders(c.w.Header())
	c.server.nameCluster(&c.Request, c.addHeader)

	if res.Stream != nil {
		r := c.r
		if ctx := c.Context(); ctx != nil { // this context carries the caller
			r = r.WithContext(ctx)
		}
		return res.Stream(statusWriter{c.w, c}, r)
	}

	c.begin(res.Status)
	c.w.WriteHeader(res.Status)
	for _, chunk := range res.Chunks {
		_, _ = c.w.Write(chunk) // an error means that the client has gone
	}
	if len(res.Body) > 0 {
		_, _ = c.w.Write(res.Body)
	}
	return nil
}

func (c *httpConn) begin(status int) {
	if c.Sent != 0 {
		return
	}
	c.Sent = status
	if c.server != nil {
		h := c.w.Header()
		c.server.guardCaching(&c.Request, request.First(h["Cache-Control"]), h.Set)
	}
}

type statusWriter struct {
	http.ResponseWriter
	conn *httpConn
}

func (w statusWriter) WriteHeader(status int) {
	w.conn.begin(status)
	w.ResponseWriter.WriteHeader(status)
}

func (w statusWriter) Write(b []byte) (int, error) {
	w.conn.begin(http.StatusOK)
	return w.ResponseWriter.Write(b)
}

func (w statusWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// Hijack is for the websocket library, which does not use Unwrap.
func (w statusWriter) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	w.conn.Sent = http.StatusSwitchingProtocols
	return http.NewResponseController(w.ResponseWriter).Hijack()
}

// addHeader replaces a value that a middleware has set, except that it adds to Vary. name must be in canonical form.
func (c *httpConn) addHeader(name, value string) {
	switch h := c.w.Header(); {
	case name == "Vary" && h[name] != nil:
		h.Add(name, value)
	case c.used < len(c.values):
		h[name] = c.values[c.used : c.used+1 : c.used+1]
		c.values[c.used] = value
		c.used++
	default:
		h.Set(name, value)
	}
}
