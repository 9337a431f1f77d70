package response

import (
	"cmp"
	"container/list"
	"context"
	"net/http"
	"sync"
	"sync/atomic"

	"github.com/usherhq/usher/transport/internal/content"
)

// Cache is an LRU cache of the latest response for each representation of a resource.
type Cache struct {
	renders chan struct{} // a semaphore for the rendering of long bodies, each of which may take 10 MB

	mu      sync.Mutex
	max     int               // bytes
	used    int               // sum of the sizes of the entries, <= max after every call
	entries map[string]*Entry // by Wanted.Name
	recent  *list.List        // of *Entry, most recently used first
}

// Entry is one representation at one state of the resource.
type Entry struct {
	cache *Cache
	want  *Wanted
	at    State
	head  http.Header // the headers that all forms share; never changes
	plain *Form

	tried atomic.Bool                        // a client has asked for a compressed form before
	coded [len(codings)]atomic.Pointer[Form] // by index in codings; nil until the form is made
	code  sync.Mutex                         // held while the body is compressed
	// pieces are those of this representation's latest gzipped body, or nil.
	pieces atomic.Pointer[[]piece]

	// Guarded by cache.mu.
	size    int
	element *list.Element // nil once the entry has left the cache
}

// Form is a response ready to be sent. It is shared, and never changes.
type Form struct {
	Status int
	Header http.Header
	Body   []byte
}

func NewCache(max int) *Cache {
	return &Cache{renders: make(chan struct{}, 2), max: max, entries: map[string]*Entry{}, recent: list.New()}
}

func (c *Cache) find(want *Wanted, now State) *Entry {
	c.mu.Lock()
	defer c.mu.Unlock()
	e := c.entries[want.Name]
	if e == nil || !e.at.covers(now) {
		return nil
	}
	c.recent.MoveToFront(e.element)
	return e
}

// get renders and caches the response on a miss. At most two long bodies are rendered at once.
func (c *Cache) get(ctx context.Context, want *Wanted, now State) (*Entry, error) {
	if e := c.find(want, now); e != nil {
		return e, nil
	}
	if want.Long {
		select {
		case c.renders <- struct{}{}:
			defer func() { <-c.renders }()
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		if e := c.find(want, now); e != nil {
			return e, nil
		}
	}
	body, at, err := want.Read(ctx)
	if err != nil {
		return nil, err
	}
	e := &Entry{cache: c, want: want, at: at, head: want.header(at)}
	e.plain = e.form("", body)
	c.keep(e)
	return e, nil
}

const headerSize = 1 << 10 // bytes, about, of a form's headers in memory

func (c *Cache) keep(e *Entry) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if old := c.entries[e.want.Name]; old != nil {
		e.pieces.Store(old.pieces.Load())
		c.drop(old)
	}
	e.element = c.recent.PushFront(e)
	c.entries[e.want.Name] = e
	c.grow(e, len(e.plain.Body)+e.piecesSize()+len(e.want.Name)+2*headerSize)
}

func (e *Entry) piecesSize() (n int) {
	if pieces := e.pieces.Load(); pieces != nil {
		for _, p := range *pieces {
			n += len(p.deflated)
		}
	}
	return n
}

// grow adds n bytes to an entry's size, and evicts to make room. The caller holds mu.
func (c *Cache) grow(e *Entry, n int) {
	if e.element == nil {
		return
	}
	e.size += n
	c.used += n
	for c.used > c.max {
		c.drop(c.recent.Back().Value.(*Entry))
	}
}

// drop requires mu.
func (c *Cache) drop(e *Entry) {
	c.recent.Remove(e.element)
	delete(c.entries, e.want.Name)
	c.used -= e.size
	e.element = nil
}

// minCompressedSize is the size in bytes below which compressing costs more than it saves: about one packet.
const minCompressedSize = 1400

// in returns the response in a content encoding. Unless it is Long, a body is compressed only at the second request: a busy
// event's seat map may be outdated before anybody else asks, and compressing it for one client would cost more than the rest of
// the response.
func (e *Entry) in(coding string) *Form {
	i := codingIndex(coding)
	if i < 0 || len(e.plain.Body) < minCompressedSize {
		return e.plain
	}
	if f := e.coded[i].Load(); f != nil {
		return f
	}
	if !e.want.Long {
		if askedBefore := e.tried.Swap(true); !askedBefore {
			return e.plain
		}
	}

	// Compress once, however many callers ask at the same time.
	e.code.Lock()
	defer e.code.Unlock()
	if f := e.coded[i].Load(); f != nil {
		return f
	}
	f := e.plain
	inherited := e.piecesSize()
	body := e.compress(coding)
	grown := e.piecesSize() - inherited
	if len(body) < len(e.plain.Body) {
		f = e.form(coding, body)
		grown += len(body) + headerSize
	}
	e.cache.mu.Lock()
	e.cache.grow(e, grown)
	e.cache.mu.Unlock()
	e.coded[i].Store(f)
	return f
}

func (e *Entry) form(coding string, body []byte) *Form {
	h := e.head.Clone()
	h.Set("Content-Type", cmp.Or(e.at.Type, e.want.Type))
	h.Set("Content-Length", Itoa(uint64(len(body))))
	if coding != "" {
		h.Set("Content-Encoding", coding)
	}
	return &Form{http.StatusOK, h, body}
}

func (e *Entry) to(coding string, ifNoneMatch []string) *Form {
	if len(ifNoneMatch) > 0 && content.HasETag(ifNoneMatch, e.head.Get("ETag")) {
		return &Form{http.StatusNotModified, e.head, nil}
	}
	return e.in(coding)
}
