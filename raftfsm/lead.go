package raftfsm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/internal/future"
	"github.com/usherhq/usher/raftfsm/internal/raftnet"
	"github.com/usherhq/usher/raftfsm/outcome"
)

type transferCall struct {
	Group int
	To    string
}

// Transfer moves the leadership of a group to the node to or, if to is "", to any voter that is up to date. It may be called on
// any node.
func (n *Node) Transfer(ctx context.Context, group int, to string) error {
	g, err := n.groupByNumber(group)
	if err != nil {
		return err
	}
	if g.IsLeader() {
		return g.transfer(ctx, to)
	}
	leader := g.Leader()
	if leader == "" {
		return fmt.Errorf("group %d: %w", group, outcome.ErrNotLeader)
	}
	return n.ask(ctx, leader, callTransfer, transferCall{group, to}, nil)
}

func (n *Node) serveTransfer(ctx context.Context, _ string, t transferCall) (any, error) {
	g, err := n.groupByNumber(t.Group)
	if err != nil {
		return nil, err
	}
	return nil, g.transfer(ctx, t.To)
}

// transfer is Transfer on the leader. It returns within four heartbeat timeouts, even if raft is blocked.
func (g *Group) transfer(ctx context.Context, to string) error {
	if !g.IsLeader() {
		return fmt.Errorf("group %d: %w", g.no, outcome.ErrNotLeader)
	}
	if to == g.node.cfg.NodeID {
		return nil
	}
	successor, err := g.findSuccessor(ctx, to)
	if err == nil {
		err = g.handOver(successor)
	} else if !g.IsLeader() {
		err = outcome.ErrNotLeader
	}
	if err != nil {
		return fmt.Errorf("group %d: leadership could not be transferred to %s: %w", g.no, cmp.Or(successor, to, "another node"), err)
	}
	return nil
}

// findSuccessor returns the first other voter that can take over at once, considering only onlyNode if that is set. Writes go on
// meanwhile, whereas raft would refuse them while it waits for a target that is silent or behind.
func (g *Group) findSuccessor(ctx context.Context, onlyNode string) (string, error) {
	voters := slices.DeleteFunc(g.voterIDs(), func(id string) bool {
		isExcluded := onlyNode != "" && id != onlyNode
		return id == g.node.cfg.NodeID || isExcluded
	})
	if len(voters) == 0 {
		return "", errors.New("there is no such voter")
	}

	ctx, cancel := context.WithTimeout(ctx, g.node.cfg.Heartbeat)
	defer cancel()
	found := make(chan string, len(voters)) // "" for a voter that cannot take over
	for _, id := range voters {
		go func() {
			if !g.awaitFollower(ctx, id) {
				id = ""
			}
			found <- id
		}()
	}
	for range voters {
		select {
		case id := <-found:
			if id != "" {
				return id, nil
			}
		case <-ctx.Done():
		}
	}
	return "", fmt.Errorf("%w: it does not respond, or is not up to date", outcome.ErrNoQuorum)
}

const followerPoll = 20 * time.Millisecond

// awaitFollower waits until a node has caught up with this leader, and its raft has just handled a message. It returns false
// when ctx ends, and at once for a node that is down or has stopped.
func (g *Group) awaitFollower(ctx context.Context, id string) bool {
	maxSilence := g.node.cfg.Heartbeat * 3 / 10 // raft's heartbeats are up to two tenths of the timeout apart
	for g.IsLeader() {
		commit := g.raft.CommitIndex()
		status, err := g.node.statusOf(ctx, id)
		if err != nil || g.no >= len(status.Groups) || status.Groups[g.no].State == raft.Shutdown.String() {
			return false
		}
		replica := &status.Groups[g.no]
		heardRecently := replica.Contact <= maxSilence.Milliseconds()
		if replica.follows(g.node.cfg.NodeID, commit) && heardRecently {
			return true
		}
		if !clock.Sleep(ctx, followerPoll) {
			break
		}
	}
	return false
}

// handOver lets raft transfer the leadership. It suspends the leader lease meanwhile, because in a transfer the new leader and
// its voters do not wait for the timeout on which the lease relies.
func (g *Group) handOver(to string) error {
	done := make(chan error, 1)
	go func() { // may be left behind, because a blocked raft never responds
		resumeLease := g.proposer.SuspendEvidence()
		transfer := g.raft.LeadershipTransferToServer(raft.ServerID(to), raft.ServerAddress(to))
		err := future.Until(transfer, g.abandon).Error()
		resumeLease()
		if err != nil {
			// After a failed transfer, raft refuses all writes until it has called the target again.
			g.trans.RetryNow(raft.ServerID(to))
		}
		done <- err
	}()
	select {
	case err := <-done:
		if err != nil {
			return fmt.Errorf("%w: %w", outcome.ErrNoQuorum, err)
		}
		return nil
	case <-g.node.faulted.Done():
		return context.Cause(g.node.faulted)
	case <-time.After(3 * g.node.cfg.Heartbeat): // raft's own limit is two
		return fmt.Errorf("%w: this node's Raft does not respond", outcome.ErrNoQuorum)
	}
}

// transferAllLeads runs before the node closes, so that nobody waits for an election timeout.
func (n *Node) transferAllLeads() error {
	if n.cfg.Cluster == nil {
		return nil
	}
	var wg sync.WaitGroup
	failed := make([]error, len(n.groups))
	for i, g := range n.groups {
		wg.Go(func() {
			if len(g.voterIDs()) < 2 || !g.IsLeader() || g.fsm.HaltedErr() != nil {
				return
			}
			if err := g.transfer(g.ctx, ""); err != nil && !errors.Is(err, outcome.ErrNotLeader) {
				failed[i] = err
			}
		})
	}
	wg.Wait()
	return errors.Join(failed...)
}

// sameProcessHeartbeat is long because nodes of one process stall together, so an election would not help.
const sameProcessHeartbeat = 3 * time.Second

// ElectLeaders starts an election in each group of nodes opened with Config.SameProcess, so that nobody waits for the first
// timeout, which remains the fallback. The node with the most advanced log stands, because voters reject any other.
func ElectLeaders(nodes []*Node) {
	var wg sync.WaitGroup
	for group := range nodes[0].Groups() {
		// Search from a different node for each group, so that ties spread the leadership.
		first := group % len(nodes)
		best := first
		for offset := range nodes {
			i := (first + offset) % len(nodes)
			if nodes[i].Group(group).logIsNewerThan(nodes[best].Group(group)) {
				best = i
			}
		}

		from := nodes[(best+1)%len(nodes)].Group(group)
		wg.Go(func() { from.trans.AskToStand(raft.ServerAddress(nodes[best].ID())) })
	}
	wg.Wait()
}

func (g *Group) logIsNewerThan(other *Group) bool {
	return raftnet.LastEntry(g.raft).Compare(raftnet.LastEntry(other.raft)) > 0
}
