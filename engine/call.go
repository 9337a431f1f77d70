package engine

import (
	"cmp"
	"context"
	"time"

	"github.com/usherhq/usher/engine/internal/backstage"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
)

// find begins an operation on an event. It fails if the engine is closed, or with the first non-nil error in invalid. Otherwise
// it resolves target to an event and a record's number.
func (e *instance) find(ctx context.Context, target catalog.Target, invalid ...error) (*catalog.Event, uint32, error) {
	if err := cmp.Or(e.check(ctx), cmp.Or(invalid...)); err != nil {
		return nil, 0, err
	}
	return target(ctx, e.catalog)
}

// checkReady begins an operation on all events, for which this node must have caught up.
func (e *instance) checkReady(ctx context.Context, invalid ...error) error {
	return cmp.Or(e.check(ctx), cmp.Or(invalid...), e.caughtUp())
}

func read[T any](ctx context.Context, e *instance, target catalog.Target, fn func(v txn.View, n uint32) (T, error), invalid ...error) (T, error) {
	return backstage.Read(ctx, e.find, target, fn, invalid...)
}

func commit[T any](ctx context.Context, op txn.Op[T]) (T, error) {
	return txn.Commit(ctx, op, commitRejection)
}

func commitRejection(ref *catalog.Event, res *shard.Result) error { return rejection(ref, res, nil) }

// idempotencyKey returns the caller's key for an operation. The operation's name is hashed into the log, so it must never change.
func idempotencyKey(ctx context.Context, operation, key string) txn.Key {
	c := CallerFrom(ctx)
	return txn.Key{Caller: c.Name, Operation: operation, Value: key, MayRetryAnonymous: c.MayRepeatKeyless, Buyer: buyerOf(c.Identity), From: c.Address}
}

func unixMilli(ms int64) time.Time { return localtime.FromLog(ms) }

// convert returns nil for nil.
func convert[From, To any](all []From, as func(From) To) []To {
	if all == nil {
		return nil
	}
	out := make([]To, len(all))
	for i, one := range all {
		out[i] = as(one)
	}
	return out
}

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
