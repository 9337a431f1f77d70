package raftfsm

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/usherhq/usher/raftfsm/bootstrap"
	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/propose"
)

// ClusterConfig configures a node of a cluster whose nodes may change.
type ClusterConfig struct {
	// Port must be open; the node closes it.
	Port *bootstrap.Port
	// Joined describes the cluster, as returned by Assemble or stored in the node's data directory.
	Joined bootstrap.Joined
	// Join lists addresses at which nodes may be found after their own addresses have changed.
	Join []string
	// ReplaceAfter is how long a voter may be silent before another node gets its vote; 0 means 10 min.
	ReplaceAfter time.Duration
	// Selling reports whether an event of a group is on sale now: such groups are not moved. It is called about
	// every second.
	Selling func(group int) bool
	// PassedBarrier says that the cluster has reached opcode.Oldest in an earlier run of this node. RecordBarrier, if not nil, stores
	// that for the next run, which cannot read it from the log before it has a leader.
	PassedBarrier bool
	RecordBarrier func() error
}

const (
	registerEvery = 2 * time.Second
	// replaceAfter is long enough for a machine to reboot.
	replaceAfter = 10 * time.Minute
)

func (n *Node) startMembership() {
	n.loadAddresses()
	n.mux.SetAllow(n.allow)
	n.calls.Handle(callPause, membersOnly, jsonHandler(n.servePause))
	n.startFailover()
	n.port.Serve(bootstrap.Node{Join: n.addMember, Replace: n.replaceLost, Find: n.resolve, Standing: n.standing, Progress: n.progress, Meet: n.meet})
	n.calls.Handle(callHealth, membersOnly, n.serveHealth)
	n.port.SetCluster(n.cfg.Cluster.Joined)

	n.wg.Go(n.watchNodes)
	n.wg.Go(n.register)
	n.wg.Go(n.warnAtBarrier)
	n.wg.Go(n.recordBarrier)
	n.wg.Go(n.probe)
	n.wg.Go(n.reconcileGroups)
	n.jobs.WhileLeading(n.Group(directoryGroup).Leadership(), func(term *jobs.Runner) { term.Go(func() { n.plan(term) }) })
}

// member returns nil if this replica of the directory has no such node, or has halted.
func (n *Node) member(id string) (m *directory.Member) {
	_ = n.Group(directoryGroup).ViewDirectory(func(d *directory.Directory) { m = d.Member(id) })
	return m
}

// MemberIDs returns the ids of the cluster's nodes; none for a node without a cluster.
func (n *Node) MemberIDs() (ids []string) {
	_ = n.Group(directoryGroup).ViewDirectory(func(d *directory.Directory) { // an error: the node stops
		for _, m := range d.Members() {
			if m.State != directory.MemberRemoved {
				ids = append(ids, m.NodeID)
			}
		}
	})
	return ids
}

// catchUpDirectory waits for everything that was committed before the call.
func (n *Node) catchUpDirectory(ctx context.Context) error {
	const linearizable = true
	index, err := n.ReadIndex(ctx, directoryGroup, linearizable)
	if err != nil {
		return err
	}
	return n.Group(directoryGroup).WaitApplied(ctx, index)
}

// allow refuses removed nodes, and nodes whose data directory (incarnation) is not the one registered for their id.
func (n *Node) allow(node string, incarnation [16]byte) error {
	switch m := n.member(node); {
	case m == nil: // the node knows the cluster's id, so another node has admitted it
	case m.State == directory.MemberRemoved:
		return fmt.Errorf("node %q: %w", node, directory.ErrNodeRemoved)
	case m.Incarnation != directory.ID128(incarnation):
		return fmt.Errorf("node %q: %w", node, directory.ErrNodeWiped)
	}
	return nil
}

func (n *Node) addMember(ctx context.Context, m directory.Member) (bootstrap.Joined, error) {
	if err := n.putMember(ctx, m); err != nil {
		return bootstrap.Joined{}, err
	}
	return n.cfg.Cluster.Joined, nil
}

