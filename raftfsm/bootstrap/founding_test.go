package bootstrap

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/testkit"
	"github.com/usherhq/usher/shard/opcode"
)

// startingNode is a node with data that takes time to open its logs.
type startingNode struct{ cluster directory.ID128 }

// open opens the node's port. Calling letsIn then acts as if the logs were open: the node admits others.
func (s startingNode) open(t *testing.T, addr string) (letsIn func()) {
	j := Joined{Cluster: s.cluster, Groups: 2, Voters: 3}
	p := openTestPort(t, "old", 1, func(c *PortConfig) {
		c.Listener = listenAt(t, addr)
		c.Joined = j
	})
	return func() {
		let := func(context.Context, directory.Member) (Joined, error) { return j, nil }
		p.Serve(Node{Join: let})
		p.SetCluster(j)
	}
}

// TestNewNodesJoinTheDataInEveryOrder: two new nodes end in the cluster of the node with data, at whatever point
// of its start they appear.
func TestNewNodesJoinTheDataInEveryOrder(t *testing.T) {
	t.Parallel()
	for _, order := range []string{"port logs b c", "port b logs c", "port b c logs", "b port logs c", "b port c logs", "b c port logs"} {
		t.Run(order, func(t *testing.T) {
			t.Parallel()
			addrs := []string{testkit.ReservePort(t), testkit.ReservePort(t), testkit.ReservePort(t)}
			data := startingNode{directory.ID128{0xda}}
			letsIn := func() {}
			joined := make(chan Joined, 2)
			told := make(chan string, 256)
			for _, step := range strings.Fields(order) {
				switch step {
				case "port":
					letsIn = data.open(t, addrs[0])
				case "logs":
					letsIn()
				default:
					at := 1 + strings.Index("bc", step)
					p := openTestPort(t, step, byte(at+1), func(c *PortConfig) { c.Listener = listenAt(t, addrs[at]) })
					go func() {
						j, err := p.Assemble(t.Context(), Config{Join: addrs, Expect: 3, Report: func(why string) { told <- why }})
						if err != nil {
							t.Error(err)
						}
						p.SetCluster(j)
						joined <- j
					}()
					select { // wait until the new node has asked all addresses once
					case <-told:
					case j := <-joined:
						joined <- j
					}
				}
			}
			for range 2 {
				select {
				case j := <-joined:
					if j.Cluster != data.cluster {
						t.Errorf("a new node is in cluster %s", j.Cluster)
					}
				case <-time.After(time.Minute):
					t.Fatal("a new node is in no cluster")
				}
			}
		})
	}
}

// TestNewNodeJoinsNoOlderCluster: it would be a member that the cluster's version never reaches.
func TestNewNodeJoinsNoOlderCluster(t *testing.T) {
	t.Parallel()
	for name, cluster := range map[string]directory.ID128{"a member": {0xda}, "a node that would bootstrap": {}} {
		old := openTestPort(t, "old", 1, func(c *PortConfig) {
			c.Cluster = cluster
			c.Self.Version = opcode.Oldest - 1
		})
		p := openTestPort(t, "new", 2)
		if _, err := p.Assemble(t.Context(), Config{Join: []string{old.addr, p.addr}, Expect: 2}); !errors.Is(err, ErrOlderNodes) {
			t.Errorf("beside %s: %v", name, err)
		}
	}
}

func TestCheckPeers(t *testing.T) {
	t.Parallel()
	ours := directory.ID128{1}
	open := func(id string, cluster directory.ID128, version uint32) testPort {
		return openTestPort(t, id, 1, func(c *PortConfig) {
			c.Cluster = cluster
			c.Self.Version = version
		})
	}
	p := open("self", ours, opcode.Newest)
	addrs := []string{p.addr, testkit.ReservePort(t), open("previous", ours, opcode.Oldest).addr, open("stranger", directory.ID128{2}, 4).addr}
	if err := p.CheckPeers(t.Context(), addrs); err != nil {
		t.Errorf("beside the previous release and another cluster: %v", err)
	}
	addrs = append(addrs, open("old", ours, opcode.Oldest-1).addr)
	if err := p.CheckPeers(t.Context(), addrs); !errors.Is(err, ErrOlderNodes) || !strings.Contains(err.Error(), `node "old"`) {
		t.Errorf("beside an older member: %v", err)
	}
}
