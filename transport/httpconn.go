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

// This file connects net/http to the API's pipeline (package dispatch), which also serves batches, websocket frames and the fast path,
// and so knows nothing of net/http's types.
//
// An httpConn adapts one request: the pipeline calls its methods to authenticate the caller, read the body and send the response. A
// gateway is a server without an engine, which relays requests and describes their senders in link.ClientHeader. The base path is the
// prefix under which a proxy or an application has mounted this server.

// serveHTTP serves a request that net/http has read on the main listener.
func (s *Server) serveHTTP(w http.ResponseWriter, r *http.Request) {
	s.serveConn(newHTTPConn(w, r, s.authenticate))
}

// serveConn serves a request for any resource of the main listener.
func (s *Server) serveConn(c *httpConn) {
	r := c.r
	c.server = s

	// Find the resource: a route of the API, the console, or the buyers' page. Any other path gets a 404 from the pipeline.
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

// serveMatched serves a request whose Resource is set.
func (s *Server) serveMatched(c *httpConn) {
	// A browser's CORS preflight gets only headers, and does not enter the pipeline.
	const sameOrigin = "" // the server's own page is on this listener
	if isPreflight := s.cors(&c.Request, sameOrigin, c.addHeader); isPreflight {
		c.w.WriteHeader(http.StatusNoContent)
		return
	}
	c.serve(s.pipeline)
}

// httpConn is one request of net/http. It contains the pipeline's Request, and is that request's [dispatch.Conn].
type httpConn struct {
	dispatch.Request
	w            http.ResponseWriter
	r            *http.Request
	authenticate func(*http.Request) (context.Context, error)
	server       *Server      // nil on the operations listener
	apiOnly      bool         // the request has come to the API-only listener
	mapsOnly     bool         // it has come to MapHandler
	mount        *calls.Mount // the way that its calls must take, if it opens a websocket or is a batch

	// addHeader stores its values here, to save an allocation for each: the request ID, nosniff, and three headers of CORS.
	values [5]string
	used   int // how many of the values are taken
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

// serve runs the request through a pipeline. The request's Resource must be set.
func (c *httpConn) serve(p *dispatch.Pipeline) {
	c.addHeader("X-Content-Type-Options", "nosniff")
	if c.r.ContentLength != 0 {
		// The deadline is for a body that the route does not read: net/http drains it afterwards.
		c.SetReadDeadline(time.Now().Add(request.BodyTimeout))
	}
	p.Serve(&c.Request)
}

func (c *httpConn) BaseContext() context.Context { return c.r.Context() }

// Host returns the host that the client has asked for.
func (c *httpConn) Host() string { return c.r.Host }

// Base returns the base path that the client has used. For an API call that a gateway has relayed, the gateway reports it in a header.
// The header is ignored for pages and files, because a cache could store the result and give it to other clients. API responses that
// contain URLs are never cached.
func (c *httpConn) Base() string {
	if c.r.Header[link.ClientHeader] == nil || outsideAPI(&c.Request) {
		return proxy.BasePath(c.r)
	}
	if base := c.r.Header.Get(proxy.BasePathHeader); proxy.ValidBasePath(base) {
		return base
	}
	return ""
}

// Authenticate returns the request's context with its caller.
func (c *httpConn) Authenticate() (context.Context, error) {
	// A gateway can mark a read as already counted, which exempts the read from the rate limit here. Any client could send that
	// header. But a request with link.ClientHeader passes authentication only if it comes from a gateway, so the mark counts only
	// if authentication succeeds.
	namesClient := c.r.Header[link.ClientHeader] != nil
	saysCounted := namesClient && c.Method == http.MethodGet && c.r.Header[link.CountedHeader] != nil
	ctx, err := c.authenticate(c.r)
	c.Counted = saysCounted && err == nil
	return ctx, err
}

// OpenBody returns a reader for the body, and its declared length, or -1 if none was declared.
func (c *httpConn) OpenBody(limit int64) (io.Reader, int64) {
	if c.r.ContentLength < 0 { // this reader tells net/http not to wait for the rest of a body that is too long
		return http.MaxBytesReader(c.w, c.r.Body, limit), c.r.ContentLength
	}
	return c.r.Body, c.r.ContentLength
}

// SetReadDeadline limits the time for reading the body. It does nothing if the writer has no deadlines, such as a test's recorder.
func (c *httpConn) SetReadDeadline(t time.Time) {
	control := http.NewResponseController(c.w)
	_ = control.SetReadDeadline(t)
	if c.IsUpload() { // the time for the response began with the headers, and an upload may take longer than that
		_ = control.SetWriteDeadline(time.Now().Add(request.BodyTimeout + writeTimeout))
	}
}

// Breaker returns a function that breaks off the response, by making its writes time out.
func (c *httpConn) Breaker() func() {
	return func() { _ = http.NewResponseController(c.w).SetWriteDeadline(longAgo) }
}

// longAgo is a deadline that has passed.
var longAgo = time.Unix(1, 0)

// CanStream returns an error on the API-only listener, which sends no streams.
func (c *httpConn) CanStream() error {
	if c.apiOnly {
		return c.server.notOnAPIPort(c.r.Host)
	}
	return nil
}

// Send writes the response.
func (c *httpConn) Send() error {
	err := c.write()
	// With HTTP/2, net/http would wait for a slow client after the handler has returned. Wait here instead, where the response still
	// counts against its caller's memory budget.
	if c.Multiplexed && c.Sent != 0 {
		_ = http.NewResponseController(c.w).Flush()
	}
	return err
}

// write sends the status, the headers and the body, or runs the stream. Only a stream can cause an error.
func (c *httpConn) write() error {
	res := &c.Response
	if res.Stream != nil && c.apiOnly {
		return c.CanStream()
	}

	// Set the headers, with the base path in front of the response's URLs.
	res.MoveBelow(c.Base())
	if res.Type == problem.Type {
		problem.ResetHeader(c.w.Header())
	}
	c.CopyHeaders(c.w.Header())

	// A stream writes its own status and body.
	if res.Stream != nil {
		r := c.r
		if ctx := c.Context(); ctx != nil { // this context carries the caller, if the request was authenticated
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

// begin records the response's status and completes its headers. Only the first call counts.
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

// statusWriter is the writer that a stream gets. It records the status that the stream sends.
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

// Unwrap gives http.ResponseController the inner writer.
func (w statusWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// Hijack is for the websocket library, which does not use Unwrap.
func (w statusWriter) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	w.conn.Sent = http.StatusSwitchingProtocols
	return http.NewResponseController(w.ResponseWriter).Hijack()
}

// addHeader sets a response header. It replaces a value that an application's middleware has set, except that it adds to Vary.
// name must be in canonical form.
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
