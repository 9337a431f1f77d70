package replicas

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"path/filepath"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/bootstrap"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/peertls"
)

// This file keeps the cluster's share of a data directory's identity, the file that names its node and its fixed settings. It
// decides at startup whether the node is new, already belongs to a cluster, or is a single node that now starts one.

// Membership holds the fields of the identity that concern the cluster.
type Membership struct {
	Cluster     directory.ID128    `json:"cluster"`
	Incarnation directory.ID128    `json:"incarnation"` // random; tells this data directory from others with the node's name
	Voters      int                `json:"voters"`
	Founders    []directory.Member `json:"founders,omitempty"` // the nodes that bootstrapped the cluster
	// Used means that the groups have been opened. A group that is missing later was lost.
	Used bool `json:"used"`
}

// Joined returns what the identity says about the cluster.
func (id *Identity) Joined() bootstrap.Joined {
	m := id.Member
	return bootstrap.Joined{Cluster: m.Cluster, Founders: m.Founders, Groups: id.Groups, Voters: m.Voters}
}

// loadMember reads or creates the identity of a node of a cluster. The directory of a single node becomes that of a new cluster's
// first node, under the name in w. If the directory has data, settings that apply only to new directories are ignored, so that
// every node can always be started with the same configuration.
func loadMember(w *DirSettings) (*Identity, error) {
	id, err := readIdentity(w.Dir)
	if err != nil {
		return nil, err
	}

	// A directory that is in use keeps its settings. Any other is checked or created like that of a single node.
	if id != nil && (hasData(w.Dir) || id.Member != nil && !id.Member.Cluster.IsZero()) {
		w.logIgnored(id)
	} else {
		alone := *w
		alone.Replicas = 0
		id, err = loadIdentity(&alone)
		if err != nil {
			return nil, err
		}
	}
	if len(id.NodeIDs) > 1 {
		return nil, input.Invalid("Cluster", "%s cannot join a cluster: it has %d replicas for one process", w.Dir, len(id.NodeIDs))
	}

	voters := cmp.Or(w.Voters, 3)
	wantsOtherName := w.NodeID != "" && w.NodeID != id.NodeIDs[0]
	switch {
	case id.Member != nil && id.Member.Cluster.IsZero() && (wantsOtherName || id.Member.Voters != voters):
		// The node has never been admitted to a cluster, so no other node knows its old name.
		return id, id.becomeNewMember(w, voters)
	case id.Member != nil:
		// A member keeps its name, which may be that of a replacement of the wanted one, such as n1.2 for n1.
		if wantsOtherName && peertls.ReplacementNumber(id.NodeIDs[0], w.NodeID) == 0 {
			return nil, input.Invalid("Cluster.NodeID", "%s belongs to node %q, not %q", w.Dir, id.NodeIDs[0], w.NodeID)
		}
		return id, nil
	case hasData(w.Dir):
		return id, id.bootstrapCluster(w, voters)
	}
	return id, id.becomeNewMember(w, voters)
}

// logIgnored logs the settings that are ignored because the directory has other values.
func (w *DirSettings) logIgnored(id *Identity) {
	var differ []any
	if w.Groups != 0 && w.Groups != id.Groups {
		differ = append(differ, "groups", id.Groups, "groups_asked", w.Groups)
	}
	if w.LogStore != "" && w.LogStore != id.LogStore {
		differ = append(differ, "log_store", id.LogStore, "log_store_asked", w.LogStore)
	}
	if m := id.Member; m != nil && w.Voters != 0 && w.Voters != m.Voters {
		differ = append(differ, "voters", m.Voters, "voters_asked", w.Voters)
	}
	if len(differ) > 0 {
		w.Logger.Warn("usher: some settings are ignored: they apply only to new data directories", differ...)
	}
}

// becomeNewMember makes this the identity of a node that does not belong to a cluster yet.
func (id *Identity) becomeNewMember(w *DirSettings, voters int) error {
	if w.NodeID != "" {
		id.NodeIDs = []string{w.NodeID}
	}
	id.Member = &Membership{Voters: voters}
	rand.Read(id.Member.Incarnation[:])
	return id.Save(w.Dir)
}

// bootstrapCluster makes a single node the first node of a new cluster.
func (id *Identity) bootstrapCluster(w *DirSettings, voters int) error {
	if w.NodeID != "" && w.NodeID != id.NodeIDs[0] {
		w.Logger.Info("usher: a single node starts a cluster and gets a new name", "was", id.NodeIDs[0], "node", w.NodeID)
		if err := id.rename(w.Dir, w.NodeID); err != nil {
			return err
		}
	}
	m := &Membership{Voters: voters, Used: true}
	rand.Read(m.Incarnation[:])
	rand.Read(m.Cluster[:])
	m.Founders = []directory.Member{{NodeID: id.NodeIDs[0], Incarnation: m.Incarnation, Version: raftfsm.ClusterVersion, State: directory.MemberActive}}
	id.Member = m
	return id.Save(w.Dir)
}

// markUsed creates the groups' directories, before the groups are opened for the first time. A group whose directory is missing later
// was lost, and must not be created again. A group that a crash kept from being created still has its directory.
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
