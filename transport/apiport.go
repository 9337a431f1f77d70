package transport

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/usherhq/usher/transport/internal/conns"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// ServeAPI serves the API on l until ctx ends or l fails. It is faster per request than Serve, because it uses fasthttp
// instead of net/http. Its rules, limits and responses are the same as Handler's, so it needs the same protection. It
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
	var open sync.Map // of net.Conn
	server := &fasthttp.Server{
		Handler:        s.serveFast,
		ErrorHandler:   s.unreadable,
		HeaderReceived: beforeBody,
		ExpectHandler:  s.expect,
		Logger:         debugLog{s},
		ConnState: func(c net.Conn, state fasthttp.ConnState) {
			switch state {
			case fasthttp.StateNew:
				open.Store(c, nil)
				s.conns.Opened(c)
			case fasthttp.StateActive, fasthttp.StateIdle:
				s.conns.SetBusy(c, state == fasthttp.StateActive)
			default:
				open.Delete(c)
				s.conns.Closed(c)
			}
		},

		// The limits of Serve.
		ReadBufferSize: maxHeaderBytes + 4<<10, // net/http allows that much more
		ReadTimeout:    readHeaderTimeout,
		WriteTimeout:   writeTimeout,
		IdleTimeout:    idleTimeout,

		// The pipeline reads the rest of a longer body, once it knows the route and the caller.
		StreamRequestBody:  true,
		MaxRequestBodySize: shortBody,

		CloseOnShutdown:              true,
		DisablePreParseMultipartForm: true,
		LazyRequestTime:              true,
		NoDefaultServerHeader:        true,
		NoDefaultContentType:         true,
		SecureErrorLogMessage:        true,
	}
	failed := make(chan error, 1)
	go func() { failed <- server.Serve(s.secured(l, "http/1.1")) }()
	select {
	case err := <-failed:
		_ = l.Close()
		return errors.Join(err, s.endAPI(server, &open))
	case <-ctx.Done():
		err := s.endAPI(server, &open)
		return errors.Join(err, <-failed)
	}
}

// endAPI waits up to Limits.Drain for requests in flight, then cuts the rest off.
func (s *Server) endAPI(server *fasthttp.Server, open *sync.Map) error {
	ctx, cancel := context.WithTimeout(context.Background(), s.limits.Drain)
	defer cancel()
	err := server.ShutdownWithContext(ctx)
	if !errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	s.log.Warn("calls were cut off at shutdown", "after", s.limits.Drain)
	open.Range(func(c, _ any) bool {
		_ = c.(net.Conn).Close()
		return true
	})
	return server.Shutdown()
}

// debugLog gets what fasthttp says about connections that fail.
type debugLog struct{ s *Server }

func (l debugLog) Printf(format string, args ...any) {
	l.s.log.Debug("the API-only listener: " + fmt.Sprintf(format, args...))
}

// toMain refuses a request that has come to host, and names the main listener if the client can know it.
func (s *Server) toMain(kind problem.Kind, why, host string) *problem.Problem {
	detail := why + "; send it to the main listener"
	if main := s.places.mainFor(host); main != "" {
		detail += ", " + main
	}
	return &problem.Problem{Kind: kind, Detail: detail}
}

// unreadable responds to a request that could not be read completely. fasthttp then closes the connection.
func (s *Server) unreadable(c *fasthttp.RequestCtx, err error) {
	p := &problem.Problem{Kind: problem.BadRequest, Detail: "the request is not valid HTTP"}
	switch _, long := errors.AsType[*fasthttp.ErrSmallBuffer](err); {
	case long:
		p.Status, p.Detail = http.StatusRequestHeaderFieldsTooLarge, fmt.Sprintf("the headers may have at most %d bytes", maxHeaderBytes)
	case errors.Is(err, os.ErrDeadlineExceeded) && inHeaders(c, err):
		_ = conns.Below(c.Conn()).Close() // as net/http: a browser would take a response for that to the request it sends later
	case errors.Is(err, os.ErrDeadlineExceeded):
		p = &problem.Problem{Kind: problem.BodyTooSlow, Detail: fmt.Sprintf("the body did not arrive within %v", request.BodyTimeout)}
	}
	f := &fastConn{directConn: directConn{server: s, socket: c.Conn()}, c: c}
	f.Conn, f.Method, f.Header = f, http.MethodPost, &f.header // the method is not known, so the response has an outcome
	s.pipeline.Refuse(&f.Request, p)
}

// inHeaders reports whether a timeout is that for the headers. fasthttp says so only if some of them have come. Otherwise
// the connection is new, and too young for the timeout of a body.
func inHeaders(c *fasthttp.RequestCtx, err error) bool {
	return strings.Contains(err.Error(), "request headers") || time.Since(c.ConnTime()) < request.BodyTimeout
}
