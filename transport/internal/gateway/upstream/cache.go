package upstream

import (
	"container/list"
	"context"
	"net/http"
	"net/netip"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/internal/timing"
	"github.com/usherhq/usher/transport/internal/content"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/response"
)

const (
	freshFor = 250 * time.Millisecond
	// staleWait is how long a revalidation may take before the old response is served, as a node waits for its replica.
	staleWait    = 500 * time.Millisecond
	fetchTimeout = 30 * time.Second
	maxLong      = 8       // bodies of up to 10 MB that are fetched at once
	entryBytes   = 2 << 10 // what an entry takes besides its body, about
)

// cache is an LRU cache of the responses that a caller without credentials gets, which are revalidated by ETag. At most one
// request for an entry is in flight.
type cache struct {
	upstream *Upstream
	max      int          // bytes
	long     atomic.Int32 // long bodies that are being fetched

	mu      sync.Mutex
	used    int // bytes
	entries map[cacheKey]*cacheEntry
	recent  list.List // of *cacheEntry, most recently used first
}

func newCache(u *Upstream, max int) *cache {
	return &cache{upstream: u, max: max, entries: map[cacheKey]*cacheEntry{}}
}

// get returns a response that is fresh and shows the caller's writes, or a stale one if the upstream is slow or down.
func (c *cache) get(ctx context.Context, key cacheKey) (cached, error) {
	minWrite := c.upstream.Writes.Of(ctx)
	for waited := false; ; waited = true {
		old, pending := c.lookUp(key, minWrite)
		if pending == nil {
			return old, nil
		}

		var staleTimeout <-chan time.Time
		if old.shareable {
			staleTimeout = time.After(staleWait - time.Since(pending.begun))
		}
		if !waited { // measure all rounds as one wait
			defer timing.Begin(ctx, timing.Upstream).End()
		}
		select {
		case <-ctx.Done():
			return old, ctx.Err()
		case <-staleTimeout:
			old.stale = true
			return old, nil
		case <-pending.done:
			if pending.writes >= minWrite { // otherwise the fetch began before the caller's write, and another is needed
				return pending.copy, pending.err
			}
		}
	}
}

type cacheKey struct {
	target, coding string // the path with its query, and the content encoding
	immutable      bool   // a response is never revalidated
}

// cacheEntry is guarded by cache.mu.
type cacheEntry struct {
	key     cacheKey
	element *list.Element // nil once it is evicted
	size    int
	copy    cached
	pending *fetch
}

type fetch struct {
	begun  time.Time
	writes uint64 // the number of the gateway's last write when the fetch began
	done   chan struct{}
	copy   cached // with err, set before done is closed
	err    error
}

// cached is a response. Its Status is 0 if there is none yet.
type cached struct {
	link.Response
	shareable bool      // a 200 that is not private, which callers without credentials may have
	public    bool      // all callers may have it
	writes    uint64    // the number of the last write that it shows
	validated time.Time // when the upstream last confirmed it
	checked   time.Time // when that was last tried
	stale     bool      // the last revalidation has failed
}

// keyOf returns false if the request is too unusual to share a response.
func keyOf(r *dispatch.Request) (cacheKey, bool) {
	if _, usual := response.KeyOf("", &r.URL, r.Header); !usual {
		return cacheKey{}, false
	}
	if _, wantsJSON := content.AcceptedType(r.Header.Values("Accept"), response.TypeJSON); !wantsJSON {
		return cacheKey{}, false
	}

	// Encode the path and the query anew, so that all their spellings share one entry.
	target := (&url.URL{Path: r.URL.Path}).EscapedPath()
	if hasEscapedSlash := strings.Count(target, "/") != strings.Count(r.Resource.Pattern, "/"); hasEscapedSlash {
		return cacheKey{}, false
	}
	if r.URL.RawQuery != "" {
		query, err := url.ParseQuery(r.URL.RawQuery)
		if err != nil {
			return cacheKey{}, false
		}
		target += "?" + query.Encode()
	}
	coding := content.AcceptedEncoding(r.Header.Values("Accept-Encoding"), response.Zstd, response.Gzip)
	return cacheKey{target: target, coding: coding}, true
}

// canServe reports whether the response is fresh and shows the write numbered minWrite.
func (e *cacheEntry) canServe(minWrite uint64) bool {
	if e.key.immutable && e.copy.shareable {
		return true
	}
	return e.copy.writes >= minWrite && time.Since(e.copy.checked) < freshFor
}

