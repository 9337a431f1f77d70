//go:build slow

package raftfsm

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/bootstrap"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/testkit"
	"github.com/usherhq/usher/shard"
)

// spreadCluster is a cluster of three nodes in which a test sets the free disk space and the groups that are selling.
type spreadCluster struct {
	t       *testing.T
	dir     string
	addrs   []string
	free    []*atomic.Uint64 // free bytes on each node's disk of 20 GiB
	nodes   []*Node
	selling atomic.Int64 // one bit for each group
	joined  bootstrap.Joined
}

const spreadGroups = 5 // with the directory six groups: two leads for each of three nodes

func newSpreadCluster(t *testing.T) *spreadCluster {
	h := &spreadCluster{t: t, dir: t.TempDir(), joined: bootstrap.Joined{Cluster: directory.ID128{7}, Groups: spreadGroups, Voters: 3}}
	for i := range 3 {
		h.addrs = append(h.addrs, testkit.ReservePort(t))
		free := new(atomic.Uint64)
		free.Store(10 << 30)
		h.free = append(h.free, free)
		h.joined.Founders = append(h.joined.Founders, h.member(i))
		h.nodes = append(h.nodes, nil)
	}
	t.Cleanup(func() {
		for i := range h.nodes {
			h.close(i)
		}
	})
	var wg sync.WaitGroup
	for i := range h.nodes {
		wg.Go(func() { h.open(i) })
	}
	wg.Wait()
	h.ready()
	return h
}

func (h *spreadCluster) member(i int) directory.Member {
	return directory.Member{NodeID: fmt.Sprint("n", i), Incarnation: directory.ID128{byte(i + 1)}, Addr: h.addrs[i], Version: ClusterVersion}
}

func (h *spreadCluster) open(i int) {
	ln, err := net.Listen("tcp", h.addrs[i])
	if err != nil {
		h.t.Error(err)
		return
	}
	port := bootstrap.Open(bootstrap.PortConfig{Listener: ln, Groups: spreadGroups, Voters: 3, Self: h.member(i)})
	n, err := OpenNode(Config{
		Dir: fmt.Sprint(h.dir, "/", i), NodeID: fmt.Sprint("n", i), Groups: spreadGroups, Logger: slog.New(slog.NewTextHandler(h.t.Output(), nil)),
		Heartbeat: 3 * time.Second, votesHeld: 1, // a short standstill causes no election
		spreadAfter: 2 * time.Second, Tuning: Tuning{FileSystem: func(string) (disk.FileSystem, error) {
			return disk.FileSystem{Free: h.free[i].Load(), Total: 20 << 30}, nil
		}},
		Cluster: &ClusterConfig{Port: port, Joined: h.joined, Selling: func(g int) bool { return h.selling.Load()>>g&1 == 1 }},
	})
	if err != nil {
		h.t.Error(err)
		return
	}
	h.nodes[i] = n
}

func (h *spreadCluster) close(i int) {
	if n := h.nodes[i]; n != nil {
		h.nodes[i] = nil
		if err := n.Close(); err != nil {
			h.t.Errorf("close node %d: %v", i, err)
		}
	}
}

func (h *spreadCluster) any() *Node {
	return h.nodes[slices.IndexFunc(h.nodes, func(n *Node) bool { return n != nil })]
}

func (h *spreadCluster) ready() {
	h.t.Helper()
	eventually(h.t, "all nodes are ready", func() bool {
		return !slices.ContainsFunc(h.nodes, func(n *Node) bool { return n != nil && n.Ready() != nil })
	})
}

// leads returns how many groups each node leads, or nil while a group has no leader.
func (h *spreadCluster) leads() map[string]int {
	v, err := h.any().viewCluster(h.t.Context())
	if err != nil {
		return nil
	}
	out := map[string]int{"n0": 0, "n1": 0, "n2": 0}
	for g := range v.groups {
		leader, _ := reportedLeader(v.statuses, g)
		if leader == "" {
			return nil
		}
		out[leader]++
	}
	return out
}

func (h *spreadCluster) wantLeads(what string, want map[string]int) {
	h.t.Helper()
	eventually(h.t, what, func() bool { return maps.Equal(h.leads(), want) })
}

// give makes one node lead all groups, as after a restart of the others.
func (h *spreadCluster) give(to string) {
	h.t.Helper()
	for g := range spreadGroups + 1 {
		eventually(h.t, fmt.Sprintf("%s leads group %d", to, g), func() bool {
			return h.any().moveLead(h.t.Context(), g, to) == nil
		})
	}
}

