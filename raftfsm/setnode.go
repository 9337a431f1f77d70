package raftfsm

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/directory"
)

// SetNode changes the state of a node in the cluster. It may be called on any node. Draining moves a node's votes and leaderships
// to others. Removing a node is final: without force, SetNode first drains the node until it votes in no group, and refuses if
// too few nodes would be left to vote. With urgent, votes move even in groups that have an event on sale.
func (n *Node) SetNode(ctx context.Context, id string, state directory.MemberState, urgent, force bool) error {
	if n.cfg.Cluster == nil {
		return errors.New("usher: this node is not in a cluster whose nodes can be changed")
	}
	gracefulRemoval := state == directory.MemberRemoved && !force
	if state != directory.MemberActive {
		if err := n.checkVotersWithout(id, gracefulRemoval); err != nil {
			return err
		}
	}
	if gracefulRemoval {
		if err := n.ProposeDirectory(ctx, &directory.SetMember{NodeID: id, State: directory.MemberDraining, Urgent: urgent}); err != nil {
			return fmt.Errorf("node %q: %w", id, err)
		}
		if err := n.waitDrained(ctx, id); err != nil {
			return err
		}
	}
	if err := n.ProposeDirectory(ctx, &directory.SetMember{NodeID: id, State: state, Urgent: urgent}); err != nil {
		return fmt.Errorf("node %q: %w", id, err)
	}
	return nil
}

// checkVotersWithout fails if no eligible voter would be left without the node id or, with needsReplacement, if that node votes
// and too few would be left to replace it.
func (n *Node) checkVotersWithout(id string, needsReplacement bool) error {
	eligible := 0
	wanted := 0
	votes := false
	err := n.Group(directoryGroup).ViewDirectory(func(d *directory.Directory) {
		wanted = d.VotersWanted()
		for _, v := range d.Membership().Voters {
			votes = votes || slices.Contains(v, id)
		}
		for _, m := range d.Members() {
			if m.NodeID != id && m.State == directory.MemberActive && !m.ReadReplica {
				eligible++
			}
		}
	})
	if err != nil {
		return err
	}
	if eligible == 0 {
		return fmt.Errorf("usher: without node %q the cluster would have no voters", id)
	}
	mustBeReplaced := needsReplacement && votes
	if mustBeReplaced && eligible < wanted {
		return fmt.Errorf("usher: each group needs %d voters, but without node %q the cluster has only %d: add a node first, or force the removal", wanted, id, eligible)
	}
	return nil
}

func (n *Node) waitDrained(ctx context.Context, id string) error {
	for {
		v, err := n.ClusterStatus(ctx)
		if err != nil {
			return err
		}

		// A group without a leader reports no voters, so it counts too.
		var votesIn, selling []int
		for _, g := range v.Groups {
			if slices.Contains(g.Voters, id) || slices.Contains(g.Wanted, id) || g.Leader == "" {
				votesIn = append(votesIn, g.Group)
				if g.Selling {
					selling = append(selling, g.Group)
				}
			}
		}
		if len(votesIn) == 0 {
			return nil
		}
		if !clock.Sleep(ctx, reconcileEvery) {
			err := fmt.Errorf("node %q is still draining: groups in which it votes: %v", id, votesIn)
			if len(selling) > 0 {
				return fmt.Errorf("%w; groups on sale, which move only if you allow moves during sales: %v", err, selling)
			}
			return fmt.Errorf("%w; check that another node can take its place", err)
		}
	}
}
