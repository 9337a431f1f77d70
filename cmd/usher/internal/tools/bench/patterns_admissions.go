package bench

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"sync"

	"github.com/usherhq/usher/engine"
)

// admissions replaces the engine's waiting room, because usher bench patterns decides by itself which buyer enters next. A token
// is valid until its buyer leaves.
type admissions struct {
	key    [32]byte
	inside sync.Map // token → struct{}
}

var _ engine.Admission = (*admissions)(nil)

func newAdmissions() *admissions {
	g := &admissions{}
	_, _ = rand.Read(g.key[:]) // never fails
	return g
}

func (g *admissions) sign(event, holder string) string {
	mac := hmac.New(sha256.New, g.key[:])
	fmt.Fprintf(mac, "%s\x00%s", event, holder)
	return hex.EncodeToString(mac.Sum(nil))
}

func (g *admissions) enter(event, holder string) (token string) {
	token = g.sign(event, holder)
	g.inside.Store(token, struct{}{})
	return token
}

func (g *admissions) leave(event, holder string) { g.inside.Delete(g.sign(event, holder)) }

func (g *admissions) Admitted(_ context.Context, event, holder, token string) error {
	if !hmac.Equal([]byte(token), []byte(g.sign(event, holder))) {
		return fmt.Errorf("%w: not ours", engine.ErrAdmissionInvalid)
	}
	if _, ok := g.inside.Load(token); !ok {
		return fmt.Errorf("%w: the session is over", engine.ErrAdmissionInvalid)
	}
	return nil
}
