package raftfsm

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/raftfsm/bootstrap"
	"github.com/usherhq/usher/raftfsm/directory"
)

// This file polls the addresses of other nodes, to find nodes that have moved and clusters that compete with this one. Two
// clusters compete when the join addresses of one lead to the other. The cluster that does not take precedence is suspended: its
// nodes serve nothing, so that the two do not sell the same seats.

const (
	probeEvery = 3 * time.Second
	// probeSoon is the interval between the first soonRounds rounds, so that nodes that start together find each other
	// quickly.
	probeSoon  = time.Second
	soonRounds = 10
	checkSoon  = 50 * time.Millisecond // how often a starting node checks whether its groups are ready
)

// probe asks all known addresses in rounds. It keeps the address book up to date and detects other clusters.
func (n *Node) probe() {
	ctx := n.life
	stored := n.port.LastAddrs()
	for round := 0; ctx.Err() == nil; round++ {
		wasReady := n.groupsReady() == nil
		seen := n.probeOnce(ctx)
		n.checkOtherClusters(seen, wasReady)
		stored = n.storeAddresses(stored)
		interval := probeEvery
		if round < soonRounds {
			interval = probeSoon
		}

		// Once the node has decided whether another cluster takes precedence, or a restore has replaced its cluster, only a
		// new address is urgent.
		if n.otherClusters.allAsked.Load() || n.Replaced() != nil {
			n.sleepUnlessHinted(ctx, interval)
			continue
		}

		// Until the first decision, wait only until the groups are ready, and not for the whole interval: clients may
		// be waiting for this node.
		end := time.Now().Add(interval)
		for n.groupsReady() != nil && time.Now().Before(end) {
			if !n.sleepUnlessHinted(ctx, checkSoon) {
				break
			}
		}

		// Judge the same responses again, because the check above did nothing if the groups were not ready.
		const wasReadyBeforeAsking = false
		n.checkOtherClusters(seen, wasReadyBeforeAsking)
	}
}

// sleepUnlessHinted waits for d. It returns false at once if ctx ends, or if there is a new address to ask.
func (n *Node) sleepUnlessHinted(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-n.port.NewHint():
		return false
	case <-time.After(d):
		return true
	}
}

// probeOnce asks all addresses at which nodes may be, and updates the address book. It returns the responses of this cluster's
// nodes and of all addresses in ClusterConfig.Join.
func (n *Node) probeOnce(ctx context.Context) []bootstrap.Answer {
	answers := n.port.AskEach(ctx, n.knownAddresses())
	n.learnAddresses(answers)

	// It is no misconfiguration if another cluster now uses an old address of one of our nodes.
	return slices.DeleteFunc(answers, func(a bootstrap.Answer) bool {
		return a.Cluster != n.clusterID() && !slices.Contains(n.cfg.Cluster.Join, a.Addr)
	})
}

// standing returns the facts from which nodes decide which of two clusters takes precedence: whether this node is suspended, the
// cluster's history of restores (its lineage), whether it has data, its age, and whether it serves.
func (n *Node) standing() bootstrap.Standing {
	suspension := n.otherClusters.suspension.Load()
	s := bootstrap.Standing{Suspended: suspension != nil, Lineage: n.Lineage()}
	if suspension != nil && suspension.ReplacedBy != nil {
		s.ReplacedBy = *suspension.ReplacedBy
	}
	_ = n.Group(directoryGroup).ViewDirectory(func(d *directory.Directory) {
		if !d.Empty() {
			s.Data = bootstrap.DataThere
		} else if n.Group(directoryGroup).ready.Load() {
			s.Data = bootstrap.DataNone
		}
		if members := d.Members(); len(members) > 0 {
			s.Since = members[0].Since
		}
	})
	if n.Ready() == nil {
		s.Serving = bootstrap.ServingYes
	} else if n.groupsReady() == nil {
		s.Serving = bootstrap.ServingSoon
	}
	return s
}

// checkOtherClusters suspends this node if a cluster among the responses in seen takes precedence over its own, and may resume it
// otherwise. It does nothing until the node's groups are ready.
//
// wasReady says that the groups were ready before the addresses were asked. Only then may the node be suspended: a majority was
// present, so a node that did not respond is really away.
func (n *Node) checkOtherClusters(seen []bootstrap.Answer, wasReady bool) {
	if n.groupsReady() != nil {
		return
	}

	// Group the responses by cluster. This node's own cluster comes first.
	mine := n.port.Hello()
	mine.Standing = n.standing()
	all := bootstrap.Rivals(append([]bootstrap.Answer{{Addr: mine.Self.Addr, Hello: mine}}, seen...))
	own := all[0]
	others := all[1:]
	winner := strongestRival(own, others)

	// Suspend this node if another cluster takes precedence. Otherwise it may resume.
	switch {
	// The responses may be incomplete, so leave the decision to the next round.
	case winner != nil && !wasReady:
		return
	case winner != nil:
		n.suspend(&OtherClusterError{Cluster: own.Cluster, Other: winner.Cluster, NodeID: winner.Nodes[0].Self.NodeID, Addr: winner.Nodes[0].Addr, Empty: own.Data != bootstrap.DataThere})
	// The node that caused the suspension has responded, and no longer takes precedence. Its silence would not prove that.
	case n.otherClusters.answered(seen):
		n.resume()
	}

	// Warn of the other clusters, whichever takes precedence.
	var foreignNodes []string
	for _, other := range others {
		foreignNodes = append(foreignNodes, fmt.Sprintf("%s is in cluster %s", other.Nodes[0], other.Cluster))
	}
	n.warnOfOthers(strings.Join(foreignNodes, "; "))
	n.otherClusters.allAsked.Store(true)
}

// strongestRival returns the cluster among others that takes precedence over own and over all the rest, or nil if there is none. A
// cluster that is suspended does not count.
func strongestRival(own *bootstrap.Rival, others []*bootstrap.Rival) (winner *bootstrap.Rival) {
	for _, other := range others {
		if other.Suspended || !other.Precedes(own) {
			continue
		}
		if winner == nil || other.Precedes(winner) {
			winner = other
		}
	}
	return winner
}

// warnOfOthers sets the warning about nodes of other clusters in ClusterConfig.Join, and logs it when it changes. An empty text
// clears it.
func (n *Node) warnOfOthers(text string) {
	if text == "" {
		n.otherClusters.warning.Store(nil)
		return
	}
	text = fmt.Sprintf("This node is in cluster %s, but %s. Remove wrong addresses from the list. To move a node to another cluster, "+keepData+".", n.cfg.Cluster.Joined.Cluster, text)
	previous := n.otherClusters.warning.Swap(&text)
	changed := previous == nil || *previous != text
	if changed && n.otherClusters.suspension.Load() == nil {
		n.cfg.Logger.Warn("usher: the list of addresses leads to another cluster", "problem", text)
	}
}
