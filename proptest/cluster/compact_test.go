//go:build slow

package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/assembly"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/inspect"
	"github.com/usherhq/usher/raftfsm/store"
)

// compact makes stopped nodes take a snapshot of a group. It opens their directories in this process, and
// closes them again. The nodes must be a majority, so that one of them can lead. A running node takes a
// snapshot by itself only after some 16,000 entries, and up to a minute later.
func (c *cluster) compact(group int, nodes ...*process.Node) {
	c.T.Helper()
	open := make([]*raftfsm.Node, len(nodes))
	var opening errgroup.Group
	for i, n := range nodes {
		opening.Go(func() (err error) {
			open[i], err = c.openHere(n)
			return err
		})
	}
	err := opening.Wait()
	defer func() {
		for _, n := range open {
			if n == nil {
				continue
			}
			if err := n.Close(); err != nil {
				c.T.Errorf("closing node %s: %v", n.ID(), err)
			}
		}
	}()
	if err != nil {
		c.T.Fatal(err)
	}
	for _, n := range open {
		c.Eventually(n.Ready)
		if err := n.Group(group).Snapshot(); err != nil {
			c.T.Fatalf("node %s: a snapshot of group %d: %v", n.ID(), group, err)
		}
	}
}

// openHere opens a node in this process, as the node's own process would.
func (c *cluster) openHere(n *process.Node) (*raftfsm.Node, error) {
	raw, err := os.ReadFile(filepath.Join(n.Dir, "engine.json"))
	if err != nil {
		return nil, err
	}
	var id struct {
		Groups   int        `json:"groups"`
		LogStore store.Kind `json:"log_store"`
		Member   struct {
			Cluster     directory.ID128    `json:"cluster"`
			Incarnation directory.ID128    `json:"incarnation"`
			Voters      int                `json:"voters"`
			Founders    []directory.Member `json:"founders"`
		} `json:"member"`
	}
	if err := json.Unmarshal(raw, &id); err != nil {
		return nil, fmt.Errorf("%s of node %s: %w", "engine.json", n.ID, err)
	}
	ln, err := assembly.Listen(n.Raft, true)
	if err != nil {
		return nil, err
	}
	m := &id.Member
	joined := assembly.Joined{Cluster: m.Cluster, Founders: m.Founders, Groups: id.Groups, Voters: m.Voters}
	port := assembly.Open(assembly.PortConfig{
		Listener: ln, Joined: joined,
		Self: directory.Member{NodeID: n.ID, Incarnation: m.Incarnation, Addr: n.Addr, API: n.API + "/", Version: raftfsm.ClusterVersion},
	})
	node, err := raftfsm.OpenNode(raftfsm.Config{
		Dir: n.Dir, NodeID: n.ID, Groups: id.Groups, LogStore: id.LogStore, MustExist: true,
		Cluster: &raftfsm.ClusterConfig{
			Port:   port,
			Joined: joined,
		},
	})
	if err != nil {
		return nil, fmt.Errorf("node %s: %w", n.ID, err) // OpenNode has closed the port
	}
	return node, nil
}

// snapshotsOf returns the snapshots of a group in a node's directory.
func snapshotsOf(t *testing.T, n *process.Node, group int) []string {
	t.Helper()
	found, err := filepath.Glob(filepath.Join(n.Dir, "groups", fmt.Sprintf("%02d", group), "snapshots", "*", "meta.json"))
	if err != nil {
		t.Fatal(err)
	}
	return found
}

// waitEntries waits until a node has committed this many entries of a group.
func (c *cluster) waitEntries(n *process.Node, group int, want uint64) {
	c.T.Helper()
	began := time.Now()
	c.Eventually(func() error {
		all, err := c.Groups(n)
		if err != nil {
			return err
		}
		if has := all[group].Commit; has < want {
			return fmt.Errorf("group %d is at entry %d, %d are wanted", group, has, want)
		}
		return nil
	})
	c.T.Logf("group %d was at entry %d after %v", group, want, time.Since(began).Round(time.Millisecond))
}

// lastEntry returns the index of a group's last log entry in the directory of a stopped node.
func (c *cluster) lastEntry(n *process.Node, group int) uint64 {
	c.T.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), process.Timeout)
	defer cancel()
	rep, err := inspect.Folders(ctx, n.Dir)
	if err == nil && len(rep.Problems) > 0 {
		err = errors.New(rep.Problems[0])
	}
	if err != nil {
		c.T.Fatalf("node %s: %v", n.ID, err)
	}
	return rep.Replicas[0].Groups[group].Last
}
