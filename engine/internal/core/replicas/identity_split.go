package replicas

import (
	"crypto/rand"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/disk"
)

// This file converts a data directory with several replicas for one process into the directories of separate nodes. An identity is the
// file that names a directory's nodes and its fixed settings.

// Split makes each replica of a data directory a node of one cluster, by giving its subdirectory an identity of its own. The logs
// stay as they are, since their Raft configurations already name these nodes. It returns the ids of the nodes.
func Split(dir string, nodes int) (ids []string, err error) {
	lock, err := disk.LockDir(dir)
	if err != nil {
		return nil, disk.ExplainDeniedFolder(dir, err)
	}
	defer func() { err = errors.Join(err, lock.Close()) }()

	whole, err := loadIdentity(&DirSettings{Dir: dir, Replicas: nodes, Name: func(i int) string { return fmt.Sprint("node-", i+1) }})
	if err != nil {
		return nil, err
	}

	// A crash may have interrupted an earlier call. A node whose own identity already has a membership was converted by that call, and
	// the remaining nodes must get the same membership instead of a new one.
	cluster := newMembership(whole.NodeIDs)
	var remaining []int // the indexes of the nodes that are not members yet
	used := false       // whether any replica has logs
	for i, id := range whole.NodeIDs {
		nodeDir := filepath.Join(dir, id)
		used = used || hasData(nodeDir)
		own, err := readIdentityFile(nodeDir)
		if err != nil {
			return nil, err
		}
		if own == nil || own.Member == nil {
			remaining = append(remaining, i)
		} else {
			cluster = *own.Member
		}
	}

	// Give each remaining node its identity.
	for _, i := range remaining {
		member := cluster
		member.Incarnation = cluster.Founders[i].Incarnation
		member.Used = used // a node whose logs were deleted must not vote again with empty ones
		own := Identity{NodeIDs: whole.NodeIDs[i : i+1], Groups: whole.Groups, LogStore: whole.LogStore, Member: &member}
		if err := own.Save(filepath.Join(dir, whole.NodeIDs[i])); err != nil {
			return nil, err
		}
	}
	return whole.NodeIDs, nil
}

// newMembership returns what all nodes that bootstrap a new cluster have in common. That is a random cluster id, and the list `Founders`
// of these nodes. Each node gets an incarnation, a random id of its data directory.
func newMembership(nodeIDs []string) Membership {
	m := Membership{Voters: len(nodeIDs)}
	rand.Read(m.Cluster[:])
	for _, id := range nodeIDs {
		founder := directory.Member{NodeID: id, Version: raftfsm.ClusterVersion, State: directory.MemberActive}
		rand.Read(founder.Incarnation[:])
		m.Founders = append(m.Founders, founder)
	}
	return m
}
