package txn

import (
	"context"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file has the description of a write that a caller gives to Commit, and two helpers for filling it in.
//
// Commit calls Op.Command to check the request and build a command, proposes that command to the event's Raft log, and builds the
// response with Op.Result or Op.ReadBack. A *catalog.Event is this node's immutable copy of an event's settings and chart.

// Op is one write to an event, with a response of type T. Only Event and Command are required.
type Op[T any] struct {
	Event *catalog.Event

	// Key is the caller's idempotency key. If the caller sent none, Command gets a random key, unless Idempotent is set.
	Key Key
	// Fields lists the values of the request. Their hash, the fingerprint, tells a retry from another request with the same key.
	// It stays in the log for 24 hours, across upgrades, so the list for an existing request must never change. A field that a
	// later release adds is listed only if the request sets it.
	Fields []string
	// NumberedFields is optional. Earlier releases fingerprinted some operations with seat numbers instead of seat ids. For these
	// operations, it returns the fields in that old form, so that a retry is recognized across an upgrade. Fields still holds the request
	// as it was sent, which identifies a retry even after seats were renamed or removed.
	NumberedFields func(event *catalog.Event) ([]string, error)
	// Prepaid means that the caller has taken money for the request, and will refund it after a rejection. The rejection is
	// then stored under the key, so that no other attempt can succeed later.
	Prepaid bool
	// Idempotent means that applying the command twice does no harm, so it needs no key of its own.
	Idempotent bool
	// AtMostOnce means that the command must not be proposed again if its outcome is unknown.
	AtMostOnce bool

	// Command builds the command, and may be called several times. Put every check that reads the chart, the settings or the state here,
	// and not before Commit. If such a check fails here, Commit still gives a retry its original response. It also lets a lagging node
	// catch up and check again before the request is rejected.
	Command func(event *catalog.Event, key inventory.Key) (command.Command, error)
	// Optimistic means that Command reads state, and that the log rejects the command if this state has changed since.
	// Command then sees what the leader has, and is called again after each conflict. It is not called for a retry whose
	// result the log already has.
	Optimistic bool
	// IfVersion, for an optimistic operation, is the version that the event's settings must have. If it is 0, any version will do.
	IfVersion uint32
	// MaxTries, for an optimistic operation, is how often to build the command. If it is 0, the constant MaxTries applies.
	MaxTries int

	// Rejected may return a more specific error for a command that the log has rejected, or nil. It is optional. If it
	// needs the state that caused the rejection, it reads that state with Cause.
	Rejected func(event *catalog.Event, res *shard.Result) error
	// Result builds the response from the command's result alone. It is optional.
	Result func(res *shard.Result) T
	// ReadBack builds the response from the state, instead of Result. It runs once this replica has applied the command. Its
	// errors are marked with outcome.Applied, because the write has taken effect.
	ReadBack func(event *catalog.Event, res *shard.Result) (T, error)
}

// newRequest returns the request, with the hash of the caller's idempotency key.
func (op *Op[T]) newRequest() (Request, error) {
	request, err := op.Key.Request(op.Event, op.Prepaid)
	if err != nil {
		return request, err
	}

	// If the caller sent no key, make a random one, so that the command can be proposed again when its result is lost. That is
	// unnecessary if the operation takes no keys, or if applying it twice does no harm.
	takesKeys := op.Key.Operation != ""
	if request.Key.IsZero() && takesKeys && !op.Idempotent {
		request.Key = op.Key.Random(op.Event)
	}
	return request, nil
}

// setFingerprint completes the request's key with the hash of the operation's fields. It returns the error of NumberedFields, but
// sets a fingerprint even then, so that a retry can still be recognized.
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

// Fixed returns an Op.Command that always yields cmd. It is for commands that carry no idempotency key and need no checks.
func Fixed(cmd command.Command) func(*catalog.Event, inventory.Key) (command.Command, error) {
	return func(*catalog.Event, inventory.Key) (command.Command, error) { return cmd, nil }
}

// Cause reads the state that made the log reject a command, for Op.Rejected. It first waits until this replica has that state.
func Cause[T any](ctx context.Context, event *catalog.Event, fn func(View) (T, error)) (none T, _ error) {
	if err := event.Replicas.AwaitWrites(ctx, event.Group); err != nil {
		return none, err
	}
	return Get(ctx, event, fn)
}
