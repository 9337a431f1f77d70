package replicas

import (
	"context"
	"sync/atomic"

	"github.com/usherhq/usher/shard"
)

// Level says how current the result of a read must be. engine.Consistency has the same values.
type Level int

const (
	Local        Level = -1 // whatever the replica has, without waiting
	Stale        Level = 0  // the default: waits briefly for this process's own writes
	Leader       Level = 1  // all that the leader has, even if it was just deposed and does not know it
	Linearizable Level = 2  // every write that was committed before the read began
)

// levelKey is the context key of a Level, or of a *read from OneRead.
type levelKey struct{}

type read struct {
	level Level
	fresh [shard.MaxGroups + 1]atomic.Bool
}

func WithLevel(ctx context.Context, l Level) context.Context {
	return context.WithValue(ctx, levelKey{}, l)
}

func LevelOf(ctx context.Context) Level {
	l, _ := readOf(ctx)
	return l
}

// OneRead returns a context with which AwaitFreshness waits only once for each group. That is enough, because a level promises
// only the writes from before the read began, and a replica never loses what it has applied. Do not reuse the context for another
// read, or to read back a write. A nested OneRead shares the outer one's state, and WithLevel discards that state.
func OneRead(ctx context.Context) context.Context {
	l, r := readOf(ctx)
	if r != nil {
		return ctx
	}
	return context.WithValue(ctx, levelKey{}, &read{level: l})
}

func readOf(ctx context.Context) (Level, *read) {
	switch v := ctx.Value(levelKey{}).(type) {
	case Level:
		return v, nil
	case *read:
		return v.level, v
	}
	return Stale, nil
}
