package replicas

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"time"

	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
)

// This file has the version gates of rolling upgrades. Each release supports some cluster version, and the directory (group 0)
// records the highest that all nodes support. A feature is used only once that version includes it, because an older node could not
// apply its commands.

// Version returns a version that all nodes support. Before it returns one below want, it catches up with the directory's leader,
// since this replica may have an old value. If all replicas are in this process, it returns want.
func (s *Set) Version(ctx context.Context, want uint32) (version uint32, err error) {
	if s.alone {
		return want, nil
	}
	version = s.version.Load()
	if version >= want {
		return version, nil
	}
	read := func(d *directory.Directory) { version = d.ClusterVersion() }
	err = s.Reader(0).ViewDirectory(read)
	if err == nil && version < want {
		if err = s.CatchUp(ctx, 0, Linearizable); err == nil {
			err = s.Reader(0).ViewDirectory(read)
		}
	}
	if err != nil {
		return 0, err
	}
	s.version.Store(version)
	return version, nil
}

// AwaitVersion waits up to ElectionWait until all nodes of the cluster support the version want. A cluster that was just
// bootstrapped, or is being upgraded, needs a moment. If the wait fails, the error is an ErrStarting that names the feature.
func (s *Set) AwaitVersion(ctx context.Context, want uint32, feature string) error {
	// No release has a version between FloorsVersion and Version16, so a feature from that range needs Version16.
	if want > raftfsm.FloorsVersion {
		want = max(want, raftfsm.Version16)
	}
	for end := time.Now().Add(ElectionWait); ; {
		version, err := s.Version(ctx, want)
		if err != nil || version >= want {
			return err
		}

		// Pause lets other calls run while this one waits. backOff then sleeps for a moment, and returns false if ctx or the engine has
		// ended.
		Pause(ctx)
		if time.Now().After(end) || !s.backOff(ctx) {
			return &versionError{feature, want, version}
		}
	}
}

// versionError wraps ErrStarting, so that callers retry. It has a text of its own, because the cause is an old node, and not one
// that is starting.
type versionError struct {
	feature    string
	want, have uint32
}

func (e *versionError) Error() string {
	return fmt.Sprintf("usher: %s need cluster version %d, and the cluster has %d: some nodes are not upgraded, or have not reported their version yet", e.feature, e.want, e.have)
}

func (*versionError) Unwrap() error { return outcome.ErrStarting }

func (*versionError) Is(target error) bool { return target == ErrOldNodes }

// ErrOldNodes matches the error of AwaitVersion for a cluster whose version is too low.
var ErrOldNodes = errors.New("usher: some nodes are not upgraded")

// Supports reports whether this process knows that all nodes support the version want. It asks no other node, so it suits
// the claim path, and requests that follow the old rules until an upgrade is complete.
func (s *Set) Supports(want uint32) bool {
	if s.alone || s.version.Load() >= want {
		return true
	}
	var version uint32
	_ = s.Reader(0).ViewDirectory(func(d *directory.Directory) { version = d.ClusterVersion() }) // a halted replica knows of none
	if version < want {
		return false
	}
	s.version.Store(version)
	return true
}

// Upgrade switches a group (a set of events with one Raft log) to the newest rules that all nodes support. Each group records in its own
// log which version's rules it applies, so that all replicas switch at the same entry.
//
// Upgrade can have work to do even while some nodes still run the previous release. A group stays at its version while it has no events,
// so it may be behind even that release. The log cannot record versions before raftfsm.Version16, so Upgrade skips them.
func (s *Set) Upgrade(ctx context.Context, group int) error {
	var current uint32
	if err := s.Reader(group).View(func(st *shard.State) { current = st.Version() }); err != nil {
		return err
	}
	if current >= raftfsm.ClusterVersion {
		return nil // the group already has the rules of this release
	}

	supported, err := s.Version(ctx, raftfsm.ClusterVersion)
	if err != nil {
		return err
	}
	want := min(supported, raftfsm.ClusterVersion)
	if want <= current {
		return nil // some node supports no newer rules
	}
	if want < raftfsm.Version16 {
		return nil // the log cannot record such an old version
	}

	// The command KeyFeed gives the group's feed, its list of changed bookings, a random secret. It is committed first, so that every
	// upgraded group has such a secret.
	var key shard.KeyFeed
	rand.Read(key.Secret[:])
	if _, err := s.Commit(ctx, group, &key); err != nil {
		return err
	}
	_, err = s.Commit(ctx, group, &shard.Upgrade{Version: want})
	return err
}

// upgradeInterval is how often a group's leader checks whether the cluster's upgrade is complete.
const upgradeInterval = time.Second

// KeepUpgraded starts the job that calls Upgrade for a group that this process leads. A group without events is upgraded when
// it gets its first one.
func (s *Set) KeepUpgraded(term *jobs.Runner, g *raftfsm.Group) {
	upgrade := func() time.Duration {
		events := 0
		err := g.View(func(st *shard.State) { events = st.Events() })
		hasEvents := err == nil && events > 0
		if hasEvents && s.Supports(raftfsm.ClusterVersion) {
			_ = s.Upgrade(term.Context(), g.No()) // the next poll retries
		}
		return jobs.Never // no call is needed before the next interval
	}
	term.Go(func() { upgrade() }) // try at once, and then at every interval
	term.Poll(upgradeInterval, upgrade)
}
