package replicas

import (
	"context"
	"errors"

	"github.com/usherhq/usher/raftfsm/outcome"
)

// This file marks the error of a write with its outcome, which tells the caller whether the write has taken effect, has not, or may
// have.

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

// AsClosed replaces context.Canceled by ErrClosed, and keeps the outcome. It is for work that ran with the engine's context: the
// cancellation then means that the engine was closed, and not that the caller gave up.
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
