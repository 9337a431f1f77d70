package replicas

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
)

// A feature of a version above opcode.Oldest is used only once all nodes support it, because an older node could not apply its
// commands. For earlier versions, see raftfsm.Group.CheckBarrier.

// PassedBarrier reports whether this process knows that all nodes support opcode.Oldest.
func (s *Set) PassedBarrier() bool { return s.Reader(0).CheckBarrier() == nil }

// Supports reports whether this process knows that all nodes support the version want. It asks no other node, so it suits the
// claim path.
func (s *Set) Supports(want uint32) bool {
	if s.alone || s.version.Load() >= want {
		return true
	}
	version := s.Reader(0).Version()
	if version < want {
		return false
	}
	s.version.Store(version)
	return true
}

// supportsNow catches up with the directory's leader before it says no.
func (s *Set) supportsNow(ctx context.Context, want uint32) (bool, error) {
	if s.Supports(want) {
		return true, nil
	}
	if err := s.CatchUp(ctx, 0, Linearizable); err != nil {
		return false, err
	}
	return s.Supports(want), nil
}

// AwaitVersion waits up to ElectionWait until all nodes support the version want, since a cluster whose last node was just
// upgraded needs a moment. If time runs out, it returns an ErrOldNodes.
func (s *Set) AwaitVersion(ctx context.Context, want uint32) error {
	for end := time.Now().Add(ElectionWait); ; {
		if ok, err := s.supportsNow(ctx, want); ok || err != nil {
			return err
		}
		Pause(ctx)
		if time.Now().After(end) || !s.backOff(ctx) {
			return versionError(want)
		}
	}
}

var ErrOldNodes = errors.New("usher: some nodes are not upgraded")

// versionError is the version that a request needs. It wraps ErrStarting, so that callers retry.
type versionError uint32

func (e versionError) Error() string {
	return fmt.Sprintf("usher: this request needs cluster version %d: some nodes are not upgraded, or have not reported their version yet", uint32(e))
}

func (versionError) Unwrap() []error { return []error{outcome.ErrStarting, ErrOldNodes} }

// Upgrade switches a group to the rules of this release, if all nodes support them. Each group logs the switch, so that all its
// replicas switch at the same entry.
func (s *Set) Upgrade(ctx context.Context, group int) error {
	if s.Reader(group).Version() >= raftfsm.ClusterVersion {
		return nil
	}
	if ok, err := s.supportsNow(ctx, raftfsm.ClusterVersion); !ok {
		return err
	}
	_, err := s.Commit(ctx, group, &shard.Upgrade{Version: raftfsm.ClusterVersion})
	return err
}

const upgradeInterval = time.Second

func (s *Set) KeepUpgraded(term *jobs.Runner, g *raftfsm.Replica) {
	upgrade := func() time.Duration {
		if s.Supports(raftfsm.ClusterVersion) {
			_ = s.Upgrade(term.Context(), g.No()) // the next poll retries
		}
		return jobs.Never
	}
	term.Go(func() { upgrade() })
	term.Poll(upgradeInterval, upgrade)
}
