package command

import (
	"slices"
	"sync"
)

// VectorClock records, for each group, the last committed entry that a process knows of. Replicas in one process share a clock,
// because a caller may read from one and write to another. It is safe for concurrent use.
type VectorClock struct {
	mu       sync.Mutex
	known    Vector
	replicas []replica
}

type replica struct {
	group   int
	applied func() Position
}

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

// Merge records the vector of another process.
func (c *VectorClock) Merge(v Vector) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for group, p := range v {
		c.raise(group, p)
	}
}

// raise moves a group's position forward. It ignores a repeated index, because the first report is the most likely to have the
// entry's own term. The caller holds c.mu.
func (c *VectorClock) raise(group int, p Position) {
	for len(c.known) <= group {
		c.known = append(c.known, Position{})
	}
	if p.Index > c.known[group].Index {
		c.known[group] = p
	}
}

// refresh requires c.mu.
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
