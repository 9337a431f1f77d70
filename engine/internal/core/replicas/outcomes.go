package replicas

import (
	"context"
	"errors"

	"github.com/usherhq/usher/raftfsm/outcome"
)

func Applied(err error) error {
	if err == nil {
		return nil
	}
	return &outcome.Error{Outcome: outcome.Applied, Err: err}
}

func NotApplied(err error) error {
	return &outcome.Error{Outcome: outcome.NotApplied, Err: err}
}

func MaybeApplied(err error) error {
	return &outcome.Error{Outcome: outcome.Unknown, Err: err}
}

// AsClosed replaces context.Canceled by ErrClosed, and keeps the outcome. It is for work that ran with the engine's context,
// which no caller cancels.
func AsClosed(err error) error {
	if !errors.Is(err, context.Canceled) {
		return err
	}
	return &outcome.Error{Outcome: outcome.Of(err), Err: outcome.ErrClosed}
}

// AfterSteps marks the error of an operation with several writes, of which done have taken effect. Once one has, the operation's
// outcome is unknown.
func AfterSteps(done int, err error) error {
	if err == nil || done == 0 {
		return err
	}
	return MaybeApplied(err)
}
