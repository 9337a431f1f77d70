package response

import (
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/klauspost/compress/zstd"

	"github.com/usherhq/usher/raftfsm/reuse"
)

// resource is something to read, in a test.
type resource struct {
	version atomic.Uint64
	reads   atomic.Int64
	body    func(version uint64) []byte
}

func (r *resource) want(name string, long bool) *Wanted {
	return &Wanted{
		Name: name, Type: TypeJSON, Caching: "no-cache", Codings: []string{Zstd, Gzip}, Long: long,
		Now: func(context.Context) (State, error) { return State{Version: r.version.Load()}, nil },
		Read: func(context.Context) ([]byte, State, error) {
			r.reads.Add(1)
			v := r.version.Load()
			return r.body(v), State{Version: v}, nil
		},
		Head: func(h http.Header, at State) { h.Set("ETag", `"`+Itoa(at.Version)+`"`) },
	}
}

func get(t *testing.T, c *Cache, want *Wanted, coding string, has ...string) *Form {
	t.Helper()
	f, _, err := c.Answer(t.Context(), want, coding, has, atOnce)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func TestTheCacheIsBounded(t *testing.T) {
	c := NewCache(100_000)
	r := &resource{body: func(uint64) []byte { return bytes.Repeat([]byte("0123456789abcdef"), 500) }}
	var all sync.WaitGroup
	for i := range 200 {
		all.Go(func() {
			want := r.want(fmt.Sprint("n", i%20), i%2 == 0)
			for _, coding := range []string{"", Gzip, Zstd, Gzip} {
				if f, _, err := c.Answer(t.Context(), want, coding, nil, atOnce); err != nil || len(f.Body) == 0 || f.Status != 200 {
					t.Errorf("got %v, %v", f, err)
				}
			}
		})
	}
	all.Wait()
	sum := 0
	for _, e := range c.entries {
		sum += e.size
	}
	if c.used > c.max || sum != c.used || c.recent.Len() != len(c.entries) || len(c.entries) == 0 {
		t.Errorf("%d used of %d, entries %d in all, %d and %d", c.used, c.max, sum, len(c.entries), c.recent.Len())
	}
}

func TestABodyIsMadeOnceForEachVersion(t *testing.T) {
	c := NewCache(1 << 20)
	r := &resource{body: func(v uint64) []byte { return fmt.Append(nil, "version ", v) }}
	want := r.want("same", false)
	for v := range uint64(3) {
		r.version.Store(v)
		if f := get(t, c, want, "", `"`+Itoa(v)+`"`); f.Status != 304 || f.Body != nil || f.Header.Get("ETag") == "" {
			t.Errorf("version %d, which the client has: %+v", v, f)
		}
		if got := r.reads.Load(); got != int64(v) {
			t.Errorf("%d bodies were made before one of version %d was needed", got, v)
		}
		for range 3 {
			if f := get(t, c, want, "", `"7"`); string(f.Body) != fmt.Sprint("version ", v) || f.Header.Get("ETag") != `"`+Itoa(v)+`"` {
				t.Errorf("version %d: %+v", v, f)
			}
		}
	}
	if r.reads.Load() != 3 {
		t.Errorf("%d bodies of three versions", r.reads.Load())
	}
}

func TestCodings(t *testing.T) {
	body := bytes.Repeat([]byte("seat A-1, seat A-2; "), 10_000)
	r := &resource{body: func(uint64) []byte { return body }}
	c := NewCache(1 << 20)
	for coding, decode := range map[string]func(io.Reader) (io.Reader, error){
		"":   func(r io.Reader) (io.Reader, error) { return r, nil },
		Gzip: func(r io.Reader) (io.Reader, error) { return gzip.NewReader(r) },
		Zstd: func(r io.Reader) (io.Reader, error) { return zstd.NewReader(r) },
	} {
		f := get(t, c, r.want("long", true), coding)
		d, err := decode(bytes.NewReader(f.Body))
		if err != nil {
			t.Fatal(coding, err)
		}
		if got, err := io.ReadAll(d); err != nil || !bytes.Equal(got, body) || f.Header.Get("Content-Encoding") != coding || f.Header.Get("Content-Length") != fmt.Sprint(len(f.Body)) {
			t.Errorf("%q: %d bytes, %v, %v", coding, len(got), err, f.Header)
		}
	}
	body = body[:5000]
	want := r.want("short", false)
	if first, again := get(t, c, want, Gzip), get(t, c, want, Gzip); len(first.Body) != 5000 || len(again.Body) >= 5000 {
		t.Errorf("a short body has %d bytes at first, then %d", len(first.Body), len(again.Body))
	}
	body = body[:500]
	want = r.want("tiny", false)
	get(t, c, want, Gzip)
	if f := get(t, c, want, Gzip); len(f.Body) != 500 {
		t.Error("a body of less than a packet was compressed")
	}
}

// TestZstdInEachBubble: the tests of an application may serve an engine in memory.
func TestZstdInEachBubble(t *testing.T) {
	reuse.Stop()
	body := bytes.Repeat([]byte("seat A-1; "), 1000)
	for range 3 {
		synctest.Test(t, func(t *testing.T) {
			if n := len(zstdEncode(body)); n == 0 || n > len(body)/10 {
				t.Errorf("%d bytes became %d", len(body), n)
			}
		})
	}
}

func TestRequestsAreBounded(t *testing.T) {
	var q Requests
	for i := range 3 * maxRequests {
		q.Keep(Key{Path: fmt.Sprint(i)}, &Asked{})
	}
	if len(q.by) > maxRequests || q.Find(Key{Path: fmt.Sprint(3*maxRequests - 1)}) == nil {
		t.Errorf("%d requests are remembered", len(q.by))
	}
}

// atOnce is a turn that needs no waiting.
func atOnce() error { return nil }
