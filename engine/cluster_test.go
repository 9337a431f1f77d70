package engine_test

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
)

// TestLoneNodeBecomesACluster: the sales of a single node are still there after other nodes have joined it.
func TestLoneNodeBecomesACluster(t *testing.T) {
	t.Parallel()
	m := newMembers(t, "b")
	dir := filepath.Join(m.dir, "first")
	alone := must(engine.Open(t.Context(), engine.Config{Dir: dir, Groups: 2}))(t)
	ev := hallEvent(t, alone)
	h := must(alone.Hold(t.Context(), engine.HoldRequest{EventID: ev.EventID, SeatIDs: []string{"A-1"}, HolderID: "ada"}))(t)
	noError(t, alone.Close())
	first := engine.Config{Dir: dir, Cluster: &engine.Cluster{Listen: m.port("first"), Insecure: true}}
	one := m.open(first)[0]
	b := m.open(m.config("b", 0, "first"))[0]
	if got, err := b.HoldByID(t.Context(), h.HoldID); err != nil || got.FencingToken != h.FencingToken {
		t.Errorf("%+v, %v", got, err)
	}
	if v := clusterOf(t, one); len(v.Nodes) != 2 || v.SeenBy == "first" || !strings.HasPrefix(v.SeenBy, "node-") {
		t.Errorf("%+v", v)
	}
	if _, err := engine.Open(t.Context(), engine.Config{Dir: filepath.Join(m.dir, "b")}); !errors.As(err, new(*engine.DirInUseError)) {
		t.Errorf("a member's folder, opened twice: %v", err)
	}
}

func TestClusterConfigIsChecked(t *testing.T) {
	t.Parallel()
	good := func() *engine.Cluster { return &engine.Cluster{NodeID: "a", Listen: "127.0.0.1:0", Insecure: true} }
	for field, change := range map[string]func(*engine.Cluster){
		"Cluster.NodeID":       func(c *engine.Cluster) { c.NodeID = "a b" },
		"Cluster.Listen":       func(c *engine.Cluster) { c.Listen = "" },
		"Cluster.Zone":         func(c *engine.Cluster) { c.Zone = "no zone" },
		"Cluster.Voters":       func(c *engine.Cluster) { c.Voters = 2 },
		"Cluster.TLS":          func(c *engine.Cluster) { c.Insecure = false },
		"Cluster.Insecure":     func(c *engine.Cluster) { c.TLS.CertFile = "x" },
		"Cluster.Advertise":    func(c *engine.Cluster) { c.Advertise = "nowhere" },
		"Cluster.Join":         func(c *engine.Cluster) { c.Join = []string{"x"} },
		"Cluster.ReplaceAfter": func(c *engine.Cluster) { c.ReplaceAfter = -1 },
	} {
		c := good()
		change(c)
		_, err := engine.Open(t.Context(), engine.Config{Dir: t.TempDir(), Cluster: c})
		var bad *engine.InvalidError
		if !errors.As(err, &bad) || bad.Field != field {
			t.Errorf("%s: %v", field, err)
		}
	}
	if _, err := engine.Open(t.Context(), engine.Config{Dir: t.TempDir(), Replicas: 3, Cluster: good()}); err == nil {
		t.Error("three replicas in one process as one member")
	}
	open := good()
	open.Listen = "0.0.0.0:0"
	if _, err := engine.Open(t.Context(), engine.Config{Dir: t.TempDir(), Cluster: open}); err == nil || !strings.Contains(err.Error(), "loopback") {
		t.Errorf("plaintext for all the world: %v", err)
	}
}

// TestReplicasOfOneProcessAreSeen checks what "usher cluster" shows of several replicas in one process.
func TestReplicasOfOneProcessAreSeen(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Replicas: 3, Groups: 2})
	v := clusterOf(t, e)
	if len(v.Nodes) != 3 || !v.Cluster.IsZero() {
		t.Errorf("%+v", v)
	}
	for i, g := range v.Groups {
		eventually(t, fmt.Sprintf("all of group %d are heard of", g.Group), func() bool {
			g = clusterOf(t, e).Groups[i]
			return g.Quorum && g.Leader != "" && len(g.Voters) == 3 && len(g.Lag) == 3
		})
		to := g.Voters[0]
		if to == g.Leader {
			to = g.Voters[1]
		}
		eventually(t, fmt.Sprintf("%s leads group %d", to, g.Group), func() bool {
			moved, err := e.Admin().TransferLead(t.Context(), g.Group, "", to)
			if err == nil && len(moved) != 1 {
				t.Errorf("group %d to %s: %v were moved", g.Group, to, moved)
			}
			return err == nil // it fails if there is an election in the meantime
		})
	}
}

func TestParseConsistency(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]engine.Consistency{"stale": engine.Stale, "leader": engine.Leader, "linearizable": engine.Linearizable} {
		if got, err := engine.ParseConsistency(name); err != nil || got != want {
			t.Errorf("%s is %v, %v", name, got, err)
		}
	}
	for _, name := range []string{"", "Leader", "strong"} {
		_, err := engine.ParseConsistency(name)
		wantInvalid(t, name, err, "consistency")
	}
}
