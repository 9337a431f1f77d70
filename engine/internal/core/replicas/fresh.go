package replicas

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/internal/timing"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard/apikey"
)

// This file makes reads as current as their callers need. A read is served by Reader, this process's most current replica of a
// group, which may lag behind the group's leader. The context's Level says how much lag is acceptable. A rejection that was decided
// on a lagging replica is confirmed before the caller gets it.
//
// A server may limit how many calls run at once. Pause gives up a call's turn before a wait, and Resume takes the turn again.
// Use(ctx, 0) lets the server interrupt a read that has not had to wait. All three do nothing unless the context has a Pauser.

// StaleWait is how long a read of level Stale waits for this process's own writes to arrive.
const StaleWait = 500 * time.Millisecond

// ErrNotHere means that the local replica of a group does not have an event or a waiting room yet, although the cluster's directory
// already lists it.
var ErrNotHere = fmt.Errorf("%w: this node does not have all events yet", outcome.ErrStarting)

// AwaitFreshness waits until Reader's state of a group is as new as the context asks for. It may also wait for the call's next turn, so
// the caller must hold no lock, except one that it took with Acquire. With a context from OneRead, it waits only once for each group.
func (s *Set) AwaitFreshness(ctx context.Context, group int) error {
	level, sharedRead := readOf(ctx)
	// sharedRead is set by OneRead, and records the groups for which this read has already waited.
	if sharedRead != nil && sharedRead.fresh[group].Load() {
		return Use(ctx, 0)
	}
	err := s.awaitLevel(ctx, group, level)
	if sharedRead != nil && err == nil {
		sharedRead.fresh[group].Store(true)
	}
	return err
}

// awaitLevel waits as the level l demands: for the leader's state, briefly for this process's own writes, or not at all.
func (s *Set) awaitLevel(ctx context.Context, group int, l Level) error {
	switch {
	case l != Local && l != Stale: // Leader or Linearizable
		return s.CatchUp(ctx, group, l)
	case l == Stale:
		if waited := s.awaitWritesBriefly(ctx, group); waited {
			return Resume(ctx) // the wait has given up the call's turn
		}
	}
	return Use(ctx, 0)
}

// awaitWritesBriefly waits up to StaleWait for this process's own writes. After one read has waited
// in vain, no other read waits for the same writes, so reads from an isolated replica are not
// delayed.
func (s *Set) awaitWritesBriefly(ctx context.Context, group int) (waited bool) {
	newest := s.newestWrite(group)
	g := s.Reader(group)
	if g.Applied() >= newest || s.gaveUpAt[group].Load() >= newest {
		return false
	}
	Pause(ctx)
	ctx, cancel := context.WithTimeout(ctx, StaleWait)
	defer cancel()
	_, wait := s.BeginWait(ctx, timing.CatchUp, group)
	defer wait.End(nil)
	if g.WaitApplied(ctx, newest) != nil && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		s.gaveUpAt[group].Store(newest)
	}
	return true
}

// GaveUp reports whether reads of a group have stopped waiting for a write that did not arrive.
func (s *Set) GaveUp(group int) bool { return s.gaveUpAt[group].Load() > 0 }

// newestWrite returns the index of a group's newest entry that other nodes have reported to this
// process.
func (s *Set) newestWrite(group int) (index uint64) {
	for _, n := range s.nodes {
		index = max(index, n.Floor(group))
	}
	return index
}

// AwaitWrites waits until Reader shows all writes that were reported to this process, including
// those that other nodes led. Use it to read back a write.
func (s *Set) AwaitWrites(ctx context.Context, group int) error {
	newest := s.newestWrite(group)
	if s.Reader(group).Applied() >= newest {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, ElectionWait)
	defer cancel()
	_, wait := s.BeginWait(ctx, timing.CatchUp, group)
	err := s.awaitApplied(ctx, group, newest)
	wait.End(err)
	return err
}

