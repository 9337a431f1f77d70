package replicas

import (
	"cmp"
	"context"
	"sync"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard/apikey"
)

// CallerKey is the context key of the [Caller]. It is absent when the engine acts by itself.
type CallerKey struct{}

type Caller interface {
	// APIKey returns 0 if no key authenticated the caller.
	APIKey() apikey.ID
}

// APIKey returns the key that commands proposed with ctx must carry, or 0. Every group's log checks the key itself, so a revoked
// key is rejected even if the node that authenticated it has not heard of the revocation.
func (s *Set) APIKey(ctx context.Context) apikey.ID {
	caller, ok := ctx.Value(CallerKey{}).(Caller)
	if !ok {
		return 0
	}
	return caller.APIKey()
}

// WithAPIKey replaces any caller in ctx.
func WithAPIKey(ctx context.Context, key apikey.ID) context.Context {
	return context.WithValue(ctx, CallerKey{}, onlyKey(key))
}

// WithoutCaller is for steps that complete or undo what a log has accepted, which must succeed even if the caller's key is revoked.
func WithoutCaller(ctx context.Context) context.Context { return WithAPIKey(ctx, 0) }

type onlyKey apikey.ID

func (k onlyKey) APIKey() apikey.ID { return apikey.ID(k) }

func (s *Set) RevokeInGroups(ctx context.Context, key apikey.ID) error {
	return s.CommitInGroups(ctx, &apikey.Revoke{Key: key})
}

func (s *Set) CommitInGroups(ctx context.Context, revocation command.Command) error {
	ctx = WithoutCaller(ctx) // a key may revoke itself
	errs := make([]error, s.Groups())
	var all sync.WaitGroup
	for group := 1; group < s.Groups(); group++ {
		if !s.Reader(group).HasRevocation(revocation) {
			all.Go(func() { _, errs[group] = s.Commit(ctx, group, revocation) })
		}
	}
	all.Wait()
	return cmp.Or(errs...)
}
