package transport

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/answer"
	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/sender"
)

// answer answers a request. Nearly all of a rush are claims, and GETs like earlier ones: these have a short way.
func (s *apiPort) answer(c *fasthttp.RequestCtx) {
	if !s.claim(c) && !s.again(c) {
		s.ask(c)
	}
}

// claim answers a claim as its route does. It returns false, and has done nothing, if the route must answer.
func (s *apiPort) claim(c *fasthttp.RequestCtx) bool {
	head := &c.Request.Header
	if !head.IsPost() || string(head.RequestURI()) != api.ClaimPath || api.NeedsRoute(fastHeader{head}, len(c.Request.Body())) ||
		s.callers.check != nil { // the route asks an embedder's check
		return false
	}
	start, origin := time.Now(), string(head.Peek("Origin"))
	s.beginAnswer(c, origin)
	out, status := &c.Response.Header, http.StatusCreated
	if h, err := s.decide(c, origin); err == nil {
		out.Set("Content-Type", "application/json")
		out.Set("Cache-Control", "no-store")
		out.Set("Location", api.ClaimPath+"/"+h.HoldID)
		c.SetStatusCode(status)
		c.SetBody(append(api.AppendGranted(make([]byte, 0, api.UsualResponse), &h), '\n'))
	} else {
		w := newRecorder()
		s.answerProblem(w, &http.Request{Method: http.MethodPost, URL: &url.URL{Path: api.ClaimPath}}, err)
		w.writeTo(c)
		status = w.status
	}
	s.claimed(status, time.Since(start))
	return true
}

func (s *apiPort) decide(c *fasthttp.RequestCtx, origin string) (h engine.Hold, err error) {
	defer func() {
		if v := recover(); v != nil {
			err = problem.OfPanic(v)
		}
	}()
	caller, refused, err := s.counted(c, origin)
	if err = cmp.Or(err, refused); err != nil {
		return h, err
	}
	ctx := engine.WithCaller(context.Background(), caller)
	if err := mayCall(ctx, access.Buy); err != nil {
		return h, err
	}
	r, err := api.ReadClaim(ctx, fastHeader{&c.Request.Header}, string(c.Request.Body()))
	if err != nil {
		return h, err
	}
	return s.answers.Hold(ctx, r)
}

// fastHeader is a request's header as package api reads it.
type fastHeader struct{ *fasthttp.RequestHeader }

func (h fastHeader) Values(name string) (values []string) {
	for _, value := range h.PeekAll(name) {
		values = append(values, string(value))
	}
	return values
}

// counted returns who sends a request, and counts it. refused is why the caller was not recognised, and err why it may call no
// more for now.
func (s *apiPort) counted(c *fasthttp.RequestCtx, origin string) (caller engine.Caller, refused, err error) {
	caller, refused = s.callers.with(context.Background(), string(c.Request.Header.Peek("Authorization")), origin)
	if refused == nil && !s.limiter.Limits(caller) {
		return caller, nil, nil
	}
	if addr, known := sender.OfFast(c, s.trusted); known {
		caller.Address = addr
	}
	return caller, refused, s.count(caller, refused)
}

// beginAnswer sets the headers that all answers have. origin is that of the request, "" for none.
func (s *apiPort) beginAnswer(c *fasthttp.RequestCtx, origin string) {
	out := &c.Response.Header
	out.Set("X-Content-Type-Options", "nosniff")
	if matters, allowed := s.origins.judge(origin, s.places.mainFor(string(c.Host()))); matters {
		out.Add("Vary", "Origin")
		if allowed {
			out.Set("Access-Control-Allow-Origin", origin)
			out.Set("Access-Control-Expose-Headers", corsAnswer)
		}
	}
}

