package replicas

import (
	"context"
	"errors"
	"time"

	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/outcome"
)

// This file deals with halted groups. A replica halts when it cannot continue, for example after a command has panicked. The other
// groups keep running, so calls that cover all groups go on without the halted one. Groups of events are numbered from 1, since group 0 is
// the cluster's directory.

// Halted reports whether this process cannot read a group because its replica has halted. Calls that cover all groups skip such a
// group, and mark their result as incomplete.
func (s *Set) Halted(group int) bool { return s.Reader(group).Halted() }

// HaltedGroups returns the groups that have halted, with bit n−1 for group n.
func (s *Set) HaltedGroups() (mask uint64) {
	for group := 1; group < s.Groups(); group++ {
		if s.Halted(group) {
			mask |= 1 << (group - 1)
		}
	}
	return mask
}

// SkipHalted returns nil if err says that a replica has halted, and then sets incomplete. It returns any other error as it is.
func SkipHalted(err error, incomplete *bool) error {
	if errors.Is(err, outcome.ErrHalted) {
		*incomplete = true
		return nil
	}
	return err
}

// EachRunningGroup calls fn for each group of events, once this replica has the consistency level of ctx there. It goes on
// without the groups that have halted; incomplete says that there was one.
func (s *Set) EachRunningGroup(ctx context.Context, fn func(group int) error) (incomplete bool, err error) {
	for group := 1; group < s.Groups() && err == nil; group++ {
		if err = s.AwaitFreshness(ctx, group); err == nil {
			err = fn(group)
		}
		err = SkipHalted(err, &incomplete)
	}
	return incomplete, err
}

// Skip resumes a halted group by skipping the command that panicked: see raftfsm.Node.Skip. It retries during an election.
func (s *Set) Skip(ctx context.Context, r raftfsm.SkipRequest) (*raftfsm.Skipped, error) {
	for end := time.Now().Add(ElectionWait); ; {
		done, err := s.leaderNode(r.Group).Skip(ctx, r)
		const retryable = false // a skip whose outcome is unknown is not sent again
		if !mayRetry(err, retryable) || time.Now().After(end) || !s.backOff(ctx) {
			return done, asNoQuorum(err)
		}
	}
}
