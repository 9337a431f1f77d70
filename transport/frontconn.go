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

// The front (listener.Front) is a fast path that parses simple HTTP/1.1 requests at about half the cost of net/http. A request
// that gets no response there goes to net/http. A client must not be able to tell the difference, so frontConn mirrors onMainPort
// and httpConn.

// serveFront serves the main listener's writes, most frequent reads and websocket handshakes.
func (s *Server) serveFront(exchange *listener.Exchange) {
	f := s.newFrontConn(exchange)
	defer f.free()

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

// frontConn is the [dispatch.Conn] of one request on the fast path.
type frontConn struct {
	dispatch.Request
	server   *Server
	exchange *listener.Exchange
	header   request.HeaderList // without Host
	host     string
	apiOnly  bool
	// pageOrigin is as in authenticateDirect.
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

	// Send first writes what the socket takes, and counts the response against the memory budget only if it has to wait for the client.
	f.WritesFirst = true
	return f
}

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

// match returns false if the request must be left to net/http.
func (f *frontConn) match() bool {
	if !f.SetTarget(f.exchange.Target) || !f.server.pipeline.Match(&f.Request) {
		return false
	}
	return !f.Resource.IsLong(f.Method)
}

// readHeader returns false if the request must be left to net/http, which alone can authenticate console sessions and gateways.
func (f *frontConn) readHeader() (ok bool) {
	f.host, ok = f.exchange.ReadHeader(&f.header)
	return ok && f.header.Values(link.ClientHeader) == nil && f.header.Values(SessionHeader) == nil
}

func (f *frontConn) serve() {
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

func (f *frontConn) Host() string { return f.host }

// BaseContext ends when the client has gone, except that a claim on the API-only listener goes on after a disconnect.
func (f *frontConn) BaseContext() context.Context {
	if f.apiOnly && f.Method == http.MethodPost && f.URL.Path == api.ClaimPath {
		return context.Background()
	}
	return f.exchange.Context()
}

func (f *frontConn) Authenticate() (context.Context, error) {
	ctx := f.BaseContext()
	s := f.server
	conn := f.exchange.Conn()
	from := localIf(proxy.ArrivalOn(conn.RemoteAddr(), conn.LocalAddr(), f.host).IsLocal(f.header.Values))

	if s.callers.check != nil {
		r := f.httpRequest()
		s.callers.describe(r, &f.Request)
		f.Header = r.Header // the route sees the headers that the application changes, as it does with net/http
		return s.callers.authenticateDirect(r, from, f.pageOrigin)
	}

	origin := request.First(f.header.Values("Origin"))
	authorization := request.First(f.header.Values("Authorization"))
	caller, err := s.callers.with(ctx, authorization, origin, from)

	if addr, known := proxy.ClientAddrOfPeer(f.exchange.Conn().RemoteAddr(), f.header.Values, s.trusted); known {
		caller.Address = addr
	}

	if err == nil && s.origins.confines(&f.header, f.host, f.pageOrigin) {
		caller, err = s.origins.confine(caller, origin)
	}
	if err == nil {
		caller, err = s.callers.vetted(caller, &f.Request)
	}
	return engine.WithCaller(ctx, caller), err
}

func (f *frontConn) httpRequest() *http.Request {
	r := f.exchange.Request(f.BaseContext(), f.URL, f.host, &f.header)
	r.ContentLength = f.exchange.Length()
	if r.ContentLength > 0 {
		// An application may keep r after the exchange has been reused, so the body is read now. The route gets any error again
		// when it reads the body.
		text, _ := f.exchange.ReadBody()
		r.Body = io.NopCloser(strings.NewReader(text))
	}
	return r
}

func (f *frontConn) OpenBody(int64) (io.Reader, int64) {
	return &frontBody{exchange: f.exchange}, f.exchange.Length()
}

// frontBody is a body that arrives after its headers. The first Read waits for all of it.
type frontBody struct {
	exchange *listener.Exchange
	read     int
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

func (f *frontConn) Breaker() func() {
	socket := listener.Below(f.exchange.Conn())
	return func() { _ = socket.Close() }
}

var errFrontStream = errors.New("transport: a route that the front serves has returned a stream")

// CanStream always fails, because the front sends only complete responses.
func (f *frontConn) CanStream() error {
	if f.apiOnly {
		return f.server.notOnAPIPort(f.host)
	}
	return errFrontStream
}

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

// addHeaders must add the same headers as [dispatch.Request.CopyHeaders]. The exchange adds Content-Length itself.
func (f *frontConn) addHeaders() (cacheControl string) {
	res := &f.Response
	f.exchange.Add(observe.IDHeader, f.RequestID())
	f.server.nameCluster(&f.Request, f.exchange.Add)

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
