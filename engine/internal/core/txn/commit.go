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
	request, err := op.newRequest()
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

	// The log has rejected the command. Normally that is the end. But a prepaid request, whose caller has already charged the buyer,
	// needs one more step, and so does the retry of such a request, which the log rejects with ErrRemembered.
	rejection := op.explainRejection(request.Event, &result, explain)
	if request.Prepaid || result.Err == inventory.ErrRemembered {
		return op.endFailedAttempt(ctx, &request, rejection)
	}
	return none, rejection
}

// endFailedAttempt is called when this attempt has failed, and makes sure that all attempts of the request get the same response.
//
// That matters most for a prepaid request. Its caller refunds the buyer when it sees a rejection, so no delayed attempt may succeed
// afterwards. The rejection is therefore stored in the log, under the idempotency key.
func (op *Op[T]) endFailedAttempt(ctx context.Context, request *Request, failure error) (T, error) {
	// AgreeOnResult returns the result of another attempt, if there is one. Otherwise it returns this attempt's failure, after
	// storing it if the request is prepaid.
	agreed, err := request.AgreeOnResult(ctx, failure)
	if err != nil {
		var none T
		return none, err
	}

	// There is no error, so another attempt has succeeded, and the caller gets that success.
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

		// Build the command.
		built, err := op.buildOnCurrentState(ctx, request)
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

// buildOnCurrentState returns the request's plan. If this replica's state makes the request look invalid, the state may only be
// outdated. So Confirm then lets the replica catch up with the leader, and has the plan built once more.
func (op *Op[T]) buildOnCurrentState(ctx context.Context, request *Request) (built plan, err error) {
	err = Confirm(ctx, request.Event, func(event *catalog.Event) (buildErr error) {
		request.Event = event
		built, buildErr = op.build(request)
		return buildErr
	})
	return built, err
}

// build checks a request against this replica's state, and returns its plan.
func (op *Op[T]) build(request *Request) (plan, error) {
	// The fingerprint is a hash of the request's fields. It tells a retry from a different request that reuses the key.
	if err := op.setFingerprint(request); err != nil {
		return plan{}, err
	}

	if op.Optimistic {
		// Other operations leave it to the log to recognize a retry. An optimistic one must look for an earlier result before its
		// checks, because the first attempt may itself have changed what the checks read.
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
