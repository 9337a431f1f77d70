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
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file reads, creates and rotates that secret, which is stored in the directory (group 0). It has two keys: Identity, from
// which holder ids are derived and which never changes, and Signing, which signs credentials and can be replaced.

// localSecret returns this replica's secret, or nil.
func localSecret(set *replicas.Set) (s *directory.GuestSecret, err error) {
	err = set.Reader(0).ViewDirectory(func(d *directory.Directory) { s = d.GuestSecret() })
	return s, err
}

// currentSecret returns the leader's secret, or nil.
func currentSecret(ctx context.Context, set *replicas.Set) (*directory.GuestSecret, error) {
	if err := set.CatchUp(ctx, 0, replicas.Linearizable); err != nil {
		return nil, err
	}
	return localSecret(set)
}

// EnsureSecret returns the cluster's secret, and creates it if there is none.
func EnsureSecret(ctx context.Context, set *replicas.Set, now time.Time) (*directory.GuestSecret, error) {
	if s, err := localSecret(set); err != nil || s != nil {
		return s, err
	}
	if s, err := currentSecret(ctx, set); err != nil || s != nil {
		return s, err
	}

	// Neither this replica nor the leader has a secret. If another node creates one at the same moment, the first one counts.
	if err := set.AwaitVersion(ctx, shard.GuestVersion, "guests and mail"); err != nil {
		return nil, err
	}
	first := directory.GuestSecret{Created: now.UnixMilli(), Revision: 1}
	rand.Read(first.Identity[:])
	rand.Read(first.Signing[:])
	if _, err := set.Commit(ctx, 0, &directory.PutGuestSecret{GuestSecret: first}); err != nil && !errors.Is(err, directory.ErrConflict) {
		return nil, err
	}
	return currentSecret(ctx, set)
}

// Verify returns the secret if valid accepts it, and otherwise the error invalid. A lagging node catches up before it rejects.
func Verify(ctx context.Context, set *replicas.Set, invalid error, valid func(*directory.GuestSecret) bool) (s *directory.GuestSecret, err error) {
	err = set.RetryAfterCatchUp(ctx, 0, func() (err error) {
		s, err = localSecret(set)
		if err == nil && (s == nil || !valid(s)) {
			return invalid
		}
		return err
	})
	return s, err
}

// anyKey reports whether valid accepts the signing key or, during an overlap, the previous one.
func anyKey(s *directory.GuestSecret, now time.Time, valid func(key *[32]byte) bool) bool {
	return valid(&s.Signing) || now.UnixMilli() < s.OldUntil && valid(&s.Old)
}

// Rotate replaces the signing key, and keeps the old key valid for the time overlap. request is the hash of an idempotency key: if
// that request has set the current key, nothing changes. A zero request is never a retry.
func Rotate(ctx context.Context, set *replicas.Set, now time.Time, overlap time.Duration, request [16]byte) (*directory.GuestSecret, error) {
	if request == [16]byte{} {
		rand.Read(request[:]) // the commit itself may be retried
	}

	// Replace the secret that was read. If somebody else has replaced it first, read it and try again.
	was, err := EnsureSecret(ctx, set, now)
	for err == nil && was.Rotation != request {
		next := directory.GuestSecret{Identity: was.Identity, Rotation: request, Created: now.UnixMilli(), Revision: was.Revision + 1}
		rand.Read(next.Signing[:])
		if overlap > 0 {
			next.Old = was.Signing
			next.OldUntil = next.Created + overlap.Milliseconds()
		}
		if _, err = set.Commit(ctx, 0, &directory.PutGuestSecret{GuestSecret: next, Replaces: was.Revision}); err == nil {
			return &next, replicas.Applied(set.AwaitWrites(ctx, 0)) // so that this node no longer signs with the old key
		} else if !errors.Is(err, directory.ErrConflict) {
			return nil, err
		}
		was, err = currentSecret(ctx, set)
		if err != nil {
			return nil, replicas.MaybeApplied(err)
		}
	}

	// This is a retry, so it must ask for the same overlap.
	if err == nil && max(was.OldUntil-was.Created, 0) != overlap.Milliseconds() {
		return nil, inventory.ErrIdempotencyMismatch
	}
	return was, err
}
