package raftfsm

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/internal/future"
)

// This file changes a group's Raft configuration, one step at a time, until it matches the plan in the directory (group 0), which
// names the nodes that should vote in each group. Every member has a replica of every group; a member without a vote is a
// non-voter. planner.go makes the plan.

const (
	reconcileEvery = 500 * time.Millisecond
	changeTimeout  = 5 * time.Second
	// caughtUpWithin is how many entries a node may be behind and still become a voter. The group may have to wait
	// for a voter to catch up.
	caughtUpWithin = 64
	// anyConfiguration is the prevIndex with which raft applies a change whatever the present configuration is.
	anyConfiguration = 0
)

// reconcileGroups changes the groups that this node leads into what the directory wants, one step at a time.
func (n *Node) reconcileGroups() {
	ctx := n.life
	confirmed := make([]uint64, len(n.groups)) // by group, the last term of leadership in which this node refreshed its directory
	for clock.Sleep(ctx, reconcileEvery) {
		n.confirmDirectory(ctx, confirmed)
		want := n.wanted()
		if want == nil {
			continue
		}
		for _, g := range n.groups {
			if ctx.Err() != nil {
				return
			}
			g.reconcileIfLeading(ctx, want, confirmed[g.no])
		}
	}
}

// reconcileIfLeading takes and logs the group's next step towards the plan, and records whether the group is settled, which means
// that no step is left. confirmedTerm is the last term of leadership in which this node refreshed its directory.
func (g *Group) reconcileIfLeading(ctx context.Context, plan *wanted, confirmedTerm uint64) {
	// Only a leader that has refreshed its directory in this term may change the group.
	if !g.IsLeader() || !g.hasStarted() || confirmedTerm != g.Term() {
		g.settled.Store(false)
		return
	}

	step, err := g.reconcile(ctx, plan)
	g.settled.Store(err == nil && step == "")
	if err != nil {
		if ctx.Err() == nil && g.IsLeader() { // otherwise the next leader does it
			g.warn("could not change the replicas or voters of a group; retrying", err)
		}
		return
	}
	if step != "" {
		g.node.cfg.Logger.Info("usher: the replicas or voters of a group change", "group", g.no, "step", step)
	}
}

// confirmDirectory brings this replica of the directory up to date, once for each term in which the node leads a group, and
// records these terms in confirmed. A new leader with an older plan than its predecessor's would undo the predecessor's changes.
func (n *Node) confirmDirectory(ctx context.Context, confirmed []uint64) {
	terms := slices.Clone(confirmed)
	for _, g := range n.groups {
		if term := g.Term(); g.IsLeader() {
			terms[g.no] = term
		}
	}
	if slices.Equal(terms, confirmed) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, readIndexTimeout)
	defer cancel()
	if n.catchUpDirectory(ctx) == nil {
		copy(confirmed, terms)
	}
}

// wanted is the directory's plan for all groups.
type wanted struct {
	members map[string]*directory.Member
	order   []string               // ids, in the order in which the nodes joined
	voters  [][]string             // the planned voters, by group
	asked   map[string]askedStatus // each node's status, asked once a round, so that a silent node costs only one timeout
}

type askedStatus struct {
	status NodeStatus
	err    error
}

// wanted reads the plan from this replica of the directory. It returns nil if the directory has halted or has no members.
func (n *Node) wanted() *wanted {
	w := &wanted{members: map[string]*directory.Member{}, asked: map[string]askedStatus{}}
	err := n.Group(directoryGroup).ViewDirectory(func(d *directory.Directory) {
		for _, m := range d.Members() {
			w.members[m.NodeID] = m
			w.order = append(w.order, m.NodeID)
		}
		w.voters = d.Membership().Voters
	})
	if err != nil || len(w.members) == 0 {
		return nil
	}
	return w
}

// servers is a group's Raft configuration: the ids of voters and of non-voters.
type servers struct {
	voters, others []string
}

func (s servers) all() []string { return slices.Concat(s.voters, s.others) }

// servers returns the latest configuration in this replica's log. Raft has it in memory, so reading it cannot fail.
func (g *Group) servers() (s servers) {
	for _, server := range g.raft.GetConfiguration().Configuration().Servers {
		if server.Suffrage == raft.Voter {
			s.voters = append(s.voters, string(server.ID))
		} else {
			s.others = append(s.others, string(server.ID))
		}
	}
	return s
}

func (g *Group) voterIDs() []string { return g.servers().voters }

