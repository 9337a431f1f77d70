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

// Request is one attempt at a write to an event. All attempts with the same idempotency key have one result, even if a node would
// reject one of them without asking the log.
type Request struct {
	Event  *catalog.Event
	Key    inventory.Key // zero if the request has no key
	Former *[16]byte     // see Key.Hash
	// Remember makes a rejection the key's result in the log, so that an attempt that still waits in another node cannot succeed
	// later. Only claims do without: a stray hold expires.
	Remember bool
	// Prepaid means that the caller has taken money, and will refund it after any rejection. So even one that a retry could
	// overcome is remembered, and none is reported that the log has not stored.
	Prepaid bool

	unresolved bool // see Key.SetNumberedFields
}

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
// another request, that result is ErrIdempotencyMismatch. A halted replica cannot tell, and returns an error.
func (r *Request) Recall(result *shard.Result) (known bool, _ error) {
	if r.Key.IsZero() {
		return false, nil
	}
	group := r.Event.Replicas.Reader(r.Event.Group)
	err := group.View(func(state *shard.State) {
		key := state.KnownKey(group.Now(), r.Event.No, r.Key, r.Former)
		known = state.Recall(group.Now(), r.Event.No, &key, result)
	})
	return known, err
}

// AgreeOnResult decides the response after an attempt has failed with cause. It returns the result of another attempt if there is
// one, and otherwise the error, which it first logs if the request is to remember it.
//
// If cause comes from this node's own checks, they must have run on a replica that had caught up with the leader, as in Confirm.
func (r *Request) AgreeOnResult(ctx context.Context, cause error) (result shard.Result, err error) {
	// A failure such as a timeout says nothing about the request, which may be retried.
	if !replicas.IsRejection(cause) {
		return result, cause
	}

	isRemembered := errors.Is(cause, inventory.ErrRemembered)
	known := false
	if !isRemembered {
		known, err = r.Recall(&result)
	}
	switch {
	case err != nil:
		return result, err
	case isRemembered:
		result.Err = inventory.ErrRemembered
	case known:
		// Another attempt's result prevails, with one exception. Before cluster version 16, the fingerprint was a hash of seat
		// numbers, which cannot be computed again once the chart lacks one of the seats. A mismatch then proves nothing.
		if result.Err == inventory.ErrIdempotencyMismatch && r.unresolved {
			return result, cause
		}
	case !r.Prepaid && !r.mustKeep(cause):
		return result, cause
	default:
		result, err = r.reject(ctx, cause)
		if err != nil {
			return result, err
		}
	}

	if result.Err == inventory.ErrRemembered {
		return result, r.remembered(ctx)
	}
	return result, result.Err
}

// mustKeep reports whether a rejection must be logged even if the request is not prepaid.
func (r *Request) mustKeep(rejection error) bool { return r.Remember && claimsToBeFinal(rejection) }

// reject logs cause as the key's result, and returns it as the error. If another attempt reaches the log first, it returns that
// attempt's result instead.
func (r *Request) reject(ctx context.Context, cause error) (result shard.Result, err error) {
	hasRoom, hasRoomForDetails := r.roomForRejection()
	if !hasRoom && !r.Prepaid {
		return result, replicas.MaybeApplied(cause)
	}
	cmd := &shard.Reject{Event: r.Event.No, Key: r.Key, Reason: encodeShortRejection(cause)}
	if hasRoomForDetails {
		cmd.Reason = encodeRejection(cause)
	}

	const retryable = true
	result, err = r.Propose(ctx, cmd, retryable)
	switch {
	case err != nil:
		return result, err
	case result.Err == nil && !result.Replayed:
		return result, Final(cause)
	case errors.Is(result.Err, inventory.ErrIdempotencyFull) && !r.Prepaid:
		return result, replicas.MaybeApplied(cause)
	}
	return result, nil
}

func (r *Request) roomForRejection() (short, long bool) {
	short = true                                                                      // if this replica lacks the event, the log decides
	_ = Event(r.Event.Replicas, r.Event.Group, r.Event.No, func(state *shard.State) { // a stopped replica fails the next step
		if event := state.Live(r.Event.No); event != nil {
			short, long = event.RoomForRejection(&r.Key)
		}
	})
	return short, long
}

func (r *Request) remembered(ctx context.Context) error {
	target := r.Event
	if err := target.Replicas.AwaitWrites(ctx, target.Group); err != nil {
		return err
	}

	var reason []byte
	group := target.Replicas.Reader(target.Group)
	err := group.View(func(state *shard.State) {
		if event := state.Event(target.No); event != nil {
			key := state.KnownKey(group.Now(), target.No, r.Key, r.Former)
			reason = event.Rejection(&key)
		}
	})
	if err != nil {
		return err
	}

	switch {
	case reason == nil: // the key has served another request since, or the command had no fingerprint, as a check-in's
		return inventory.ErrIdempotencyMismatch
	case r.Prepaid: // the caller refunds the payment, and does not try again
		return decodeRejection(reason)
	}
	return replayRejection(reason)
}
