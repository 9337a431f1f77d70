package command

import (
	"slices"
	"sync"
	"sync/atomic"
)

// VectorClock records, for each Raft group, the last committed entry that a process knows of. The process writes this vector into
// the entries that it proposes, so that a backup can tell which entries of other groups they may depend on.
//
// Replicas in one process share a clock, because a caller may read from one and write to another. It is safe for concurrent use.
// The zero value is disabled: it learns, but encodes nothing.
type VectorClock struct {
	enabled atomic.Bool
	blind   atomic.Int32 // calls of Blind that have not ended

	mu       sync.Mutex
	known    Vector
	replicas []replica
}

// replica is a local replica whose progress the clock follows.
type replica struct {
	group   int
	applied func() Position
}

// Enable makes the clock encode vectors. Call it once all nodes can read them.
func (c *VectorClock) Enable() { c.enabled.Store(true) }

// Enabled reports whether the clock encodes vectors. It is false for a nil clock.
func (c *VectorClock) Enabled() bool { return c != nil && c.enabled.Load() }

// Follow adds a replica of a group. applied returns the last entry that its state shows, and must not block. The clock
// asks when it is read, so applying an entry costs nothing.
func (c *VectorClock) Follow(group int, applied func() Position) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.replicas = append(c.replicas, replica{group, applied})
}

// Learn records a committed entry. Call it before anything in the process can act on that entry.
func (c *VectorClock) Learn(group int, p Position) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.raise(group, p)
}

// Merge records the vector of another process. That process sends one only if all nodes can read it, so Merge also calls Enable.
func (c *VectorClock) Merge(v Vector) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for group, p := range v {
		c.raise(group, p)
	}
	if !c.Enabled() {
		c.Enable()
	}
}

// raise moves a group's position forward to p, if p has a higher index. One index may be reported several times, with the entry's
// own term or a later one. raise ignores the repeats, because the first report is the most likely to have the entry's own term. The
// caller holds c.mu.
func (c *VectorClock) raise(group int, p Position) {
	for len(c.known) <= group {
		c.known = append(c.known, Position{})
	}
	if p.Index > c.known[group].Index {
		c.known[group] = p
	}
}

// refresh brings the vector up to date with the local replicas. The caller holds c.mu.
func (c *VectorClock) refresh() {
	for _, r := range c.replicas {
		c.raise(r.group, r.applied())
	}
}

// Now returns the present vector.
func (c *VectorClock) Now() Vector {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.refresh()
	return slices.Clone(c.known)
}

// AppendTo appends the present vector to a message.
func (c *VectorClock) AppendTo(message []byte) []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.refresh()
	return c.known.appendTo(message)
}

// Blind makes Complete return false until end is called. A node that has not yet learned of the cluster's upgrade forwards commands
// without a vector, so nobody knows what they depend on. The leader calls Blind while it proposes those commands.
func (c *VectorClock) Blind() (end func()) {
	c.blind.Add(1)
	return func() { c.blind.Add(-1) }
}

// Complete reports whether the present vector covers all entries that the commands being proposed may depend on. If not, their
// entry must have no vector, which says that its dependencies are unknown.
func (c *VectorClock) Complete() bool { return c.Enabled() && c.blind.Load() == 0 }
