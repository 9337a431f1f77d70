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

// hotReads are the resources that a whole crowd reads. Their responses must be complete documents, as those of writes are.
var hotReads = map[string]bool{
	"/v1/events/{event_id}":               true,
	"/v1/events/{event_id}/heat":          true,
	"/v1/events/{event_id}/room/progress": true,
	"/v1/events/{event_id}/room/draw":     true,
	api.DrawChunkPath:                     true,
	api.PositionPath:                      true,
	api.SeatsPath:                         true,
}

// serveFront is the main listener's fast path, which bypasses net/http; see listener.Front. It serves writes, hot reads and
// handshakes as onMainPort and serveHTTP would. The empty cases send nothing, which leaves the request to net/http.
func (s *Server) serveFront(x *listener.Exchange) {
	f := s.newFrontConn(x)
	defer f.free()
	switch {
	case x.IsUpgrade():
		if x.Target == livePath && f.SetTarget(x.Target) && f.readHeader() {
			x.Upgrade(f.httpRequest())
		}
	case !f.match(), f.Method == http.MethodGet && !hotReads[f.Resource.Pattern]:
	case f.Resource.Pattern == "/v1/events": // see announceReadURL
	case f.readHeader():
		s.requireHTTPS(f.host, x.Add)
		f.serve()
	}
}

// frontConn is the [dispatch.Conn] of a request that the front of a listener serves.
type frontConn struct {
	dispatch.Request
	server  *Server
	x       *listener.Exchange
	header  request.HeaderList
	host    string
	apiOnly bool   // the request has come to the API-only listener
	page    string // see origins.judge
}

var frontConns = sync.Pool{New: func() any { return new(frontConn) }}

func (s *Server) newFrontConn(x *listener.Exchange) *frontConn {
	f := frontConns.Get().(*frontConn)
	f.server = s
	f.x = x
	f.Conn = f
	f.Method = x.Method
	f.Header = &f.header
	f.WritesFirst = true
	return f
}

func (f *frontConn) free() {
	f.header.Reset()
	f.Request = dispatch.Request{}
	f.server = nil
	f.x = nil
	f.host = ""
	f.apiOnly = false
	f.page = ""
	frontConns.Put(f)
}

// match sets the Resource. It returns false if the request must be left to net/http.
func (f *frontConn) match() bool {
	return f.SetTarget(f.x.Target) && f.server.pipeline.Match(&f.Request) && !f.Resource.IsLong(f.Method)
}

// readHeader returns false if the request must be left to net/http, such as a gateway's or the console's.
func (f *frontConn) readHeader() (ok bool) {
	f.host, ok = f.x.ReadHeader(&f.header)
	return ok && f.header.Values(link.ClientHeader) == nil && f.header.Values(SessionHeader) == nil
}

func (f *frontConn) serve() {
	if f.server.cors(&f.Request, f.page, f.x.Add) {
		f.x.Add(observe.IDHeader, f.RequestID())
		f.x.Send(http.StatusNoContent, nil, func() {})
		return
	}
	f.x.Add("X-Content-Type-Options", "nosniff")
	if f.x.Arrived() {
		f.Text, _ = f.x.ReadBody()
	}
	f.server.pipeline.Serve(&f.Request)
}

// Host returns the host that the client has asked for.
func (f *frontConn) Host() string { return f.host }

// BaseContext ends when the client has gone, except for a claim on the API-only listener.
func (f *frontConn) BaseContext() context.Context {
	if f.apiOnly && f.Method == http.MethodPost && f.URL.Path == api.ClaimPath {
		return context.Background()
	}
	return f.x.Context()
}

func (f *frontConn) Authenticate() (context.Context, error) {
	ctx := f.BaseContext()
	s := f.server
	if s.callers.check != nil {
		r := f.httpRequest()
		s.callers.describe(r, &f.Request)
		f.Header = r.Header // the route sees what the check changes, as it does with net/http
		return s.callers.authenticateDirect(r, f.page)
	}
	origin := request.First(f.header.Values("Origin"))
	caller, err := s.callers.with(ctx, request.First(f.header.Values("Authorization")), origin)
	if addr, known := proxy.ClientAddrOfPeer(f.x.Conn().RemoteAddr(), f.header.Values, s.trusted); known {
		caller.Address = addr
	} else {
		s.noteProxy(addr, known)
	}
	if err == nil && s.origins.confines(&f.header, f.host, f.page) {
		caller, err = s.origins.confine(caller, origin)
	}
	return engine.WithCaller(ctx, caller), err
}

func (f *frontConn) httpRequest() *http.Request {
	r := f.x.Request(f.BaseContext(), f.URL, f.host, &f.header)
	r.ContentLength = f.x.Length()
	if r.ContentLength > 0 {
		text, _ := f.x.ReadBody() // not a frontBody, since an application may keep r. The route gets the error
		r.Body = io.NopCloser(strings.NewReader(text))
	}
	return r
}

func (f *frontConn) OpenBody(int64) (io.Reader, int64) { return &frontBody{x: f.x}, f.x.Length() }

// frontBody reads a body that has not come with its head.
type frontBody struct {
	x    *listener.Exchange
	read int // bytes
}

func (b *frontBody) Read(to []byte) (int, error) {
	text, err := b.x.ReadBody()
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
	socket := listener.Below(f.x.Conn())
	return func() { _ = socket.Close() }
}

var errFrontStream = errors.New("transport: a route that the front serves has returned a stream")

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
	f.server.guardCaching(&f.Request, f.addHeaders(), f.x.Set)
	f.x.Send(res.Status, res.Body, f.CountUnread)
	return nil
}

// addHeaders is [dispatch.Request.CopyHeaders] without a map. It may leave out Content-Length. It returns the route's own
// Cache-Control, "" if there is none.
func (f *frontConn) addHeaders() (caching string) {
	res := &f.Response
	f.x.Add(observe.IDHeader, f.RequestID())
	for _, header := range f.Headers() {
		for name, values := range header {
			if name == "Content-Type" && res.Type != "" || name == "Location" && res.Location != "" {
				continue
			}
			if name == "Cache-Control" {
				caching = request.First(values)
			}
			for _, value := range values {
				f.x.Add(name, value)
			}
		}
	}
	if res.Location != "" {
		f.x.Add("Location", res.Location)
	}
	if res.Type != "" {
		f.x.Add("Content-Type", res.Type)
		if caching == "" {
			f.x.Add("Cache-Control", "no-store")
		}
	}
	return caching
}
