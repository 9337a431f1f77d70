package raftfsm

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/raftfsm/bootstrap"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/inspect"
	"github.com/usherhq/usher/raftfsm/outcome"
)

// Suspension prevents a split brain: a node stops serving while another cluster takes precedence. It is permanent if the cluster
// was replaced, which means that an operator has restored its backup as a successor. A cluster's lineage tells others its own
// names, and those of the clusters that it replaces.

// ErrOtherCluster means that an address in ClusterConfig.Join leads to another cluster, which takes precedence over this node's, or
// that a restored cluster has replaced this node's.
var ErrOtherCluster = errors.New("usher: the addresses lead to another cluster")

// OtherClusterError says why a node is suspended: it serves no requests until an operator has decided. It matches
// ErrOtherCluster and, because the node is not ready, ErrStarting.
type OtherClusterError struct {
	Cluster directory.ID128 `json:"cluster"` // this node's
	Other   directory.ID128 `json:"other"`   // the one that takes precedence
	NodeID  string          `json:"node_id"` // a node of the other cluster
	Addr    string          `json:"addr"`    // the address at which it responded
	Empty   bool            `json:"empty"`   // this node's cluster has neither charts nor events
	// ReplacedBy is set if the other cluster was restored to replace this one. The suspension is then permanent. Other, NodeID and Addr
	// are empty unless this node has met one of its nodes.
	ReplacedBy *directory.Lineage `json:"replaced_by,omitempty"`
}

// keepData advises keeping the data directory, because the node cannot know whether its sales exist elsewhere.
const keepData = "stop it, move its data directory aside, and start it with the addresses and the backup location of that cluster. " +
	"Keep that directory: it may have the only copy of some sales"

func (e *OtherClusterError) Error() string {
	if e.ReplacedBy != nil {
		return fmt.Sprintf("usher: this node's cluster was replaced by one that was restored from its data at %s: this node serves no requests. "+
			"To let it join the restored cluster, "+keepData, time.UnixMilli(e.ReplacedBy.At).UTC().Format(time.RFC3339))
	}
	contents := "with charts or events of its own"
	if e.Empty {
		contents = "which is empty"
	}
	return fmt.Sprintf("usher: this node is in cluster %s, %s, but node %q at %s is in cluster %s, which takes precedence: this node serves no requests. "+
		"If this is the right cluster, stop the other one, and remove %s from this node's list of addresses. To let this node join the other cluster, "+keepData,
		e.Cluster, contents, e.NodeID, e.Addr, e.Other, e.Addr)
}

// Is matches ErrOtherCluster and outcome.ErrStarting.
func (e *OtherClusterError) Is(target error) bool {
	return target == ErrOtherCluster || target == outcome.ErrStarting
}

type otherClusters struct {
	mu         sync.Mutex                        // held while suspension and its file change
	allAsked   atomic.Bool                       // all addresses have been asked once
	suspension atomic.Pointer[OtherClusterError] // nil if the node is not suspended
	warning    atomic.Pointer[string]            // names the nodes in ClusterConfig.Join that belong to other clusters
}

func (l *otherClusters) err() error {
	if e := l.suspension.Load(); e != nil {
		return e
	}
	if !l.allAsked.Load() {
		return fmt.Errorf("%w: this node is still asking the other addresses for their cluster", outcome.ErrStarting)
	}
	return nil
}

// answered reports whether the node that caused the suspension has responded.
func (l *otherClusters) answered(seen []bootstrap.Answer) bool {
	was := l.suspension.Load()
	return was != nil && slices.ContainsFunc(seen, func(s bootstrap.Answer) bool { return s.Addr == was.Addr })
}

func (l *otherClusters) problem() string {
	if e := l.suspension.Load(); e != nil {
		return e.Error()
	}
	if s := l.warning.Load(); s != nil {
		return *s
	}
	return ""
}

// suspend makes the node refuse requests, also after a restart. A permanent suspension is never overwritten.
func (n *Node) suspend(e *OtherClusterError) {
	n.otherClusters.mu.Lock()
	defer n.otherClusters.mu.Unlock()
	if was := n.otherClusters.suspension.Load(); was != nil {
		isPermanent := was.ReplacedBy != nil
		if isPermanent || *was == *e {
			return
		}
	}

	n.otherClusters.suspension.Store(e)
	if f := n.cfg.OnSuspend; f != nil {
		f()
	}
	if e.ReplacedBy != nil { // leave all groups: that stops payments and webhooks, and no node gets this one's vote
		for _, g := range n.groups {
			g.proposer.Fail(e)
			g.leave(e)
		}
	}

	n.cfg.Logger.Error(strings.TrimPrefix(e.Error(), "usher: "), "cluster", e.Cluster, "other", e.Other, "addr", e.Addr)
	if n.cfg.InMemory {
		return
	}
	if err := disk.WriteJSON(filepath.Join(n.cfg.Dir, inspect.SuspensionFile), e); err != nil {
		n.cfg.Logger.Warn("usher: could not record that this node is suspended: after a restart it may serve requests", "err", err)
	}
}

