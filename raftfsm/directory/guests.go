package directory

import (
	"crypto/sha256"
	"slices"
	"time"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// GuestSecret holds the cluster's secrets for guests. It is replaced, never changed.
type GuestSecret struct {
	Identity [32]byte // turns e-mail addresses into holder ids, so it never changes
	Signing  [32]byte // signs tokens, codes and links
	Old      [32]byte // the previous Signing, which is accepted until OldUntil
	OldUntil int64    // unix ms
	Rotation [16]byte // identifies the request that set Signing, to detect a retry
	Created  int64    // of Signing, unix ms
	Revision uint32   // from 1
}

// GuestSecret returns nil until a guest or a message needs the secret.
func (d *Directory) GuestSecret() *GuestSecret { return d.guestSecret }

// copyOverlap is how long a copy accepts what its original has signed, in ms. It is the longest overlap of a rotation.
const copyOverlap = int64(730 * 24 * time.Hour / time.Millisecond)

// rotatedInIsolation is the Rotation of a signing key that an isolated copy has got. No buyer has a link that it has signed.
var rotatedInIsolation = [16]byte([]byte("an isolated copy"))

// separateGuestSecret gives a copy a signing key of its own, so that its tokens and links open nothing in the original. It goes on
// accepting the original's, because buyers keep their links if the copy takes over the sale after all.
func (d *Directory) separateGuestSecret(seed [32]byte, at int64) {
	if d.guestSecret == nil {
		return
	}
	next := *d.guestSecret
	wasIsolated := next.Rotation == rotatedInIsolation
	if isReplacement := d.era.Ancestry.At != 0; isReplacement && !wasIsolated {
		return
	}

	if !wasIsolated {
		next.Old = next.Signing
		next.OldUntil = at + copyOverlap
		next.Revision++
	}
	next.Signing = sha256.Sum256(slices.Concat([]byte("guest secret\x00"), seed[:], next.Signing[:]))
	next.Created = at
	next.Rotation = [16]byte{}
	if d.era.Isolated {
		next.Rotation = rotatedInIsolation
	}
	d.guestSecret = &next
}

// PutGuestSecret creates or rotates the secret.
type PutGuestSecret struct {
	GuestSecret
	Replaces uint32 // the Revision that the secret must have; 0: there must be none
}

var opPutGuestSecret = opcode.Define[PutGuestSecret](opcode.Op{Number: 213, Since: shard.GuestVersion})

func (*PutGuestSecret) Op() *opcode.Op { return opPutGuestSecret }

// Fields encodes or decodes the command.
func (c *PutGuestSecret) Fields(f *fields.Fields) {
	for _, b := range [][]byte{c.Identity[:], c.Signing[:], c.Old[:], c.Rotation[:]} {
		f.Array(b)
	}
	fields.Fixed64(f, &c.OldUntil)
	fields.Fixed64(f, &c.Created)
	fields.Fixed32(f, &c.Revision)
	fields.Fixed32(f, &c.Replaces)
}

// apply returns ErrConflict unless the secret has the revision c.Replaces, even for a retry.
func (c *PutGuestSecret) apply(d *Directory, _ int64, out *shard.Result) {
	switch {
	case c.Identity == [32]byte{} || c.Signing == [32]byte{} || c.Revision <= c.Replaces:
		out.Err = inventory.ErrBadRequest
	case !c.isBasedOn(d.guestSecret):
		out.Err = ErrConflict
	default:
		d.guestSecret = new(c.GuestSecret)
	}
}

func (c *PutGuestSecret) isBasedOn(present *GuestSecret) bool {
	if present == nil {
		return c.Replaces == 0
	}
	return present.Revision == c.Replaces && present.Identity == c.Identity
}
