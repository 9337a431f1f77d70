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
	"github.com/usherhq/usher/raftfsm/machine"
)

// This file is the operator's interface to a cluster: it reports the state of nodes, groups and replicas, adds and removes nodes,
// moves leadership, and resumes a halted group. A group is a set of events that share one Raft log, and a replica is one node's
// copy of a group. Package raftfsm does the work; the types here are the exported forms of its types.

// OtherClusterError explains why an engine has stepped down in favour of another cluster. It serves no requests until an operator
// decides which of the two to keep. Ready returns it.
type OtherClusterError struct {
	Cluster ClusterID `json:"cluster"` // the engine's own
	Other   ClusterID `json:"other"`   // the one that has priority
	NodeID  string    `json:"node_id"` // a node of the other cluster
	Addr    string    `json:"addr"`    // the address in Cluster.Join at which that node responded
	Empty   bool      `json:"empty"`   // the engine's own cluster has neither charts nor events
	// ReplacedAt is set if the other cluster was restored with RestoreOptions.Replace, at that time. The engine has then stopped selling
	// permanently. Other, NodeID and Addr are empty unless it has met one of that cluster's nodes.
	ReplacedAt time.Time `json:"replaced_at,omitzero"`
}

func (e *OtherClusterError) internal() *raftfsm.OtherClusterError {
	inner := &raftfsm.OtherClusterError{Cluster: directory.ID128(e.Cluster), Other: directory.ID128(e.Other), NodeID: e.NodeID, Addr: e.Addr, Empty: e.Empty}
	if !e.ReplacedAt.IsZero() {
		inner.ReplacedBy = &directory.Lineage{At: e.ReplacedAt.UnixMilli()}
	}
	return inner
}

func otherClusterError(e *raftfsm.OtherClusterError) *OtherClusterError {
	own := &OtherClusterError{Cluster: ClusterID(e.Cluster), Other: ClusterID(e.Other), NodeID: e.NodeID, Addr: e.Addr, Empty: e.Empty}
	if e.ReplacedBy != nil {
		own.ReplacedAt = unixMilli(e.ReplacedBy.At)
	}
	return own
}

// Error also says what an operator can do.
func (e *OtherClusterError) Error() string { return e.internal().Error() }

// Is makes errors.Is(err, ErrOtherCluster) and errors.Is(err, ErrStarting) true.
func (e *OtherClusterError) Is(target error) bool { return e.internal().Is(target) }

// ClusterID is the random id that a cluster gets when it is bootstrapped. It is zero without a cluster.
type ClusterID [16]byte

// String returns the id as 32 hexadecimal digits.
func (id ClusterID) String() string { return directory.ID128(id).String() }

// IsZero reports whether there is no id.
func (id ClusterID) IsZero() bool { return id == ClusterID{} }

// MarshalText returns what String returns.
func (id ClusterID) MarshalText() ([]byte, error) { return directory.ID128(id).MarshalText() }

// UnmarshalText reads 32 hexadecimal digits, or nothing for the zero id.
func (id *ClusterID) UnmarshalText(text []byte) error {
	return (*directory.ID128)(id).UnmarshalText(text)
}

// ClusterView is the state of a cluster as one node sees it after it has asked all others.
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
	// Certificate is the node's peer certificate. It is nil when the node does not respond, has none, or runs an earlier
	// release.
	Certificate *Certificate `json:"certificate,omitempty"`
	// Warnings are those of Engine.Warnings on that node. They and Disk are nil when it does not respond.
	Warnings []string   `json:"warnings,omitempty"`
	Disk     *DiskSpace `json:"disk,omitempty"`
	// Gateways are connected to the node directly. They are unknown when it does not respond, or runs an earlier release.
	Gateways []Gateway `json:"gateways,omitempty"`
}

// Gateway is a gateway that is connected to a node.
type Gateway struct {
	Address string    `json:"address"`            // the address from which it has connected
	KeyName string    `json:"key_name,omitempty"` // the name of its API key
	Since   time.Time `json:"since"`
}

func convertGateways[To, From Gateway | raftfsm.Gateway](list []From) (converted []To) {
	for _, g := range list {
		converted = append(converted, To(g))
	}
	return converted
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
	// Panics maps the id of each node whose replica has halted because of a panic to that panic.
	Panics map[string]*GroupPanic `json:"panics,omitempty"`
}

// GroupPanic describes a panic that has halted a replica of a group. It has no personal data.
type GroupPanic struct {
	Entry    uint64 `json:"entry"`    // index of the log entry; 0 if the panic was not in one
	Command  int    `json:"command"`  // position in the entry, from 1; 0 if the panic was not in a command
	Commands int    `json:"commands"` // in the entry
	Type     string `json:"type"`     // of the command, e.g. "boxoffice.CheckIn"
	Cause    string `json:"cause"`    // the kind of panic, and its function and line
	// Objection is why this replica does not let the command be skipped; empty if it does.
	Objection string `json:"objection,omitempty"`
}

