package replicas

import (
	"context"
	"sync/atomic"

	"github.com/usherhq/usher/shard"
)

// This file carries the consistency level of reads in a context. A read is served by a local replica, which may lag behind the leader of
// its group, the set of events that share one Raft log. Set.AwaitFreshness waits until the replica has reached the level.

// Level says how current the result of a read must be. engine.Consistency has the same values.
type Level int

// The levels of a read.
const (
	Local        Level = -1 // whatever the replica has, without waiting
	Stale        Level = 0  // the default: waits briefly for this process's own writes
	Leader       Level = 1  // all that the leader has, even if it was just deposed and does not know it
	Linearizable Level = 2  // every write that was committed before the read began
)

// levelKey is the context key of the consistency level. Its value is a Level, or a *read in a context from OneRead.
type levelKey struct{}

// read is the state of one read of many records: see OneRead.
type read struct {
	level Level
	fresh [shard.MaxGroups + 1]atomic.Bool // the groups that have reached the level since the read began
}

// WithLevel returns a context whose reads have the level l.
func WithLevel(ctx context.Context, l Level) context.Context {
	return context.WithValue(ctx, levelKey{}, l)
}

// LevelOf returns the level of the reads with a context.
func LevelOf(ctx context.Context) Level {
	l, _ := readOf(ctx)
	return l
}

// OneRead returns a context with which AwaitFreshness waits only once for each group. A level only promises the writes from before the
// read began, and a replica never loses what it has applied, so one wait is enough. Later writes may be missing. Do not keep the context
// for another read, or use it to read back a write. A nested OneRead shares the outer one's state, and WithLevel discards that state.
func OneRead(ctx context.Context) context.Context {
	l, r := readOf(ctx)
	if r != nil {
		return ctx
	}
	return context.WithValue(ctx, levelKey{}, &read{level: l})
}

// readOf returns the level of a context, and its read if it is from OneRead.
func readOf(ctx context.Context) (Level, *read) {
	switch v := ctx.Value(levelKey{}).(type) {
	case Level:
		return v, nil
	case *read:
		return v.level, v
	}
	return Stale, nil
}
