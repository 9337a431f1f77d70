package group

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/opcode"
)

// A revoked key's command is rejected when it is applied, because the node that accepted the request may not have known of the
// revocation yet.

func (g *Group) rejectIfRevoked(now int64, e *Envelope, out *shard.Result) bool {
	if !g.revoked.Has(e.APIKey) {
		return false
	}
	out.Reset(now)
	out.Err = apikey.ErrRevoked
	return true
}

// HasRevocation reports whether c is a revocation that is in effect already. Read-only.
func (g *Group) HasRevocation(c opcode.Command) bool { return g.revoked.Covers(c) }
