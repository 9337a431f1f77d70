package raftfsm

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/directory"
)

// LeadSpread is the result of SpreadLeads.
type LeadSpread struct {
	Moved    []LeadMove
	NotMoved []LeadMove
	// LeftOut are the nodes that lead no group, or fewer than their share, and why.
	LeftOut []LeftOut
	// Leads is how many groups each voting node leads at the end.
	Leads map[string]int
}

// LeadMove is a group whose leadership was to move from one node to another.
type LeadMove struct {
	Group   int
	From    string
	To      string
	Problem string
}

// LeftOut is a node that could not be given its share of the leaderships.
type LeftOut struct {
	NodeID string
	Why    string
}

const (
	// spreadInterval lets the writes delayed by one move finish before the next.
	spreadInterval = 250 * time.Millisecond
	// spreadTries allows for an election that interferes with a transfer.
	spreadTries = 3
	// spreadTimeout is how long after the last move SpreadLeads waits for nodes that cannot lead yet.
	spreadTimeout = 5 * time.Second
)

// SpreadLeads spreads leadership over all nodes as evenly as possible. It also moves groups that are selling, whose
// writes then wait for a moment. It may be called on any node.
func (n *Node) SpreadLeads(ctx context.Context) (*LeadSpread, error) {
	out := &LeadSpread{Moved: []LeadMove{}, NotMoved: []LeadMove{}}
	failures := map[int]int{}
	lastMovedAt := time.Now()
	for {
		v, err := n.viewCluster(ctx)
		if err != nil {
			return out, err
		}
		move, ok := n.nextLeadMove(v, failures)

		if !ok {
			if soon := out.conclude(v); !soon || time.Since(lastMovedAt) > spreadTimeout {
				return out, nil
			}
			if !clock.Sleep(ctx, spreadInterval) {
				return out, ctx.Err()
			}
			continue
		}

		lastMovedAt = time.Now()
		err = n.moveLead(ctx, move.Group, move.To)
		out.record(move, err, failures)
		if !clock.Sleep(ctx, spreadInterval) {
			return out, fmt.Errorf("usher: timed out after moving the leadership of %d groups: %w", len(out.Moved), ctx.Err())
		}
	}
}

func (n *Node) nextLeadMove(v *view, failures map[int]int) (LeadMove, bool) {
	leads := n.leads(v)
	for g, count := range failures {
		if count == spreadTries {
			leads[g].Able = nil
		}
	}
	const duringSales = true
	g, to, ok := directory.NextLead(v.zones(), leads, duringSales)
	if !ok {
		return LeadMove{}, false
	}
	return LeadMove{Group: g, From: leads[g].Leader, To: to}, true
}

func (s *LeadSpread) record(move LeadMove, err error, failures map[int]int) {
	if err == nil {
		s.Moved = append(s.Moved, move)
		return
	}
	failures[move.Group]++
	if failures[move.Group] == spreadTries {
		move.Problem = err.Error()
		s.NotMoved = append(s.NotMoved, move)
	}
}

// conclude fills in Leads and LeftOut. soon is true if a node was left out for a transient reason.
func (s *LeadSpread) conclude(v *view) (soon bool) {
	s.Leads = map[string]int{}
	s.LeftOut = []LeftOut{}
	why := map[string]string{}

	for g := range v.groups {
		leader, leaderStatus := reportedLeader(v.statuses, g)
		if leaderStatus == nil {
			soon = true // an election is in progress
			continue
		}
		for _, id := range leaderStatus.Voters {
			s.Leads[id] += 0 // so that nodes without leads are listed too
			reason, isTransient := v.whyNotLead(id, g)
			why[id] = cmp.Or(why[id], reason)
			soon = soon || isTransient
		}
		s.Leads[leader]++
	}

	for id := range s.Leads {
		if diskProblem := v.diskWarning(id); why[id] == "" && s.Leads[id] == 0 {
			why[id] = diskProblem
		}
		if why[id] != "" {
			s.LeftOut = append(s.LeftOut, LeftOut{id, why[id]})
		}
	}
	slices.SortFunc(s.LeftOut, func(a, b LeftOut) int { return strings.Compare(a.NodeID, b.NodeID) })
	return soon
}
