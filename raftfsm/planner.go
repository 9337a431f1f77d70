package raftfsm

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/raftfsm/outcome"
)

// This file is the planner, which decides where each Raft group votes and leads. It runs once a second on the leader of the
// directory (group 0), and writes its plan of voters into the directory. The leader of each group then carries the plan out
// (reconcile.go). A group is settled when its voters match the plan.

const (
	planEvery = time.Second
	// spreadAfter is how long all nodes must have been up and ready before the planner spreads leadership evenly, so that
	// nothing is moved during a rolling restart.
	spreadAfter = 30 * time.Second
	// leadRetry is how long the planner leaves a group alone after its leadership could not be moved.
	leadRetry = 15 * time.Second
)

// planner decides which nodes vote in each group and which lead it. It runs on the leader of the directory, which is the embedded
// Node.
type planner struct {
	*Node
	lastResponse map[string]time.Time // when each node last responded
	up           map[string]uptime    // how long each node has been up without interruption
	moveFailed   map[int]time.Time    // by group: when its leadership could not be moved
}

// plan is the job of the directory's leader. It asks all nodes for their status, and changes which nodes vote and lead, one move at
// a time. It plans the next move only when every group is as the directory wants it. Each term begins afresh, because a new leader
// does not know how long a node has been silent. A move may transfer the directory's own leadership, so it uses the node's context,
// not the term's.
func (n *Node) plan(term *jobs.Runner) {
	p := &planner{Node: n, lastResponse: map[string]time.Time{}, up: map[string]uptime{}, moveFailed: map[int]time.Time{}}
	for term.Sleep(term.Context(), planEvery) {
		if err := p.planOnce(n.life); err != nil && n.life.Err() == nil && !errors.Is(err, outcome.ErrNotLeader) {
			n.cfg.Logger.Warn("usher: could not plan the voters and leaders of the groups; retrying", "err", err)
		}
	}
}

// view is what the planner knows of the cluster in one round.
type view struct {
	members        []*directory.Member
	voters         [][]string // the planned voters, by group
	groups         int        // the number of groups, including the directory
	votersPerGroup int
	events         int                    // the number of events; with none, moving leadership disturbs no sale
	statuses       map[string]*NodeStatus // by id, of the nodes that responded
}

// viewCluster reads the members and the plan from the directory, and asks every member for its status.
func (n *Node) viewCluster(ctx context.Context) (*view, error) {
	v := &view{groups: n.Groups()}
	err := n.Group(directoryGroup).ViewDirectory(func(d *directory.Directory) {
		v.members = d.Members()
		v.voters = d.Membership().Voters
		v.votersPerGroup = d.VotersWanted()
		v.events = d.Len()
	})
	if err != nil {
		return nil, err
	}
	if n.cfg.Cluster == nil {
		v.members = n.fixedMembers()
	}
	v.statuses = n.askAll(ctx, v.members)
	return v, nil
}

func (v *view) member(id string) *directory.Member {
	if i := slices.IndexFunc(v.members, func(m *directory.Member) bool { return m.NodeID == id }); i >= 0 {
		return v.members[i]
	}
	return nil
}

// reportedLeader returns the node that reports to lead group g, in the highest term if there are several, and its status;
// "" and nil if there is none.
func reportedLeader(statuses map[string]*NodeStatus, g int) (id string, leader *Status) {
	for node, status := range statuses {
		if g >= len(status.Groups) || status.Groups[g].State != "Leader" {
			continue
		}
		if replica := &status.Groups[g]; leader == nil || replica.Term > leader.Term {
			id = node
			leader = replica
		}
	}
	return id, leader
}

// These are the modes of planner.spread, which transfers leadership.
const (
	onlyNecessaryMoves = false // relieve the nodes that are draining or short of disk space
	alsoEvenOut        = true  // also give each node about the same number of groups
)

// planOnce is one round of the planner. It changes the voters of at most one group.
func (p *planner) planOnce(ctx context.Context) error {
	v, err := p.viewCluster(ctx)
	if err != nil || len(v.members) == 0 {
		return err
	}

	// Note which nodes have responded. A node that is new to this planner counts as silent from now.
	now := time.Now()
	for _, m := range v.members {
		if _, ok := v.statuses[m.NodeID]; ok || p.lastResponse[m.NodeID].IsZero() {
			p.lastResponse[m.NodeID] = now
		}
	}
	allNodesStable := p.mayBalance(v, now)

	// First move leadership away from nodes that should not lead.
	if moved := p.spread(ctx, v, onlyNecessaryMoves); moved {
		return nil // v is out of date now
	}

	// Once the last change of voters has been carried out, look for the next one.
	if !v.settled() {
		return nil
	}
	isDead := func(id string) bool { return now.Sub(p.lastResponse[id]) > p.replaceAfter() }
	nodes := v.nodes(isDead)
	groups := make([]directory.GroupVoters, len(v.voters))
	for g := range groups {
		groups[g] = directory.GroupVoters{Voters: v.voters[g], Selling: p.isSelling(g)}
	}
	if g, next, ok := directory.NextPlacement(nodes, groups, v.votersPerGroup); ok {
		p.cfg.Logger.Info("usher: the voters of a group will change", "group", g, "from", v.voters[g], "to", next)
		return p.ProposeDirectory(ctx, &directory.PlaceVoters{Group: uint16(g), Voters: next, Was: v.voters[g]})
	}

	// No group's voters should change, so balance the leadership. That waits until all nodes have been up for spreadAfter, unless the
	// cluster has no events whose sale a move could disturb.
	if allNodesStable || v.events == 0 {
		p.spread(ctx, v, alsoEvenOut)
	}
	return p.endUrgency(ctx, v)
}

// replaceAfter returns how long a voter may be silent before another node gets its vote.
func (n *Node) replaceAfter() time.Duration {
	if d := n.cfg.Cluster.ReplaceAfter; d > 0 {
		return d
	}
	return replaceAfter
}

// endUrgency clears the Urgent mark of an active node. With that mark, an operator has allowed the node's votes to move even in
// groups that have an event on sale. endUrgency is called once no voters are left to move.
func (n *Node) endUrgency(ctx context.Context, v *view) error {
	for _, m := range v.members {
		if m.Urgent && m.State == directory.MemberActive {
			return n.ProposeDirectory(ctx, &directory.SetMember{NodeID: m.NodeID, State: directory.MemberActive})
		}
	}
	return nil
}

// settled reports whether every group has a leader that has carried out all that the directory wants. A node that
// is away delays only the groups in which it should vote.
func (v *view) settled() bool {
	for g := range v.voters {
		if _, r := reportedLeader(v.statuses, g); r == nil || !r.Settled {
			return false
		}
	}
	return true
}

// nodes describes the members that have not been removed, as input for directory.NextPlacement.
func (v *view) nodes(dead func(id string) bool) []directory.PlacedNode {
	var out []directory.PlacedNode
	for _, m := range v.members {
		if m.State == directory.MemberRemoved {
			continue
		}
		_, reachable := v.statuses[m.NodeID]
		out = append(out, directory.PlacedNode{
			ID: m.NodeID, Zone: m.Zone, Eligible: m.State == directory.MemberActive && !m.ReadReplica,
			Dead: dead(m.NodeID), Answers: reachable, Urgent: m.Urgent,
		})
	}
	return out
}

// isSelling reports whether an event of the group is on sale. The node must belong to a cluster.
func (n *Node) isSelling(group int) bool {
	f := n.cfg.Cluster.Selling
	return group > 0 && f != nil && f(group)
}
