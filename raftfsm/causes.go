package raftfsm

import (
	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/causal"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
)

// position returns the last entry that the replica has applied.
func (g *Group) position() causal.Position {
	index := g.Applied()
	return causal.Position{Index: index, Term: g.Term()} // the term last, so that it is not before the entry's
}

// followCauses makes the process's vector clock include what this replica applies. It is called once raft has started.
func (g *Group) followCauses() {
	g.node.cfg.Causes.Follow(g.no, g.position)
	if !g.aheadLog.IsMonotonic() && !g.node.cfg.isAlone() {
		g.installed.CompareAndSwap(0, g.snapshotIndex()) // the snapshot may have come from a leader
	}
}

// noteInstall is called before a leader's snapshot is installed. Its state becomes visible before Applied rises, so the vector
// clock must learn of it now. Raft may also keep the replica's old entries below the snapshot, even ones that the leader had
// overwritten.
func (g *Group) noteInstall(req *raft.InstallSnapshotRequest) {
	g.node.cfg.Causes.Learn(g.no, causal.Position{Index: req.LastLogIndex, Term: req.Term})
	g.installed.Store(max(g.installed.Load(), req.LastLogIndex))
}

// enableCauses starts writing vector clocks once the directory shows that all nodes can read them.
func (g *Group) enableCauses() {
	causes := g.node.cfg.Causes
	if g.no != 0 || causes.Enabled() {
		return
	}
	_ = g.ViewDirectory(func(d *directory.Directory) { // an error: the node stops
		if d.ClusterVersion() >= shard.RecoveryVersion {
			causes.Enable()
		}
	})
}
