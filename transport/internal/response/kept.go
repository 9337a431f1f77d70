package response

import (
	"context"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/usherhq/usher/transport/internal/content"
	"github.com/usherhq/usher/transport/internal/request"
)

// This file defines how a route uses the response cache. The route describes a representation of its resource as a Wanted, and calls
// Cache.Answer, which renders the response only if the resource's State has changed. Requests caches the decoding of requests into
// Wanteds.

// Wanted is what a request asks for: one representation of a resource. Its response is rendered once per state of the
// resource. Equivalent requests share a Wanted.
type Wanted struct {
	Name    string   // of the representation, in the cache
	Type    string   // Content-Type
	Vary    []string // the request's headers that the response depends on
	Caching string   // Cache-Control
	Codings []string // in which the body can be sent, best first
	Long    bool     // the body may take megabytes, or long to make
	Costly  bool     // even Now may take milliseconds
	Once    bool     // an equal request is unlikely, so the decoded request is not cached

	// Now returns the resource's state. It is called for each request, so it must be cheap.
	Now func(context.Context) (State, error)
	// Read makes the body, and returns the state that it shows. That is at least as new as what Now has returned before.
	Read func(context.Context) ([]byte, State, error)
	// Head sets the headers that follow from the state: the ETag, and others.
	Head func(http.Header, State)
}

// State identifies the version of a resource that a cached response shows. Within one Name a higher Version is newer.
type State struct {
	Name    string // of what Version counts, such as an event's epoch; or of the content, such as a chart's SHA-256
	Version uint64
	Stale   time.Duration // the time since this node last heard from a leader; 0 if it has one
	Private bool          // not everybody may see it
	Uniform bool          // engine.Event.Uniform, if the resource is an event
	Type    string        // Content-Type, if that depends on the content; only Wanted.Read sets it
	Areas   string        // the header Usher-Areas of a package's packed map; only Wanted.Read sets it
}

// Values of Cache-Control.
const (
	Private     = "private, no-store"   // not everybody may see the response
	Unshared    = "private, no-cache"   // only the client may keep it, and must revalidate it
	Revalidated = "no-cache, max-age=0" // any cache may keep it, and must revalidate it; Fastly ignores no-cache
	Immutable   = "public, max-age=31536000, immutable"
)

// covers reports whether a response of state s may be given while the resource is in state now.
func (s State) covers(now State) bool {
	return s.Name == now.Name && s.Version >= now.Version && (s.Stale > 0) == (now.Stale > 0) && s.Private == now.Private
}

func (want *Wanted) header(at State) http.Header {
	h := http.Header{"Cache-Control": {want.Caching}, "Vary": want.Vary}
	if at.Private {
		h.Set("Cache-Control", Private)
	}
	want.Head(h, at)
	return h
}

// Answer returns the response to a request for want, and the Stale of the resource's state, which is not in the response's headers.
// coding is a content encoding that the client accepts, or "". ifNoneMatch is the client's header of that name: a client that has
// the current state gets a 304, and nothing is read or compressed. awaitCPU is called before a long body is rendered.
func (c *Cache) Answer(ctx context.Context, want *Wanted, coding string, ifNoneMatch []string, awaitCPU func() error) (*Form, time.Duration, error) {
	now, err := want.Now(ctx)
	if err != nil {
		return nil, 0, err
	}
	e := c.find(want, now)
	if e == nil && len(ifNoneMatch) > 0 {
		if head := want.header(now); content.HasETag(ifNoneMatch, head.Get("ETag")) {
			return &Form{http.StatusNotModified, head, nil}, now.Stale, nil
		}
	}
	if e == nil && want.Long {
		if err := awaitCPU(); err != nil {
			return nil, 0, err
		}
	}
	if e == nil {
		e, err = c.get(ctx, want, now)
		if err != nil {
			return nil, 0, err
		}
	}
	return e.to(coding, ifNoneMatch), now.Stale, nil
}

// Key is everything in a GET request that its response depends on, except If-None-Match. Path is unescaped, so only Pattern
// tells "a%2Fb" from "a/b".
type Key struct{ Pattern, Path, Query, Accept, AcceptEncoding string }

// maxKey bounds a Key, in bytes. Those of browsers are a quarter of that.
const maxKey = 1 << 10

// KeyOf returns a request's key. It returns false if the request is too long or too unusual to have one.
func KeyOf(pattern string, u *url.URL, h request.Header) (Key, bool) {
	types, codings := h.Values("Accept"), h.Values("Accept-Encoding")
	k := Key{pattern, u.Path, u.RawQuery, request.First(types), request.First(codings)}
	return k, len(types) <= 1 && len(codings) <= 1 && len(k.Path)+len(k.Query)+len(k.Accept)+len(k.AcceptEncoding) <= maxKey
}

// Asked is a decoded GET request.
type Asked struct {
	Want   *Wanted
	Coding string // the best one that the client accepts
}

// Requests caches decoded GET requests, so that an identical request need not be parsed again.
type Requests struct {
	mu sync.RWMutex
	by map[Key]*Asked
}

// maxRequests bounds the requests in memory. Each event has a few, times the kinds of browsers.
const maxRequests = 8192

// Find returns what an earlier request with this key asked for, nil if there was none.
func (q *Requests) Find(k Key) *Asked {
	q.mu.RLock()
	defer q.mu.RUnlock()
	return q.by[k]
}

// Keep remembers a request. When there are too many, it first forgets all others; the usual ones soon come again.
func (q *Requests) Keep(k Key, asked *Asked) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.by == nil || len(q.by) >= maxRequests {
		q.by = map[Key]*Asked{}
	}
	k.Accept, k.AcceptEncoding = strings.Clone(k.Accept), strings.Clone(k.AcceptEncoding) // they may be parts of a long header
	q.by[k] = asked
}
