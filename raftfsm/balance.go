package raftfsm

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/directory"
)

// This file decides which nodes can lead a group, and rebalances leadership automatically. It belongs to the planner, a job that
// the leader of the directory (group 0) runs in rounds. A view is what the planner knows in one round: the cluster's members, and
// the status that each has reported. A node is draining when an operator has asked it to give up its work.

// leads returns, for each group, its leader and the nodes that could lead it.
func (n *Node) leads(v *view) []directory.GroupLead {
	out := make([]directory.GroupLead, v.groups)
	for g := range out {
		leader, leaderStatus := reportedLeader(v.statuses, g)
		if leaderStatus == nil {
			continue
		}
		lead := &out[g]
		lead.Leader = leader
		lead.Selling = n.cfg.Cluster != nil && n.isSelling(g)

		// Find the voters that could lead. A voter that is short of disk space is only a last resort.
		var lowOnDisk []string
		for _, id := range leaderStatus.Voters {
			why, _ := v.whyNotLead(id, g)
			switch {
			case why != "": // this voter cannot lead
			case v.diskWarning(id) != "":
				lowOnDisk = append(lowOnDisk, id)
			default:
				lead.Able = append(lead.Able, id)
			}
		}

		// Leadership does not normally move during a sale. Clearing Selling lifts that protection.
		if len(lead.Able) == 0 {
			lead.Able = lowOnDisk // all are short of disk space, but one has to lead
		} else if slices.Contains(lowOnDisk, leader) {
			lead.Selling = false // a short pause in sales is better than a leader whose disk fills up
		}
		if m := v.member(leader); m != nil && m.State == directory.MemberDraining && m.Urgent {
			lead.Selling = false // the operator has allowed transfers during a sale
		}
	}
	return out
}

// whyNotLead returns why a node should not lead a group, or "" if it can. soon is true if the reason is likely to disappear within
// moments.
func (v *view) whyNotLead(id string, g int) (why string, soon bool) {
	m := v.member(id)
	s := v.statuses[id]
	leader, leaderStatus := reportedLeader(v.statuses, g)
	switch {
	case m == nil || m.State == directory.MemberRemoved:
		return "it was removed", false
	case m.State == directory.MemberDraining:
		return "it is draining", false
	case m.ReadReplica:
		return "it is a read replica", false
	case leader == id:
		return "", false // it leads already
	case s == nil:
		return "it is unreachable", true // after its restart, the backoff between dials can last 3 s more
	case !s.Ready:
		return "it is not ready: " + s.Problem, false
	case leaderStatus == nil || g >= len(s.Groups):
		return fmt.Sprintf("nothing is known of group %d", g), false
	}

	// The node itself is fit. Its replica of the group must be healthy and up to date too.
	switch replica := &s.Groups[g]; {
	case replica.Problem != "":
		return replica.Problem, false
	case replica.Leader != leader:
		return fmt.Sprintf("it does not follow the leader of group %d yet", g), true
	case replica.Applied+caughtUpWithin < leaderStatus.Commit:
		return fmt.Sprintf("it is %d entries behind in group %d", leaderStatus.Commit-replica.Applied, g), true
	}
	return "", false
}

// diskWarning returns the disk problem that a node reports, or "" if it reports none.
func (v *view) diskWarning(id string) string {
	if s := v.statuses[id]; s != nil && s.Disk != nil {
		return s.Disk.Problem
	}
	return ""
}

// zones maps the id of each member to its zone.
func (v *view) zones() map[string]string {
	out := make(map[string]string)
	for _, m := range v.members {
		out[m.NodeID] = m.Zone
	}
	return out
}

// moveLeadTimeout limits a transfer, including the time until this node sees the new leader.
const moveLeadTimeout = 5 * time.Second

// moveLead makes another node lead a group, and waits until this node sees it as the leader.
func (n *Node) moveLead(ctx context.Context, group int, to string) error {
	ctx, cancel := context.WithTimeout(ctx, moveLeadTimeout)
	defer cancel()
	if err := n.Transfer(ctx, group, to); err != nil {
		return err
	}
	for n.Group(group).Leader() != to {
		if !clock.Sleep(ctx, 5*time.Millisecond) {
			return fmt.Errorf("usher: node %q does not lead group %d yet: the leader is %q", to, group, n.Group(group).Leader())
		}
	}
	return nil
}

// uptime is what the planner knows of how long a node has been up without interruption.
type uptime struct {
	started int64     // NodeStatus.Started
	since   time.Time // since when the planner has found it ready in each round
	ready   time.Time // when the planner last found it ready
}

// mayBalance reports whether all nodes that could lead have been up long enough to spread leadership evenly. It does
// not wait for a node that has been away so long that its votes go to others. It returns false while any node runs an
// older release: those nodes move leadership by themselves, in another way.
func (p *planner) mayBalance(v *view, now time.Time) bool {
	allStable := true
	for _, m := range v.members {
		if m.State != directory.MemberActive || m.ReadReplica {
			continue
		}

		// Update the node's uptime. It starts over if the node is unreachable, is not ready, or has restarted.
		u, known := p.up[m.NodeID]
		if !known {
			u.since = now
			u.ready = now
		}
		s := v.statuses[m.NodeID]
		if s == nil || !s.Ready || s.Started != u.started {
			u.since = now
		}
		if s != nil {
			u.started = s.Started
			if s.Ready {
				u.ready = now
			}
			allStable = allStable && s.Started != 0 // older releases report 0
		}
		p.up[m.NodeID] = u

		upLongEnough := now.Sub(u.since) >= p.cfg.spreadAfter
		allStable = allStable && (upLongEnough || now.Sub(u.ready) > p.replaceAfter())
	}
	return allStable
}

// spread transfers leadership away from nodes that should not lead, because they are draining or short of disk space. If even is
// true, it also balances the number of groups that each node leads; once the cluster has events, it makes only one such move per
// call. It reports whether any leadership moved.
func (p *planner) spread(ctx context.Context, v *view, even bool) (moved bool) {
	// Leave out the groups whose last transfer failed recently.
	leads := p.leads(v)
	for g, at := range p.moveFailed {
		if time.Since(at) < leadRetry {
			leads[g].Able = nil
		}
	}

	// Make one transfer after another, until none is needed.
	for ctx.Err() == nil {
		g, to, ok := directory.NextLead(v.zones(), leads, false)
		mustMove := ok && !slices.Contains(leads[g].Able, leads[g].Leader)
		if !ok || !mustMove && !even {
			return moved
		}
		because := "to give each node about the same number of groups"
		if mustMove {
			because = "the previous leader is draining or short of disk space"
		}
		log := p.cfg.Logger.With("group", g, "from", leads[g].Leader, "to", to, "because", because)
		if err := p.moveLead(ctx, g, to); err != nil {
			log.Warn("usher: the leadership of a group could not be transferred", "err", err)
			p.moveFailed[g] = time.Now()
			leads[g].Able = nil
			continue
		}
		log.Info("usher: a group has a new leader")
		leads[g].Leader = to
		moved = true
		if !mustMove && v.events > 0 {
			return moved
		}
	}
	return moved
}
