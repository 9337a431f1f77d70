package txn

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/internal/errcode"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// Commit stores a rejection in the event's log, where it stops the request's command. Other writes go to the directory, to several
// groups, or to an event that does not exist yet. Their attempts announce themselves in the directory, which stores the rejection:
// see directory.BeginAttempt.

const directoryGroup = 0

// ErrSuperseded means that an earlier attempt of the request took effect, and that a later request has replaced what it set.
var ErrSuperseded = errors.New("usher: this request was applied before, and a later one has replaced it: to apply it again, use a new idempotency key")

var errEventGone = fmt.Errorf("%w: this request was applied to it before. For a new event with the same id, use a new idempotency key", shard.ErrEventDeleted)

// Once runs write, and makes its rejection final for all attempts with the same key, and a request with the same JSON. write must
// itself recognize the retry of a request that has succeeded: see replicas.IsRepeat.
func Once(ctx context.Context, set *replicas.Set, key Key, request any, write func(context.Context) error) error {
	if key.Value == "" || ctx.Value(resumableKey{}) != nil {
		return write(ctx)
	}
	encoded, err := json.Marshal(request)
	if err != nil { // write rejects such a request at every attempt
		return write(ctx)
	}
	ctx, end, err := BeginAttempt(ctx, set, key, serving.Write{Fields: []string{string(encoded)}})
	if err != nil {
		return err
	}
	return end(write(ctx))
}

// IsAnnounced reports whether this replica knows of an attempt that has called Once with the same key and request.
func IsAnnounced(set *replicas.Set, key Key, request any) (announced bool) {
	encoded, _ := json.Marshal(request) // on an error, Once announces nothing either
	hash := requestHash(key, string(encoded))
	_ = set.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { announced = d.HasRequest(hash) }) // a stopped replica fails the next step
	return announced
}

func requestHash(key Key, fields ...string) [16]byte {
	caller := key.Caller
	if key.MayRetryAnonymous { // the first attempt may have been sent without the caller's name
		caller = ""
	}
	return input.HalfFingerprint(slices.Concat([]string{caller, key.Operation, key.Value}, fields)...)
}

// attemptKey marks the context of an attempt, whose steps need no attempts of their own.
type attemptKey struct{}

type attempt struct {
	directory.Attempt
	set     *replicas.Set
	subject uint64
	keyed   bool
	repeat  bool // an earlier attempt has taken effect
}

// BeginAttempt is Once in two steps. Unless it fails, the caller must make the write with the returned context, and pass its
// error, which may be nil, through end.
func BeginAttempt(ctx context.Context, set *replicas.Set, key Key, w serving.Write) (_ context.Context, end func(error) error, _ error) {
	a := &attempt{set: set, keyed: key.Value != ""}
	if w.Replaces != "" {
		a.subject = shortHash(w.Replaces)
	}
	needsRecord := a.keyed || a.subject != 0
	supported := set.Supports(shard.FinalRejectionsVersion)
	switch {
	case a.keyed && !supported:
		return ctx, unlessRemembered, nil
	case !needsRecord || !supported || ctx.Value(attemptKey{}) != nil:
		return ctx, func(err error) error { return err }, nil
	}

	// A request without a key has no other attempts. It only has to supersede the request before it.
	if a.keyed {
		if err := a.begin(ctx, key, w); err != nil {
			return ctx, nil, err
		}
	}
	if a.repeat {
		ctx = replicas.WithRepeat(ctx)
	}
	return context.WithValue(ctx, attemptKey{}, a), func(err error) error { return a.end(ctx, err) }, nil
}

// unlessRemembered ends an attempt that the directory cannot record, because some nodes are not upgraded.
func unlessRemembered(err error) error {
	if needsStoring(err) {
		return replicas.MaybeApplied(err)
	}
	return err
}

func needsStoring(err error) bool {
	return claimsToBeFinal(err) && !errors.Is(err, inventory.ErrRemembered)
}

func shortHash(text string) uint64 {
	hash := input.HalfFingerprint(text)
	return binary.LittleEndian.Uint64(hash[:]) | 1
}

func (a *attempt) begin(ctx context.Context, key Key, w serving.Write) error {
	if err := input.CheckOptionalText("Idempotency-Key", key.Value); err != nil {
		return err
	}
	a.Key = requestHash(key, w.Fields...)
	a.Nonce = shortHash(rand.Text())
	if input.CheckOptionalText("event_id", w.EventID) == nil { // no event has another id
		a.EventID = w.EventID
	}

	result, err := a.set.Commit(ctx, directoryGroup, &directory.BeginAttempt{Attempt: a.Attempt, Caller: shortHash(key.Caller)})
	if failure, ok := errors.AsType[*outcome.Error](err); ok {
		return replicas.NotApplied(failure.Err) // the announcement may be in the log, but the write is not
	}
	if err != nil {
		return err
	}

	switch directory.Verdict(result.Count) {
	case directory.Rejected:
		return a.remembered(ctx)
	case directory.Superseded:
		return replicas.Applied(ErrSuperseded)
	case directory.EventDeleted:
		return replicas.Applied(errEventGone)
	case directory.Applied:
		a.repeat = true
	}
	return nil
}

func (a *attempt) remembered(ctx context.Context) error {
	if err := a.set.AwaitWrites(ctx, directoryGroup); err != nil {
		return err
	}
	var reason []byte
	if err := a.set.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { reason = d.Rejection(a.Key) }); err != nil {
		return err
	}
	return replayRejection(reason)
}

// end returns failure with the outcome of the whole request.
func (a *attempt) end(ctx context.Context, failure error) error {
	cmd := &directory.EndAttempt{Attempt: a.Attempt}
	switch outcomeOf(failure) {
	case outcome.Unknown:
		return failure
	case outcome.Applied:
		cmd.Applied = true
		cmd.Subject = a.subject
	case outcome.NotApplied:
		if !a.keyed {
			return failure
		}
		if needsStoring(failure) {
			cmd.Reason = encodeRejection(failure)
		}
	}

	// The attempt must end even if its caller has gone, or has just revoked its own API key.
	result, err := a.set.Commit(replicas.WithoutCaller(context.WithoutCancel(ctx)), directoryGroup, cmd)
	verdict := directory.Verdict(result.Count)
	switch {
	case cmd.Reason == nil:
		return failure
	case err != nil || verdict == directory.Undecided:
		return replicas.MaybeApplied(failure)
	case verdict == directory.Applied:
		return replicas.Applied(failure)
	}
	return Final(failure)
}

// outcomeOf trusts no error that can come from any step of a write.
func outcomeOf(err error) outcome.Outcome {
	if _, marked := errors.AsType[*outcome.Error](err); marked || err == nil {
		return outcome.Of(err)
	}
	partial, ok := errors.AsType[errcode.Partial](err)
	if ok && partial.IsPartial() || !replicas.IsRejection(err) || errcode.Of(err) == errcode.Internal {
		return outcome.Unknown
	}
	return outcome.NotApplied
}
