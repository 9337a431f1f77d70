package response

import (
	"net/url"
	"strings"
	"sync"

	"github.com/usherhq/usher/transport/internal/request"
)

// Requests caches decoded GET requests, since many clients send the very same one.
type Requests struct {
	mu sync.RWMutex
	by map[Key]*Asked
}

type Asked struct {
	Want   *Wanted
	Coding string
}

// maxRequests allows a few for each event and kind of browser.
const maxRequests = 8192

func (q *Requests) Find(k Key) *Asked {
	q.mu.RLock()
	defer q.mu.RUnlock()
	return q.by[k]
}

// Keep caches a request. When there are too many, it first forgets all others, since the usual ones soon come again.
func (q *Requests) Keep(k Key, asked *Asked) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.by == nil || len(q.by) >= maxRequests {
		q.by = map[Key]*Asked{}
	}
	k.Accept, k.AcceptEncoding = strings.Clone(k.Accept), strings.Clone(k.AcceptEncoding) // they may be parts of a long header
	q.by[k] = asked
}

// Key is everything in a GET request that its response depends on, except If-None-Match. Path is unescaped, so only the route's
// Pattern tells "a%2Fb" from "a/b".
type Key struct{ Pattern, Path, Query, Accept, AcceptEncoding string }

// maxKey is in bytes, about four times a browser's key.
const maxKey = 1 << 10

// KeyOf returns false if the request is too long or too unusual to have a key.
func KeyOf(pattern string, u *url.URL, h request.Header) (Key, bool) {
	types, codings := h.Values("Accept"), h.Values("Accept-Encoding")
	k := Key{pattern, u.Path, u.RawQuery, request.First(types), request.First(codings)}
	size := len(k.Path) + len(k.Query) + len(k.Accept) + len(k.AcceptEncoding)
	return k, len(types) <= 1 && len(codings) <= 1 && size <= maxKey
}
