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

const (
	planEvery = time.Second
	// spreadAfter keeps leadership from being balanced during a rolling restart.
	spreadAfter = 30 * time.Second
	leadRetry   = 15 * time.Second
)

// planner decides which nodes vote in each group and which lead it. It runs on the directory's leader and writes the planned
// voters into the directory. Each group's leader carries the plan out (reconcile.go).
type planner struct {
	*Node
	lastResponse map[string]time.Time
	up           map[string]uptime
	moveFailed   map[int]time.Time // by group: when its leadership could not be moved
}

// plan is the job of the directory's leader. Each term begins afresh, because a new leader does not know how long a node has been
// silent. A move may transfer the directory's own leadership, so it uses the node's context, not the term's.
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
	voters         [][]string // as planned, by group
	groups         int        // including the directory
	votersPerGroup int
	events         int                    // with none, moving leadership disturbs no sale
	statuses       map[string]*NodeStatus // by id, of the nodes that responded
}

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

// reportedLeader returns the node that reports to lead group g in the highest term, or "" and nil.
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

const (
	onlyNecessaryMoves = false
	alsoEvenOut        = true
)

// planOnce changes the voters of at most one group, and only when the last change has been carried out.
func (p *planner) planOnce(ctx context.Context) error {
	v, err := p.viewCluster(ctx)
	if err != nil || len(v.members) == 0 {
		return err
	}

	// A node that is new to this planner counts as silent from now.
	now := time.Now()
	for _, m := range v.members {
		if _, ok := v.statuses[m.NodeID]; ok || p.lastResponse[m.NodeID].IsZero() {
			p.lastResponse[m.NodeID] = now
		}
	}
	allNodesStable := p.mayBalance(v, now)

	if moved := p.spread(ctx, v, onlyNecessaryMoves); moved {
		return nil // v is out of date now
	}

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

	// Balancing waits until all nodes are stable, unless there is no sale that a move could disturb.
	if allNodesStable || v.events == 0 {
		p.spread(ctx, v, alsoEvenOut)
	}
	return p.endUrgency(ctx, v)
}

func (n *Node) replaceAfter() time.Duration {
	if d := n.cfg.Cluster.ReplaceAfter; d > 0 {
		return d
	}
	return replaceAfter
}

// endUrgency withdraws an operator's permission to move an active node's votes during a sale. It is called once no voters are
// left to move.
func (n *Node) endUrgency(ctx context.Context, v *view) error {
	for _, m := range v.members {
		if m.Urgent && m.State == directory.MemberActive {
			return n.ProposeDirectory(ctx, &directory.SetMember{NodeID: m.NodeID, State: directory.MemberActive})
		}
	}
	return nil
}

// settled reports whether every group's leader has carried out the plan. A node that is away delays only the groups in which it
// should vote.
func (v *view) settled() bool {
	for g := range v.voters {
		if _, r := reportedLeader(v.statuses, g); r == nil || !r.Settled {
			return false
		}
	}
	return true
}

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

// isSelling may be called only on a node of a cluster.
func (n *Node) isSelling(group int) bool {
	f := n.cfg.Cluster.Selling
	return group > 0 && f != nil && f(group)
}
