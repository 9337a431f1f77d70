package replicas

import (
	"context"
	"errors"
	"time"

	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/outcome"
)

// Halted reports whether the local replica of a group cannot continue, for example after a command has panicked. Calls that cover
// all groups skip it, and mark their result as incomplete.
func (s *Set) Halted(group int) bool { return s.Reader(group).Halted() }

// HaltedGroups sets bit n−1 if group n has halted.
func (s *Set) HaltedGroups() (mask uint64) {
	for group := 1; group < s.Groups(); group++ {
		if s.Halted(group) {
			mask |= 1 << (group - 1)
		}
	}
	return mask
}

func SkipHalted(err error, incomplete *bool) error {
	if errors.Is(err, outcome.ErrHalted) {
		*incomplete = true
		return nil
	}
	return err
}

// EachRunningGroup calls fn for each group of events, at the consistency level of ctx. incomplete says that a halted group was skipped.
func (s *Set) EachRunningGroup(ctx context.Context, fn func(group int) error) (incomplete bool, err error) {
	for group := 1; group < s.Groups() && err == nil; group++ {
		if err = s.AwaitFreshness(ctx, group); err == nil {
			err = fn(group)
		}
		err = SkipHalted(err, &incomplete)
	}
	return incomplete, err
}

func (s *Set) Skip(ctx context.Context, r raftfsm.SkipRequest) (*raftfsm.Skipped, error) {
	for end := time.Now().Add(ElectionWait); ; {
		done, err := s.leaderNode(r.Group).Skip(ctx, r)
		const retryable = false // a skip whose outcome is unknown is not sent again
		if !mayRetry(err, retryable) || time.Now().After(end) || !s.backOff(ctx) {
			return done, asNoQuorum(err)
		}
	}
}
