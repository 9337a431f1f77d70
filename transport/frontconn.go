package transport

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/listener"
	"github.com/usherhq/usher/transport/internal/observe"
	"github.com/usherhq/usher/transport/internal/proxy"
	"github.com/usherhq/usher/transport/internal/request"
)

// The front (listener.Front) is a fast path that parses simple HTTP/1.1 requests itself, at about half the cost of net/http. It offers
// each request to this file, which either serves the request through the API's pipeline, or sends nothing and so leaves it to
// net/http. A client must not be able to tell the difference, so this file mirrors onMainPort and httpconn.go.
//
// The pipeline (package dispatch) authenticates, limits and routes every API request, whatever has carried it. A listener.Exchange is
// one request and its response on the front. The front serves the main listener, and also the API-only listener, a second port that
// has no streams.

// serveFront is offered the requests of the main listener. It serves writes, the most frequent reads, and websocket handshakes. Wherever
// it returns without a response, net/http gets the request.
func (s *Server) serveFront(exchange *listener.Exchange) {
	f := s.newFrontConn(exchange)
	defer f.free()

	// livePath is the path of the websocket. An upgrade for any other target is left to net/http.
	if exchange.IsUpgrade() {
		if exchange.Target == livePath && f.SetTarget(exchange.Target) && f.readHeader() {
			r := f.httpRequest()
			exchange.Upgrade(r.WithContext(context.WithValue(r.Context(), http.LocalAddrContextKey, exchange.Conn().LocalAddr()))) // as net/http does
		}
		return
	}

	if !f.match() {
		return
	}
	pattern := f.Resource.Pattern
	isRareRead := f.Method == http.MethodGet && !hotReads[pattern]
	needsReadURL := pattern == "/v1/events" // its response tells the page where to read, in a header that only serveHTTP adds
	if isRareRead || needsReadURL {
		return
	}
	if !f.readHeader() {
		return
	}
	s.requireHTTPS(f.host, exchange.Add)
	f.serve()
}

// hotReads lists the resources that a whole crowd reads. Like the responses to writes, theirs must be complete documents, not streams.
var hotReads = map[string]bool{
	"/v1/events/{event_id}":               true,
	"/v1/events/{event_id}/heat":          true,
	"/v1/events/{event_id}/room/progress": true,
	"/v1/events/{event_id}/room/draw":     true,
	api.DrawChunkPath:                     true,
	api.PositionPath:                      true,
	api.SeatsPath:                         true,
}

// frontConn is one request on the fast path. It contains the pipeline's Request, and is that request's [dispatch.Conn].
type frontConn struct {
	dispatch.Request
	server   *Server
	exchange *listener.Exchange
	header   request.HeaderList // the request's headers, without Host
	host     string
	apiOnly  bool // the request has come to the API-only listener
	// pageOrigin is the origin of the server's own page, if that differs from the request's host. It is "" on the main listener.
	pageOrigin string
}

var frontConns = sync.Pool{New: func() any { return new(frontConn) }}

// newFrontConn takes a frontConn from the pool. The caller must free it.
func (s *Server) newFrontConn(exchange *listener.Exchange) *frontConn {
	f := frontConns.Get().(*frontConn)
	f.server = s
	f.exchange = exchange
	f.Conn = f
	f.Method = exchange.Method
	f.Header = &f.header

	// The pipeline normally counts a long response against a memory budget before sending it. Here, Send first writes what the socket
	// takes, and counts the response only if it has to wait for the client.
	f.WritesFirst = true
	return f
}

// free clears f, except for the memory of its header list, and returns it to the pool.
func (f *frontConn) free() {
	f.header.Reset()
	f.Request = dispatch.Request{}
	f.server = nil
	f.exchange = nil
	f.host = ""
	f.apiOnly = false
	f.pageOrigin = ""
	frontConns.Put(f)
}

// match finds the request's resource. It returns false if the request must be left to net/http: its target is malformed or unknown, or
// its route can stream.
func (f *frontConn) match() bool {
	if !f.SetTarget(f.exchange.Target) || !f.server.pipeline.Match(&f.Request) {
		return false
	}
	return !f.Resource.IsLong(f.Method)
}

// readHeader parses the request's headers. It returns false if the request must be left to net/http: it has no valid host, or it comes
// from a console session or from a gateway (a server that relays calls to this one). Only the code behind net/http can authenticate
// these two.
func (f *frontConn) readHeader() (ok bool) {
	f.host, ok = f.exchange.ReadHeader(&f.header)
	return ok && f.header.Values(link.ClientHeader) == nil && f.header.Values(SessionHeader) == nil
}

// serve responds to a request that has been matched, and whose headers have been read.
func (f *frontConn) serve() {
	// A browser's CORS preflight gets only headers, and does not enter the pipeline.
	if isPreflight := f.server.cors(&f.Request, f.pageOrigin, f.exchange.Add); isPreflight {
		f.exchange.Add(observe.IDHeader, f.RequestID())
		f.exchange.Send(http.StatusNoContent, nil, func() {})
		return
	}

	f.exchange.Add("X-Content-Type-Options", "nosniff")
	if f.exchange.Arrived() { // otherwise the pipeline waits for the body, but only after it has checked the caller
		f.Text, _ = f.exchange.ReadBody()
	}
	f.server.pipeline.Serve(&f.Request)
}

