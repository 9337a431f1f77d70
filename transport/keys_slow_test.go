//go:build slow

package transport

import (
	"errors"
	"sync"
	"testing"

	"github.com/usherhq/usher/engine/access"
)

// TestTooManyKeys fills the directory with keys. A key that is revoked makes room for another one.
func TestTooManyKeys(t *testing.T) {
	h := newServer(t)
	_, admin, _ := h.key(`{"name":"ops","role":"admin"}`)
	var wg sync.WaitGroup
	for range 64 {
		wg.Go(func() {
			var err error
			for err == nil {
				_, err = h.engine.Access().Create(t.Context(), accessKey(access.Viewer))
			}
			if !errors.Is(err, access.ErrTooManyKeys) {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	h.post("/v1/keys", `{"name":"x","role":"shop"}`, admin).fails(409, "too_many_keys")
	h.delete("/v1/keys/"+h.get("/v1/keys", admin).is(200).str("items.1.key_id"), admin).is(204)
	h.post("/v1/keys", `{"name":"x","role":"shop"}`, admin).is(201)
}
