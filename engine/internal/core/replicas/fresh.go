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

const StaleWait = 500 * time.Millisecond

// ErrNotHere means that the local replica lacks an event or a waiting room that the directory already lists.
var ErrNotHere = fmt.Errorf("%w: this node does not have all events yet", outcome.ErrStarting)

// AwaitFreshness waits until Reader has reached the Level in ctx. It may wait for the call's turn, so the caller must hold no
// lock but one from Acquire.
func (s *Set) AwaitFreshness(ctx context.Context, group int) error {
	level, sharedRead := readOf(ctx)
	if sharedRead != nil && sharedRead.fresh[group].Load() {
		return Use(ctx, 0)
	}
	err := s.awaitLevel(ctx, group, level)
	if sharedRead != nil && err == nil {
		sharedRead.fresh[group].Store(true)
	}
	return err
}

func (s *Set) awaitLevel(ctx context.Context, group int, l Level) error {
	switch {
	case l != Local && l != Stale:
		return s.CatchUp(ctx, group, l)
	case l == Stale:
		if waited := s.awaitWritesBriefly(ctx, group); waited {
			return Resume(ctx) // the wait has given up the call's turn
		}
	}
	return Use(ctx, 0)
}

// awaitWritesBriefly waits up to StaleWait for this process's own writes. After one read has waited in vain, no other waits for
// the same writes, so reads from an isolated replica are not delayed.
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

func (s *Set) GaveUp(group int) bool { return s.gaveUpAt[group].Load() > 0 }

// newestWrite is the highest index that other nodes have reported to this process.
func (s *Set) newestWrite(group int) (index uint64) {
	for _, n := range s.nodes {
		index = max(index, n.Floor(group))
	}
	return index
}

// AwaitWrites waits until Reader shows all writes that were reported to this process, including those that other nodes led.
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

// CatchUp waits, through elections, until Reader shows what the group's leader has now. l is Leader or Linearizable. A call that
// acts on the absence of something needs Linearizable, because a deposed leader lacks what its successor has acknowledged. The
// caller must hold no lock but one from Acquire.
func (s *Set) CatchUp(ctx context.Context, group int, l Level) error {
	Pause(ctx)
	if err := s.catchUp(ctx, group, l); err != nil {
		return err
	}
	return Resume(ctx)
}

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

// awaitApplied returns an ErrNoQuorum if ctx ends first.
func (s *Set) awaitApplied(ctx context.Context, group int, index uint64) error {
	err := s.Reader(group).WaitApplied(ctx, index)
	if err != nil && ctx.Err() != nil {
		err = fmt.Errorf("%w: %w", outcome.ErrNoQuorum, err)
	}
	return err
}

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

// RetryAfterCatchUp calls decide, which reads the local replica. A replica that is behind may reject what the leader would
// accept, so after a rejection it catches up and calls decide again. If no leader responds, it returns that error and not the
// rejection.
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

// MayBeBehind reports whether err, found in a local replica, must be confirmed before a caller gets it.
func (s *Set) MayBeBehind(ctx context.Context, err error) bool {
	return !s.alone && IsRejection(err) && LevelOf(ctx) != Local
}

// CatchUpToReject waits until Reader has everything that any node has acknowledged in a group, even if this one wrongly believes
// that it leads. A flood of bad requests costs the leader little: a node's callers share one read-index request for each group,
// and a leader with a lease responds from memory.
func (s *Set) CatchUpToReject(ctx context.Context, group int) error {
	return s.CatchUp(ctx, group, Linearizable)
}

// IsRejection reports whether err is a verdict on the request itself, such as an unknown seat. Only failures are listed, so a new
// kind of rejection needs no entry here.
func IsRejection(err error) bool {
	if errors.Is(err, ErrNotHere) {
		return true
	}
	_, ofConsensus := errors.AsType[*outcome.Error](err)
	return err != nil && !ofConsensus && !slices.ContainsFunc(failures, func(failure error) bool { return errors.Is(err, failure) })
}

var failures = []error{
	outcome.ErrStarting, outcome.ErrNoQuorum, outcome.ErrNotLeader, outcome.ErrClosed, outcome.ErrHalted, outcome.ErrOverload, disk.ErrDamaged,
	apikey.ErrRevoked, context.Canceled, context.DeadlineExceeded,
}