// lookUp returns the cached response and, unless that can be served, a fetch to wait for.
func (c *cache) lookUp(key cacheKey, minWrite uint64) (cached, *fetch) {
	c.mu.Lock()
	defer c.mu.Unlock()
	entry := c.entries[key]
	if entry == nil {
		entry = &cacheEntry{key: cacheKey{strings.Clone(key.target), key.coding, key.immutable}}
		c.entries[entry.key] = entry
		entry.element = c.recent.PushFront(entry)
	}
	c.recent.MoveToFront(entry.element)
	if entry.canServe(minWrite) {
		return entry.copy, nil
	}
	if entry.pending == nil {
		entry.pending = &fetch{begun: time.Now(), writes: c.upstream.Writes.Count(), done: make(chan struct{})}
		go c.refresh(entry, entry.copy, entry.pending)
	}
	return entry.copy, entry.pending
}

func (c *cache) refresh(e *cacheEntry, old cached, f *fetch) {
	defer close(f.done)

	res, err := c.request(e.key, old.Header.Get("ETag"))
	failed := err != nil || res.Status >= http.StatusInternalServerError
	switch now := time.Now(); {
	case failed && old.shareable:
		f.copy = old
		f.copy.checked = now
		f.copy.stale = true
	case err != nil:
		f.err = err
	default:
		f.copy = newCopy(old, res)
		f.copy.checked = now
		f.copy.validated = now
	}
	f.copy.writes = f.writes

	c.mu.Lock()
	defer c.mu.Unlock()
	e.copy = f.copy
	e.pending = nil
	if e.element == nil {
		return
	}
	size := entryBytes + len(e.key.target) + len(e.copy.Body)
	c.used = c.used + size - e.size
	e.size = size
	if !e.copy.shareable {
		c.recent.MoveToBack(e.element) // so that requests for invented paths evict only each other
	}
	for c.used > c.max {
		last := c.recent.Remove(c.recent.Back()).(*cacheEntry)
		delete(c.entries, last.key)
		c.used -= last.size
		last.element = nil
	}
}

var anonymous = new(link.Client).Encode()

func (c *cache) request(key cacheKey, etag string) (link.Response, error) {
	ctx, cancel := context.WithTimeout(context.Background(), fetchTimeout)
	defer cancel()
	header := http.Header{}
	for name, value := range map[string]string{"Accept-Encoding": key.coding, "If-None-Match": etag} {
		if value != "" {
			header.Set(name, value)
		}
	}
	call := &link.Call{Client: anonymous, Method: http.MethodGet, Target: key.target, Header: header, Counted: true}
	res, err := c.upstream.Call(ctx, Shared, netip.Addr{}, call)

	if err == nil && res.Status == link.UseHTTP {
		defer c.long.Add(-1)
		if c.long.Add(1) > maxLong {
			return res, nil // it is not cached for now, so each caller downloads it within its own memory budget
		}
		return readWhole(ctx, c.upstream, netip.Addr{}, call)
	}
	return res, err
}

// newCopy returns what to keep of a response, which is nothing if it must not be shared.
func newCopy(old cached, res link.Response) cached {
	if res.Status == http.StatusNotModified && old.shareable {
		header := old.Header.Clone()
		delete(header, response.StaleHeader)
		for name, values := range res.Header {
			header[name] = values
		}
		res = old.Response
		res.Header = header
	}
	caching := res.Header.Get("Cache-Control")
	if res.Status != http.StatusOK || strings.HasPrefix(caching, "private") {
		return cached{}
	}
	return cached{Response: res, shareable: true, public: strings.HasPrefix(caching, "public")}
}

func (c *cached) responseTo(r *dispatch.Request) dispatch.Response {
	res := responseOf(c.Response)
	if c.stale {
		res.Header = c.staleHeader()
	}
	if content.HasETag(r.Header.Values("If-None-Match"), res.Header.Get("Etag")) {
		res = dispatch.Response{Status: http.StatusNotModified, Header: res.Header.Clone()}
		for _, name := range [...]string{"Content-Type", "Content-Length", "Content-Encoding"} {
			delete(res.Header, name)
		}
	}
	return res
}

// staleHeader returns the headers of a stale response. It changes the ETag, because otherwise a cache would keep Usher-Stale with
// the body after the outage.
func (c *cached) staleHeader() http.Header {
	h := c.Header.Clone()
	if h == nil {
		h = http.Header{}
	}
	if strings.Contains(h.Get("Cache-Control"), "immutable") {
		return h
	}

	// The upstream may itself have reported staleness.
	before, _ := strconv.ParseUint(h.Get(response.StaleHeader), 10, 64)
	h.Set(response.StaleHeader, response.Itoa(before+max(1, response.WholeSeconds(time.Since(c.validated)))))
	if etag := h.Get("ETag"); etag != "" && before == 0 {
		h.Set("ETag", strings.TrimSuffix(etag, `"`)+`.kept"`)
	}
	return h
}
