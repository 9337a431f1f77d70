package table

import "slices"

// changesKept is how many of the newest changes a Changes can list, at least.
const changesKept = 4096

// Changes lists what has changed lately in a state, so that a cache can follow it. It is not replicated. The zero value is empty.
type Changes[T any] struct {
	recent []T
	before uint64
}

// Cursor is a position in one Changes. The zero value belongs to no Changes.
type Cursor struct {
	in    any // the *Changes that issued the cursor, so that a restored state rejects old cursors
	count uint64
}

// Add records a change.
func (c *Changes[T]) Add(changed T) {
	// The newer half is copied, because callers of Since may still read the old memory.
	if len(c.recent) == 2*changesKept {
		c.recent = slices.Clone(c.recent[changesKept:])
		c.before += changesKept
	}
	c.recent = append(c.recent, changed)
}

// End returns the position after the newest change.
func (c *Changes[T]) End() Cursor { return Cursor{c, c.before + uint64(len(c.recent))} }

// Since returns the changes after a position, oldest first. The list stays valid, and must not be written to. ok is false if the
// position is too old, or belongs to another Changes.
func (c *Changes[T]) Since(at Cursor) (changed []T, ok bool) {
	if at.in != any(c) || at.count < c.before {
		return nil, false
	}
	return slices.Clip(c.recent[at.count-c.before:]), true
}
