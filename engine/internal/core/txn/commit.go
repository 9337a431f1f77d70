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
//
// A Request is one attempt at an Op. It carries the hashed key, and a catalog.Event: this node's immutable copy of the event's
// settings and chart.

// Commit performs a write, and returns its response. explain converts a rejection by the log to the error that the caller returns.
func Commit[T any](ctx context.Context, op Op[T], explain func(*catalog.Event, *shard.Result) error) (T, error) {
	var none T

	// Hash the caller's idempotency key, or make up a key if the caller sent none.
	request, err := op.newRequest(ctx)
	if err != nil {
		return none, err
	}

	// Build the command, and send it through the log.
	result, err := op.decide(ctx, &request)
	if err != nil {
		// The log has given no result: a check has failed, or the cluster is unavailable.
		return op.endFailedAttempt(ctx, &request, err)
	}
	if result.Err == nil {
		return op.respond(ctx, request.Event, &result)
	}

	// The log has rejected the command. Normally that is the end, except for a prepaid request: its caller has already charged the
	// buyer, and will refund the money when it sees the rejection. No delayed attempt may succeed after that refund, so such a
	// rejection is stored under the idempotency key. The log then rejects all later attempts with ErrRemembered.
	rejection := op.explainRejection(request.Event, &result, explain)
	mustBeStored := request.Prepaid
	wasStoredEarlier := result.Err == inventory.ErrRemembered
	if mustBeStored || wasStoredEarlier {
		return op.endFailedAttempt(ctx, &request, rejection)
	}
	return none, rejection
}

// endFailedAttempt returns the response that all attempts of a request must get, after this attempt has failed.
func (op *Op[T]) endFailedAttempt(ctx context.Context, request *Request, failure error) (T, error) {
	// If another attempt already has a result, that result counts. Otherwise this attempt's failure counts, and AgreeOnResult
	// stores it if the request is prepaid.
	agreed, agreedErr := request.AgreeOnResult(ctx, failure)
	if agreedErr != nil {
		var none T
		return none, agreedErr
	}

	// Another attempt has succeeded, so the caller gets that success.
	return op.respond(ctx, request.Event, &agreed)
}

// MaxTries is how often an optimistic operation builds its command before it gives up, unless Op.MaxTries sets another limit.
const MaxTries = 16

// decide builds the command and proposes it, and repeats both after a conflict. It returns the log's result, which may be a
// rejection. Afterwards, request.Event is the version of the event for which the command was built.
func (op *Op[T]) decide(ctx context.Context, request *Request) (shard.Result, error) {
	maxTries := cmp.Or(op.MaxTries, MaxTries)
	for try := 1; ; try++ {
		mayTryAgain := op.Optimistic && try < maxTries

		// An optimistic operation must start from what the leader has, or its command would conflict for certain.
		if op.Optimistic {
			current, err := request.Event.Catalog.Current(ctx, request.Event)
			if err != nil {
				return shard.Result{}, err
			}
			request.Event = current
		}

		// Build the command. If that fails, Confirm lets this replica catch up with the leader, and builds it once more.
		var built plan
		err := Confirm(ctx, request.Event, func(event *catalog.Event) (err error) {
			request.Event = event
			built, err = op.build(request)
			return err
		})
		switch {
		case err != nil && mayTryAgain && request.Event.Stale():
			continue // The event has changed meanwhile, which may be the cause of the error.
		case err != nil:
			return shard.Result{}, err
		case built.isRetry:
			return built.earlierResult, nil
		}

		// Propose the command. If its outcome is unknown, as after an election, Propose repeats it, unless the operation forbids that.
		mayRepeat := !op.AtMostOnce
		result, err := request.Propose(ctx, built.command, mayRepeat)
		if err == nil && mayTryAgain && isConflict(result.Err) {
			continue
		}
		return result, err
	}
}

// A plan says how a request gets its result: by proposing a command or, for a retry, from an earlier attempt.
type plan struct {
	command       command.Command
	isRetry       bool
	earlierResult shard.Result // valid if isRetry is set
}

// build checks a request against this replica's state, and returns its plan.
func (op *Op[T]) build(request *Request) (plan, error) {
	// The fingerprint is a hash of the request's fields. It tells a retry from a different request that reuses the key.
	if err := op.setFingerprint(request); err != nil {
		return plan{}, err
	}

	if op.Optimistic {
		// Look for an earlier result before any check, because the first attempt may itself have changed what the checks read.
		var earlier shard.Result
		if request.Recall(&earlier) {
			return plan{isRetry: true, earlierResult: earlier}, nil
		}

		// The caller may insist on one version of the event's settings.
		if op.IfVersion != 0 && op.IfVersion != request.Event.Version {
			return plan{}, boxoffice.ErrSettingsChanged
		}
	}

	cmd, err := op.Command(request.Event, request.Key)
	return plan{command: cmd}, err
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
