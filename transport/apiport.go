package transport

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"golang.org/x/time/rate"

	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/listener"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// ServeAPI serves the API on l, over HTTP/1.1, until ctx ends or l fails. All short calls take the fast path that Serve has for
// writes and for the most frequent reads, even with Config.Callers.
// Its rules, limits and responses are the same as Handler's, so it needs the same protection. It
// does not serve the page, websockets, batches, streamed lists or chart uploads; a request for one of these gets a
// problem document that names the listener of Serve.
//
// When ctx ends, requests in flight get up to Limits.Drain. When ServeAPI returns, the listener and all connections are
// closed. It returns nil if ctx ended, otherwise the listener's error.
func (s *Server) ServeAPI(ctx context.Context, l net.Listener) error {
	if l == nil {
		return errors.New("transport: ServeAPI: l is nil: it needs a listener")
	}
	if s.mirrors != nil {
		return errors.New("transport: ServeAPI: a gateway has one port: use Serve")
	}
	l = s.bounded(s.accepting("the API-only listener", l))
	defer watchConns(s.conns)()
	s.places.api.Store(tcpAddr(l))
	defer s.places.api.Store(nil)
	behind := s.httpServer(http.HandlerFunc(s.serveAPIHTTP), writeTimeout)
	behind.ConnState = trackConns(s.conns)
	server := listener.NewFront(behind, s.conns, s.serveAPIFront)
	server.Malformed, server.Linger = s.rejectMalformed, s.linger
	failed := make(chan error, 1)
	go func() { failed <- server.Serve(s.secured(l, "http/1.1")) }()
	select {
	case err := <-failed:
		s.shutDown(server)
		if !errors.Is(err, net.ErrClosed) {
			return err
		}
	case <-ctx.Done():
		s.shutDown(server)
		<-failed
	}
	return nil
}

// serveAPIFront offers every route the fast path (see listener.Front), since this listener sends no streams.
func (s *Server) serveAPIFront(x *listener.Exchange) {
	f := s.newFrontConn(x)
	defer f.free()
	f.apiOnly = true
	if f.match() && f.readHeader() {
		f.page = s.places.mainFor(f.host)
		f.serve()
	}
}

// serveAPIHTTP serves the requests that the fast path has left to net/http.
func (s *Server) serveAPIHTTP(w http.ResponseWriter, r *http.Request) {
	delete(r.Header, link.ClientHeader) // gateways use the main listener
	c := newHTTPConn(w, r, s.authenticateOnAPIPort)
	c.server = s
	c.apiOnly = true
	if s.pipeline.Match(&c.Request) {
		s.callers.describe(r, &c.Request)
	} else if outsideAPI(&c.Request) {
		c.Resource = s.page
	}
	if s.cors(&c.Request, s.places.mainFor(r.Host), c.addHeader) {
		w.WriteHeader(http.StatusNoContent)
		return
	}
	c.r = new(*r) // net/http must find its own Body, to know whether the client still waits for 100 Continue
	c.serve(s.pipeline)
}

// authenticateOnAPIPort leaves what Config.Callers reads of the body for the route.
func (s *Server) authenticateOnAPIPort(r *http.Request) (context.Context, error) {
	if s.callers.check != nil && r.ContentLength != 0 {
		body := r.Body
		peeked := new(bytes.Buffer)
		r.Body = io.NopCloser(io.TeeReader(io.LimitReader(body, request.MaxList), peeked))
		defer func() { r.Body = io.NopCloser(io.MultiReader(peeked, body)) }()
	}
	return s.callers.authenticateDirect(r, s.places.mainFor(r.Host))
}

// notOnAPIPort refuses a request that has come to host, and names the main listener if the client can know it.
func (s *Server) notOnAPIPort(host string) error {
	detail := "this listener serves only API calls, and no stream, batch or websocket; send it to the main listener"
	if main := s.places.mainFor(host); main != "" {
		detail += ", " + main
	}
	return &problem.Problem{Kind: problem.NotFound, Detail: detail}
}

// rejectMalformed responds to a request that could not be parsed.
func (s *Server) rejectMalformed(x *listener.Exchange, status int) {
	p := &problem.Problem{Kind: problem.BadRequest, Detail: "the request is not valid HTTP"}
	if status == http.StatusRequestHeaderFieldsTooLarge {
		p.Status = status
		p.Detail = fmt.Sprintf("the headers may have at most %d bytes", maxHeaderBytes)
	}
	f := s.newFrontConn(x)
	defer f.free()
	s.pipeline.Refuse(&f.Request, p)
}

// lingerTime is how long a client may go on sending a body that is not read.
const lingerTime = 2 * time.Second

// linger discards what still arrives: closing a socket with unread input resets the connection, and the response could be lost.
func (s *Server) linger(c net.Conn) {
	_ = c.SetReadDeadline(time.Now().Add(lingerTime))
	discardPaced(c, s.discards)
}

// A server discards at most discardRate bytes per second, in steps of discardStep. Without a limit, rejected bodies would keep all
// CPUs copying.
const (
	discardRate = 64 << 20
	discardStep = 64 << 10
)

// discardPaced reads until an error, or until the pace allows no more within lingerTime.
func discardPaced(from io.Reader, pace *rate.Limiter) {
	ctx, cancel := context.WithTimeout(context.Background(), lingerTime)
	defer cancel()
	for {
		if _, err := io.CopyN(io.Discard, from, discardStep); err != nil || pace.WaitN(ctx, discardStep) != nil {
			return
		}
	}
}
