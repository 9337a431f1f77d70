package access

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"

	"github.com/usherhq/usher/raftfsm/directory"
)

// This file derives secrets for an event, such as the one behind the signatures of its tickets. They all come from one secret in
// the event's placement: its record in the directory, the Raft group that holds the cluster's shared data.

// EventSecret returns a secret that all nodes have for an event and a purpose, also after a restore. It differs for
// each purpose, and reveals nothing about the others. known is false if there is no such event. Errors: read errors.
func (acc *Access) EventSecret(ctx context.Context, eventID, purpose string) (secret [32]byte, known bool, err error) {
	a := serviceOf(acc)

	// The result is an HMAC of the purpose, keyed with the secret that the directory has stored since the event's creation.
	// derive sets the results secret and known if the directory has the event.
	derive := func(d *directory.Directory) {
		if placement := d.Placement(eventID); placement != nil {
			own := placement.Create.Secret // the same after a restore, so that printed tickets stay valid
			mac := hmac.New(sha256.New, own[:])
			_, _ = mac.Write([]byte(purpose)) // a hash never returns an error
			mac.Sum(secret[:0])
			known = true
		}
	}

	// Read this node's copy of the directory. If the event is unknown there, catch up with the leader and read again.
	if err = a.view(derive); err != nil || known {
		return secret, known, err
	}
	if a.replicas.Alone() { // there is no other node to catch up with
		return secret, false, nil
	}
	if err = a.catchUp(ctx); err != nil { // the event may have just been made on another node
		return secret, false, err
	}
	err = a.view(derive)
	return secret, known, err
}
