package response

import (
	"net/url"
	"strings"
	"sync"

	"github.com/usherhq/usher/transport/internal/request"
)

// This file caches the decoding of GET requests. Many clients send the very same request, such as for a seat map. A request decodes
// to a Wanted, which describes the representation that it asks for.

// Requests caches decoded GET requests, so that an identical request need not be parsed again.
type Requests struct {
	mu sync.RWMutex
	by map[Key]*Asked
}

// Asked is a decoded GET request.
type Asked struct {
	Want   *Wanted
	Coding string // the best content encoding that the client accepts, such as gzip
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

// Key is everything in a GET request that its response depends on, except If-None-Match. Pattern is the route that has matched. Path is
// unescaped, so only Pattern tells "a%2Fb" from "a/b".
type Key struct{ Pattern, Path, Query, Accept, AcceptEncoding string }

// maxKey bounds a Key, in bytes. A browser's key is about a quarter of that.
const maxKey = 1 << 10

// KeyOf returns a request's key. It returns false if the request is too long or too unusual to have one.
func KeyOf(pattern string, u *url.URL, h request.Header) (Key, bool) {
	types, codings := h.Values("Accept"), h.Values("Accept-Encoding")
	k := Key{pattern, u.Path, u.RawQuery, request.First(types), request.First(codings)}
	size := len(k.Path) + len(k.Query) + len(k.Accept) + len(k.AcceptEncoding)
	return k, len(types) <= 1 && len(codings) <= 1 && size <= maxKey
}
