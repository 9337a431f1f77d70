package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/directory"
)

// This file has the operations by which an operator changes a cluster: adding, draining and removing nodes, moving leadership, and
// resuming a halted group. A group is a set of events that share one Raft log. Every node has a copy of each group, its replica,
// but only some replicas vote. Package raftfsm does the work.

// NodeChange is an operator's request to add, drain or remove a node.
type NodeChange struct {
	NodeID string
	// DuringSales also allows moving voters in groups with an event on sale.
	DuringSales bool
	// Force removes a node even if no other node can replace it: its groups then have fewer voters.
	Force bool
}

// AddNode makes a newly joined or drained node a voter in its share of the groups. Groups with an event on sale change
// only with DuringSales. Errors: ErrUnknownNode, ErrNodeRemoved, and consensus errors.
//
//go:noinline
func (a *Admin) AddNode(ctx context.Context, c NodeChange) error {
	return instanceOf(a.eng).setNode(ctx, c, directory.MemberActive)
}

// DrainNode moves all votes and leadership off a node, which continues to serve reads. It returns before that is done.
// Its errors are those of AddNode.
//
//go:noinline
func (a *Admin) DrainNode(ctx context.Context, c NodeChange) error {
	return instanceOf(a.eng).setNode(ctx, c, directory.MemberDraining)
}

// RemoveNode drains a node, waits until it votes in no group or ctx ends, and then removes it from the
// cluster permanently. If ctx ends first, the node stays drained, and the call can be retried. Its errors are those of
// AddNode.
//
//go:noinline
func (a *Admin) RemoveNode(ctx context.Context, c NodeChange) error {
	return instanceOf(a.eng).setNode(ctx, c, directory.MemberRemoved)
}

func (e *instance) setNode(ctx context.Context, c NodeChange, s directory.MemberState) error {
	if err := cmp.Or(e.check(ctx), input.Required("node_id", c.NodeID != "")); err != nil {
		return err
	}
	return e.replicas.Node().SetNode(ctx, c.NodeID, s, c.DuringSales, c.Force)
}

// TransferLead transfers the leadership of a group to the node named by to. With group −1, it transfers all groups led
// by the node named by from. An empty to means any voter that is up to date. It returns the groups whose leader changed.
// The error is ErrNoQuorum if the target does not respond or is behind; the group's writes are not delayed then.
func (a *Admin) TransferLead(ctx context.Context, group int, from, to string) (moved []int, err error) {
	e := instanceOf(a.eng)
	if err := e.check(ctx); err != nil {
		return nil, err
	}
	n := e.replicas.Node()
	if group >= 0 {
		if err := n.Transfer(ctx, group, to); err != nil {
			return nil, err
		}
		return []int{group}, nil
	}

	// A negative group means all the groups that the node from leads. One failure does not stop the other transfers.
	if from == "" {
		return nil, input.Invalid("group", "a group, or a node to move leadership away from, is required")
	}
	var errs []error
	for g := range n.Groups() {
		if n.Group(g).Leader() != from {
			continue
		}
		if err := n.Transfer(ctx, g, to); err != nil {
			errs = append(errs, err)
			continue
		}
		moved = append(moved, g)
	}
	if len(errs) > 0 {
		err = fmt.Errorf("the leaders of %d of %d groups were changed: %w", len(moved), len(moved)+len(errs), errors.Join(errs...))
	}
	return moved, err
}

// LeadSpread is the result of SpreadLeads.
type LeadSpread struct {
	Moved    []LeadMove `json:"moved"`
	NotMoved []LeadMove `json:"not_moved"` // each with its Problem
	// LeftOut are the nodes that lead no group, or fewer than their share.
	LeftOut []LeftOut `json:"left_out"`
	// Leads is how many groups each voting node leads at the end, by node id.
	Leads map[string]int `json:"leads"`
}

// LeadMove is one group whose leader SpreadLeads tried to change, from one node to another.
type LeadMove struct {
	Group   int    `json:"group"`
	From    string `json:"from"`
	To      string `json:"to"`
	Problem string `json:"problem,omitempty"` // why the leader did not change
}

// LeftOut is a node that did not get its share of the leadership, and why.
type LeftOut struct {
	NodeID string `json:"node_id"`
	Why    string `json:"why"`
}

// SpreadLeads distributes leadership evenly across the nodes. A group's writes pause briefly while its leader changes,
// even during a sale. Without this call, leadership is rebalanced some time after all nodes are back, except in groups
// with an event on sale.
func (a *Admin) SpreadLeads(ctx context.Context) (*LeadSpread, error) {
	e := instanceOf(a.eng)
	if err := e.check(ctx); err != nil {
		return nil, err
	}
	s, err := e.replicas.Node().SpreadLeads(ctx)
	if s == nil {
		return nil, err
	}
	move := func(m raftfsm.LeadMove) LeadMove { return LeadMove(m) }
	return &LeadSpread{
		Moved: convert(s.Moved, move), NotMoved: convert(s.NotMoved, move),
		LeftOut: convert(s.LeftOut, func(n raftfsm.LeftOut) LeftOut { return LeftOut(n) }), Leads: s.Leads,
	}, err
}

// SkipRequest names the command at which a group has halted: see GroupPanic.
type SkipRequest struct {
	Group   int    `json:"group"`
	Entry   uint64 `json:"entry"`
	Command int    `json:"command"`
}

// SkippedCommand is the result of SkipCommand.
type SkippedCommand struct {
	SkipRequest
	Type string `json:"type"` // as in GroupPanic
	// Next is the panic at which the group has halted again; nil if it has resumed.
	Next *GroupPanic `json:"next_panic,omitempty"`
}

// SkipCommand resumes a group that has halted because a command panicked: all replicas, and all restores of a backup, leave
// that command out and apply all others. The error is ErrSkipRefused unless every replica has halted at the command and is sure
// never to have applied it, so nothing that was acknowledged is lost. Other errors: *InvalidError, consensus errors.
func (a *Admin) SkipCommand(ctx context.Context, r SkipRequest) (*SkippedCommand, error) {
	e := instanceOf(a.eng)
	switch err := e.check(ctx); {
	case err != nil:
		return nil, err
	case !e.replicas.Has(r.Group):
		return nil, input.Invalid("group", "must be from 1 to %d", e.replicas.Groups()-1)
	case r.Entry == 0:
		return nil, input.Invalid("entry", "must be the index of a log entry, from 1")
	case r.Command < 1 || r.Command > math.MaxInt32:
		return nil, input.Invalid("command", "must be the position of a command in its entry, from 1")
	}
	s, err := e.replicas.Skip(ctx, raftfsm.SkipRequest{Group: r.Group, Index: r.Entry, Position: uint32(r.Command)})
	if err != nil {
		return nil, err
	}
	out := &SkippedCommand{SkipRequest: r, Type: s.Panic.Command}
	if s.Next != nil {
		out.Next = groupPanic(&raftfsm.PanicStatus{Panic: *s.Next})
	}
	return out, nil
}
