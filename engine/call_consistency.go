package engine

import (
	"context"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
)

// This file lets a caller choose how recent the data of its reads must be. A node reads from its own replica, which
// may be behind the leader of the event's Raft group.

// Consistency sets how recent the data of a read must be.
type Consistency int

// The levels of consistency. At all levels but Local, a read sees this process's own earlier writes.
const (
	// Local reads this replica's current state without waiting. Watchers use it.
	Local Consistency = -1
	// Stale, the default, may miss recent writes made through other nodes. It needs no quorum: if the
	// replica makes no progress for half a second, the read returns what the replica has.
	Stale Consistency = 0
	// Leader sees everything that the group's leader had when it was asked. A leader that was just deposed
	// and does not know it yet can still respond.
	Leader Consistency = 1
	// Linearizable sees every write that was committed before the read began.
	Linearizable Consistency = 2
)

var consistencyNames = map[string]Consistency{"stale": Stale, "leader": Leader, "linearizable": Linearizable}

// ParseConsistency returns the level with this name: stale, leader or linearizable.
func ParseConsistency(name string) (Consistency, error) {
	c, ok := consistencyNames[name]
	if !ok {
		return Stale, input.Invalid("consistency", "%q is not stale, leader or linearizable", name)
	}
	return c, nil
}

// WithConsistency sets the level of the reads made with the context. Above Stale, reads fail with
// ErrNoQuorum after 8 seconds without a leader.
func WithConsistency(ctx context.Context, c Consistency) context.Context {
	return replicas.WithLevel(ctx, replicas.Level(c))
}

// ConsistencyFrom returns the level of the reads made with the context.
func ConsistencyFrom(ctx context.Context) Consistency {
	return Consistency(replicas.LevelOf(ctx))
}