func (n *Node) resume() {
	n.otherClusters.mu.Lock()
	defer n.otherClusters.mu.Unlock()
	if n.Replaced() != nil {
		return
	}
	if n.otherClusters.suspension.Swap(nil) != nil {
		n.cfg.Logger.Info("usher: no other cluster takes precedence any more: this node serves requests again")
	}
	if err := disk.Remove(filepath.Join(n.cfg.Dir, inspect.SuspensionFile)); err != nil && !errors.Is(err, os.ErrNotExist) {
		n.cfg.Logger.Warn("usher: could not remove a file in the data directory: after a restart this node may briefly refuse requests", "err", err)
	}
}

// restoreSuspension renews a suspension from before the restart. An operator ends one that is not permanent by taking the other
// cluster's address out of ClusterConfig.Join.
func (n *Node) restoreSuspension() error {
	if n.cfg.InMemory {
		return nil
	}
	stored := &OtherClusterError{}
	_, err := disk.ReadJSON(filepath.Join(n.cfg.Dir, inspect.SuspensionFile), stored)
	switch {
	case errors.Is(err, os.ErrNotExist):
	case err != nil:
		return err
	case n.stillApplies(stored):
		n.suspend(stored)
	default:
		n.resume()
	}
	return nil
}

func (n *Node) stillApplies(stored *OtherClusterError) bool {
	if stored.ReplacedBy != nil {
		return true
	}
	cluster := n.cfg.Cluster
	if cluster == nil || stored.Cluster != cluster.Joined.Cluster {
		return false
	}
	return slices.Contains(cluster.Join, stored.Addr)
}

// ancestry returns the clusters that this one was restored from, and its own names.
func (n *Node) ancestry() (a directory.Ancestry, own directory.ClusterNames) {
	_ = n.Group(0).ViewDirectory(func(d *directory.Directory) { // this fails only if the node is stopping
		a = d.Ancestry()
		own = d.Names()
	})
	if c := n.cfg.Cluster; c != nil { // without a majority, the replica may not even have applied its own log
		own.Clusters = [][16]byte{c.Joined.Cluster}
	}
	return a, own
}

// Lineage returns the public identifiers of the node's cluster, and of the clusters that it was restored from.
func (n *Node) Lineage() directory.Lineage {
	a, own := n.ancestry()
	return a.Lineage(own)
}

// YieldTo suspends the node permanently if the lineage l proves that its cluster replaces this one. The sender of l need not be
// trusted: Replaces checks what l claims, and Verifies checks that l comes from a restore of this cluster's own backup.
func (n *Node) YieldTo(l directory.Lineage) {
	if a, own := n.ancestry(); l.Replaces(a.Lineage(own)) && a.Verifies(own, l) {
		n.suspend(&OtherClusterError{Cluster: n.clusterID(), ReplacedBy: &l})
	}
}

// meet suspends the node permanently if another node shows that this cluster has been replaced. That needs no proof, because the
// other node's certificate authenticates it.
func (n *Node) meet(other bootstrap.Answer) {
	n.stopBesideOlder(other)
	theirs := &other.Standing
	own := n.Lineage()

	if theirs.Lineage.Replaces(own) {
		n.suspend(&OtherClusterError{Cluster: n.clusterID(), Other: other.Cluster, NodeID: other.Self.NodeID, Addr: other.Addr, ReplacedBy: &theirs.Lineage})
		return
	}

	// The other node's own cluster may have been replaced. That applies here too if the successor's lineage names this cluster,
	// or if both nodes are in the same cluster.
	wasReplaced := theirs.ReplacedBy.At != 0
	isReplacedPeer := wasReplaced && other.Cluster == n.clusterID()
	if theirs.ReplacedBy.Replaces(own) || isReplacedPeer {
		n.suspend(&OtherClusterError{Cluster: n.clusterID(), ReplacedBy: &theirs.ReplacedBy})
	}
}

// clusterID is zero for a node without a cluster.
func (n *Node) clusterID() directory.ID128 {
	if c := n.cfg.Cluster; c != nil {
		return c.Joined.Cluster
	}
	return directory.ID128{}
}

// Replaced returns an *OtherClusterError if a restored cluster has replaced this node's, and otherwise nil.
func (n *Node) Replaced() error {
	if e := n.otherClusters.suspension.Load(); e != nil && e.ReplacedBy != nil {
		return e
	}
	return nil
}

// Replaced returns [Node.Replaced] of the replica's node.
func (g *Group) Replaced() error { return g.node.Replaced() }
