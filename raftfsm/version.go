package raftfsm

import (
	"context"
	"crypto/rand"
	"fmt"
	"strings"
	"time"

	"github.com/usherhq/usher/raftfsm/bootstrap"
	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/opcode"
)

// A node replays the logs of every cluster version, but writes only at opcode.Oldest or later. The barrier between the two is part of
// its start:
//
//  1. Each node registers its version in the directory, whose own version then rises to the lowest among the members.
//  2. Each shard group that is older than opcode.Oldest, even an empty one, is upgraded to the directory's version.
//
// Until then a group is not ready and runs no leader's jobs. Commands about members pass, so that a lost member can be removed.

// ClusterVersion is the newest cluster version whose log entries and snapshots this release can read.
var ClusterVersion = opcode.Newest

// ErrAtBarrier is the ErrStarting of a group that has not passed the barrier.
var ErrAtBarrier error = barrierError{}

// barrierError has a text of its own, because that of ErrStarting speaks of replaying the log.
type barrierError struct{}

func (barrierError) Error() string { return "usher: the node is starting" }
func (barrierError) Unwrap() error { return outcome.ErrStarting }

const (
	barrierPoll    = 20 * time.Millisecond
	barrierWarning = 5 * time.Second
)

// Version returns the cluster version that this replica has recorded; 0 if the replica has halted.
func (g *Group) Version() (version uint32) {
	_ = g.fsm.ViewOrHalt(func(m machine.Machine) {
		switch m := m.(type) {
		case *machine.Directory:
			version = m.Dir.ClusterVersion()
		case *machine.Seats:
			version = m.State.Version()
		}
	})
	return version
}

// CheckBarrier returns nil once this replica has passed the barrier, and until then an ErrAtBarrier that says what it waits for. A
// halted replica passes, because its own error says more.
func (g *Group) CheckBarrier() error {
	if g.pastBarrier.Load() {
		return nil
	}
	if g.Version() >= opcode.Oldest {
		g.pastBarrier.Store(true)
		return nil
	}
	if g.Halted() {
		return nil
	}
	if outdated := g.node.outdatedMembers(); outdated != "" {
		return fmt.Errorf("%w: nothing is sold until every member has been upgraded. Start this release on %s, or remove a member that is lost from the cluster", ErrAtBarrier, outdated)
	}
	return fmt.Errorf("%w: group %d has not reached cluster version %d yet", ErrAtBarrier, g.no, opcode.Oldest)
}

// outdatedMembers names the other members that last ran a release from before opcode.Oldest. It returns "" if there are none, or
// if this replica is too far behind to tell.
func (n *Node) outdatedMembers() string {
	if !n.Group(directoryGroup).ready.Load() {
		return ""
	}
	var names []string
	_ = n.Group(directoryGroup).ViewDirectory(func(d *directory.Directory) { // an error: the node stops
		for _, m := range d.Members() {
			if m.State != directory.MemberRemoved && m.NodeID != n.cfg.NodeID && m.Version < opcode.Oldest {
				names = append(names, fmt.Sprintf("node %s (cluster version %d)", m.NodeID, m.Version))
			}
		}
	})
	return strings.Join(names, " and ")
}

func (n *Node) warnAtBarrier() {
	for clock.Sleep(n.life, barrierWarning) {
		err := n.Group(directoryGroup).CheckBarrier()
		if err == nil {
			return
		}
		if n.outdatedMembers() != "" {
			n.cfg.Logger.Warn("usher: the cluster waits for members that have not been upgraded", "problem", err)
		}
	}
}

func (n *Node) recordBarrier() {
	cluster := n.cfg.Cluster
	if cluster.PassedBarrier || cluster.RecordBarrier == nil {
		return
	}
	for n.supportedVersion() < opcode.Oldest {
		if !clock.Sleep(n.life, barrierPoll) {
			return
		}
	}
	if err := cluster.RecordBarrier(); err != nil {
		n.cfg.Logger.Warn("usher: the cluster's version could not be recorded in the data directory; the next start retries", "err", err)
	}
}

