package bootstrap

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// startingNode is a node with data that takes time to open its logs.
type startingNode struct {
	cluster directory.ID128
	older   bool // an older release, which does not name its cluster before the logs are open
}

// open opens the node's port. Calling letsIn then acts as if the logs were open: the node admits others.
func (s startingNode) open(t *testing.T, addr string) (letsIn func()) {
	j := Joined{Cluster: s.cluster, Groups: 2, Voters: 3}
	p := openTestPort(t, "old", 1, func(c *PortConfig) {
		c.Listener = listenAt(t, addr)
		c.Joined = j
		if s.older {
			c.Joined = Joined{Groups: 2, Voters: 3}
		}
	})
	if s.older {
		p.changeHello(func(h *Hello) { h.Assembling = false })
	}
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
	for _, older := range []bool{false, true} {
		for _, order := range []string{"port logs b c", "port b logs c", "port b c logs", "b port logs c", "b port c logs", "b c port logs"} {
			t.Run(fmt.Sprintf("%s, older %v", order, older), func(t *testing.T) {
				t.Parallel()
				addrs := []string{testkit.ReservePort(t), testkit.ReservePort(t), testkit.ReservePort(t)}
				data := startingNode{directory.ID128{0xda}, older}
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
}
