package raftfsm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/raftnet"
)

type transferCall struct {
	Group int
	To    string
}

// Transfer makes another node lead a group: node to, or with "" the most up-to-date one. It may be called on any
// node.
func (n *Node) Transfer(ctx context.Context, group int, to string) error {
	g, err := n.groupByNumber(group)
	if err != nil {
		return err
	}
	if g.IsLeader() {
		return g.transfer(to)
	}
	leader := g.Leader()
	if leader == "" {
		return fmt.Errorf("group %d: %w", group, outcome.ErrNotLeader)
	}
	return n.ask(ctx, leader, callTransfer, transferCall{group, to}, nil)
}

func (n *Node) answerTransfer(_ context.Context, _ string, t transferCall) (any, error) {
	g, err := n.groupByNumber(t.Group)
	if err != nil {
		return nil, err
	}
	return nil, g.transfer(t.To)
}

// transfer hands this replica's leadership to node to, or with "" to the most up-to-date one. It suspends the leader
// lease first: in a transfer, the new leader and its voters do not wait for the timeout on which the lease relies.
func (g *Group) transfer(to string) error {
	if !g.IsLeader() {
		return fmt.Errorf("group %d: %w", g.no, outcome.ErrNotLeader)
	}
	if to == g.node.cfg.NodeID {
		return nil
	}
	defer g.proposer.SuspendEvidence()()
	var err error
	if to == "" {
		err = g.raft.LeadershipTransfer().Error()
	} else {
		err = g.raft.LeadershipTransferToServer(raft.ServerID(to), raft.ServerAddress(to)).Error()
	}
	if err != nil {
		return fmt.Errorf("group %d: leadership could not be transferred to %s: %w", g.no, cmp.Or(to, "another node"), err)
	}
	return nil
}

// transferAllLeads hands over the groups that this node leads before the node closes, so that nobody waits for an
// election timeout. Failures are only logged: the node closes anyway.
func (n *Node) transferAllLeads() {
	if n.cfg.Cluster == nil {
		return
	}
	var wg sync.WaitGroup
	failed := make([]error, len(n.groups))
	for i, g := range n.groups {
		wg.Go(func() {
			have, err := g.servers()
			if err != nil || len(have.voters) < 2 || !g.IsLeader() || g.fsm.HaltedErr() != nil {
				return
			}
			if err := g.transfer(""); err != nil && !errors.Is(err, outcome.ErrNotLeader) {
				failed[i] = err
			}
		})
	}
	wg.Wait()
	if err := errors.Join(failed...); err != nil {
		n.cfg.Logger.Warn("usher: the leadership of some groups could not be transferred before this node stops: their writes wait for an election", "err", err)
	}
}

// sameProcessHeartbeat is how long nodes of one process may stand still, with their machine or disk, before an
// election starts. An election would not help, because they all stand still.
const sameProcessHeartbeat = 3 * time.Second

// ElectLeaders makes one of the nodes, which were opened with Config.SameProcess, start an election in each group at once,
// so that nobody waits for the first timeout. It chooses the node with the most advanced log, because voters
// reject any other. If that fails, the timeout starts an election.
func ElectLeaders(nodes []*Node) {
	var wg sync.WaitGroup
	for group := range nodes[0].Groups() {
		first := group % len(nodes)
		best := first
		for i := range nodes {
			if i = (first + i) % len(nodes); nodes[i].Group(group).logIsNewerThan(nodes[best].Group(group)) {
				best = i
			}
		}
		from := nodes[(best+1)%len(nodes)].Group(group)
		wg.Go(func() { from.trans.AskToStand(raft.ServerAddress(nodes[best].ID())) })
	}
	wg.Wait()
}

// logIsNewerThan reports whether this replica's log is more advanced than the other's, by the rule that voters use.
func (g *Group) logIsNewerThan(other *Group) bool {
	return raftnet.LastEntry(g.raft).Compare(raftnet.LastEntry(other.raft)) > 0
}
