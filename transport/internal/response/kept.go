package response

import (
	"context"
	"net/http"
	"time"

	"github.com/usherhq/usher/transport/internal/content"
)

// This file defines how a route uses the response cache. The route describes a representation of its resource as a Wanted, and calls
// Cache.Answer, which renders the response only if the resource's State has changed.

// Wanted is what a request asks for: one representation of a resource. Its response is rendered once per state of the
// resource. Equivalent requests share a Wanted.
type Wanted struct {
	Name    string   // the representation's key in the cache
	Type    string   // Content-Type
	Vary    []string // the request's headers that the response depends on
	Caching string   // Cache-Control
	Codings []string // the content encodings in which the body can be sent, best first
	Long    bool     // the body may take megabytes, or long to make
	Costly  bool     // the function Now, which is normally cheap, may take milliseconds for this resource
	Once    bool     // an equal request is unlikely, so the decoded request is not cached

	// Now returns the resource's state. It is called for each request, so it must be cheap.
	Now func(context.Context) (State, error)
	// Read makes the body, and returns the state that it shows. That is at least as new as what Now has returned before.
	Read func(context.Context) ([]byte, State, error)
	// Head sets the headers that follow from the state: the ETag, and others.
	Head func(http.Header, State)
}

// Answer returns the response to a request for want. Its second result is State.Stale, the time since this node last heard from a leader,
// which the cached headers do not contain. coding is a content encoding that the client accepts, or "". ifNoneMatch is the client's header
// of that name: a client that has the current state gets a 304, and nothing is read or compressed. awaitCPU is called before a long body
// is rendered, and may delay or refuse that work.
func (c *Cache) Answer(ctx context.Context, want *Wanted, coding string, ifNoneMatch []string, awaitCPU func() error) (*Form, time.Duration, error) {
	now, err := want.Now(ctx)
	if err != nil {
		return nil, 0, err
	}
	if entry := c.find(want, now); entry != nil {
		return entry.to(coding, ifNoneMatch), now.Stale, nil // a 304, or the body in the client's encoding
	}

	// On a miss, the client may still have the current state. The ETag follows from the state, so nothing needs to be rendered.
	if len(ifNoneMatch) > 0 {
		if head := want.header(now); content.HasETag(ifNoneMatch, head.Get("ETag")) {
			return &Form{http.StatusNotModified, head, nil}, now.Stale, nil
		}
	}

	// Otherwise render the response, and cache it.
	if want.Long {
		if err := awaitCPU(); err != nil {
			return nil, 0, err
		}
	}
	entry, err := c.get(ctx, want, now)
	if err != nil {
		return nil, 0, err
	}
	return entry.to(coding, ifNoneMatch), now.Stale, nil
}

// State identifies the version of a resource that a cached response shows. Within one Name a higher Version is newer.
type State struct {
	// Name is the scope within which versions are comparable, such as an event's epoch, which a restore changes. For a resource
	// without versions it identifies the content, such as a chart's SHA-256.
	Name    string
	Version uint64
	Stale   time.Duration // the time since this node last heard from a leader; 0 if it has one
	Private bool          // not everybody may see the resource

	// The remaining fields only carry values to the response. They do not decide whether a response is current.
	Uniform bool   // engine.Event.Uniform, if the resource is an event
	Type    string // Content-Type, if that depends on the content; only Wanted.Read sets it
	Areas   string // the header Usher-Areas, for the packed seat map of a package of events; only Wanted.Read sets it

	// Cuts are ascending offsets that divide a long body into pieces, of which most stay the same from one version to the next. gzip
	// then compresses only the others again. Only Wanted.Read sets it.
	Cuts []int
}

// Values of Cache-Control.
const (
	Private     = "private, no-store"   // not everybody may see the response
	Unshared    = "private, no-cache"   // only the client may keep it, and must revalidate it
	Revalidated = "no-cache, max-age=0" // any cache may keep it, and must revalidate it; Fastly ignores no-cache
	Immutable   = "public, max-age=31536000, immutable"
)

// covers reports whether a response that was rendered in state s may be given while the resource is in state now. The response must
// be at least as new, and must agree on whether it is stale and whether it is private.
func (s State) covers(now State) bool {
	newEnough := s.Name == now.Name && s.Version >= now.Version
	sameStaleness := (s.Stale > 0) == (now.Stale > 0)
	return newEnough && sameStaleness && s.Private == now.Private
}

func (want *Wanted) header(at State) http.Header {
	h := http.Header{"Cache-Control": {want.Caching}, "Vary": want.Vary}
	if at.Private {
		h.Set("Cache-Control", Private)
	}
	want.Head(h, at)
	return h
}
