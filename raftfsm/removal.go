package raftfsm

import (
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/inspect"
)

// stopRemoved marks the data directory so that it never opens again.
func (n *Node) stopRemoved() {
	n.removed.Do(func() {
		if !n.cfg.InMemory {
			if err := inspect.MarkRemoved(n.cfg.Dir); err != nil {
				n.cfg.Logger.Warn("usher: the removal could not be recorded: at its next start this node must learn of it from the others again", "err", err)
			}
		}
		n.fail(fmt.Errorf("node %q: %w", n.cfg.NodeID, directory.ErrNodeRemoved))
	})
}

// unlistedPeers returns the nodes that may know of this node's removal, although its replica of the directory does not list them.
// A restarted replica applies its log only once a leader has contacted it, and no leader contacts a removed node.
func (n *Node) unlistedPeers() []string {
	if n.Group(directoryGroup).Leader() != "" {
		return nil
	}
	ids := slices.Collect(maps.Keys(n.port.LastAddrs()))
	for _, m := range n.cfg.Cluster.Joined.Founders {
		ids = append(ids, m.NodeID)
	}
	slices.Sort(ids)
	return slices.DeleteFunc(slices.Compact(ids), func(id string) bool { return n.member(id) != nil })
}