// passBarrier upgrades a group that has caught up, if it is older than opcode.Oldest. Every replica does so, because the
// leader's jobs run only behind the barrier. The directory of a cluster does not wait here, since its members can only register once it
// is ready. A single node has no members whose registration would raise its directory's version, so that follows every release here.
func (g *Group) passBarrier() error {
	n := g.node
	select {
	case <-n.groupsOpen:
	case <-g.ctx.Done():
		return g.ctx.Err()
	}
	isSingleDirectory := g.no == directoryGroup && n.cfg.Cluster == nil
	switch {
	case isSingleDirectory && g.Version() < ClusterVersion:
	case g.Version() >= opcode.Oldest: // not CheckBarrier: a halted replica that resumes must come here again
		return nil
	case g.no != directoryGroup:
		return g.upgradeShard()
	case n.cfg.Cluster != nil:
		return nil
	}
	ctx, cancel := context.WithTimeout(g.ctx, proposeTimeout)
	defer cancel()
	if err := n.raiseVersion(ctx); err != nil {
		return err
	}
	return g.WaitApplied(ctx, n.Floor(g.no))
}

func (g *Group) upgradeShard() error {
	n := g.node
	for n.supportedVersion() < opcode.Oldest {
		if !clock.Sleep(g.ctx, barrierPoll) {
			return g.ctx.Err()
		}
	}

	// The feed gets its secret first, so that every upgraded group has one.
	ctx, cancel := context.WithTimeout(g.ctx, proposeTimeout)
	defer cancel()
	var key shard.KeyFeed
	rand.Read(key.Secret[:])
	if err := n.proposeIdempotent(ctx, g.no, &key); err != nil {
		return err
	}
	if err := n.proposeIdempotent(ctx, g.no, &shard.Upgrade{Version: n.supportedVersion()}); err != nil {
		return err
	}
	return g.WaitApplied(ctx, n.Floor(g.no))
}

// supportedVersion returns the newest version that this node knows all nodes to support.
func (n *Node) supportedVersion() uint32 {
	if n.cfg.Cluster == nil {
		return ClusterVersion // all replicas run this binary
	}
	return min(n.Group(directoryGroup).Version(), ClusterVersion)
}

func (n *Node) raiseVersion(ctx context.Context) error {
	var current uint32
	lowest := ClusterVersion
	err := n.Group(directoryGroup).ViewDirectory(func(d *directory.Directory) {
		current = d.ClusterVersion()
		for _, m := range d.Members() {
			if m.State != directory.MemberRemoved {
				lowest = min(lowest, m.Version)
			}
		}
	})
	if err != nil || lowest <= current || lowest < opcode.Oldest {
		return err
	}
	if err := n.ProposeDirectory(ctx, &directory.RaiseVersion{Version: lowest}); err != nil {
		return err
	}
	if current > 0 {
		n.cfg.Logger.Info("usher: the cluster's version is raised, because all nodes can read the new one", "from", current, "to", lowest)
	}
	return nil
}

// stopBesideOlder stops this node if another member may be selling while this one cannot pass the barrier. This node could otherwise
// win an election, and lead a group without running its jobs. Port.CheckPeers has made the same check before the logs were opened, but
// knew only the nodes that were up at the configured addresses.
func (n *Node) stopBesideOlder(other bootstrap.Answer) {
	if n.cfg.Cluster.PassedBarrier { // an older node is no member, even if this replica has not yet replayed its removal
		return
	}
	member := n.member(other.Self.NodeID)
	wasRemoved := member != nil && member.State == directory.MemberRemoved
	if other.Cluster != n.clusterID() || wasRemoved || n.Group(directoryGroup).CheckBarrier() == nil {
		return
	}
	if err := other.CheckVersion(); err != nil {
		n.fail(err)
		return
	}

	// The previous release serves at older versions too, such as when a member was lost before the last upgrade.
	mayServeOlder := other.Self.Version == opcode.Oldest && other.Standing.Serving == bootstrap.ServingYes
	if outdated := n.outdatedMembers(); mayServeOlder && outdated != "" {
		n.fail(fmt.Errorf("%w: the last upgrade never reached %s. Upgrade or remove such members first, and then start this node again", bootstrap.ErrOlderNodes, outdated))
	}
}