// announce creates an event. With events, the planner spreads the leads only after all nodes have been up for a
// while.
func (h *spreadCluster) announce() {
	h.t.Helper()
	ctx, cancel := context.WithTimeout(h.t.Context(), time.Minute)
	defer cancel()
	blob := []byte("a chart")
	sum := sha256.Sum256(blob)
	for _, c := range []command.Envelope{
		{Cmd: &shard.ChartChunk{Sum: sum, Blob: sum, Seats: 9, Size: uint32(len(blob)), Data: blob}},
		{Cmd: &directory.PlaceEvent{ChartID: "hall", Create: shard.CreateEvent{ID: "hall:2030-01-01", Chart: sum}}},
	} {
		noError(h.t, h.any().ProposeDirectory(ctx, c.Cmd))
	}
}

var evenly = map[string]int{"n0": 2, "n1": 2, "n2": 2}

// TestLeadsComeBack: leads are spread evenly after the founding, and again some time after one node has got them
// all. Groups that are selling are moved only by SpreadLeads.
func TestLeadsComeBack(t *testing.T) {
	t.Parallel()
	h := newSpreadCluster(t)
	h.wantLeads("the leads of a new cluster are spread", evenly)
	h.announce()
	h.selling.Store(1<<(spreadGroups+1) - 1)
	h.give("n1")
	s := must(h.any().SpreadLeads(t.Context()))(t)
	// The planner may have moved the directory's lead before, because group 0 is never selling.
	if len(s.Moved) < 3 || len(s.NotMoved) > 0 || len(s.LeftOut) > 0 || !maps.Equal(s.Leads, evenly) {
		t.Errorf("spread: %+v", s)
	}
	if s, err := h.any().SpreadLeads(t.Context()); err != nil || len(s.Moved) > 0 {
		t.Errorf("spread once more: %+v, %v", s, err)
	}
	h.give("n2")
	h.selling.Store(0)
	h.wantLeads("after the sale they are spread by themselves", evenly)
}

// TestNoRoomNoLeads: a node that is short of disk space leads no group while another node has enough, not even
// groups that are selling.
func TestNoRoomNoLeads(t *testing.T) {
	t.Parallel()
	h := newSpreadCluster(t)
	h.announce()
	h.selling.Store(1<<(spreadGroups+1) - 1)
	h.free[0].Store(1 << 20)
	// The other nodes may share its groups unevenly: while seats are sold, leads are not balanced automatically.
	eventually(t, "n0 is short of room and leads nothing", func() bool {
		leads := h.leads()
		return len(h.nodes[0].Warnings()) > 0 && leads != nil && leads["n0"] == 0
	})
	s, err := h.any().SpreadLeads(t.Context())
	if err != nil || !maps.Equal(s.Leads, map[string]int{"n0": 0, "n1": 3, "n2": 3}) || len(s.LeftOut) != 1 || s.LeftOut[0].NodeID != "n0" || !strings.Contains(s.LeftOut[0].Why, "1.0 MiB") {
		t.Errorf("spread: %+v, %v", s, err)
	}
	v, err := h.any().ClusterStatus(t.Context())
	if err != nil || len(v.Nodes[0].Warnings) != 1 || v.Nodes[0].Disk.Free != 1<<20 || v.Nodes[0].Health != "ready" || len(v.Nodes[1].Warnings) != 0 {
		t.Errorf("%+v, %v", v.Nodes, err)
	}
	h.free[1].Store(1 << 20)
	h.wantLeads("n2 leads all", map[string]int{"n0": 0, "n1": 0, "n2": 6})
	h.free[2].Store(1 << 20)
	eventually(t, "n2 is short of room as well", func() bool { return len(h.nodes[2].Warnings()) > 0 })
	// All nodes are short of space, so any of them may lead.
	if s, err := h.any().SpreadLeads(t.Context()); err != nil || !maps.Equal(s.Leads, evenly) || len(s.LeftOut) > 0 {
		t.Errorf("with no room anywhere: %+v, %v", s, err)
	}
	h.free[0].Store(10 << 30)
	h.wantLeads("who has room leads all", map[string]int{"n0": 6, "n1": 0, "n2": 0})
}

// TestOldProgramStops: a node whose program is too old for the cluster's version stops at once, before it meets an
// entry that it cannot apply.
func TestOldProgramStops(t *testing.T) {
	t.Parallel()
	h := newSpreadCluster(t)
	n := h.any()
	// The nodes keep registering their own version, so this may need several tries.
	eventually(t, "the cluster's version is raised", func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		for i := range h.nodes {
			m := h.member(i)
			m.Version = ClusterVersion + 1
			if err := n.putMember(ctx, m); err != nil {
				return errors.Is(n.Err(), directory.ErrOldProgram)
			}
		}
		err := n.ProposeDirectory(ctx, &directory.RaiseVersion{Version: ClusterVersion + 1})
		return err == nil || errors.Is(n.Err(), directory.ErrOldProgram)
	})
	for i, n := range h.nodes {
		eventually(t, "the node stops", func() bool { return n.Err() != nil })
		if err := n.Err(); !errors.Is(err, directory.ErrOldProgram) {
			t.Errorf("node %d: %v", i, err)
		}
	}
}
