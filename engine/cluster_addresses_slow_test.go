//go:build slow

package engine_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/inspect"
)

// atNewAddress returns a node's configuration with another address, and with its old list.
func (m *members) atNewAddress(cfg engine.Config) engine.Config {
	cluster := *cfg.Cluster
	cluster.Listen = m.port("after " + cluster.Listen)
	cfg.Cluster = &cluster
	return cfg
}

// awaitAddresses waits until the directory has each node's address, and the other nodes have stored it.
func awaitAddresses(t *testing.T, e *engine.Engine, cfgs []engine.Config) {
	t.Helper()
	for _, node := range cfgs {
		addr := node.Cluster.Listen
		eventually(t, "the directory has "+addr, func() bool {
			return slices.ContainsFunc(clusterOf(t, e).Nodes, func(n engine.ClusterNode) bool { return n.Addr == addr && n.Health == "ready" })
		})
		for _, other := range cfgs {
			eventually(t, other.Cluster.NodeID+" has stored "+addr, func() bool {
				stored, _ := os.ReadFile(filepath.Join(other.Dir, inspect.AddressFile))
				return other.Dir == node.Dir || strings.Contains(string(stored), addr)
			})
		}
	}
}

// TestNodesReturnAtNewAddresses: no node ever gets a new list, and in the end all of its addresses are wrong.
func TestNodesReturnAtNewAddresses(t *testing.T) {
	t.Parallel()
	m := newMembers(t)
	cfgs := m.three()
	all := m.open(cfgs...)
	cfgs = append(cfgs, m.config("d", 0, "a", "b", "c"))
	cfgs[3].Cluster.ReadReplica = true
	all = append(all, m.open(cfgs[3])...)
	ev := hallEvent(t, all[0])

	// Each step moves some nodes at once. Without two of the first three, the others have no leader.
	for i, step := range [][]int{{1, 2}, {3}, {0}} {
		var moving []engine.Config
		for _, node := range step {
			noError(t, all[node].Close())
			cfgs[node] = m.atNewAddress(cfgs[node])
			moving = append(moving, cfgs[node])
		}
		for k, e := range m.open(moving...) {
			all[step[k]] = e
		}
		hold(t, all[step[0]], ev.EventID, fmt.Sprint("A-", i+1))
		awaitAddresses(t, all[0], cfgs)
	}
}

func TestAnOldCopyOfANodeStops(t *testing.T) {
	t.Parallel()
	m := newMembers(t)
	cfgs := m.three()
	all := m.open(cfgs...)
	noError(t, all[2].Close())
	copied := m.atNewAddress(cfgs[2])
	copied.Dir = filepath.Join(t.TempDir(), "copy")
	noError(t, os.CopyFS(copied.Dir, os.DirFS(cfgs[2].Dir)))
	ev := hallEvent(t, all[0])
	all[2] = m.open(cfgs[2])[0]

	// The copy may have stopped before Start returns.
	e, err := engine.Start(t.Context(), copied)
	if err == nil {
		eventually(t, "the copy stops", func() bool { return e.Err() != nil })
		err = e.Err()
		_ = e.Close() // it may repeat the error
	}
	wantIs(t, "the copy", err, raftfsm.ErrOldCopy)
	hold(t, all[2], ev.EventID, "A-1")
	awaitAddresses(t, all[0], cfgs)
}
