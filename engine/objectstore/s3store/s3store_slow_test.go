//go:build slow

package s3store_test

import (
	"io"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/objectstore/s3store"
)

func TestStalledRequestIsRetried(t *testing.T) {
	t.Parallel()
	var b bucket
	var requests atomic.Int32
	s := open(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if requests.Add(1) > 1 {
			b.ServeHTTP(w, r)
			return
		}
		_, _ = io.Copy(io.Discard, r.Body) // the server notices a closed connection only after the body
		<-r.Context().Done()
	}), func(c *s3store.Config) { c.Timeout = 12 * time.Second })
	if err := s.Put(t.Context(), "a", []byte("data")); err != nil || len(b.Names("usher/1/a")) != 1 {
		t.Errorf("after %d requests: %v", requests.Load(), err)
	}
}
