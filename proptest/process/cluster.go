package process

import (
	"cmp"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"
)

// Config describes a cluster. The zero value is three nodes of this source, which connect without TLS.
type Config struct {
	Alone  bool                     // a single node without a cluster
	Shards int                      // groups of events; 0 means 2, few enough that heartbeats do not keep the machine busy
	Certs  *Certs                   // for TLS between the nodes
	Peers  func(id string) []string // used if Certs is nil: flags by which a node authenticates the others
	Flags  []string                 // further flags for the initial nodes
	Disks  map[string]string        // by node: the parent of its data directory, if not the cluster's directory
	Binary string                   // the binary of the nodes; empty means one built from this source
}

type Cluster struct {
	Config
	T        testing.TB
	Folder   string
	Nodes    []*Node
	Gateways []*Node
	join     string
}

// Start bootstraps a cluster, and waits until its nodes are ready. They are killed when the test ends.
func Start(t testing.TB, cfg Config) *Cluster {
	t.Helper()
	cfg.Shards = cmp.Or(cfg.Shards, 2)
	c := &Cluster{Config: cfg, T: t, Folder: clusterFolder(t)}
	t.Cleanup(c.end)
	flags := append([]string{"--groups", strconv.Itoa(c.Shards)}, c.Flags...)
	if c.Alone {
		n := c.allocate("n1")
		n.Raft = ""
		n.peers = nil
		c.Nodes = []*Node{n}
	} else {
		c.Nodes = []*Node{c.allocate("n1"), c.allocate("n2"), c.allocate("n3")}
		c.join = c.Nodes[0].Raft + "," + c.Nodes[1].Raft + "," + c.Nodes[2].Raft
		flags = append(flags, "--join", c.join, "--bootstrap-expect", "3")
	}
	for _, n := range c.Nodes {
		n.Flags = slices.Clone(flags)
		n.Start(t)
	}
	c.WaitReady(c.Nodes...)
	return c
}

// clusterFolder returns the directory for the nodes' data and logs, which is in USHER_PROPTEST_KEEP if that is set.
func clusterFolder(t testing.TB) string {
	keep := os.Getenv("USHER_PROPTEST_KEEP")
	if keep == "" {
		return t.TempDir()
	}
	dir, err := os.MkdirTemp(keep, t.Name()+"-")
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("the nodes' data and logs stay in %s", dir)
	return dir
}

var clusterHosts atomic.Int32

// allocate gives a node a loopback IP of its own, so that no outgoing connection takes one of its ports while it is down.
func (c *Cluster) allocate(id string) *Node {
	// The process id chooses the two middle bytes, so that test binaries that run at once rarely share an address.
	pid := os.Getpid()
	host := fmt.Sprintf("127.%d.%d.%d", 64+pid%128, pid/128%256, 1+clusterHosts.Add(1)%250)
	dir := filepath.Join(cmp.Or(c.Disks[id], c.Folder), id)
	binary := c.Binary
	if binary == "" {
		binary = Binary(c.T)
	}
	n := &Node{Binary: binary, ID: id, Dir: dir, log: filepath.Join(c.Folder, id+".log"), peers: []string{"--insecure-peers"}}
	if c.Certs != nil {
		c.Certs.Issue(c.T, id)
		n.peers = c.Certs.flags(id)
	} else if c.Peers != nil {
		n.peers = c.Peers(id)
	}
	var taken []net.Listener // kept until all are chosen, so that they differ
	for _, addr := range []*string{&n.API, &n.Ops, &n.Raft} {
		ln, err := net.Listen("tcp", host+":0")
		if err != nil {
			c.T.Fatal(err)
		}
		taken = append(taken, ln)
		*addr = ln.Addr().String()
	}
	n.API = "http://" + n.API
	n.Ops = "http://" + n.Ops
	for _, ln := range taken {
		if err := ln.Close(); err != nil {
			c.T.Fatal(err)
		}
	}
	return n
}

func (c *Cluster) Grow(id string) *Node {
	c.T.Helper()
	n := c.allocate(id)
	n.Flags = []string{"--join", c.join}
	c.Nodes = append(c.Nodes, n)
	n.Start(c.T)
	c.WaitReady(n)
	return n
}

func (c *Cluster) end() {
	all := slices.Concat(c.Gateways, c.Nodes)
	for _, n := range all {
		n.end()
	}
	if !c.T.Failed() {
		return
	}
	for _, n := range all {
		text := n.LogFrom(0)
		c.T.Logf("the end of what node %s logged:\n%s", n.ID, text[max(0, len(text)-8<<10):])
	}
}

func (c *Cluster) Running() []*Node {
	return slices.DeleteFunc(slices.Clone(c.Nodes), func(n *Node) bool { return !n.Runs() })
}

func (c *Cluster) WaitReady(nodes ...*Node) {
	c.T.Helper()
	for _, n := range nodes {
		c.Eventually(func() error {
			if !n.Runs() {
				c.T.Fatalf("node %s has exited: %v", n.ID, n.err)
			}
			_, err := c.Groups(n)
			return err
		})
	}
}

func Others(nodes []*Node, but *Node) []*Node {
	return slices.DeleteFunc(slices.Clone(nodes), func(n *Node) bool { return n == but })
}
