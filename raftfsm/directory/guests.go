package directory

import (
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