// CatchUp waits until Reader shows what the group's leader has now. It waits out elections. l is
// Leader or Linearizable. With Linearizable the leader first confirms that it still leads. A call that acts on the absence of
// something needs that: a deposed leader lacks what its successor has acknowledged. It may also wait for the context's
// Pauser, so the caller must hold no lock but one from Acquire.
func (s *Set) CatchUp(ctx context.Context, group int, l Level) error {
	Pause(ctx)
	if err := s.catchUp(ctx, group, l); err != nil {
		return err
	}
	return Resume(ctx)
}

// catchUp asks the leader for the index of its last committed entry, and waits until Reader has applied that.
func (s *Set) catchUp(ctx context.Context, group int, l Level) (err error) {
	ctx, wait := s.BeginWait(ctx, timing.CatchUp, group)
	defer func() { wait.End(err) }()
	ctx, cancel := context.WithTimeout(ctx, ElectionWait)
	defer cancel()
	index, err := s.readIndex(ctx, group, l == Linearizable)
	if err != nil {
		return err
	}
	return s.awaitApplied(ctx, group, max(index, s.newestWrite(group)))
}

// awaitApplied waits until Reader has applied the entry with an index. If ctx ends first, the error is an ErrNoQuorum.
func (s *Set) awaitApplied(ctx context.Context, group int, index uint64) error {
	err := s.Reader(group).WaitApplied(ctx, index)
	if err != nil && ctx.Err() != nil {
		err = fmt.Errorf("%w: %w", outcome.ErrNoQuorum, err)
	}
	return err
}

// readIndex asks the group's leader, on any node, until one responds or ctx ends.
func (s *Set) readIndex(ctx context.Context, group int, linearizable bool) (uint64, error) {
	for {
		index, err := s.leaderNode(group).ReadIndex(ctx, group, linearizable)
		if err == nil {
			return index, nil
		}
		if ctx.Err() != nil {
			return 0, fmt.Errorf("%w: the leader of group %d does not respond: %w", outcome.ErrNoQuorum, group, err)
		}
		const retryable = true // asking changes nothing
		if !mayRetry(err, retryable) {
			return 0, err
		}
		if !s.backOff(ctx) {
			if err := s.owner.Err(); err != nil {
				return 0, err
			}
			return 0, asNoQuorum(err)
		}
	}
}

// RetryAfterCatchUp calls decide, which reads this process's replica of a group. A replica that is behind may reject what the
// leader would accept, so after a rejection RetryAfterCatchUp calls CatchUpToReject, and then decide once more. If no leader
// responds, it returns that error and not the rejection.
func (s *Set) RetryAfterCatchUp(ctx context.Context, group int, decide func() error) error {
	err := decide()
	if err == nil || !s.MayBeBehind(ctx, err) {
		return err
	}
	if behind := s.CatchUpToReject(ctx, group); behind != nil {
		return behind
	}
	return decide()
}

// MayBeBehind reports whether err, which was found in this process's replicas, must be confirmed before a caller gets it.
func (s *Set) MayBeBehind(ctx context.Context, err error) bool {
	return !s.alone && IsRejection(err) && LevelOf(ctx) != Local
}

// CatchUpToReject waits until Reader has everything that any node has acknowledged in a group, even if this one wrongly believes
// that it leads. A flood of bad requests costs the leader little: a node has one read-index request in flight for a group, which
// all waiting callers share, and a leader with a lease responds from memory.
func (s *Set) CatchUpToReject(ctx context.Context, group int) error {
	return s.CatchUp(ctx, group, Linearizable)
}

// IsRejection reports whether err is a verdict on the request itself, such as an unknown seat. Every error counts as one, except
// failures of the cluster, of the node or of the caller's credentials. So a new kind of rejection needs no entry here.
func IsRejection(err error) bool {
	if errors.Is(err, ErrNotHere) {
		return true
	}
	_, ofConsensus := errors.AsType[*outcome.Error](err)
	return err != nil && !ofConsensus && !slices.ContainsFunc(failures, func(failure error) bool { return errors.Is(err, failure) })
}

// failures are the errors that say nothing about the request.
var failures = []error{
	outcome.ErrStarting, outcome.ErrNoQuorum, outcome.ErrNotLeader, outcome.ErrClosed, outcome.ErrHalted, outcome.ErrOverload, disk.ErrDamaged,
	apikey.ErrRevoked, context.Canceled, context.DeadlineExceeded,
}
