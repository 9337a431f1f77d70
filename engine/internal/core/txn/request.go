package txn

import (
	"context"
	"errors"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// A client may send a request several times, to different nodes, with the same idempotency key. This file ensures that all these
// attempts have one result, even if one node would reject an attempt without asking the log.

// Request is a write to an event, as its idempotency key identifies it. Commit, claims and checkouts share its methods.
type Request struct {
	Event  *catalog.Event
	Key    inventory.Key // zero if the request has no key
	Former *[16]byte     // the hash that the key had if the request was first sent without an API key; see Key.Hash
	// Prepaid means that the caller has taken money for the request, and will refund it after a rejection. So a rejection is
	// logged, and stays the key's result: an earlier attempt may still be waiting in another node, and must not succeed later.
	Prepaid bool

	unresolved bool // the request names a seat or category that the chart lacks now; see Key.SetNumberedFields
}

// Propose sends a command that carries the request's key through the Raft log that holds the event, and returns its result. If retryable
// is set, the command is proposed again when its outcome is unknown.
func (r *Request) Propose(ctx context.Context, cmd command.Command, retryable bool) (shard.Result, error) {
	return r.Event.Replicas.Propose(ctx, r.Event.Group, r.proposal(cmd), retryable)
}

// Begin is Propose in two steps, for a command that is safe to retry. with may be nil.
func (r *Request) Begin(ctx context.Context, with *replicas.Together, cmd command.Command) replicas.Proposal {
	return r.Event.Replicas.Begin(ctx, with, r.Event.Group, r.proposal(cmd))
}

func (r *Request) proposal(cmd command.Command) *propose.Request {
	proposal := propose.NewRequest()
	proposal.Cmd = cmd
	if _, key := proposal.RequestKey(); key != nil { // only some commands can have a former key
		proposal.FormerKey = r.Former
	}
	return proposal
}

// Recall reports whether this replica has a result for the request's key, and if so writes it to result. If the key was used for
// another request, that result is ErrIdempotencyMismatch.
func (r *Request) Recall(result *shard.Result) (known bool) {
	if r.Key.IsZero() {
		return false
	}
	group := r.Event.Replicas.Reader(r.Event.Group)
	_ = group.View(func(state *shard.State) { // a replica that has stopped fails the next step
		// KnownKey picks the form of the key under which an earlier attempt is stored, which may be the former hash.
		key := state.KnownKey(group.Now(), r.Event.No, r.Key, r.Former)
		known = state.Recall(group.Now(), r.Event.No, &key, result)
	})
	return known
}

// AgreeOnResult decides the response to a request whose attempt has failed with cause. If another attempt with the same key has a result,
// it returns that result. Otherwise it returns the error. For a prepaid request, it first stores the rejection in the log.
//
// cause may come from this node's own checks, and not from the log. In that case the caller must have made these checks on a replica that
// had caught up with the leader. Confirm does that.
func (r *Request) AgreeOnResult(ctx context.Context, cause error) (result shard.Result, err error) {
	// A failure such as a timeout says nothing about the request, which may be retried.
	if !replicas.IsRejection(cause) {
		return result, cause
	}

	switch {
	case errors.Is(cause, inventory.ErrRemembered):
		// The log has a stored rejection, which is fetched below.
		result.Err = inventory.ErrRemembered
	case r.Recall(&result):
		// Another attempt has a result, which prevails, with one exception. Before cluster version 16, a request's fingerprint was a hash
		// of its seat numbers. If the chart no longer has one of the seats, that hash cannot be computed again. A mismatch then proves
		// nothing, since the request may well be a retry.
		if result.Err == inventory.ErrIdempotencyMismatch && r.unresolved {
			return result, cause
		}
	case !r.Prepaid:
		// No money depends on the rejection, so it need not be stored.
		return result, cause
	default:
		// Store the rejection in the log. Another attempt may still get there first.
		const retryable = true
		reason := encodeRejection(cause)
		result, err = r.Propose(ctx, &shard.Reject{Event: r.Event.No, Key: r.Key, Reason: reason}, retryable)
		if err != nil {
			return result, err
		}
		if storedNow := result.Err == nil && !result.Replayed; storedNow {
			return result, decodeRejection(reason) // not cause itself, so that this attempt and its retries get the same error
		}
	}

	// result now belongs to another attempt.
	if result.Err == inventory.ErrRemembered {
		return result, r.remembered(ctx)
	}
	return result, result.Err
}

// remembered returns the rejection that the log has stored for the request. It first waits until this replica has that entry.
func (r *Request) remembered(ctx context.Context) error {
	target := r.Event
	if err := target.Replicas.AwaitWrites(ctx, target.Group); err != nil {
		return err
	}

	var reason []byte
	group := target.Replicas.Reader(target.Group)
	err := group.View(func(state *shard.State) {
		event := state.Event(target.No)
		key := state.KnownKey(group.Now(), target.No, r.Key, r.Former)
		reason = event.Rejection(key.Hash)
	})
	if err != nil {
		return err
	}
	return decodeRejection(reason)
}
