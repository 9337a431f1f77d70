// Package guests has the credentials of buyers who have no account at a shop. The cluster signs them with a secret of its own, so
// any node can issue and check them without writing to the log.
package guests

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard/inventory"
)

// The secret is stored in the directory, and has two keys. Holder ids are derived from Identity, which never changes. Signing
// signs credentials, and can be replaced.

const directoryGroup = 0

// localSecret returns nil if there is none.
func localSecret(set *replicas.Set) (s *directory.GuestSecret, err error) {
	err = set.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { s = d.GuestSecret() })
	return s, err
}

func currentSecret(ctx context.Context, set *replicas.Set) (*directory.GuestSecret, error) {
	if err := set.CatchUp(ctx, directoryGroup, replicas.Linearizable); err != nil {
		return nil, err
	}
	return localSecret(set)
}

func EnsureSecret(ctx context.Context, set *replicas.Set, now time.Time) (*directory.GuestSecret, error) {
	if s, err := localSecret(set); err != nil || s != nil {
		return s, err
	}
	if s, err := currentSecret(ctx, set); err != nil || s != nil {
		return s, err
	}

	// If another node creates a secret at the same moment, the first one counts.
	first := directory.GuestSecret{Created: now.UnixMilli(), Revision: 1}
	rand.Read(first.Identity[:])
	rand.Read(first.Signing[:])
	if _, err := set.Commit(ctx, directoryGroup, &directory.PutGuestSecret{GuestSecret: first}); err != nil && !errors.Is(err, directory.ErrConflict) {
		return nil, err
	}
	return currentSecret(ctx, set)
}

// Verify returns the secret if valid accepts it, and otherwise the error invalid. A node whose replica may lag catches up before
// it rejects.
func Verify(ctx context.Context, set *replicas.Set, invalid error, valid func(*directory.GuestSecret) bool) (s *directory.GuestSecret, err error) {
	err = set.RetryAfterCatchUp(ctx, directoryGroup, func() (err error) {
		s, err = localSecret(set)
		if err != nil {
			return err
		}
		if s == nil || !valid(s) {
			return invalid
		}
		return nil
	})
	return s, err
}

// anyKey tries the signing key and, for a while after a rotation, the previous one.
func anyKey(s *directory.GuestSecret, now time.Time, valid func(key *[32]byte) bool) bool {
	if valid(&s.Signing) {
		return true
	}
	return now.UnixMilli() < s.OldUntil && valid(&s.Old)
}

// Rotate replaces the signing key, and keeps the old one valid for overlap. request is the hash of the call's idempotency key, or
// zero. A retry changes nothing, and returns the present secret.
func Rotate(ctx context.Context, set *replicas.Set, now time.Time, overlap time.Duration, request [16]byte) (*directory.GuestSecret, error) {
	if request == [16]byte{} {
		rand.Read(request[:]) // so that the loop below recognizes its own commit if that was retried
	}

	current, err := EnsureSecret(ctx, set, now)
	if err != nil {
		return current, err
	}
	for current.Rotation != request {
		next := successor(current, now, overlap, request)
		_, err = set.Commit(ctx, directoryGroup, &directory.PutGuestSecret{GuestSecret: next, Replaces: current.Revision})
		if err == nil {
			return &next, replicas.Applied(set.AwaitWrites(ctx, directoryGroup)) // so that this node no longer signs with the old key
		}
		if !errors.Is(err, directory.ErrConflict) {
			return nil, err
		}
		current, err = currentSecret(ctx, set)
		if err != nil {
			return nil, replicas.MaybeApplied(err)
		}
	}

	// This is a retry, which must ask for the same overlap as the original.
	originalOverlap := max(current.OldUntil-current.Created, 0)
	if originalOverlap != overlap.Milliseconds() {
		return nil, inventory.ErrIdempotencyMismatch
	}
	return current, nil
}

func successor(current *directory.GuestSecret, now time.Time, overlap time.Duration, request [16]byte) directory.GuestSecret {
	next := directory.GuestSecret{Identity: current.Identity, Rotation: request, Created: now.UnixMilli(), Revision: current.Revision + 1}
	rand.Read(next.Signing[:])
	if overlap > 0 {
		next.Old = current.Signing
		next.OldUntil = next.Created + overlap.Milliseconds()
	}
	return next
}
