package txn

import (
	"context"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// Op is one write, with a response of type T. Only Event and Command are required.
type Op[T any] struct {
	Event *catalog.Event

	// If Key is empty, Command gets a random key, unless Idempotent is set.
	Key Key
	// Fields lists the values of the request. Their hash, the fingerprint, tells a retry from another request with the same key.
	// It stays in the log for 24 hours, across upgrades, so the list for an existing request must never change. A field that a
	// later release adds is listed only if the request sets it.
	Fields []string
	// NumberedFields optionally returns the fields with seat numbers instead of ids, as earlier releases fingerprinted them, so
	// that a retry is recognized across an upgrade. Fields still holds the request as it was sent.
	NumberedFields func(event *catalog.Event) ([]string, error)
	// Prepaid is as in Request.
	Prepaid bool
	// Idempotent means that applying the command twice does no harm, so it needs no key of its own.
	Idempotent bool
	// AtMostOnce means that the command must not be proposed again if its outcome is unknown.
	AtMostOnce bool

	// Command may be called several times. Put every check of the chart, the settings or the state here, and not before Commit,
	// so that a retry still gets its original response, and a lagging node catches up before it rejects.
	Command func(event *catalog.Event, key inventory.Key) (command.Command, error)
	// Optimistic means that Command reads state, and that the log rejects the command if this state has changed since.
	// Command then sees what the leader has, and is called again after each conflict. It is not called for a retry whose
	// result the log already has.
	Optimistic bool
	// IfVersion, if not 0, is the version of the settings that an optimistic operation requires.
	IfVersion uint32
	// MaxTries is how often an optimistic operation builds its command. 0 means the constant MaxTries.
	MaxTries int

	// Rejected may return a more specific error for a rejection by the log, or nil. It reads the state behind the rejection with Cause.
	Rejected func(event *catalog.Event, res *shard.Result) error
	// Reconsider, if not nil, sees a rejection by the log before it becomes final. It returns the error to report, or nil to
	// build and propose the command again.
	Reconsider func(rejection error) error
	// Result builds the response from the command's result alone.
	Result func(res *shard.Result) T
	// ReadBack builds the response from the state, instead of Result. It runs once this replica has applied the command. Its
	// errors are marked with outcome.Applied.
	ReadBack func(event *catalog.Event, res *shard.Result) (T, error)
}

func (op *Op[T]) newRequest() (Request, error) {
	request, err := op.Key.Request(op.Event, op.Prepaid)
	if err != nil {
		return request, err
	}

	// A random key lets the command be retried when its result is lost.
	takesKeys := op.Key.Operation != ""
	if request.Key.IsZero() && takesKeys && !op.Idempotent {
		request.Key = op.Key.Random(op.Event)
	}
	return request, nil
}

// setFingerprint sets a fingerprint even if NumberedFields fails, so that a retry can still be recognized.
func (op *Op[T]) setFingerprint(request *Request) error {
	if op.NumberedFields == nil {
		op.Key.SetFields(request, op.Fields...)
		return nil
	}
	numbered, err := op.NumberedFields(request.Event)
	resolved := err == nil
	op.Key.SetNumberedFields(request, op.Fields, numbered, resolved)
	return err
}

// Fixed returns an Op.Command for a command that carries no idempotency key and needs no checks.
func Fixed(cmd command.Command) func(*catalog.Event, inventory.Key) (command.Command, error) {
	return func(*catalog.Event, inventory.Key) (command.Command, error) { return cmd, nil }
}

// Cause reads the state that made the log reject a command, once this replica has it.
func Cause[T any](ctx context.Context, event *catalog.Event, fn func(View) (T, error)) (none T, _ error) {
	if err := event.Replicas.AwaitWrites(ctx, event.Group); err != nil {
		return none, err
	}
	return Get(ctx, event, fn)
}
