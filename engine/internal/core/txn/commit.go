package txn

import (
	"cmp"
	"context"
	"errors"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file is the path of every write to an event other than a claim for seats: a cancellation, a change of prices, and so on.
// The caller describes the write as an Op, whose Command function checks the request and builds a command for the Raft log. Commit
// supplies what all writes have in common:
//
//   - Idempotency. All attempts of a request that carry the same idempotency key get the result of the first attempt.
//   - Fresh checks. This node's replica may lag behind the leader, so it catches up before a request is rejected.
//   - Retries after conflicts. An "optimistic" Op builds its command from the current state. If that state changes before the command
//     is applied, the log rejects the command, and Commit builds it again.

// Commit performs a write, and returns its response. explain converts a rejection by the log to the error that the caller returns.
func Commit[T any](ctx context.Context, op Op[T], explain func(*catalog.Event, *shard.Result) error) (T, error) {
	var none T

	// Identify the request by its idempotency key.
	request, err := op.newRequest(ctx)
	if err != nil {
		return none, err
	}

	// Build the command, and send it through the log. There are two ways to fail: err means that the log has given no result, and
	// result.Err means that the log has rejected the command.
	result, err := op.decide(ctx, &request)

	// A rejection by the log is normally final, and is returned without waiting for this replica to catch up. Two kinds need the
	// next step. If the caller has already taken money (Prepaid), the rejection must be stored under the key, so that no delayed
	// attempt succeeds after the caller has refunded that money. And ErrRemembered only says that such a stored rejection exists.
	if err == nil && result.Err != nil {
		err = op.explainRejection(request.Event, &result, explain)
		isFinal := !request.Prepaid && result.Err != inventory.ErrRemembered
		if isFinal {
			return none, err
		}
	}

	// This attempt has failed, but all attempts must agree. Reject returns the result of another attempt if there is one, which may
	// be a success. Otherwise it returns the error, after storing it if the request is prepaid.
	if err != nil {
		result, err = request.Reject(ctx, err)
		if err != nil {
			return none, err
		}
	}

	return op.respond(ctx, request.Event, &result)
}

// newRequest returns the request with its hashed idempotency key. If the caller sent no key, a named operation gets a random key, so
// that its command can safely be proposed again when a result is lost. An Idempotent operation is safe to repeat without a key.
func (op *Op[T]) newRequest(ctx context.Context) (Request, error) {
	request, err := op.Key.Request(ctx, op.Event, op.Prepaid)
	if err != nil {
		return request, err
	}
	needsKey := op.Key.Operation != "" && !op.Idempotent
	if needsKey && request.Key.IsZero() {
		request.Key = op.Key.Random(op.Event)
	}
	return request, nil
}

// MaxTries is how often an optimistic operation builds its command before it gives up, unless Op.MaxTries sets another limit.
const MaxTries = 16

// decide builds the command and proposes it, and repeats both after a conflict. It returns the log's result, which may be a
// rejection. request.Event is an immutable version of the event's settings and chart; decide leaves there the version for which the
// command was built.
func (op *Op[T]) decide(ctx context.Context, request *Request) (result shard.Result, err error) {
	maxTries := cmp.Or(op.MaxTries, MaxTries)
	for try := 1; ; try++ {
		mayTryAgain := op.Optimistic && try < maxTries

		// An optimistic operation must start from what the leader has, or its command would conflict for certain.
		if op.Optimistic {
			current, err := request.Event.Catalog.Current(ctx, request.Event)
			if err != nil {
				return result, err
			}
			request.Event = current
		}

		// Build the command. If the event has changed meanwhile, an error may only mean that something that Command read is gone.
		cmd, alreadyDecided, err := op.build(ctx, request, &result)
		if err != nil && mayTryAgain && request.Event.Stale() {
			continue
		}
		if err != nil || alreadyDecided {
			return result, err
		}

		// Propose the command. If its outcome is unknown, as after an election, Propose repeats it where that is allowed.
		mayRepeat := !op.AtMostOnce
		result, err = request.Propose(ctx, cmd, mayRepeat)
		if err == nil && mayTryAgain && isConflict(result.Err) {
			continue
		}
		return result, err
	}
}

// build returns the command for a request. If the request is the retry of an optimistic operation whose result this replica
// already has, build writes that result to earlier instead, and reports alreadyDecided.
func (op *Op[T]) build(ctx context.Context, request *Request, earlier *shard.Result) (cmd command.Command, alreadyDecided bool, err error) {
	// If this function rejects the request, Confirm lets the replica catch up with the leader, and calls the function once more.
	err = Confirm(ctx, request.Event, func(event *catalog.Event) (err error) {
		request.Event = event

		// The fingerprint is a hash of the request's fields. It tells a retry from a different request that reuses the key.
		if err := op.setFingerprint(request); err != nil {
			return err
		}

		// Look for an earlier result first, because the first attempt may itself have changed the state that the checks read.
		if op.Optimistic {
			alreadyDecided = request.Recall(earlier)
			if alreadyDecided {
				return nil
			}
			if op.IfVersion != 0 && op.IfVersion != event.Version { // the caller insists on one version of the settings
				return boxoffice.ErrSettingsChanged
			}
		}

		cmd, err = op.Command(event, request.Key)
		return err
	})
	return cmd, alreadyDecided, err
}

// isConflict reports whether the log has rejected a command because another command changed what it was built from.
func isConflict(err error) bool {
	return errors.Is(err, boxoffice.ErrSettingsChanged) ||
		errors.Is(err, boxoffice.ErrChartChanged) ||
		errors.Is(err, boxoffice.ErrBookingChanged) ||
		errors.Is(err, shard.ErrUnknownChart) // the chart was dropped as unused just before the command that needs it
}

// explainRejection returns the caller's error for a command that the log has rejected. The operation's own explanation, if it has
// one, comes before the general one.
func (op *Op[T]) explainRejection(event *catalog.Event, result *shard.Result, explain func(*catalog.Event, *shard.Result) error) error {
	if op.Rejected != nil {
		if err := op.Rejected(event, result); err != nil {
			return err
		}
	}
	return explain(event, result)
}

// respond builds the response to a write that has succeeded: from the state with ReadBack, or from the log's result alone with Result.
func (op *Op[T]) respond(ctx context.Context, event *catalog.Event, result *shard.Result) (T, error) {
	var none T
	switch {
	case op.ReadBack != nil:
		// Wait until this replica has applied the command. The write has taken effect whatever happens now, so errors are
		// marked as Applied.
		if err := event.Replicas.AwaitWrites(ctx, event.Group); err != nil {
			return none, replicas.Applied(err)
		}
		response, err := op.ReadBack(event, result)
		if err != nil {
			return none, replicas.Applied(err)
		}
		return response, nil
	case op.Result != nil:
		return op.Result(result), nil
	default:
		return none, nil
	}
}
