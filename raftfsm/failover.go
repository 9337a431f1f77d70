package raftfsm

import (
	"context"

	"github.com/usherhq/usher/raftfsm/failover"
)

func (n *Node) startFailover() {
	watchers := make([]*failover.Watcher, len(n.groups))
	for no, g := range n.groups {
		watchers[no] = g.newWatcher()
		g.wg.Go(func() { watchers[no].Run(g.ctx) })
	}
	n.calls.Handle(callFailover, membersOnly, jsonHandler(func(_ context.Context, _ string, group int) (any, error) {
		if _, err := n.groupByNumber(group); err != nil {
			return nil, err
		}
		return watchers[group].Report(), nil
	}))
}

func (g *Group) newWatcher() *failover.Watcher {
	n := g.node
	return &failover.Watcher{
		Node: n.cfg.NodeID, Group: g.no, Raft: g.raft, Transport: g.trans, VoteHold: n.cfg.measuredVoteHold(), Timeout: n.cfg.Heartbeat,
		Ask: func(ctx context.Context, node string) (r failover.Report, err error) {
			err = n.ask(ctx, node, callFailover, g.no, &r)
			return r, err
		},
		OnStand: func(leader string, cause failover.Cause) {
			g.metrics.earlyElections.Inc()
			n.cfg.Logger.Info("usher: a group has lost its leader, and this node stands for election", "group", g.no, "leader", leader, "cause", string(cause))
		},
		OnReplaced: func(leader string, cause failover.Cause) {
			if cause == failover.Silent {
				n.calls.Disconnect(leader) // requests that were forwarded to it can now be retried at its successor
			}
		},
	}
}
