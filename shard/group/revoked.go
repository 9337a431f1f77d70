package group

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/opcode"
)

// This file enforces the revocation of API keys in the log. A command that a revoked key sent is rejected when it is applied, even
// if the node that accepted the request did not know of the revocation yet.

// rejectIfRevoked reports whether the API key of a command's caller is revoked. If so, it writes the rejection to out.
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
