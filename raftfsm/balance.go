package raftfsm

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/directory"
)

// spread transfers leadership away from nodes that are draining or short of disk space. If even is true, it also balances the
// number of groups that each node leads, by only one move per call once the cluster has events.
func (p *planner) spread(ctx context.Context, v *view, even bool) (moved bool) {
	leads := p.leads(v)
	for g, at := range p.moveFailed {
		if time.Since(at) < leadRetry {
			leads[g].Able = nil // with no node able to lead it, a group is not moved
		}
	}

	const duringSales = false // spares the groups that have an event on sale
	for ctx.Err() == nil {
		g, to, ok := directory.NextLead(v.zones(), leads, duringSales)
		if !ok {
			return moved
		}

		mustMove := !slices.Contains(leads[g].Able, leads[g].Leader)
		if !mustMove && !even {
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

type uptime struct {
	started int64     // as the node last reported it; changes when it restarts
	since   time.Time // since when the planner has found it ready in each round
	ready   time.Time // when the planner last found it ready
}

// mayBalance reports whether all nodes that could lead have been up long enough to spread leadership evenly. It does
// not wait for a node that has been away so long that its votes go to others.
func (p *planner) mayBalance(v *view, now time.Time) bool {
	allStable := true
	for _, member := range v.members {
		if member.State != directory.MemberActive || member.ReadReplica {
			continue
		}

		status := v.statuses[member.NodeID]
		up := p.updateUptime(member.NodeID, status, now)

		isUpOnlyBriefly := now.Sub(up.since) < p.cfg.spreadAfter
		mayComeBack := now.Sub(up.ready) <= p.replaceAfter()
		if isUpOnlyBriefly && mayComeBack {
			allStable = false // the loop goes on, because every node's uptime must be updated
		}
	}
	return allStable
}

// updateUptime records a node's status of this round, which is nil if the node is unreachable.
func (p *planner) updateUptime(id string, status *NodeStatus, now time.Time) uptime {
	up, known := p.up[id]
	if !known {
		up = uptime{since: now, ready: now}
	}
	isReady := status != nil && status.Ready
	if !isReady || status.Started != up.started {
		up.since = now
	}
	if isReady {
		up.ready = now
	}
	if status != nil {
		up.started = status.Started
	}
	p.up[id] = up
	return up
}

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

		// A voter that is short of disk space is only a last resort.
		var lowOnDisk []string
		for _, id := range leaderStatus.Voters {
			why, _ := v.whyNotLead(id, g)
			switch {
			case why != "":
			case v.diskWarning(id) != "":
				lowOnDisk = append(lowOnDisk, id)
			default:
				lead.Able = append(lead.Able, id)
			}
		}

		// Leadership does not normally move during a sale. Clearing Selling lifts that protection.
		if len(lead.Able) == 0 {
			lead.Able = lowOnDisk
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
	member := v.member(id)
	status := v.statuses[id]
	leader, leaderStatus := reportedLeader(v.statuses, g)
	switch {
	case member == nil || member.State == directory.MemberRemoved:
		return "it was removed", false
	case member.State == directory.MemberDraining:
		return "it is draining", false
	case member.ReadReplica:
		return "it is a read replica", false
	case leader == id:
		return "", false
	case status == nil:
		return "it is unreachable", true // after its restart, the backoff between dials can last 3 s more
	case !status.Ready:
		return "it is not ready: " + status.Problem, false
	case leaderStatus == nil || g >= len(status.Groups):
		return fmt.Sprintf("nothing is known of group %d", g), false
	}

	switch replica := &status.Groups[g]; {
	case replica.Problem != "":
		return replica.Problem, false
	case replica.Leader != leader:
		return fmt.Sprintf("it does not follow the leader of group %d yet", g), true
	case replica.Applied+caughtUpWithin < leaderStatus.Commit:
		return fmt.Sprintf("it is %d entries behind in group %d", leaderStatus.Commit-replica.Applied, g), true
	}
	return "", false
}

func (v *view) diskWarning(id string) string {
	if s := v.statuses[id]; s != nil && s.Disk != nil {
		return s.Disk.Problem
	}
	return ""
}

func (v *view) zones() map[string]string {
	out := make(map[string]string)
	for _, m := range v.members {
		out[m.NodeID] = m.Zone
	}
	return out
}

// moveLeadTimeout includes the time until this node sees the new leader.
const moveLeadTimeout = 5 * time.Second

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
