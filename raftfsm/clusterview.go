package raftfsm

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/disk"
)

// ClusterView is the cluster as one node sees it, after it has asked all others.
type ClusterView struct {
	Cluster directory.ID128
	Version uint32
	Voters  int // how many voters each group should have
	SeenBy  string
	Nodes   []NodeView
	Groups  []GroupView
	Problem string // a problem of the whole cluster, such as nodes of another cluster among its addresses; "" if there is none
}

// NodeView is one node of a ClusterView.
type NodeView struct {
	NodeID      string
	State       string // active, draining, removed
	Health      string // ready, silent, gone (removed), or the node's problem
	Addr        string
	API         string
	Zone        string
	ReadReplica bool
	Version     uint32
	Leads       int
	Votes       int
	Since       time.Time // when it joined
	// Certificate is nil if the node is unreachable or has none.
	Certificate *Certificate
	// Copied from NodeStatus; absent when the node is unreachable.
	Warnings []string
	Disk     *disk.SpaceStatus
	Gateways []Gateway
}

// GroupView is one group of a ClusterView.
type GroupView struct {
	Group  int
	Leader string
	Term   uint64
	Voters []string // the present voters, as the leader reports them
	Wanted []string // the voters planned by the directory, if they differ; the first should lead
	Others []string // the non-voters
	Commit uint64
	// Lag is how many entries each reachable node is behind the commit index.
	Lag     map[string]uint64
	Selling bool // an event of the group is on sale
	Quorum  bool // a majority of the voters follows the leader
	// Panics has the panic of each replica that has halted at one, by node id. It is nil if there is none.
	Panics map[string]*PanicStatus
}

// ClusterStatus asks every node for its status and returns the combined view.
func (n *Node) ClusterStatus(ctx context.Context) (*ClusterView, error) {
	out := &ClusterView{SeenBy: n.cfg.NodeID}
	var members []*directory.Member
	var wanted [][]string
	err := n.Group(directoryGroup).ViewDirectory(func(d *directory.Directory) {
		out.Cluster = d.Cluster()
		out.Version = d.ClusterVersion()
		out.Voters = d.VotersWanted()
		members = d.Members()
		wanted = d.Membership().Voters
	})
	if err != nil {
		return nil, err
	}
	if len(members) == 0 {
		members = n.fixedMembers()
		if n.port != nil { // only a node of a cluster has a port
			out.Problem = "this node has no copy of the directory yet: no leader has reached it. If that lasts, check that a majority is up and can " +
				"reach this node's address, and that its list of addresses has the present address of one member"
		}
	}

	statuses := n.askAll(ctx, members)
	for _, m := range members {
		out.Nodes = append(out.Nodes, viewNode(m, statuses[m.NodeID]))
	}
	for g := range n.groups {
		v := viewGroup(g, statuses)
		if g < len(wanted) && !slices.Equal(sorted(wanted[g]), sorted(v.Voters)) {
			v.Wanted = wanted[g]
		}
		v.Selling = n.cfg.Cluster != nil && n.isSelling(g)
		out.Groups = append(out.Groups, v)
	}
	if n.port != nil && out.Problem == "" {
		out.Problem = n.otherClusters.problem()
	}
	out.countLeadsAndVotes()
	return out, nil
}

// fixedMembers returns the members when the directory lists none: the fixed list of voters, or only this node if it belongs to a
// cluster and has not received the directory yet.
func (n *Node) fixedMembers() (all []*directory.Member) {
	ids := n.Group(directoryGroup).voterIDs()
	if n.cfg.Cluster != nil || len(ids) == 0 {
		ids = []string{n.cfg.NodeID}
	}
	for _, id := range ids {
		all = append(all, &directory.Member{NodeID: id, State: directory.MemberActive, Version: ClusterVersion})
	}
	return all
}

func sorted(s []string) []string { return slices.Sorted(slices.Values(s)) }

func (n *Node) askAll(ctx context.Context, members []*directory.Member) map[string]*NodeStatus {
	var mu sync.Mutex
	var wg sync.WaitGroup
	out := map[string]*NodeStatus{}
	for _, m := range members {
		if m.State == directory.MemberRemoved {
			continue
		}
		wg.Go(func() {
			if s, err := n.statusOf(ctx, m.NodeID); err == nil {
				mu.Lock()
				defer mu.Unlock()
				out[m.NodeID] = &s
			}
		})
	}
	wg.Wait()
	return out
}

// viewNode combines a member's record with its status, which is nil if the member did not respond.
func viewNode(m *directory.Member, s *NodeStatus) NodeView {
	v := NodeView{
		NodeID: m.NodeID, State: m.State.String(), Addr: m.Addr, API: m.API, Zone: m.Zone,
		ReadReplica: m.ReadReplica, Version: m.Version, Since: time.UnixMilli(m.Since).UTC(),
	}
	switch {
	case m.State == directory.MemberRemoved:
		v.Health = "gone"
	case s == nil:
		v.Health = "silent"
	case s.Ready:
		v.Health = "ready"
	default:
		v.Health = s.Problem
	}
	if s != nil {
		v.Warnings = s.Warnings
		v.Disk = s.Disk
		v.Certificate = s.Certificate
		v.Gateways = s.Gateways
	}
	return v
}

// viewGroup trusts the highest term if several nodes claim to lead.
func viewGroup(g int, statuses map[string]*NodeStatus) GroupView {
	group := GroupView{Group: g, Lag: map[string]uint64{}}
	if id, replica := reportedLeader(statuses, g); replica != nil {
		group.Leader = id
		group.Term = replica.Term
		group.Voters = replica.Voters
		group.Others = replica.Others
		group.Commit = replica.Commit
	}

	followers := 0
	for id, status := range statuses {
		if g >= len(status.Groups) {
			continue
		}
		replica := &status.Groups[g]
		group.Lag[id] = group.Commit - min(group.Commit, replica.Applied)
		if replica.Panic != nil {
			if group.Panics == nil {
				group.Panics = map[string]*PanicStatus{}
			}
			group.Panics[id] = replica.Panic
		}
		if slices.Contains(group.Voters, id) && replica.Leader == group.Leader {
			followers++
		}
	}
	group.Quorum = group.Leader != "" && followers > len(group.Voters)/2
	return group
}

func (v *ClusterView) countLeadsAndVotes() {
	for g := range v.Groups {
		for i := range v.Nodes {
			if v.Nodes[i].NodeID == v.Groups[g].Leader {
				v.Nodes[i].Leads++
			}
			if slices.Contains(v.Groups[g].Voters, v.Nodes[i].NodeID) {
				v.Nodes[i].Votes++
			}
		}
	}
}
