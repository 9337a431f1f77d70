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

// Op is one write to an event, with a response of type T.
type Op[T any] struct {
	Event *catalog.Event

	// Key is the caller's idempotency key. Without one, Command gets a random key, unless Idempotent is set.
	Key Key
	// Fields tell a retry from another request with the same key. Their hash stays in the log for 24 hours, so what an
	// operation lists here never changes: add a new field only if it is set.
	Fields []string
	// NumberedFields is for operations whose fingerprint in earlier releases has seat numbers in place of ids, and returns those
	// fields. Fields then has the request as it was sent, which still identifies a retry after seats were renamed or removed.
	NumberedFields func(ref *catalog.Event) ([]string, error)
	// Prepaid means that the request says that money has been taken: see Request.Prepaid.
	Prepaid bool
	// Idempotent means that applying the command twice does no harm, so it needs no key of its own.
	Idempotent bool
	// AtMostOnce means that the command must not be proposed again if its outcome is unknown.
	AtMostOnce bool

	// Command builds the command. Every check that reads the chart, the settings or the state belongs here, and not before Commit:
	// only then does a retry get its first response, and a lagging node catch up before it rejects. It may be called several times.
	Command func(ref *catalog.Event, key inventory.Key) (command.Command, error)
	// Optimistic means that Command reads state, and that the log rejects the command if this state has changed since.
	// Command then sees what the leader has, and is called again after each conflict. It is not called for a retry whose
	// result the log already has.
	Optimistic bool
	// IfVersion, for an optimistic operation, is the version that the event's settings must have; 0: any.
	IfVersion uint32
	// MaxTries, for an optimistic operation, is how often to build the command; 0 means the constant MaxTries.
	MaxTries int

	// Rejected may return a more specific error for a command that the log has rejected, or nil. It is optional. If it
	// needs the state that caused the rejection, it reads that with Cause.
	Rejected func(ref *catalog.Event, res *shard.Result) error
	// Result builds the response from the command's result alone. It is optional.
	Result func(res *shard.Result) T
	// ReadBack builds the response in place of Result. It runs once this replica has applied the command. Its errors are marked
	// with outcome.Applied, because the write has taken effect.
	ReadBack func(ref *catalog.Event, res *shard.Result) (T, error)
}

// Fixed is Op.Command for a command without a key.
func Fixed(cmd command.Command) func(*catalog.Event, inventory.Key) (command.Command, error) {
	return func(*catalog.Event, inventory.Key) (command.Command, error) { return cmd, nil }
}

// Commit runs an operation. explain converts a rejection in the log to the caller's error.
func Commit[T any](ctx context.Context, op Op[T], explain func(*catalog.Event, *shard.Result) error) (T, error) {
	var none T
	r, err := op.Key.Request(ctx, op.Event, op.Prepaid)
	if err != nil {
		return none, err
	}
	if r.Key.IsZero() && op.Key.Operation != "" && !op.Idempotent {
		r.Key = op.Key.Random(op.Event)
	}
	res, err := op.decide(ctx, &r)
	if err == nil && res.Err != nil {
		if op.Rejected != nil {
			err = op.Rejected(r.Event, &res)
		}
		if err == nil {
			err = explain(r.Event, &res)
		}
		if !r.Prepaid && res.Err != inventory.ErrRemembered {
			return none, err // final, so it does not wait for a replica that lags
		}
	}
	if err != nil {
		res, err = r.Reject(ctx, err)
		if err != nil {
			return none, err
		}
	}
	switch ref := r.Event; {
	case op.ReadBack != nil:
		if err := ref.Replicas.AwaitWrites(ctx, ref.Group); err != nil {
			return none, replicas.Applied(err)
		}
		out, err := op.ReadBack(ref, &res)
		if err != nil {
			return none, replicas.Applied(err)
		}
		return out, nil
	case op.Result != nil:
		return op.Result(&res), nil
	}
	return none, nil
}

// decide returns the log's result, which may be a rejection. It sets r.Event to the version that the command was built for.
func (op *Op[T]) decide(ctx context.Context, r *Request) (res shard.Result, err error) {
	for try := 1; ; try++ {
		if op.Optimistic {
			ref, err := r.Event.Catalog.Current(ctx, r.Event)
			if err != nil {
				return res, err
			}
			r.Event = ref
		}
		var cmd command.Command
		replayed := false
		err = Confirm(ctx, r.Event, func(ref *catalog.Event) (err error) {
			r.Event = ref
			if err := op.setFingerprint(r); err != nil {
				return err
			}
			replayed = op.Optimistic && r.Recall(&res)
			if replayed {
				return nil
			}
			if op.Optimistic && op.IfVersion != 0 && op.IfVersion != ref.Version {
				return boxoffice.ErrSettingsChanged
			}
			cmd, err = op.Command(ref, r.Key)
			return err
		})
		mayRetry := op.Optimistic && try < cmp.Or(op.MaxTries, MaxTries)
		switch {
		case err != nil && mayRetry && r.Event.Stale(): // what the command has read may be gone
			continue
		case err != nil || replayed:
			return res, err
		}
		res, err = r.Propose(ctx, cmd, !op.AtMostOnce)
		if err != nil || !mayRetry || !isConflict(res.Err) {
			return res, err
		}
	}
}

// setFingerprint completes the request's key. Its error is that of NumberedFields.
func (op *Op[T]) setFingerprint(r *Request) error {
	if op.NumberedFields == nil {
		op.Key.SetFields(r, op.Fields...)
		return nil
	}
	numbered, err := op.NumberedFields(r.Event)
	op.Key.SetNumberedFields(r, op.Fields, numbered, err == nil)
	return err
}

// MaxTries is how often a command is built for an event whose settings keep changing.
const MaxTries = 16

// isConflict reports whether the log has rejected a command because another one changed what it was built from.
func isConflict(err error) bool {
	return errors.Is(err, boxoffice.ErrSettingsChanged) || errors.Is(err, boxoffice.ErrChartChanged) || errors.Is(err, boxoffice.ErrBookingChanged) ||
		errors.Is(err, shard.ErrUnknownChart) // the chart was dropped as unused before the command that needs it
}

// Cause reads the state that made the log reject a command, for Op.Rejected. It first waits until this replica has that state.
func Cause[T any](ctx context.Context, ref *catalog.Event, fn func(View) (T, error)) (none T, _ error) {
	if err := ref.Replicas.AwaitWrites(ctx, ref.Group); err != nil {
		return none, err
	}
	return Get(ctx, ref, fn)
}
