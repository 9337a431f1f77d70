package replicas

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/bootstrap"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/peertls"
	"github.com/usherhq/usher/shard/opcode"
)

type Membership struct {
	Cluster     directory.ID128    `json:"cluster"`     // zero until the node has joined or bootstrapped a cluster
	Incarnation directory.ID128    `json:"incarnation"` // random; tells this data directory from others with the node's name
	Voters      int                `json:"voters"`
	Founders    []directory.Member `json:"founders,omitempty"`
	// Used means that the groups have been opened. A group that is missing later was lost.
	Used bool `json:"used"`
	// Barrier is the newest opcode.Oldest that the cluster is known to have reached.
	Barrier uint32 `json:"barrier,omitempty"`
}

func (id *Identity) Joined() bootstrap.Joined {
	m := id.Member
	return bootstrap.Joined{Cluster: m.Cluster, Founders: m.Founders, Groups: id.Groups, Voters: m.Voters}
}

// loadMember is loadIdentity for a node of a cluster. A single node's directory becomes that of a new cluster's first node. A
// directory with data ignores the settings for new directories, so that every node can always start with the same configuration.
func loadMember(want *DirSettings) (*Identity, error) {
	id, err := readIdentity(want.Dir)
	if err != nil {
		return nil, err
	}

	if id != nil && id.isInUse(want.Dir) {
		want.logIgnored(id)
	} else {
		singleNode := *want
		singleNode.Replicas = 0
		id, err = loadIdentity(&singleNode)
		if err != nil {
			return nil, err
		}
	}
	if len(id.NodeIDs) > 1 {
		return nil, input.Invalid("Cluster", "%s cannot join a cluster: it has %d replicas for one process", want.Dir, len(id.NodeIDs))
	}

	// Decide what the node is from now on.
	const defaultVoters = 3
	voters := cmp.Or(want.Voters, defaultVoters)
	wantsOtherName := want.NodeID != "" && want.NodeID != id.NodeIDs[0]
	switch {
	case id.Member == nil && hasData(want.Dir):
		return id, id.bootstrapCluster(want, voters)
	case id.Member == nil:
		return id, id.becomeNewMember(want, voters)
	}

	// A node that was never admitted may change its settings, since no other node knows them.
	wantsChange := wantsOtherName || id.Member.Voters != voters
	if wantsChange && !id.hasCluster() {
		return id, id.becomeNewMember(want, voters)
	}

	// The name may differ from the configured one only if the node has replaced a lost node, as n1.2 replaces n1.
	if wantsOtherName && peertls.ReplacementNumber(id.NodeIDs[0], want.NodeID) == 0 {
		return nil, input.Invalid("Cluster.NodeID", "%s belongs to node %q, not %q", want.Dir, id.NodeIDs[0], want.NodeID)
	}
	return id, nil
}

func (id *Identity) isInUse(dir string) bool { return hasData(dir) || id.hasCluster() }

func (id *Identity) hasCluster() bool { return id.Member != nil && !id.Member.Cluster.IsZero() }

// passedBarrier reports whether the node's cluster is known to have no members that are too old for this release.
func (id *Identity) passedBarrier() bool { return id.Member.Barrier >= opcode.Oldest }

func (id *Identity) recordBarrier(dir string) error {
	id.Member.Barrier = opcode.Oldest
	return id.Save(dir)
}

func (id *Identity) peerAddresses(join []string) []string {
	addrs := slices.Clone(join)
	for _, m := range id.Member.Founders {
		if m.NodeID != id.NodeIDs[0] && m.Addr != "" && !slices.Contains(addrs, m.Addr) {
			addrs = append(addrs, m.Addr)
		}
	}
	return addrs
}

func (want *DirSettings) logIgnored(id *Identity) {
	var differ []any
	if want.Groups != 0 && want.Groups != id.Groups {
		differ = append(differ, "groups", id.Groups, "groups_asked", want.Groups)
	}
	if want.LogStore != "" && want.LogStore != id.LogStore {
		differ = append(differ, "log_store", id.LogStore, "log_store_asked", want.LogStore)
	}
	if m := id.Member; m != nil && want.Voters != 0 && want.Voters != m.Voters {
		differ = append(differ, "voters", m.Voters, "voters_asked", want.Voters)
	}
	if len(differ) > 0 {
		want.Logger.Warn("usher: some settings are ignored: they apply only to new data directories", differ...)
	}
}

func (id *Identity) becomeNewMember(want *DirSettings, voters int) error {
	if want.NodeID != "" {
		id.NodeIDs = []string{want.NodeID}
	}
	id.Member = &Membership{Voters: voters}
	rand.Read(id.Member.Incarnation[:])
	return id.Save(want.Dir)
}

func (id *Identity) bootstrapCluster(want *DirSettings, voters int) error {
	if want.NodeID != "" && want.NodeID != id.NodeIDs[0] {
		want.Logger.Info("usher: a single node starts a cluster and gets a new name", "was", id.NodeIDs[0], "node", want.NodeID)
		if err := id.rename(want.Dir, want.NodeID); err != nil {
			return err
		}
	}
	m := &Membership{Voters: voters, Used: true}
	rand.Read(m.Incarnation[:])
	rand.Read(m.Cluster[:])
	m.Founders = []directory.Member{{NodeID: id.NodeIDs[0], Incarnation: m.Incarnation, Version: raftfsm.ClusterVersion, State: directory.MemberActive}}
	id.Member = m
	return id.Save(want.Dir)
}

// markUsed creates the groups' directories before they are first opened. A later start can then tell an empty directory (a crash
// came before the group was created) from a missing one (the group was lost, and must not be created again).
func (id *Identity) markUsed(dir string) error {
	if id.Member.Used {
		return nil
	}
	for g := range id.Groups + 1 {
		if err := disk.MakeDir(filepath.Join(dir, "groups", fmt.Sprintf("%02d", g))); err != nil {
			return fmt.Errorf("usher: data directory: %w", err)
		}
	}
	id.Member.Used = true
	return id.Save(dir)
}
