package access

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"

	"github.com/usherhq/usher/raftfsm/directory"
)

// EventSecret returns a secret that all nodes share for an event and a purpose, also after a restore. It reveals nothing about
// other purposes' secrets. known is false for an unknown event. Errors: read errors.
func (acc *Access) EventSecret(ctx context.Context, eventID, purpose string) (secret [32]byte, known bool, err error) {
	a := serviceOf(acc)

	derive := func(d *directory.Directory) {
		if placement := d.Placement(eventID); placement != nil {
			own := placement.Create.Secret // the same after a restore, so that printed tickets stay valid
			mac := hmac.New(sha256.New, own[:])
			_, _ = mac.Write([]byte(purpose))
			mac.Sum(secret[:0])
			known = true
		}
	}

	if err = a.view(derive); err != nil || known {
		return secret, known, err
	}
	if a.replicas.Alone() {
		return secret, false, nil
	}
	if err = a.catchUp(ctx); err != nil { // the event may be new on another node
		return secret, false, err
	}
	err = a.view(derive)
	return secret, known, err
}
