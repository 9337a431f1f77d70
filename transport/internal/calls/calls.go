// Package calls answers calls of the API that are not HTTP requests of their own: those in frames of a websocket, and
// those of a batch.
//
//	calls   the server, which hands each call to the routes of the API, as if it had come as an HTTP request
//	frame   reads the JSON of a call
//	reply   writes the JSON of an answer: an [http.ResponseWriter] in memory
//	claims  lets the engine decide claims together, which are nearly all calls in a rush
//	batch   POST /v1/batch
//
// Package live has the websockets. It decides how many calls may be under way there.
package calls

import (
	"cmp"
	"context"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/problem"
)

// Server answers calls. Its methods may be called from many goroutines at once.
type Server struct {
	// Routes answers a call as an HTTP request. It has the rules, errors and metrics of the API, and catches panics.
	Routes http.Handler
	// API decides claims together, if its engine can.
	API *api.API
	// Problem answers a request with an error.
	Problem func(w http.ResponseWriter, r *http.Request, err error)
	// MayClaim counts a call, and returns an error if the caller in the context may not hold seats now. Each claim that does not
	// go through Routes asks it.
	MayClaim func(context.Context) error
	// Measure counts a claim that did not go through Routes.
	Measure func(status int, took time.Duration)
}

// holderHeader names the holder that a call acts for.
const holderHeader = "Usher-Holder"

// Do answers a call, which takes as long as the same HTTP request.
func (s *Server) Do(ctx context.Context, c *Call) []byte {
	r, err := c.request(ctx)
	w := newReply(c.ID, c.Method)
	if err == nil {
		err = s.route(w, r)
	}
	if err != nil {
		w = newReply(c.ID, c.Method)
		s.Problem(w, r, err)
	}
	return w.done()
}

// route lets a route answer. An error means that the answer cannot be in a frame.
func (s *Server) route(w *reply, r *http.Request) (err error) {
	defer func() {
		switch v := recover(); {
		case w.foreign != "":
			err = &problem.Problem{Kind: problem.OnlyHTTP, Detail: "the answer is " + w.foreign + ", not JSON: make this call over HTTP"}
		case v != nil:
			err = problem.OfPanic(v)
		}
	}()
	s.Routes.ServeHTTP(w, r)
	return nil
}

// Refuse answers a call with an error instead of making it. If the call itself has a mistake, the answer names that.
func (s *Server) Refuse(c *Call, err error) []byte {
	c.err = cmp.Or(c.err, err)
	return s.Do(context.Background(), c)
}

// Inherited returns the part of an opening request's header that ReadCall needs, nil if there is none.
func Inherited(opened http.Header) http.Header {
	if named := opened.Values(holderHeader); len(named) > 0 {
		return http.Header{holderHeader: slices.Clone(named)}
	}
	return nil
}

// inherit makes the call act for the holder that the opening request names.
func (c *Call) inherit(named []string) error {
	if len(named) == 0 {
		return nil
	}
	own := c.Values(holderHeader)
	if len(own) > 0 && (len(own) > 1 || own[0] != named[0]) {
		return problem.BadField(holderHeader, "is not the holder that this connection or batch acts for")
	}
	for _, holder := range named[len(own):] {
		c.add(holderHeader, holder)
	}
	return nil
}

// request makes an HTTP request of the call. It also returns one with an error, for the answer to that. Routes
// may keep its strings, so these are copies.
func (c *Call) request(ctx context.Context) (*http.Request, error) {
	r := &http.Request{
		Method: strings.Clone(c.Method), URL: &url.URL{Path: "/"}, RequestURI: strings.Clone(c.target), Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1,
		Header: http.Header{}, Body: http.NoBody, ContentLength: int64(len(c.body)),
	}
	for _, h := range c.headers {
		r.Header.Add(h.name, strings.Clone(h.value[0]))
	}
	if c.err != nil {
		return r, c.err
	}
	target, err := url.ParseRequestURI(r.RequestURI)
	if err != nil || target.Host != "" || c.target[0] != '/' {
		return r, problem.BadField("call", "must be a method and a path, such as \"GET /v1/events\"")
	}
	r.URL = target
	if c.body != "" {
		r.Body = io.NopCloser(strings.NewReader(c.body))
	}
	return r.WithContext(ctx), nil
}
