package replicas

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/internal/auditlog"
	"github.com/usherhq/usher/internal/timing"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// Propose runs a command in a group, and waits out elections. The caller must not use the request afterwards. A command whose
// outcome is unknown is retried only if retryable is set, which is safe if it has an idempotency key or is idempotent by nature.
//
// Every error carries an outcome. A rejection by the state machine, such as a taken seat, is a result and not an error.
func (s *Set) Propose(ctx context.Context, group int, r *propose.Request, retryable bool) (shard.Result, error) {
	res, err := s.ProposeFull(ctx, group, r, retryable)
	return res.Result, err
}

// Commit is Propose for a command that is safe to retry. A rejection becomes the error.
func (s *Set) Commit(ctx context.Context, group int, cmd command.Command) (shard.Result, error) {
	r := propose.NewRequest()
	r.Cmd = cmd
	const retryable = true
	res, err := s.Propose(ctx, group, r, retryable)
	return res, cmp.Or(err, res.Err)
}

// ProposeFull is Propose for commands whose result is more than a shard.Result.
func (s *Set) ProposeFull(ctx context.Context, group int, r *propose.Request, retryable bool) (command.Result, error) {
	// A node halts at a command that it does not know.
	if minVersion := r.Since(); minVersion > opcode.Oldest {
		if err := s.AwaitVersion(ctx, minVersion); err != nil {
			return command.Result{}, err
		}
	}

	Pause(ctx)
	r, err := s.Decide(ctx, group, r, retryable)
	if err != nil {
		return command.Result{}, err
	}
	return takeResult(r), nil
}

func takeResult(r *propose.Request) command.Result {
	res := r.Result
	res.Conflicts = append([]inventory.Conflict(nil), res.Conflicts...)
	r.Free()
	if res.Err == command.ErrTooLarge {
		res.Err = errTooLarge
	}
	return res
}

var errTooLarge = &invalid.FieldError{Field: "request", Problem: "changes too much for one entry of the log: send it in parts, each for fewer tickets, nights or payments"}

// Decide is Propose without copying the result. The result is in the returned request, which may differ from r, and which the
// caller must free.
func (s *Set) Decide(ctx context.Context, group int, r *propose.Request, retryable bool) (*propose.Request, error) {
	entry := s.addCaller(ctx, group, r)
	ctx, wait := s.BeginWait(ctx, timing.Log, group)
	err := s.proposeOnce(ctx, group, r)
	if err != nil {
		r, err = s.retry(ctx, group, r, retryable, err)
	}
	wait.End(err)
	if err == nil {
		entry.Observe(&r.Result.Result)
	}
	return r, err
}

// addCaller attaches the API key and the audit entry in ctx. The entry may be nil.
func (s *Set) addCaller(ctx context.Context, group int, r *propose.Request) (entry *auditlog.Entry) {
	r.APIKey = s.APIKey(ctx)
	if s.Has(group) { // the directory has no outbox
		entry = auditlog.From(ctx)
	}
	entry.Attach(&r.Envelope)
	return entry
}

func (s *Set) retry(ctx context.Context, group int, r *propose.Request, retryable bool, err error) (*propose.Request, error) {
	return s.retryWith(ctx, r, retryable, err, func(r *propose.Request) error { return s.proposeOnce(ctx, group, r) })
}

func (s *Set) retryWith(ctx context.Context, r *propose.Request, retryable bool, err error, attempt func(*propose.Request) error) (*propose.Request, error) {
	deadline := time.Now().Add(ElectionWait)
	maybeApplied := false
	for err != nil {
		worthRetrying := mayRetry(err, retryable) && !time.Now().After(deadline)
		if !worthRetrying || !s.backOff(ctx) {
			if maybeApplied {
				err = &outcome.Error{Outcome: outcome.Unknown, Err: err}
			}
			return nil, asNoQuorum(err)
		}
		maybeApplied = maybeApplied || outcome.Of(err) == outcome.Unknown
		next := propose.NewRequest()
		next.Envelope = r.Envelope // the old request is not freed, because the new one shares its memory
		r = next
		err = attempt(r)
	}

	// An earlier attempt, whose response was lost, may have extended the hold to its limit. The log then rejects the retry,
	// although the caller got what it asked for. Repeated turns that into a success.
	if extend, ok := r.Cmd.(*shard.Extend); ok && maybeApplied {
		extend.Repeated(&r.Result.Result)
	}
	return r, nil
}

// errOffering means that the log has deferred a command until free seats are offered to a waiting list. If the retries time out,
// the caller sees an overload.
var errOffering = NotApplied(fmt.Errorf("%w: %w", outcome.ErrOverload, boxoffice.ErrOffering))

func (s *Set) proposeOnce(ctx context.Context, group int, r *propose.Request) (err error) {
	if err := s.Reader(group).CheckBarrier(); err != nil && !isAudit(r.Cmd) {
		return NotApplied(err)
	}
	if g := s.Leader(group); g != nil {
		err = g.Propose(ctx, r)
	} else {
		err = s.nodes[0].Propose(ctx, group, r)

		// The engine's end is checked only after the attempt, because a checkout may still get a result while the engine is closing.
		const retryable = false // mayRetry then accepts only a command that was certainly not applied
		reachedNoNode := err != nil && mayRetry(err, retryable)
		if reachedNoNode && s.owner.Err() != nil {
			return NotApplied(s.owner.Err())
		}
	}
	if err != nil {
		return err
	}
	return undecided(r)
}

// undecided returns an error for the two rejections by the log that do not decide a request.
func undecided(r *propose.Request) error {
	switch r.Result.Err {
	case apikey.ErrRevoked:
		return NotApplied(apikey.ErrRevoked) // an earlier attempt may have succeeded before the key was revoked
	case boxoffice.ErrOffering:
		return errOffering
	}
	return nil
}

// isAudit reports whether a command writes to the audit log. Such commands pass the barrier, because an operator may have to remove a
// member there, and no operator's action goes unrecorded.
func isAudit(c command.Command) bool {
	switch c.(type) {
	case *directory.BeginAudit, *directory.EndAudit:
		return true
	}
	return false
}

// mayRetry reports whether a command that failed with err may be proposed again. One that was deferred by errOffering or stopped
// at the barrier had no effect, and is always retried.
func mayRetry(err error, retryable bool) bool {
	if errors.Is(err, outcome.ErrNotLeader) || errors.Is(err, outcome.ErrNoQuorum) {
		return retryable || outcome.Of(err) == outcome.NotApplied
	}
	return err == errOffering || errors.Is(err, raftfsm.ErrAtBarrier)
}

// asNoQuorum hides ErrNotLeader, because callers need not know about routing.
func asNoQuorum(err error) error {
	if errors.Is(err, outcome.ErrNotLeader) {
		return &outcome.Error{Outcome: outcome.Of(err), Err: fmt.Errorf("%w: no leader", outcome.ErrNoQuorum)}
	}
	return err
}
