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

// Commit performs a write other than a claim. All attempts with the same idempotency key get the result of the first, even if
// that is a rejection. explain converts a rejection by the log to the caller's error.
func Commit[T any](ctx context.Context, op Op[T], explain func(*catalog.Event, *shard.Result) error) (T, error) {
	var none T

	request, err := op.newRequest()
	if err != nil {
		return none, err
	}

	if ctx.Value(resumableKey{}) != nil {
		request.Remember = false
	}

	for {
		result, err := op.decide(ctx, &request)
		switch {
		case err != nil:
			return op.endFailedAttempt(ctx, &request, err)
		case result.Err == nil:
			return op.respond(ctx, request.Event, &result)
		case result.Err == inventory.ErrRemembered:
			return op.endFailedAttempt(ctx, &request, result.Err)
		}

		rejection := op.explainRejection(request.Event, &result, explain)
		if op.Reconsider != nil {
			rejection = op.Reconsider(rejection)
		}
		switch {
		case rejection == nil:
			continue
		case request.Prepaid || request.mustKeep(rejection):
			return op.endFailedAttempt(ctx, &request, rejection)
		}
		return none, rejection
	}
}

// Resumable keeps Commit and Once from remembering rejections. It is for the steps of a request that a retry with the same key must be able to
// complete.
func Resumable(ctx context.Context) context.Context {
	return context.WithValue(ctx, resumableKey{}, true)
}

type resumableKey struct{}

// endFailedAttempt gives all attempts of a request the same response.
func (op *Op[T]) endFailedAttempt(ctx context.Context, request *Request, failure error) (T, error) {
	agreed, err := request.AgreeOnResult(ctx, failure)
	if err != nil {
		var none T
		return none, err
	}

	// Another attempt has succeeded.
	return op.respond(ctx, request.Event, &agreed)
}

// MaxTries is the default of Op.MaxTries.
const MaxTries = 16

// decide builds and proposes the command, and repeats both after a conflict. The result may be a rejection. It leaves
// request.Event at the version for which the command was built.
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

		built, err := op.buildOnCurrentState(ctx, request)
		switch {
		case err != nil && mayTryAgain && request.Event.Stale():
			continue // the change may have caused the error
		case err != nil:
			return shard.Result{}, err
		case built.isRetry:
			return built.earlierResult, nil
		}

		mayRepeat := !op.AtMostOnce
		result, err := request.Propose(ctx, built.command, mayRepeat)
		if err == nil && mayTryAgain && isConflict(result.Err) {
			continue
		}
		return result, err
	}
}

type plan struct {
	command       command.Command
	isRetry       bool
	earlierResult shard.Result
}

func (op *Op[T]) buildOnCurrentState(ctx context.Context, request *Request) (built plan, err error) {
	err = Confirm(ctx, request.Event, func(event *catalog.Event) (buildErr error) {
		request.Event = event
		built, buildErr = op.build(request)
		return buildErr
	})
	return built, err
}

func (op *Op[T]) build(request *Request) (plan, error) {
	if err := op.setFingerprint(request); err != nil {
		return plan{}, err
	}

	if op.Optimistic {
		// Other operations leave it to the log to recognize a retry. An optimistic one must do so before its checks, because the
		// first attempt may have changed what they read.
		var earlier shard.Result
		if known, err := request.Recall(&earlier); known || err != nil {
			return plan{isRetry: known, earlierResult: earlier}, err
		}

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

func (op *Op[T]) explainRejection(event *catalog.Event, result *shard.Result, explain func(*catalog.Event, *shard.Result) error) error {
	if op.Rejected != nil {
		if err := op.Rejected(event, result); err != nil {
			return err
		}
	}
	return explain(event, result)
}

func (op *Op[T]) respond(ctx context.Context, event *catalog.Event, result *shard.Result) (T, error) {
	var none T
	switch {
	case op.ReadBack != nil:
		// The write has taken effect, whatever fails from here on.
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
