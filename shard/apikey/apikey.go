// Package apikey lets a group's log reject the commands of revoked API keys.
//
// A node authenticates callers from its own replica of the directory, which may still accept a revoked key if the node was paused
// or cut off. So a command names its caller's key, and a revocation is acknowledged only after every group has logged it.
// Whichever node a later call reaches, its command follows the revocation in the log.
package apikey

import (
	"errors"
	"fmt"
	"hash/fnv"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/opcode"
)

// Since is the cluster version from which commands name their keys.
const Since = 10

var (
	// ErrUnauthenticated is exported as access.ErrUnauthenticated.
	ErrUnauthenticated = errors.New("usher: the caller could not be authenticated")
	// ErrRevoked is the result of a command whose key is revoked.
	ErrRevoked = fmt.Errorf("%w: the key is revoked", ErrUnauthenticated)
)

// ID stands for a key in the log, or is 0 for a command without one.
type ID uint64

// Of returns the ID of the key with this key_id, or 0 for "". Key IDs are random, so nobody can choose two keys with the same ID.
func Of(keyID string) ID {
	if keyID == "" {
		return 0
	}
	h := fnv.New64a()
	_, _ = h.Write([]byte(keyID))
	return ID(max(h.Sum64(), 1))
}

// Revoke makes a shard group reject all later commands of a key. It is idempotent.
type Revoke struct{ Key ID }

var opRevoke = opcode.Define[Revoke](opcode.Op{Number: 72, Since: Since})

func (*Revoke) Op() *opcode.Op { return opRevoke }

func (c *Revoke) Fields(f *fields.Fields) {
	fields.Fixed64(f, &c.Key)
	f.Require(c.Key != 0, "the revoked key is 0")
}

// Expiring is a credential that expires, such as a session. A group may forget its revocation at Until, in unix ms.
type Expiring struct {
	Key   ID
	Until int64
}

// MaxExpiring is the maximum number of credentials in a RevokeExpiring.
const MaxExpiring = 1000

// RevokeExpiring revokes expiring credentials. Every sign-out adds a revocation, so the command also makes the group forget those
// that have expired.
type RevokeExpiring struct {
	Keys []Expiring
	At   int64 // unix ms of the proposer's wall clock, by which credentials expire
}

var opRevokeExpiring = opcode.Define[RevokeExpiring](opcode.Op{Number: 178, Since: shard.ConsoleVersion})

func (*RevokeExpiring) Op() *opcode.Op { return opRevokeExpiring }

func (c *RevokeExpiring) Fields(f *fields.Fields) {
	fields.FixedList(f, fields.Len16, &c.Keys, MaxExpiring, func(f *fields.Fields, e *Expiring) {
		fields.Fixed64(f, &e.Key)
		fields.Fixed64(f, &e.Until)
		f.Require(e.Key != 0 && e.Until > 0, "a revoked session or its end is 0")
	})
	fields.Fixed64(f, &c.At)
}
