//go:build slow

package transport

import (
	"testing"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/live"
)

func TestHowSessionsEnd(t *testing.T) {
	t.Parallel()
	h := newServer(t, onlyNode)
	own := "Origin: " + h.url
	for name, end := range map[string]func(s signedIn, key access.Created){
		"sign-out": func(s signedIn, _ access.Created) {
			if c := h.delete("/v1/sign-in", s.headers(own)...).is(204).raw.Cookies(); len(c) != 1 || c[0].MaxAge >= 0 {
				t.Errorf("the cookie stays: %v", c)
			}
			h.delete("/v1/sign-in", s.headers(own)...).is(204)
		},
		"revocation":      func(s signedIn, _ access.Created) { h.delete("/v1/sessions/"+s.id, s.headers()...).is(204) },
		"its key":         func(s signedIn, k access.Created) { h.delete("/v1/keys/"+k.KeyID, s.headers()...).is(204) },
		"another sign-in": func(s signedIn, k access.Created) { h.signInWith("key", k.Secret, s.headers(own)...).is(201) },
	} {
		key := h.newKey(access.NewKey{Name: name, Role: access.Admin})
		s := sessionOf(h.signInWith("key", key.Secret, own))
		s.fields(fields{"method": "key", "key_id": key.KeyID, "name": name})
		phone := sessionOf(h.signInWith("link", h.post("/v1/sessions", `{"name":"Gate","role":"door"}`, s.headers()...).is(201).str("token")))
		socket := h.dial(s.protocols(), s.cookie, own)

		end(s, key)
		h.get("/v1/caller", s.headers()...).fails(401, "unauthenticated")
		socket.closedWith(live.CloseSignedOut)
		a := h.get("/v1/caller", phone.headers()...)
		a.require((a.status == 401) == (name == "its key"), "the link that it made, after %s", name)
	}
}
