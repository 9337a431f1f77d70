package response

import (
	"context"
	"net/http"
	"time"

	"github.com/usherhq/usher/transport/internal/content"
)

// Wanted is one representation of a resource, which is rendered once per [State]. Equivalent requests share a Wanted.
type Wanted struct {
	Name    string
	Type    string   // Content-Type
	Vary    []string // the request's headers that the response depends on
	Caching string   // Cache-Control
	Codings []string // content encodings, best first
	Long    bool     // the body may take megabytes, or long to make
	Costly  bool     // Now may take milliseconds
	Once    bool     // an equal request is unlikely, so the decoded request is not cached

	// Now is called for each request, so it must be cheap.
	Now func(context.Context) (State, error)
	// Read returns the body and the state that it shows, which is at least as new as any earlier result of Now.
	Read func(context.Context) ([]byte, State, error)
	// Head sets the ETag and the other headers that follow from the state.
	Head func(http.Header, State)
}

// Answer returns the response to a request for want, and State.Stale, which the cached headers do not contain. coding may be "".
// awaitCPU is called before a long body is rendered, and may delay or refuse that work.
func (c *Cache) Answer(ctx context.Context, want *Wanted, coding string, ifNoneMatch []string, awaitCPU func() error) (*Form, time.Duration, error) {
	now, err := want.Now(ctx)
	if err != nil {
		return nil, 0, err
	}
	if entry := c.find(want, now); entry != nil {
		return entry.to(coding, ifNoneMatch), now.Stale, nil
	}

	// The ETag follows from the state, so a 304 needs no rendering.
	if len(ifNoneMatch) > 0 {
		if head := want.header(now); content.HasETag(ifNoneMatch, head.Get("ETag")) {
			return &Form{http.StatusNotModified, head, nil}, now.Stale, nil
		}
	}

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

	// The remaining fields do not decide whether a response is current. Only Wanted.Read sets Type, Areas and Cuts.
	Uniform bool   // engine.Event.Uniform, if the resource is an event
	Type    string // Content-Type, if that depends on the content
	Areas   string // the header Usher-Areas, for a package's packed seat map

	// Cuts are ascending offsets that divide a long body into pieces, so that gzip compresses only the changed ones again.
	Cuts []int
}

const (
	Private     = "private, no-store"
	Unshared    = "private, no-cache"
	Revalidated = "no-cache, max-age=0" // has max-age because Fastly ignores no-cache
	Immutable   = "public, max-age=31536000, immutable"
)

// covers reports whether a response rendered in state s may be given in state now.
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
