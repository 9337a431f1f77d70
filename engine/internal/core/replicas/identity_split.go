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

// Split turns the replicas of a data directory into the nodes of one cluster, by giving each subdirectory its own identity. The
// logs stay as they are, since their Raft configurations already name these nodes.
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

	// If a crash interrupted an earlier call, the remaining nodes must get the membership that it gave to the others.
	cluster := newMembership(whole.NodeIDs)
	var remaining []int
	used := false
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
