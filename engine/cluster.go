package engine

import (
	"context"
	"time"

	"github.com/usherhq/usher/raftfsm"
)

// This file reports the state of a whole cluster to its operators. A group is a set of events that share one Raft log, and a
// replica is one node's copy of a group. Group 0 is the directory, which tracks the nodes and the group of each event. Package
// raftfsm collects the state, and the types here are the exported forms of its types.

// ClusterStatus asks all nodes for their state. Without a cluster it describes this process.
func (a *Admin) ClusterStatus(ctx context.Context) (*ClusterView, error) {
	e := instanceOf(a.eng)
	if err := e.check(ctx); err != nil {
		return nil, err
	}
	v, err := e.replicas.Node().ClusterStatus(ctx)
	if err != nil {
		return nil, err
	}
	return clusterView(v), nil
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
	// Objection says why this replica refuses to let Admin.SkipCommand skip the command. It is empty if the replica allows that.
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
			Certificate: certificate(n.Certificate), Warnings: n.Warnings, Disk: (*DiskSpace)(n.Disk),
			Gateways: convert(n.Gateways, func(g raftfsm.Gateway) Gateway { return Gateway(g) }),
		})
	}
	for _, g := range v.Groups {
		out.Groups = append(out.Groups, clusterGroup(g))
	}
	return out
}
