package dispatch

import "github.com/usherhq/usher/engine/access"

// Revocation is the request to end a key, a session or a member of staff.
type Revocation struct {
	ID         string
	Dependents access.Dependents // "" if the request makes no choice
}

// Exposed gives an interceptor the id, as for other routes whose subject is in the path.
func (r *Revocation) Exposed() any { return &r.ID }

// ReadRevocation returns the function that reads a Revocation whose id is the path's wildcard.
func ReadRevocation(wildcard string) func(*Request) Revocation {
	return func(c *Request) Revocation {
		c.IdempotencyKey() // checked, but not used: revoking twice changes nothing
		return Revocation{ID: c.Path(wildcard), Dependents: access.Dependents(c.Query().Text("dependents"))}
	}
}
