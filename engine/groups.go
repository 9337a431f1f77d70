package engine

import (
	"context"
	"fmt"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/shard"
)

// This file exposes the engine's Raft groups to tools. A group is a set of events that share one Raft log, and a replica is one
// node's copy of a group. The groups of events are numbered from 1.

// Groups relates events to the Raft groups that [Admin.Status] describes, and compares the replicas of a group.
type Groups struct {
	eng *Engine
}

// Groups returns the engine's Raft groups.
//
//go:noinline
func (eng *Engine) Groups() *Groups { return &Groups{eng} }

// Of returns the number of the group that has an event. Errors: ErrUnknownEvent, and read errors.
func (g *Groups) Of(ctx context.Context, eventID string) (int, error) {
	event, _, err := instanceOf(g.eng).find(ctx, catalog.EventID(eventID))
	if err != nil {
		return 0, err
	}
	return event.Group, nil
}

// RecordChecksum commits a log entry at which every replica of a group records a checksum of its state. Each node shows its own in
// [ReplicaStatus].Checksum once it has applied the entry. Leaders also do this by themselves, about once a minute.
//
// Call it on the node that leads the group. Errors: ErrNoQuorum on any other, *InvalidError, and consensus errors.
func (g *Groups) RecordChecksum(ctx context.Context, group int) error {
	e := instanceOf(g.eng)
	if err := e.check(ctx); err != nil {
		return err
	}
	if err := input.InRange("group", group, 1, e.replicas.Groups()-1); err != nil {
		return err
	}
	if e.replicas.Leader(group) == nil {
		return replicas.NotApplied(fmt.Errorf("%w: this node does not lead group %d", ErrNoQuorum, group))
	}
	_, err := e.replicas.Commit(ctx, group, &shard.Checksum{})
	return err
}

// SplitReplicas prepares a data directory to run as a cluster of several nodes on one machine, as in usher demo. dir is new, or was
// used with that number of [Config].Replicas. It returns the nodes' ids. Open each node with its subdirectory of that name as
// Config.Dir, and with a Config.Cluster that has the addresses of all nodes in Join. Later calls return the same ids.
//
// Errors: *InvalidError if dir has another number of replicas, *DirInUseError, ErrDamaged.
func SplitReplicas(dir string, nodes int) (nodeIDs []string, err error) {
	if nodes != 3 && nodes != 5 {
		return nil, input.Invalid("nodes", "must be 3 or 5, not %d", nodes)
	}
	nodeIDs, err = replicas.Split(dir, nodes)
	if err != nil {
		return nil, ownError(err)
	}
	return nodeIDs, nil
}