func groupPanic(s *raftfsm.PanicStatus) *GroupPanic {
	if s == nil {
		return nil
	}
	return &GroupPanic{s.Index, int(s.Position), int(s.Commands), s.Command, s.Cause, s.Objection}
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

// DiskSpace says how much space the file system of a node's data directory has.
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
			Certificate: certificate(n.Certificate), Warnings: n.Warnings, Disk: (*DiskSpace)(n.Disk), Gateways: convertGateways[Gateway](n.Gateways),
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

// ClusterStatus asks all nodes for their state. Without a cluster it describes this process.
func (eng *Engine) ClusterStatus(ctx context.Context) (*ClusterView, error) {
	e := instanceOf(eng)
	ctx = orBackground(ctx)
	if err := e.check(ctx); err != nil {
		return nil, err
	}
	v, err := e.replicas.Node().ClusterStatus(ctx)
	if err != nil {
		return nil, err
	}
	return clusterView(v), nil
}

// AddNode makes a newly joined or drained node a voter in its share of the groups. Groups with an event on sale change
// only with DuringSales. Errors: ErrUnknownNode, ErrNodeRemoved, and consensus errors.
//
//go:noinline
func (eng *Engine) AddNode(ctx context.Context, c NodeChange) error {
	return instanceOf(eng).setNode(ctx, c, directory.MemberActive)
}

// DrainNode moves all votes and leadership off a node, which continues to serve reads. It returns before that is done.
// Its errors are those of AddNode.
//
//go:noinline
func (eng *Engine) DrainNode(ctx context.Context, c NodeChange) error {
	return instanceOf(eng).setNode(ctx, c, directory.MemberDraining)
}

// RemoveNode drains a node, waits until it votes in no group or ctx ends, and then removes it from the
// cluster permanently. If ctx ends first, the node stays drained, and the call can be retried. Its errors are those of
// AddNode.
//
//go:noinline
func (eng *Engine) RemoveNode(ctx context.Context, c NodeChange) error {
	return instanceOf(eng).setNode(ctx, c, directory.MemberRemoved)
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
func (eng *Engine) TransferLead(ctx context.Context, group int, from, to string) (moved []int, err error) {
	e := instanceOf(eng)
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
func (eng *Engine) SkipCommand(ctx context.Context, r SkipRequest) (*SkippedCommand, error) {
	e := instanceOf(eng)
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

// GroupStatus is the state of one replica of one group.
type GroupStatus struct {
	ReplicaStatus
	Replica int `json:"replica"` // its number in this process
}

// ReplicaStatus describes a replica and its view of the group.
type ReplicaStatus struct {
	Group   int    `json:"group"`             // 0 is the directory
	State   string `json:"state"`             // Leader, Follower, Candidate, Shutdown
	Leader  string `json:"leader"`            // a node's id; empty while the replica knows none
	Term    uint64 `json:"term"`              // grows with each election
	Commit  uint64 `json:"commit"`            // index of the last log entry that the replica knows to be committed
	Applied uint64 `json:"applied"`           // index of the last entry that was given to the state, and may still be in progress
	Last    uint64 `json:"last"`              // index of the log's last entry
	Ready   bool   `json:"ready"`             // it has applied all that was committed when it started
	Problem string `json:"problem,omitempty"` // why the replica cannot continue
	// Panic is set while the replica is halted because of a panic. See Engine.SkipCommand.
	Panic *GroupPanic `json:"panic,omitempty"`
	// Contact is how many milliseconds ago the replica heard from the leader; 0 for the leader, −1 for never.
	Contact int64 `json:"contact_ms"`
	// Voters and Others are the ids of the nodes that vote in the group, and of those that only follow.
	Voters []string `json:"voters"`
	Others []string `json:"others,omitempty"`
	// FSM is the index of the last entry in the replica's state. Lag is how many committed ones are not in it.
	FSM uint64 `json:"fsm_applied"`
	Lag uint64 `json:"lag"`
	// Checksum is the latest one that the replica has recorded. It is nil if none was recorded since the replica started
	// or received a snapshot.
	Checksum *StateChecksum `json:"checksum,omitempty"`
	// Settled is true if the replica leads and the group has the voters that it should have.
	Settled bool `json:"settled"`
}

// StateChecksum is a checksum of a replica's state right after the log entry Index. The replicas of a group
// have equal ones at equal indexes.
type StateChecksum struct {
	Index  uint64 `json:"index"`
	Digest Digest `json:"digest"`
}

// Digest is a checksum of 64 bits.
type Digest uint64

// String returns the digest as 16 hexadecimal digits.
func (d Digest) String() string { return machine.Digest(d).String() }

// MarshalText returns what String returns.
func (d Digest) MarshalText() ([]byte, error) { return machine.Digest(d).MarshalText() }

// UnmarshalText reads 16 hexadecimal digits.
func (d *Digest) UnmarshalText(text []byte) error { return (*machine.Digest)(d).UnmarshalText(text) }

func replicaStatus(s raftfsm.Status) ReplicaStatus {
	out := ReplicaStatus{
		Group: s.Group, State: s.State, Leader: s.Leader, Term: s.Term, Commit: s.Commit, Applied: s.Applied, Last: s.Last,
		Ready: s.Ready, Problem: s.Problem, Contact: s.Contact, Voters: s.Voters, Others: s.Others, FSM: s.FSM, Lag: s.Lag, Settled: s.Settled,
		Panic: groupPanic(s.Panic),
	}
	if c := s.Checksum; c != nil {
		out.Checksum = &StateChecksum{c.Index, Digest(c.Digest)}
	}
	return out
}

// Status returns the state of every replica of every group in this process; nil after Close.
func (eng *Engine) Status() []GroupStatus {
	e := instanceOf(eng)
	if !e.isOpen() {
		return nil
	}
	var out []GroupStatus
	for i, n := range e.replicas.Nodes() {
		for no := range n.Groups() {
			out = append(out, GroupStatus{replicaStatus(n.Group(no).Status()), i})
		}
	}
	return out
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
func (eng *Engine) SpreadLeads(ctx context.Context) (*LeadSpread, error) {
	e := instanceOf(eng)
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

// Warnings returns problems that operators should solve although the engine still works, e.g. a disk that
// is nearly full. Each is a sentence that says what to do. There are none after Close.
func (eng *Engine) Warnings() []string {
	e := instanceOf(eng)
	if !e.isOpen() {
		return nil
	}
	var all []string
	for _, n := range e.replicas.Nodes() {
		all = append(all, n.Warnings()...)
	}
	return all
}

// SetWarning adds a problem of the application that embeds the engine to Warnings, here and in the cluster's status.
// The text is a sentence that says what to do. It replaces the earlier one with the same subject, and "" removes that.
func (eng *Engine) SetWarning(about, text string) {
	if e := instanceOf(eng); e.isOpen() {
		e.replicas.Node().SetWarning(about, text)
	}
}

// SetGateways replaces this node's gateways in the cluster's status. Package transport calls it.
func (eng *Engine) SetGateways(gateways []Gateway) {
	if e := instanceOf(eng); e.isOpen() {
		e.replicas.Node().SetGateways(convertGateways[raftfsm.Gateway](gateways))
	}
}

// SeenNode is a node of the cluster as this one sees it.
type SeenNode struct {
	NodeID  string    `json:"node_id"`
	Answers bool      `json:"answers"`
	Since   time.Time `json:"since"`             // when it last became reachable or unreachable; no earlier than this process's start
	Problem string    `json:"problem,omitempty"` // why it does not respond
	// Certificate is what the node last reported about its own certificate; nil if it has none or runs an earlier release.
	Certificate *Certificate `json:"certificate,omitempty"`
}

// Certificate is the validity of a node's peer TLS certificate.
type Certificate struct {
	NotAfter   time.Time        `json:"not_after"`
	CANotAfter time.Time        `json:"ca_not_after"` // when the issuing CA expires; after that, a new certificate from the same CA does not help
	State      CertificateState `json:"state"`        // at End, as of the time of the request
}

// CertificateState says how urgently a certificate must be replaced.
type CertificateState string

// The states of a certificate, in the order in which it passes through them.
const (
	CertificateGood    CertificateState = "good"
	CertificateSoon    CertificateState = "ends_soon" // in 14 days or less
	CertificateNow     CertificateState = "ends_now"  // in 2 days or less
	CertificateExpired CertificateState = "expired"   // open connections continue, but a restarted node cannot connect
)

func certificate(c *raftfsm.Certificate) *Certificate {
	if c == nil {
		return nil
	}
	return &Certificate{c.NotAfter, c.CANotAfter, CertificateState(c.State)}
}

func (c *Certificate) internal() *raftfsm.Certificate {
	if c == nil {
		return nil
	}
	return &raftfsm.Certificate{NotAfter: c.NotAfter, CANotAfter: c.CANotAfter, State: raftfsm.CertificateState(c.State)}
}

// End returns the earlier of the two expiry times.
func (c *Certificate) End() time.Time { return c.internal().End() }

// AsOf returns a copy with the State at now; nil for nil.
func (c *Certificate) AsOf(now time.Time) *Certificate { return certificate(c.internal().AsOf(now)) }

// Problem says what an operator has to do. It is empty if there is nothing to do, and for nil.
func (c *Certificate) Problem() string { return c.internal().Problem() }

// Seen returns this node's view of all nodes of its cluster, itself included. It sends no requests. It
// returns nil without a cluster and after Close.
func (eng *Engine) Seen() []SeenNode {
	e := instanceOf(eng)
	if !e.isOpen() || len(e.replicas.Nodes()) == 0 {
		return nil
	}
	return convert(e.replicas.Node().ClusterHealth(), func(n raftfsm.NodeHealth) SeenNode {
		return SeenNode{n.NodeID, n.Answers, n.Since, n.Problem, certificate(n.Certificate)}
	})
}
