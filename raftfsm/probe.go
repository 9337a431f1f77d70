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

// Two clusters compete when the join addresses of one lead to the other. The cluster that does not take precedence is suspended,
// so that the two do not sell the same seats.

const (
	probeEvery = 3 * time.Second
	// The first rounds are faster, so that nodes that start together find each other quickly.
	probeSoon  = time.Second
	soonRounds = 10
	checkSoon  = 50 * time.Millisecond
)

// probe polls all known addresses, to find nodes that have moved and clusters that compete.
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

		// Once precedence is decided, or the cluster was replaced, only a new address is urgent.
		if n.otherClusters.allAsked.Load() || n.Replaced() != nil {
			n.sleepUnlessHinted(ctx, interval)
			continue
		}

		// Until the first decision clients may be waiting, so wait only until the groups are ready.
		end := time.Now().Add(interval)
		for n.groupsReady() != nil && time.Now().Before(end) {
			if !n.sleepUnlessHinted(ctx, checkSoon) {
				break
			}
		}

		// The check above did nothing if the groups were not ready.
		const wasReadyBeforeAsking = false
		n.checkOtherClusters(seen, wasReadyBeforeAsking)
	}
}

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

// probeOnce returns the responses of this cluster's nodes and of all addresses in ClusterConfig.Join.
func (n *Node) probeOnce(ctx context.Context) []bootstrap.Answer {
	answers := n.port.AskEach(ctx, n.knownAddresses())
	n.learnAddresses(answers)

	// It is no misconfiguration if another cluster now uses an old address of one of our nodes.
	return slices.DeleteFunc(answers, func(a bootstrap.Answer) bool {
		return a.Cluster != n.clusterID() && !slices.Contains(n.cfg.Cluster.Join, a.Addr)
	})
}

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

// checkOtherClusters suspends or resumes this node according to the responses in seen. wasReady says that the groups were ready
// before the addresses were asked. Only then may the node be suspended: a majority was present, so a node that did not respond is
// really away.
func (n *Node) checkOtherClusters(seen []bootstrap.Answer, wasReady bool) {
	if n.groupsReady() != nil {
		return
	}

	mine := n.port.Hello()
	mine.Standing = n.standing()
	all := bootstrap.Rivals(append([]bootstrap.Answer{{Addr: mine.Self.Addr, Hello: mine}}, seen...))
	own := all[0]
	others := all[1:]
	winner := strongestRival(own, others)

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

	var foreignNodes []string
	for _, other := range others {
		foreignNodes = append(foreignNodes, fmt.Sprintf("%s is in cluster %s", other.Nodes[0], other.Cluster))
	}
	n.warnOfOthers(strings.Join(foreignNodes, "; "))
	n.otherClusters.allAsked.Store(true)
}

// strongestRival returns the unsuspended cluster that takes precedence over own and all the rest, or nil.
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