func (n *Node) putMember(ctx context.Context, m directory.Member) error {
	return n.ProposeDirectory(ctx, &directory.PutMember{Member: m})
}

// ProposeDirectory runs a command about nodes in group 0, on whichever node leads it. It retries during elections until
// ctx ends. The command may be applied more than once, so it must be idempotent, as all commands about nodes are.
func (n *Node) ProposeDirectory(ctx context.Context, c command.Command) error {
	return n.proposeIdempotent(ctx, directoryGroup, c)
}

func (n *Node) proposeIdempotent(ctx context.Context, group int, c command.Command) error {
	for {
		r := propose.NewRequest()
		r.Cmd = c
		err := n.Propose(ctx, group, r)
		if err == nil {
			err = r.Result.Err
			r.Free()
			return err
		}
		if !errors.Is(err, outcome.ErrNotLeader) && !errors.Is(err, outcome.ErrNoQuorum) {
			return err
		}
		if !clock.Sleep(ctx, 50*time.Millisecond) {
			return err
		}
	}
}

// register keeps this node's entry in the directory up to date, and stops the node if the cluster rejects it.
func (n *Node) register() {
	ctx := n.life
	for clock.Sleep(ctx, n.registerInterval()) {
		if !n.Group(directoryGroup).ready.Load() {
			continue
		}
		if err := n.registerOnce(ctx); err != nil && ctx.Err() == nil {
			if errors.Is(err, directory.ErrNodeRemoved) {
				n.stopRemoved()
				return
			}
			if errors.Is(err, directory.ErrNodeWiped) || errors.Is(err, directory.ErrOldProgram) {
				n.fail(fmt.Errorf("node %q: %w", n.cfg.NodeID, err))
				return
			}
			n.cfg.Logger.Debug("usher: this node's address could not be registered in the directory yet", "err", err)
		}
	}
}

func (n *Node) registerInterval() time.Duration {
	if n.member(n.cfg.NodeID) == nil || n.Group(directoryGroup).CheckBarrier() != nil {
		return barrierPoll
	}
	return registerEvery
}

// registerOnce proposes this node's entry if it is missing or out of date, and otherwise tries to raise the cluster's version.
func (n *Node) registerOnce(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	self := n.port.Self()
	var entry *directory.Member
	var cluster directory.ID128
	var version uint32
	if err := n.Group(directoryGroup).ViewDirectory(func(d *directory.Directory) {
		entry = d.Member(n.cfg.NodeID)
		cluster = d.Cluster()
		version = d.ClusterVersion()
	}); err != nil {
		return err
	}
	if version > ClusterVersion {
		return fmt.Errorf("%w: the cluster is at version %d, but this binary supports only up to version %d: upgrade it", directory.ErrOldProgram, version, ClusterVersion)
	}

	// A new directory has no cluster id until its leader has recorded the initial members. Only they have joined.Founders, so a
	// node that joined later waits.
	joined := &n.cfg.Cluster.Joined
	switch {
	case cluster.IsZero() && len(joined.Founders) > 0:
		if !n.Group(directoryGroup).IsLeader() {
			return nil
		}
		return n.ProposeDirectory(ctx, &directory.CreateCluster{Cluster: joined.Cluster, Voters: uint16(joined.Voters), Members: joined.Founders})
	case cluster.IsZero():
		return nil
	case entry == nil:
		return n.putMember(ctx, self)
	case entry.State == directory.MemberRemoved:
		return directory.ErrNodeRemoved
	}

	registered := *entry
	// The cluster sets these fields, so they are not compared.
	registered.State = self.State
	registered.Urgent = self.Urgent
	registered.Since = self.Since
	if registered != self {
		return n.putMember(ctx, self)
	}
	return n.raiseVersion(ctx)
}
