package replicas

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/usherhq/usher/engine/timing"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file sends one command to the leader of a group, and retries it through elections. Every error carries an outcome, which
// says whether the command was applied, was not, or may have been. A rejection by the state machine, such as a taken seat, is a
// result and not an error.

// Propose runs a command in a group and returns the state machine's result. The caller must not use
// the request afterwards. Propose waits out elections. It retries a command whose outcome is
// unknown only if retryable says that this is safe: the command has an idempotency key, or is
// idempotent by nature.
func (s *Set) Propose(ctx context.Context, group int, r *propose.Request, retryable bool) (shard.Result, error) {
	res, err := s.ProposeFull(ctx, group, r, retryable)
	return res.Result, err
}

// ProposeFull runs a command as Propose does, and returns the whole result, which for commands such as joins has more than
// shard.Result.
func (s *Set) ProposeFull(ctx context.Context, group int, r *propose.Request, retryable bool) (command.Result, error) {
	if minVersion := r.Since(); minVersion > 1 { // a node halts at a command that it does not know
		if err := s.AwaitVersion(ctx, minVersion, "requests of this kind"); err != nil {
			return command.Result{}, err
		}
	}
	Pause(ctx)
	r, err := s.Decide(ctx, group, r, retryable)
	if err != nil {
		return command.Result{}, err
	}

	// Copy the result out of the request, whose memory is reused.
	res := r.Result
	res.Conflicts = append([]inventory.Conflict(nil), res.Conflicts...)
	r.Free()
	return res, nil
}

// Decide runs a command as Propose does, but does not copy the result. The result is in the request that Decide returns, which the
// caller must free. That may be another request than r.
func (s *Set) Decide(ctx context.Context, group int, r *propose.Request, retryable bool) (*propose.Request, error) {
	r.APIKey = s.APIKey(ctx)
	ctx, wait := s.BeginWait(ctx, timing.Log, group)
	err := s.proposeOnce(ctx, group, r)
	if err != nil {
		r, err = s.retry(ctx, group, r, retryable, err)
	}
	wait.End(err)
	return r, err
}

// retry continues Decide after the first attempt has failed with err.
func (s *Set) retry(ctx context.Context, group int, r *propose.Request, retryable bool, err error) (*propose.Request, error) {
	return s.retryWith(ctx, r, retryable, err, func(r *propose.Request) error { return s.proposeOnce(ctx, group, r) })
}

// retryWith repeats attempt, with a backoff, until it succeeds, fails in a way that must not be retried, or ElectionWait is over.
// err is the error of the first attempt.
func (s *Set) retryWith(ctx context.Context, r *propose.Request, retryable bool, err error, attempt func(*propose.Request) error) (*propose.Request, error) {
	deadline := time.Now().Add(ElectionWait)
	maybeApplied := false // whether an earlier attempt may have been applied
	for err != nil {
		if !mayRetry(err, retryable) || time.Now().After(deadline) || !s.backOff(ctx) {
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

	// An earlier attempt of an extension may have been applied already, which changes how its result must be read.
	if extend, ok := r.Cmd.(*shard.Extend); ok && maybeApplied {
		extend.Repeated(&r.Result.Result)
	}
	return r, nil
}

// errOffering means that the log has deferred a command, because free seats must first be offered to a waiting list. The command is
// retried; if the retries time out, the caller sees an overload.
var errOffering = NotApplied(fmt.Errorf("%w: %w", outcome.ErrOverload, boxoffice.ErrOffering))

// proposeOnce sends the command to this process's replica if it leads the group, and otherwise to
// the node that does.
func (s *Set) proposeOnce(ctx context.Context, group int, r *propose.Request) (err error) {
	if g := s.Leader(group); g != nil {
		err = g.Propose(ctx, r)
	} else if err = s.nodes[0].Propose(ctx, group, r); err != nil && mayRetry(err, false) && s.owner.Err() != nil {
		// The command reached no node. This check comes last, because a checkout may still get a
		// result while the engine is being closed.
		return NotApplied(s.owner.Err())
	}

	if err == nil && r.Result.Err == apikey.ErrRevoked {
		return NotApplied(apikey.ErrRevoked) // not a result, since it says nothing of an earlier attempt
	}
	if err == nil && r.Result.Err == boxoffice.ErrOffering {
		return errOffering
	}
	return err
}

// mayRetry reports whether a command that failed with err may be proposed again.
func mayRetry(err error, retryable bool) bool {
	if errors.Is(err, outcome.ErrNotLeader) || errors.Is(err, outcome.ErrNoQuorum) {
		return retryable || outcome.Of(err) == outcome.NotApplied
	}
	return err == errOffering
}

// asNoQuorum replaces ErrNotLeader by ErrNoQuorum, because callers need not know about routing.
func asNoQuorum(err error) error {
	if errors.Is(err, outcome.ErrNotLeader) {
		return &outcome.Error{Outcome: outcome.Of(err), Err: fmt.Errorf("%w: no leader", outcome.ErrNoQuorum)}
	}
	return err
}

// Applied marks an error that occurred after the write had taken effect.
func Applied(err error) error {
	if err == nil {
		return nil
	}
	return &outcome.Error{Outcome: outcome.Applied, Err: err}
}

// NotApplied marks an error of a write that had no effect and will have none.
func NotApplied(err error) error {
	return &outcome.Error{Outcome: outcome.NotApplied, Err: err}
}

// MaybeApplied marks an error of a write that may have taken effect.
func MaybeApplied(err error) error {
	return &outcome.Error{Outcome: outcome.Unknown, Err: err}
}

// AsClosed converts the error of work that ran with the engine's context, for a caller whose own context has not ended.
func AsClosed(err error) error {
	if !errors.Is(err, context.Canceled) {
		return err
	}
	return &outcome.Error{Outcome: outcome.Of(err), Err: outcome.ErrClosed}
}

// AfterSteps marks the error of an operation with several writes. done counts those that have taken effect. Once one has, the
// operation's outcome is unknown, whatever that of the failed step is.
func AfterSteps(done int, err error) error {
	if err == nil || done == 0 {
		return err
	}
	return MaybeApplied(err)
}

// Commit proposes a command that is safe to retry, and returns a rejection as the error.
func (s *Set) Commit(ctx context.Context, group int, cmd command.Command) (shard.Result, error) {
	r := propose.NewRequest()
	r.Cmd = cmd
	res, err := s.Propose(ctx, group, r, true)
	return res, cmp.Or(err, res.Err)
}
