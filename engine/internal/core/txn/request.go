package txn

import (
	"cmp"
	"context"
	"errors"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// Request is a write to an event, as its idempotency key identifies it. All attempts of a request have one result, and the
// methods here ensure that. Commit, claims and checkouts share them.
type Request struct {
	Event  *catalog.Event
	Key    inventory.Key // zero: there is none
	Former *[16]byte     // the key's hash if the request was first sent without an API key: see Key.Hash
	// Prepaid means that the caller has taken money for the request, and will refund it after a rejection. So a rejection is
	// logged, and stays the key's result: an earlier attempt may still be waiting in another node.
	Prepaid bool

	unresolved bool // the request names a seat or category that the chart lacks now: see Key.SetNumberedFields
}

// Propose proposes a command that has the request's key, as replicas.Set.Propose does.
func (r *Request) Propose(ctx context.Context, cmd command.Command, retryable bool) (shard.Result, error) {
	p := propose.NewRequest()
	p.Cmd = cmd
	if _, keyed := p.RequestKey(); keyed != nil {
		p.FormerKey = r.Former
	}
	return r.Event.Replicas.Propose(ctx, r.Event.Group, p, retryable)
}

// Recall writes to res the result that this replica has for the request, as shard.State.Recall does, and reports whether it has
// one. If the key was used for another request, the result is ErrIdempotencyMismatch.
func (r *Request) Recall(res *shard.Result) (known bool) {
	if r.Key.IsZero() {
		return false
	}
	g := r.Event.Replicas.Reader(r.Event.Group)
	_ = g.View(func(s *shard.State) { // a replica that has stopped fails the next step
		key := s.KnownKey(g.Now(), r.Event.No, r.Key, r.Former)
		known = s.Recall(g.Now(), r.Event.No, &key, res)
	})
	return known
}

// Reject ends a request whose attempt has failed with cause. If another attempt has succeeded, it returns that result. Otherwise it
// returns the caller's error. If cause was found without the log, it must have been confirmed: see Confirm.
func (r *Request) Reject(ctx context.Context, cause error) (res shard.Result, err error) {
	set := r.Event.Replicas
	switch {
	case !replicas.IsRejection(cause):
		return res, cause
	case errors.Is(cause, inventory.ErrRemembered):
		res.Err = inventory.ErrRemembered
	case r.Recall(&res):
		if res.Err == inventory.ErrIdempotencyMismatch && r.unresolved { // it may be a retry from before cluster version 16
			return res, cause
		}
	case !r.Prepaid:
		return res, cause
	default:
		if version, err := set.Version(ctx, raftfsm.Version16); err != nil || version < raftfsm.Version16 {
			return res, cmp.Or(err, cause)
		}
		reason := encodeRejection(cause)
		res, err = r.Propose(ctx, &shard.Reject{Event: r.Event.No, Key: r.Key, Reason: reason}, true)
		if err != nil {
			return res, err
		}
		if res.Err == nil && !res.Replayed {
			return res, decodeRejection(reason) // not cause itself, so that this attempt and its retries get the same error
		}
	}
	if res.Err == inventory.ErrRemembered {
		return res, r.remembered(ctx)
	}
	return res, res.Err
}

// remembered returns the rejection that the log has stored for the request.
func (r *Request) remembered(ctx context.Context) error {
	ref := r.Event
	if err := ref.Replicas.AwaitWrites(ctx, ref.Group); err != nil {
		return err
	}
	var reason []byte
	g := ref.Replicas.Reader(ref.Group)
	if err := g.View(func(s *shard.State) {
		reason = s.Event(ref.No).Rejection(s.KnownKey(g.Now(), ref.No, r.Key, r.Former).Hash)
	}); err != nil {
		return err
	}
	return decodeRejection(reason)
}
