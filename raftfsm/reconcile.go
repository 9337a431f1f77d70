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

const (
	reconcileEvery = 500 * time.Millisecond
	changeTimeout  = 5 * time.Second
	// caughtUpWithin is how many entries a node may be behind and still become a voter, for which the group may then have to wait.
	caughtUpWithin   = 64
	anyConfiguration = 0
)

func (n *Node) reconcileGroups() {
	ctx := n.life
	confirmed := make([]uint64, len(n.groups)) // by group, the last term in which this leader refreshed its directory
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

// reconcileIfLeading takes the next step towards the plan, but only if this leader has refreshed its directory in the present term.
func (g *Group) reconcileIfLeading(ctx context.Context, plan *wanted, confirmedTerm uint64) {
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

// confirmDirectory refreshes this replica of the directory once for each term in which the node leads a group. A new leader with
// an older plan would undo its predecessor's changes.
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

type wanted struct {
	members map[string]*directory.Member
	order   []string               // ids, in the order in which the nodes joined
	voters  [][]string             // by group
	asked   map[string]askedStatus // asked once a round, so that a silent node costs only one timeout
}

type askedStatus struct {
	status NodeStatus
	err    error
}

// wanted returns nil if the directory has halted or has no members.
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

type servers struct {
	voters, others []string
}

func (s servers) all() []string { return slices.Concat(s.voters, s.others) }

// servers returns the latest configuration, which raft has in memory, so reading it cannot fail.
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

// reconcile takes the next step towards the plan and describes it, or returns "" if nothing is left to do. The order of the steps
// never weakens the group: add members as non-voters, promote wanted voters that have caught up, remove departed nodes, and
// demote the others only once all wanted voters vote and follow. A leader that is to be removed or demoted first hands over its leadership.
func (g *Group) reconcile(ctx context.Context, plan *wanted) (string, error) {
	have := g.servers()
	want := plan.voters[g.no]
	all := have.all()

	for _, id := range plan.order {
		if plan.members[id].State != directory.MemberRemoved && !slices.Contains(all, id) {
			change := g.raft.AddNonvoter(raft.ServerID(id), raft.ServerAddress(id), anyConfiguration, changeTimeout)
			return "node " + id + " gets a replica, without a vote", g.awaitChange(change, "adding "+id)
		}
	}

	next, waitReason, voterMissing := g.nextToPromote(ctx, plan, &have)
	if next != "" {
		change := g.raft.AddVoter(raft.ServerID(next), raft.ServerAddress(next), anyConfiguration, changeTimeout)
		return "node " + next + " has caught up and gets a vote", g.awaitChange(change, "giving a vote to "+next)
	}

	for _, id := range all {
		if m := plan.members[id]; m == nil || m.State == directory.MemberRemoved {
			return g.removeServer(ctx, plan, id)
		}
	}

	if voterMissing || len(want) == 0 {
		return waitReason, nil
	}
	for _, id := range have.voters {
		if slices.Contains(want, id) {
			continue
		}
		if behind := g.voterBehind(ctx, plan); behind != "" {
			return "node " + id + " keeps its vote until node " + behind + " has caught up", nil
		}
		return g.demote(ctx, plan, id)
	}
	return "", nil
}

// voterBehind returns a wanted voter that does not follow this leader, or "". Such a node may not know the new voters, and
// hashicorp/raft refuses its vote to a stranger. If an old voter were demoted, the loss of this leader could prevent every election.
func (g *Group) voterBehind(ctx context.Context, plan *wanted) string {
	for _, id := range plan.voters[g.no] {
		if id == g.node.cfg.NodeID {
			continue
		}
		if follows, _ := g.hasCaughtUp(ctx, plan, id); !follows {
			return id
		}
	}
	return ""
}

// nextToPromote returns a wanted voter that has caught up but has no vote yet. waitReason names one that is still catching up,
// but never an unreachable one, which the planner replaces.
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

func (g *Group) demote(ctx context.Context, plan *wanted, id string) (string, error) {
	if id == g.node.cfg.NodeID {
		return "node " + id + " transfers its leadership, because it will lose its vote", g.transfer(ctx, g.nextLeader(ctx, plan))
	}
	return "node " + id + " loses its vote", g.awaitChange(g.raft.DemoteVoter(raft.ServerID(id), anyConfiguration, changeTimeout), "taking the vote of "+id)
}

func (g *Group) removeServer(ctx context.Context, plan *wanted, id string) (string, error) {
	if id == g.node.cfg.NodeID {
		return "node " + id + " transfers its leadership, because it was removed", g.transfer(ctx, g.nextLeader(ctx, plan))
	}
	return "node " + id + " is removed", g.awaitChange(g.raft.RemoveServer(raft.ServerID(id), anyConfiguration, changeTimeout), "removing "+id)
}

// nextLeader returns "" if no other wanted voter has caught up.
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

func (s *Status) follows(leader string, commit uint64) bool {
	votes := s.Problem == "" || s.Panic != nil // a panic leaves the log intact
	return s.Leader == leader && votes && s.Applied+caughtUpWithin >= commit
}
