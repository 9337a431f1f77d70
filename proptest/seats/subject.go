package seats

import (
	"bytes"

	"github.com/usherhq/usher/shard"
)

// Subject is the tested state machine. [Real] is the real one. Other implementations wrap it and add a mutation
// each, to see whether the comparison notices.
type Subject interface {
	// Advance moves time to an entry's timestamp, and returns the time at which its commands run.
	Advance(stamp int64) int64
	// Apply runs a command.
	Apply(now int64, op Op, out *shard.Result)
	// Refuse is the check that a proposer makes before it writes a hold to the log.
	Refuse(now int64, c *shard.Hold, out *shard.Result) bool
	// RefuseClaim is the same for a Claim.
	RefuseClaim(now int64, c *shard.Claim, out *shard.Result) bool
	// Reload writes a snapshot, restores it, and continues with the result.
	Reload() error
	// Rewind continues from an older snapshot, in a new era.
	Rewind(snapshot []byte, seed [32]byte, at int64) error
	// State returns the state for reads.
	State() *shard.State
}

// Real is the real state machine.
type Real struct{ S *shard.State }

// NewReal returns a state machine without events.
func NewReal() *Real { return &Real{shard.New()} }

// Advance implements Subject.
func (r *Real) Advance(stamp int64) int64 { return r.S.Advance(stamp) }

// Apply implements Subject.
func (r *Real) Apply(now int64, op Op, out *shard.Result) { Apply(r.S, now, op, out) }

// Refuse implements Subject.
func (r *Real) Refuse(now int64, c *shard.Hold, out *shard.Result) bool {
	return r.S.RefuseHold(now, c, out)
}

// RefuseClaim implements Subject.
func (r *Real) RefuseClaim(now int64, c *shard.Claim, out *shard.Result) bool {
	return r.S.RefuseClaim(now, c, out)
}

// Reload implements Subject.
func (r *Real) Reload() error {
	b, err := Snapshot(r.S.Freeze())
	if err != nil {
		return err
	}
	s, err := shard.Restore(bytes.NewReader(b), nil, 0)
	if err == nil {
		r.S = s
	}
	return err
}

// Rewind implements Subject.
func (r *Real) Rewind(snapshot []byte, seed [32]byte, at int64) error {
	s, err := shard.Restore(bytes.NewReader(snapshot), nil, 0)
	if err == nil {
		err = s.BeginEra(seed, at)
	}
	if err == nil {
		r.S = s
	}
	return err
}

// State implements Subject.
func (r *Real) State() *shard.State { return r.S }

// Snapshot returns the bytes of a frozen state.
func Snapshot(z *shard.Frozen) ([]byte, error) {
	var b bytes.Buffer
	_, err := z.WriteTo(&b)
	return b.Bytes(), err
}
