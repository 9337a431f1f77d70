// Package guests has the credentials of buyers who have no account at a shop. The cluster signs them with a secret of its own, so
// any node can issue and check them without writing to the log.
package guests

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
)

// HolderPrefix begins the holder id of every guest.
const HolderPrefix = "usher-guest-"

// IsHolder reports whether a holder id is that of a guest.
func IsHolder(id string) bool { return strings.HasPrefix(id, HolderPrefix) }

// EnsureSecret returns the cluster's secret, and creates it if there is none.
func EnsureSecret(ctx context.Context, set *replicas.Set, now time.Time) (s *directory.GuestSecret, err error) {
	read := func(d *directory.Directory) { s = d.GuestSecret() }
	if err := set.Reader(0).ViewDirectory(read); err != nil || s != nil {
		return s, err
	}
	if err := set.AwaitVersion(ctx, shard.GuestVersion, "guests and mail"); err != nil {
		return nil, err
	}
	first := directory.GuestSecret{Created: now.UnixMilli(), Revision: 1}
	rand.Read(first.Identity[:])
	rand.Read(first.Signing[:])
	if _, err := set.Commit(ctx, 0, &directory.PutGuestSecret{GuestSecret: first}); err != nil && !errors.Is(err, directory.ErrConflict) {
		return nil, err
	}
	if err := set.CatchUp(ctx, 0, replicas.Linearizable); err != nil {
		return nil, err
	}
	err = set.Reader(0).ViewDirectory(read)
	return s, err
}

// mac returns the HMAC of some texts for one purpose. Only the last text may contain a zero byte.
func mac(key *[32]byte, purpose string, texts ...string) []byte {
	h := hmac.New(sha256.New, key[:])
	h.Write([]byte(purpose + "\x00" + strings.Join(texts, "\x00")))
	return h.Sum(nil)
}

// Link returns the token that opens a booking, or the offer for an entry of a waiting list. It depends on the address to which it
// is sent, so it stops working when that is corrected or erased.
func Link(key *[32]byte, id, email string) string {
	return id + "." + publicid.Encoding.EncodeToString(mac(key, "link", id, strings.ToLower(email))[:20])
}
