package replicas

import (
	"cmp"
	"context"
	"sync"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard/apikey"
)

// This file attaches the caller's API key to the commands that are proposed for it, and logs revocations. Every group's log checks
// the key itself, so a revoked key is rejected even if the node that authenticated it has not heard of that yet.

// CallerKey is the context key of the caller. Its value is a [Caller], unless the engine acts by itself.
type CallerKey struct{}

// Caller is the client on whose behalf commands are proposed.
type Caller interface {
	// APIKey returns the key by which the caller was authenticated, or 0 if there is none.
	APIKey() apikey.ID
}

// APIKey returns the key that commands must carry if they are proposed with ctx, so that the log can reject them if it is revoked.
// It returns 0 for a caller without a key.
func (s *Set) APIKey(ctx context.Context) apikey.ID {
	caller, ok := ctx.Value(CallerKey{}).(Caller)
	if !ok {
		return 0
	}
	return caller.APIKey()
}

// WithAPIKey returns a context whose commands carry this key. It replaces any caller in ctx.
func WithAPIKey(ctx context.Context, key apikey.ID) context.Context {
	return context.WithValue(ctx, CallerKey{}, onlyKey(key))
}

// WithoutCaller returns a context for steps that complete or undo what a log has already accepted. They must succeed even if the
// caller's key is revoked meanwhile.
func WithoutCaller(ctx context.Context) context.Context { return WithAPIKey(ctx, 0) }

// onlyKey is a Caller of which nothing but the API key is known.
type onlyKey apikey.ID

func (k onlyKey) APIKey() apikey.ID { return apikey.ID(k) }

// RevokeInGroups logs a key's revocation in every group of events.
func (s *Set) RevokeInGroups(ctx context.Context, key apikey.ID) error {
	return s.CommitInGroups(ctx, &apikey.Revoke{Key: key})
}

// CommitInGroups logs a revocation in every group of events that does not have it yet.
func (s *Set) CommitInGroups(ctx context.Context, revocation command.Command) error {
	ctx = WithoutCaller(ctx) // a key may revoke itself
	errs := make([]error, s.Groups())
	var all sync.WaitGroup
	for group := 1; group < s.Groups(); group++ { // group 0 is the cluster's directory
		if !s.Reader(group).HasRevocation(revocation) {
			all.Go(func() { _, errs[group] = s.Commit(ctx, group, revocation) })
		}
	}
	all.Wait()
	return cmp.Or(errs...)
}
