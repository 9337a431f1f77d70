package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/directory"
)

// ClusterStatus asks all nodes for their state. Without a cluster it describes this process.
func (a *Admin) ClusterStatus(ctx context.Context) (*ClusterView, error) {
	e := instanceOf(a.eng)
	if err := e.check(ctx); err != nil {
		return nil, err
	}
	v, err := e.node().ClusterStatus(ctx)
	if err != nil {
		return nil, err
	}
	return clusterView(v), nil
}

// ClusterView is the state of a cluster as one node sees it.
type ClusterView struct {
	Cluster ClusterID      `json:"cluster"`
	Version uint32         `json:"version"`          // the cluster version: the highest that every node supports
	Voters  int            `json:"voters_per_group"` // the configured number: Cluster.Voters of the node that bootstrapped the cluster
	SeenBy  string         `json:"seen_by"`          // the node that responded
	Nodes   []ClusterNode  `json:"nodes"`            // including removed ones
	Groups  []ClusterGroup `json:"groups"`           // by number; the first is the directory
	Problem string         `json:"problem,omitempty"`
}

// ClusterNode is one node of a ClusterView.
type ClusterNode struct {
	NodeID      string    `json:"node_id"`
	State       string    `json:"state"`     // active, draining, removed
	Health      string    `json:"health"`    // ready, silent, gone (removed), or the node's problem
	Addr        string    `json:"raft_addr"` // Cluster.Advertise of that node
	API         string    `json:"api,omitempty"`
	Zone        string    `json:"zone,omitempty"`
	ReadReplica bool      `json:"read_replica,omitempty"`
	Version     uint32    `json:"version"` // the highest cluster version that its release supports
	Leads       int       `json:"leads"`   // how many groups it leads
	Votes       int       `json:"votes"`   // how many groups it votes in
	Since       time.Time `json:"since"`   // when the node joined
	// Certificate is the node's peer certificate; nil if the node does not respond, has none, or runs an earlier release.
	Certificate *Certificate `json:"certificate,omitempty"`
	// Warnings are those of Admin.Warnings on that node. They and Disk are nil when it does not respond.
	Warnings []string   `json:"warnings,omitempty"`
	Disk     *DiskSpace `json:"disk,omitempty"`
	// Gateways are connected to the node directly. They are unknown when it does not respond.
	Gateways []Gateway `json:"gateways,omitempty"`
}

// Gateway is a gateway that is connected to a node.
type Gateway struct {
	Address string    `json:"address"`            // the address from which it has connected
	KeyName string    `json:"key_name,omitempty"` // the name of its API key
	Since   time.Time `json:"since"`
}

// ClusterGroup is one group of a ClusterView.
type ClusterGroup struct {
	Group  int      `json:"group"`
	Leader string   `json:"leader"`           // a node's id; empty while there is none
	Term   uint64   `json:"term"`             // grows with each election
	Voters []string `json:"voters"`           // the current ones, as the leader reports them
	Wanted []string `json:"wanted,omitempty"` // the planned voters, if they differ; the first should lead
	Others []string `json:"read_replicas,omitempty"`
	Commit uint64   `json:"commit"` // index of the last committed log entry
	// Lag is how many log entries each responding node is behind Commit, by node id.
	Lag     map[string]uint64 `json:"lag"`
	Selling bool              `json:"selling"` // an event of the group is on sale
	Quorum  bool              `json:"quorum"`  // a majority of the voters follows the leader
	// Panics holds the panics that have halted replicas, by node id.
	Panics map[string]*GroupPanic `json:"panics,omitempty"`
}

func clusterGroup(g raftfsm.GroupView) ClusterGroup {
	out := ClusterGroup{
		Group: g.Group, Leader: g.Leader, Term: g.Term, Voters: g.Voters, Wanted: g.Wanted, Others: g.Others, Commit: g.Commit, Lag: g.Lag,
		Selling: g.Selling, Quorum: g.Quorum,
	}
	for id, p := range g.Panics {
		if out.Panics == nil {
			out.Panics = map[string]*GroupPanic{}
		}
		out.Panics[id] = groupPanic(p)
	}
	return out
}

// DiskSpace describes the file system of a node's data directory.
type DiskSpace struct {
	Folder string `json:"folder"`
	Free   uint64 `json:"free_bytes"`  // what the node's process may use
	Total  uint64 `json:"total_bytes"` // the size of the file system
	// Reserve is how much should stay free; see Config.DiskReserve. With 0, there is no warning before a write fails.
	Reserve uint64 `json:"reserve_bytes"`
	// Problem says what is wrong and what to do; empty while there is enough space.
	Problem string `json:"problem,omitempty"`
}

func clusterView(v *raftfsm.ClusterView) *ClusterView {
	out := &ClusterView{Cluster: ClusterID(v.Cluster), Version: v.Version, Voters: v.Voters, SeenBy: v.SeenBy, Problem: v.Problem}
	for _, n := range v.Nodes {
		out.Nodes = append(out.Nodes, ClusterNode{
			NodeID: n.NodeID, State: n.State, Health: n.Health, Addr: n.Addr, API: n.API, Zone: n.Zone, ReadReplica: n.ReadReplica,
			Version: n.Version, Leads: n.Leads, Votes: n.Votes, Since: n.Since,
			Certificate: certificate(n.Certificate), Warnings: n.Warnings, Disk: (*DiskSpace)(n.Disk),
			Gateways: convert(n.Gateways, func(g raftfsm.Gateway) Gateway { return Gateway(g) }),
		})
	}
	for _, g := range v.Groups {
		out.Groups = append(out.Groups, clusterGroup(g))
	}
	return out
}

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
	return e.node().SetNode(ctx, c.NodeID, s, c.DuringSales, c.Force)
}

// TransferLead gives the leadership of a group to the node named by to, or to any up-to-date voter if to is empty. With group −1,
// it transfers all groups led by the node named by from. It returns the groups whose leader changed. The error is ErrNoQuorum if
// the target does not respond or is behind; the group's writes are not delayed then.
func (a *Admin) TransferLead(ctx context.Context, group int, from, to string) (moved []int, err error) {
	e := instanceOf(a.eng)
	if err := e.check(ctx); err != nil {
		return nil, err
	}
	n := e.node()
	if group >= 0 {
		if err := n.Transfer(ctx, group, to); err != nil {
			return nil, err
		}
		return []int{group}, nil
	}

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

// LeadMove is a change of leader that SpreadLeads attempted.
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
	s, err := e.node().SpreadLeads(ctx)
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
