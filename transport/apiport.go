package transport

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"

	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/listener"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// ServeAPI serves the API on l, over HTTP/1.1, until ctx ends or l fails. Its rules, limits and responses are the same as
// Handler's, so it needs the same protection.
//
// ServeAPI bypasses net/http for all short calls, also with Config.Callers. Serve does so only for writes and the most frequent
// reads, and never with Config.Callers.
//
// ServeAPI does not serve the page, websockets, batches, streamed lists or chart uploads. A request for one of these gets a
// problem document that names the listener of Serve.
//
// When ctx ends, requests in flight get up to Limits.Drain. When ServeAPI returns, the listener and all connections are closed.
// It returns nil if ctx ended, otherwise the listener's error.
func (s *Server) ServeAPI(ctx context.Context, l net.Listener) error {
	if l == nil {
		return errors.New("transport: ServeAPI: l is nil: it needs a listener")
	}
	if isGateway := s.mirrors != nil; isGateway {
		return errors.New("transport: ServeAPI: a gateway has one port: use Serve")
	}

	l = s.bounded(s.accepting("the API-only listener", l))
	defer watchConns(s.conns)()
	s.addresses.api.Store(tcpAddr(l))
	defer s.addresses.api.Store(nil)

	fallback := s.httpServer(http.HandlerFunc(s.serveAPIHTTP), writeTimeout)
	fallback.ConnState = trackConns(s.conns)
	server := listener.NewFront(fallback, s.conns, s.serveAPIFront)
	server.Malformed = s.rejectMalformed
	server.Linger = s.linger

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

// serveAPIFront is the fast path. A request to which it sends no response goes to serveAPIHTTP.
func (s *Server) serveAPIFront(exchange *listener.Exchange) {
	conn := s.newFrontConn(exchange)
	defer conn.free()
	conn.apiOnly = true
	if conn.match() && conn.readHeader() {
		conn.pageOrigin = s.addresses.mainFor(conn.host) // the page is on the main listener, which is another origin
		conn.serve()
	}
}

func (s *Server) serveAPIHTTP(w http.ResponseWriter, r *http.Request) {
	delete(r.Header, link.ClientHeader) // gateways use the main listener
	conn := newHTTPConn(w, r, s.authenticateOnAPIPort)
	conn.server = s
	conn.apiOnly = true

	// A path outside the API belongs to the page, whose route refuses this listener and names the main one.
	if s.pipeline.Match(&conn.Request) {
		s.callers.describe(r, &conn.Request)
	} else if outsideAPI(&conn.Request) {
		conn.Resource = s.page
	}

	if isPreflight := s.cors(&conn.Request, s.addresses.mainFor(r.Host), conn.addHeader); isPreflight {
		w.WriteHeader(http.StatusNoContent)
		return
	}

	// Authentication may replace the body, so it gets a copy of the request. net/http must find its own Body in r, to know whether the
	// client still waits for 100 Continue.
	conn.r = new(*r)
	conn.serve(s.pipeline)
}

// authenticateOnAPIPort authenticates a request, and puts back what Config.Callers reads of the body, so that the route gets all of it.
func (s *Server) authenticateOnAPIPort(r *http.Request) (context.Context, error) {
	if s.callers.check != nil && r.ContentLength != 0 {
		body := r.Body
		peeked := new(bytes.Buffer)
		r.Body = io.NopCloser(io.TeeReader(io.LimitReader(body, request.MaxList), peeked))
		defer func() { r.Body = io.NopCloser(io.MultiReader(peeked, body)) }()
	}
	return s.callers.authenticateDirect(r, localityOf(r), s.addresses.mainFor(r.Host))
}

func (s *Server) notOnAPIPort(host string) error {
	detail := "this listener serves only API calls, and no stream, batch or websocket; send it to the main listener"
	if main := s.addresses.mainFor(host); main != "" {
		detail += ", " + main
	}
	return &problem.Problem{Kind: problem.NotFound, Detail: detail}
}

func (s *Server) rejectMalformed(exchange *listener.Exchange, status int) {
	refusal := &problem.Problem{Kind: problem.BadRequest, Detail: "the request is not valid HTTP"}
	if status == http.StatusRequestHeaderFieldsTooLarge {
		refusal.Status = status
		refusal.Detail = fmt.Sprintf("the headers may have at most %d bytes", maxHeaderBytes)
	}
	f := s.newFrontConn(exchange)
	defer f.free()
	s.pipeline.Refuse(&f.Request, refusal)
}