// Host returns the host that the client has asked for.
func (f *frontConn) Host() string { return f.host }

// BaseContext returns a context that ends when the client has gone. The exception is a claim (a request to hold seats) on the API-only
// listener: its context never ends, so the claim goes on even if its client disconnects.
func (f *frontConn) BaseContext() context.Context {
	if f.apiOnly && f.Method == http.MethodPost && f.URL.Path == api.ClaimPath {
		return context.Background()
	}
	return f.exchange.Context()
}

// Authenticate returns the request's context with its caller.
func (f *frontConn) Authenticate() (context.Context, error) {
	ctx := f.BaseContext()
	s := f.server
	conn := f.exchange.Conn()
	from := localIf(proxy.ArrivalOn(conn.RemoteAddr(), conn.LocalAddr(), f.host).IsLocal(f.header.Values))

	// An application's own authentication, Config.Callers, needs a real http.Request.
	if s.callers.check != nil {
		r := f.httpRequest()
		s.callers.describe(r, &f.Request)
		f.Header = r.Header // the route sees the headers that the application changes, as it does with net/http
		return s.callers.authenticateDirect(r, from, f.pageOrigin)
	}

	// Verify the key or token.
	origin := request.First(f.header.Values("Origin"))
	authorization := request.First(f.header.Values("Authorization"))
	caller, err := s.callers.with(ctx, authorization, origin, from)

	// Find the client's address, which a trusted proxy may have put in a header.
	if addr, known := proxy.ClientAddrOfPeer(f.exchange.Conn().RemoteAddr(), f.header.Values, s.trusted); known {
		caller.Address = addr
	}

	// A web page whose origin only some venues allow may act only at those venues.
	if err == nil && s.origins.confines(&f.header, f.host, f.pageOrigin) {
		caller, err = s.origins.confine(caller, origin)
	}
	return engine.WithCaller(ctx, caller), err
}

// httpRequest converts the request, with its body, to an [http.Request].
func (f *frontConn) httpRequest() *http.Request {
	r := f.exchange.Request(f.BaseContext(), f.URL, f.host, &f.header)
	r.ContentLength = f.exchange.Length()
	if r.ContentLength > 0 {
		// The body is read now, because an application may keep r after the exchange has been reused. An error can be ignored here,
		// since the route gets it again when it reads the body.
		text, _ := f.exchange.ReadBody()
		r.Body = io.NopCloser(strings.NewReader(text))
	}
	return r
}

// OpenBody returns a reader for the body, and its declared length.
func (f *frontConn) OpenBody(int64) (io.Reader, int64) {
	return &frontBody{exchange: f.exchange}, f.exchange.Length()
}

// frontBody reads a body that arrives later than its headers. The first Read waits for the whole body.
type frontBody struct {
	exchange *listener.Exchange
	read     int // bytes that Read has returned so far
}

func (b *frontBody) Read(to []byte) (int, error) {
	text, err := b.exchange.ReadBody()
	n := copy(to, text[b.read:])
	b.read += n
	if err == nil && b.read == len(text) {
		err = io.EOF
	}
	return n, err
}

// SetReadDeadline does nothing, because the front limits the time for a body.
func (*frontConn) SetReadDeadline(time.Time) {}

// Breaker returns a function that breaks off the response by closing the socket.
func (f *frontConn) Breaker() func() {
	socket := listener.Below(f.exchange.Conn())
	return func() { _ = socket.Close() }
}

var errFrontStream = errors.New("transport: a route that the front serves has returned a stream")

// CanStream always returns an error, because the front sends only complete responses.
func (f *frontConn) CanStream() error {
	if f.apiOnly {
		return f.server.notOnAPIPort(f.host)
	}
	return errFrontStream
}

// Send writes the response.
func (f *frontConn) Send() error {
	res := &f.Response
	if res.Stream != nil || res.Chunks != nil {
		return f.CanStream()
	}
	f.Sent = res.Status
	cacheControl := f.addHeaders()
	f.server.guardCaching(&f.Request, cacheControl, f.exchange.Set)
	f.exchange.Send(res.Status, res.Body, f.CountUnread)
	return nil
}

// addHeaders adds the response's headers to the exchange, which adds Content-Length itself. It returns the Cache-Control that the route
// has chosen, or "" if there is none. The headers must be the same as those of [dispatch.Request.CopyHeaders].
func (f *frontConn) addHeaders() (cacheControl string) {
	res := &f.Response
	f.exchange.Add(observe.IDHeader, f.RequestID())

	// Copy the route's headers, except for those that the response's fields replace.
	for _, header := range f.Headers() {
		for name, values := range header {
			typeReplaced := name == "Content-Type" && res.Type != ""
			locationReplaced := name == "Location" && res.Location != ""
			if typeReplaced || locationReplaced {
				continue
			}
			if name == "Cache-Control" {
				cacheControl = request.First(values)
			}
			for _, value := range values {
				f.exchange.Add(name, value)
			}
		}
	}

	if res.Location != "" {
		f.exchange.Add("Location", res.Location)
	}
	if res.Type != "" {
		f.exchange.Add("Content-Type", res.Type)
		if cacheControl == "" {
			f.exchange.Add("Cache-Control", "no-store")
		}
	}
	return cacheControl
}