// reconcile takes the next step towards the directory's plan and describes it; "" means that nothing is left to
// do. The order of the steps never weakens the group: add missing nodes as non-voters; promote wanted voters that
// have caught up; remove nodes that are no longer in the directory; once all wanted voters vote, demote the
// others. A leader that is to be removed or demoted first hands over its leadership.
func (g *Group) reconcile(ctx context.Context, plan *wanted) (string, error) {
	have := g.servers()
	want := plan.voters[g.no]
	all := have.all()

	// Give every member a replica.
	for _, id := range plan.order {
		if plan.members[id].State != directory.MemberRemoved && !slices.Contains(all, id) {
			change := g.raft.AddNonvoter(raft.ServerID(id), raft.ServerAddress(id), anyConfiguration, changeTimeout)
			return "node " + id + " gets a replica, without a vote", g.awaitChange(change, "adding "+id)
		}
	}

	// Promote a wanted voter that has caught up.
	next, waitReason, voterMissing := g.nextToPromote(ctx, plan, &have)
	if next != "" {
		change := g.raft.AddVoter(raft.ServerID(next), raft.ServerAddress(next), anyConfiguration, changeTimeout)
		return "node " + next + " has caught up and gets a vote", g.awaitChange(change, "giving a vote to "+next)
	}

	// Remove a node that has left the cluster.
	for _, id := range all {
		if m := plan.members[id]; m == nil || m.State == directory.MemberRemoved {
			return g.removeServer(ctx, plan, id)
		}
	}

	// Demote an unwanted voter, but only once all wanted voters vote.
	if voterMissing || len(want) == 0 {
		return waitReason, nil
	}
	for _, id := range have.voters {
		if !slices.Contains(want, id) {
			return g.demote(ctx, plan, id)
		}
	}
	return "", nil
}

// nextToPromote returns the next wanted voter that has caught up but has no vote yet. voterMissing is true if any wanted voter has
// no vote. waitReason describes one that is reachable and is still catching up. For unreachable nodes it is empty: the planner
// replaces them.
func (g *Group) nextToPromote(ctx context.Context, plan *wanted, have *servers) (next, waitReason string, voterMissing bool) {
	for _, id := range plan.voters[g.no] {
		if slices.Contains(have.voters, id) {
			continue
		}
		voterMissing = true
		follows, reachable := g.hasCaughtUp(ctx, plan, id)
		if follows && slices.Contains(have.others, id) {
			return id, "", true
		}
		if reachable && !follows {
			waitReason = "node " + id + " is still catching up"
		}
	}
	return "", waitReason, voterMissing
}

func (g *Group) awaitChange(f raft.IndexFuture, what string) error {
	if err := future.Until(f, g.abandon).Error(); err != nil {
		return fmt.Errorf("%s: %w", what, err)
	}
	return nil
}

// demote takes a node's vote, and describes the step. If the node is this leader, it transfers its leadership instead.
func (g *Group) demote(ctx context.Context, plan *wanted, id string) (string, error) {
	if id == g.node.cfg.NodeID {
		return "node " + id + " transfers its leadership, because it will lose its vote", g.transfer(ctx, g.nextLeader(ctx, plan))
	}
	return "node " + id + " loses its vote", g.awaitChange(g.raft.DemoteVoter(raft.ServerID(id), anyConfiguration, changeTimeout), "taking the vote of "+id)
}

// removeServer removes a node's replica, and describes the step. If the node is this leader, it transfers its leadership instead.
func (g *Group) removeServer(ctx context.Context, plan *wanted, id string) (string, error) {
	if id == g.node.cfg.NodeID {
		return "node " + id + " transfers its leadership, because it was removed", g.transfer(ctx, g.nextLeader(ctx, plan))
	}
	return "node " + id + " is removed", g.awaitChange(g.raft.RemoveServer(raft.ServerID(id), anyConfiguration, changeTimeout), "removing "+id)
}

// nextLeader returns the first wanted voter, other than this node, that has caught up; "" if there is none.
func (g *Group) nextLeader(ctx context.Context, plan *wanted) string {
	for _, id := range plan.voters[g.no] {
		if id == g.node.cfg.NodeID {
			continue
		}
		if follows, _ := g.hasCaughtUp(ctx, plan, id); follows {
			return id
		}
	}
	return ""
}

// hasCaughtUp reports whether a node follows this leader and has nearly all committed entries, and whether it is
// reachable.
func (g *Group) hasCaughtUp(ctx context.Context, plan *wanted, id string) (follows, reachable bool) {
	asked, ok := plan.asked[id]
	if !ok {
		asked.status, asked.err = g.node.statusOf(ctx, id)
		plan.asked[id] = asked
	}
	if asked.err != nil || g.no >= len(asked.status.Groups) {
		return false, asked.err == nil
	}
	return asked.status.Groups[g.no].follows(g.node.cfg.NodeID, g.raft.CommitIndex()), true
}

// follows reports whether the replica can vote, knows this leader, and has nearly all entries up to commit.
func (s *Status) follows(leader string, commit uint64) bool {
	votes := s.Problem == "" || s.Panic != nil // a panic leaves the log intact
	return s.Leader == leader && votes && s.Applied+caughtUpWithin >= commit
}