// again answers a GET that is like an earlier one. It returns false, and has done nothing, if the routes must answer.
func (s *apiPort) again(c *fasthttp.RequestCtx) (done bool) {
	defer func() {
		if recover() != nil {
			done = false // the route will panic too, and report it
		}
	}()
	start := time.Now()
	h := &c.Request.Header
	if !h.IsGet() && !h.IsHead() || s.callers.shut() {
		return false
	}
	var key answer.Key
	path, query, _ := bytes.Cut(h.RequestURI(), []byte("?"))
	if bytes.IndexByte(path, '%') >= 0 {
		return false
	}
	key.Path, key.Query = string(path), string(query)
	var origin string
	var has []string
	for name, value := range h.All() {
		var to *string
		switch string(name) {
		case "Accept":
			to = &key.Accept
		case "Accept-Encoding":
			to = &key.AcceptEncoding
		case "Origin":
			to = &origin
		case "If-None-Match":
			has = append(has, string(value))
			continue
		default:
			continue
		}
		if *to != "" {
			return false
		}
		*to = string(value)
	}
	pattern, form, stale := s.answers.Again(context.Background(), key, has)
	if form == nil {
		return false
	}
	s.beginAnswer(c, origin)
	if _, _, err := s.counted(c, origin); err != nil { // everybody may see the answer
		w := newRecorder()
		s.answerProblem(w, &http.Request{Method: string(h.Method()), URL: &url.URL{Path: key.Path}}, err)
		w.writeTo(c)
		s.metrics.request(pattern, string(h.Method()), w.status, time.Since(start))
		return true
	}
	if stale > 0 {
		c.Response.Header.Set(answer.StaleHeader, answer.Itoa(answer.WholeSeconds(stale)))
	}
	send(c, form.Status, form.Header, form.Body)
	s.metrics.request(pattern, string(h.Method()), form.Status, time.Since(start))
	return true
}

// send sets the answer. fasthttp sends the body from where it is, so it must not change.
func send(c *fasthttp.RequestCtx, status int, header http.Header, body []byte) {
	c.SetStatusCode(status)
	for name, values := range header {
		for _, value := range values {
			c.Response.Header.Add(name, value)
		}
	}
	c.Response.SetBodyRaw(body)
}

// ask lets the routes answer a request.
func (s *apiPort) ask(c *fasthttp.RequestCtx) {
	w := newRecorder()
	r, err := requestOf(c)
	defer func() {
		v := recover()
		switch {
		case w.stream:
			w = newRecorder()
			s.answerProblem(w, r, s.notHere(w, r))
		case v != nil: // a handler that wants the connection dropped
			c.SetConnectionClose()
			w = newRecorder()
			problem.Of(fmt.Errorf("panic: %v", v)).Write(w, "")
		}
		w.writeTo(c)
	}()
	if err != nil {
		problem.BadField("query", "is malformed").Write(w, "")
		return
	}
	s.routes.ServeHTTP(w, r)
}

// requestOf copies a request, since handlers may keep its texts, and c is used again. They do not keep its body.
func requestOf(c *fasthttp.RequestCtx) (*http.Request, error) {
	target := string(c.RequestURI())
	u, err := url.ParseRequestURI(target)
	if err != nil {
		return nil, err
	}
	r := &http.Request{
		Method: string(c.Method()), URL: u, RequestURI: target, Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1,
		Host: string(c.Host()), RemoteAddr: c.RemoteAddr().String(), Header: http.Header{}, Body: http.NoBody,
	}
	if n := c.Request.Header.ContentLength(); n > 0 || n == chunked {
		r.ContentLength, r.Body = int64(n), io.NopCloser(bytes.NewReader(c.Request.Body()))
	}
	for name, value := range c.Request.Header.All() {
		r.Header.Add(string(name), string(value))
	}
	return r, nil
}

// recorder keeps an answer until it is complete.
type recorder struct {
	header http.Header
	status int
	body   bytes.Buffer
	stream bool // the answer would be one of any length, and was broken off
}

func newRecorder() *recorder { return &recorder{header: http.Header{}} }

func (w *recorder) Header() http.Header { return w.header }

func (w *recorder) WriteHeader(status int) {
	if w.status == 0 {
		w.status = status
	}
}

func (w *recorder) Write(b []byte) (int, error) {
	if w.status == 0 && w.header["Content-Length"] == nil {
		w.stream = true
		panic(http.ErrAbortHandler) // ends the route: an error would be logged, and a long list would be read to its end
	}
	w.WriteHeader(http.StatusOK)
	return w.body.Write(b)
}

func (w *recorder) writeTo(c *fasthttp.RequestCtx) {
	w.WriteHeader(http.StatusOK)
	send(c, w.status, w.header, w.body.Bytes())
}
