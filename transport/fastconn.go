package transport

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/people"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/sender"
)

// fastConn is the [dispatch.Conn] of a request of fasthttp.
type fastConn struct {
	dispatch.Request
	server *Server
	c      *fasthttp.RequestCtx
	header request.HeaderList

	// Scratch space of copyRequest.
	text    []byte
	lengths [][2]int // of each line's name and value
}

// shortBody bounds the scratch space that a pooled fastConn keeps for bodies, in bytes.
const shortBody = 4 << 10

var fastConns = sync.Pool{New: func() any { return new(fastConn) }}

// serveFast serves the API-only listener.
func (s *Server) serveFast(c *fasthttp.RequestCtx) {
	f := fastConns.Get().(*fastConn)
	defer f.free()
	f.server, f.c = s, c
	f.Conn, f.Method, f.Header = f, intern(c.Method(), http.MethodPost, http.MethodGet), &f.header
	f.copyRequest()
	if !f.SetTarget(intern(c.RequestURI(), api.ClaimPath)) {
		s.pipeline.Fail(&f.Request, problem.BadField("query", "is malformed"))
		return
	}
	if !s.pipeline.Match(&f.Request) && outsideAPI(&f.Request) {
		f.Resource = s.page
	}
	if s.cors(&f.Request, s.places.mainFor(string(c.Host())), c.Response.Header.Add) {
		c.SetStatusCode(http.StatusNoContent)
		return
	}
	c.Response.Header.Set("X-Content-Type-Options", "nosniff")
	s.pipeline.Serve(&f.Request)
}

// intern converts b, without an allocation if it is one of the usual values.
func intern(b []byte, usual ...string) string {
	for _, s := range usual {
		if string(b) == s {
			return s
		}
	}
	return string(b)
}

// copyRequest copies the header and a short body into one string, because routes may keep values and fasthttp reuses its memory.
func (f *fastConn) copyRequest() {
	for name, value := range f.c.Request.Header.All() {
		f.text = append(append(f.text, name...), value...)
		f.lengths = append(f.lengths, [2]int{len(name), len(value)})
	}
	if body := f.c.Request.Body(); len(body) <= shortBody {
		f.text = append(f.text, body...)
	}
	text := string(f.text)
	for _, n := range f.lengths {
		f.header.Add(text[:n[0]], text[n[0]:n[0]+n[1]])
		text = text[n[0]+n[1]:]
	}
	f.Text = text
}

func (f *fastConn) free() {
	f.header.Reset()
	f.Request, f.server, f.c = dispatch.Request{}, nil, nil
	f.text, f.lengths = f.text[:0], f.lengths[:0]
	fastConns.Put(f)
}

// BaseContext never ends, because fasthttp does not notice that a client has gone.
func (*fastConn) BaseContext() context.Context { return context.Background() }

func (f *fastConn) Authenticate() (context.Context, error) {
	callers := f.server.callers
	if callers.check != nil {
		r := f.httpRequest()
		f.Header = r.Header // the route sees what the check changes, as it does with net/http
		return callers.authenticate(r)
	}
	caller, err := callers.with(context.Background(), request.First(f.header.Values("Authorization")), request.First(f.header.Values("Origin")))
	if err != nil || f.needsAddress(caller) {
		if addr, known := sender.OfFast(f.c, callers.proxies); known {
			caller.Address = addr
		}
	}
	return engine.WithCaller(context.Background(), caller), err
}

// needsAddress is false for the most frequent requests, because finding the address would add a tenth to their cost. Only rate
// limits, the audit log and the verification of a challenge use it.
func (f *fastConn) needsAddress(caller engine.Caller) bool {
	frequent := f.Method == http.MethodGet || f.Resource.Pattern == api.ClaimPath
	return !frequent || f.server.pipeline.Limiter.Limits(caller) || f.header.Values(people.Header) != nil
}

// httpRequest converts the request, for Config.Callers.
func (f *fastConn) httpRequest() *http.Request {
	r := &http.Request{
		Method: f.Method, URL: new(f.URL), RequestURI: string(f.c.RequestURI()), Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1,
		Host: string(f.c.Host()), RemoteAddr: f.c.RemoteAddr().String(), Header: request.HTTPHeader(f.Header), Body: http.NoBody,
	}
	if n := f.c.Request.Header.ContentLength(); n > 0 || n == chunked {
		r.ContentLength, r.Body = int64(n), io.NopCloser(bytes.NewReader(f.c.Request.Body()))
	}
	f.server.callers.describe(r, &f.Request)
	return r
}

func (f *fastConn) ReadBody(limit int64, _ time.Duration) ([]byte, error) {
	if body := f.c.Request.Body(); int64(len(body)) <= limit {
		return body, nil
	}
	return nil, request.TooLarge(limit)
}

func (f *fastConn) CanStream() error {
	return f.server.toMain(problem.NotFound, "this listener serves only API calls, and no stream, batch or websocket", string(f.c.Host()))
}

func (f *fastConn) Send() error {
	res, out := &f.Response, &f.c.Response
	if res.Stream != nil {
		return f.CanStream()
	}
	for _, header := range f.Headers() {
		for name, values := range header {
			for _, value := range values {
				out.Header.Add(name, value)
			}
		}
	}
	if res.Location != "" {
		out.Header.Set("Location", res.Location)
	}
	if res.Type != "" {
		out.Header.SetContentType(res.Type)
		if res.Header["Cache-Control"] == nil {
			out.Header.Set("Cache-Control", "no-store")
		}
	}
	if res.Pooled() {
		out.SetBody(res.Body)
	} else {
		out.SetBodyRaw(res.Body)
	}
	out.SetStatusCode(res.Status)
	f.Sent = res.Status
	return nil
}
