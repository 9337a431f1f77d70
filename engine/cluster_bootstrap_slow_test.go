//go:build slow

package engine_test

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
)

// TestStartingNodeFoundsNothing: while a node with data is opening its logs, new nodes that ask it do not
// bootstrap a second cluster. All three nodes have the same settings for a new cluster.
func TestStartingNodeFoundsNothing(t *testing.T) {
	t.Parallel()
	for _, folder := range []string{"old", "restored", "recovered"} {
		t.Run(folder, func(t *testing.T) {
			t.Parallel()
			startBesideNewNodes(t, folder)
		})
	}
}

func startBesideNewNodes(t *testing.T, folder string) {
	m := newMembers(t, "a", "b", "c")
	old := m.open(m.config("a", 1, "a"))[0]
	ev := hallEvent(t, old)
	saved := backupOf(t, old)
	noError(t, old.Close())
	a := m.config("a", 3, "a", "b", "c")
	b := m.config("b", 3, "a", "b", "c")
	c := m.config("c", 3, "a", "b", "c")
	from := a.Dir
	var err error
	switch folder {
	case "restored":
		a.Dir = filepath.Join(m.dir, folder)
		_, err = engine.Restore(t.Context(), bytes.NewReader(saved), a.Dir, engine.RestoreOptions{})
	case "recovered":
		a.Dir = filepath.Join(m.dir, folder)
		_, err = engine.Recover(t.Context(), from, a.Dir, engine.RestoreOptions{})
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, cfg := range []*engine.Config{&a, &b, &c} {
		cfg.Groups = 4
		cfg.Cluster.Voters = 3 // the existing data has 2 groups
	}
	told := make(chan string, 64)
	founded := make(chan bool, 1)
	b.Assembling = func(why string) { told <- why }
	b.Cluster.BeforeLogs(func() { founded <- true })
	a.Cluster.BeforeLogs(func() {
		for {
			select {
			case why := <-told:
				if strings.Contains(why, m.port("a")) && strings.Contains(why, "yet") {
					return
				}
			case <-founded:
				t.Error("b is in a cluster, and a has not opened its logs")
				return
			}
		}
	})
	for _, e := range m.open(a, b, c) {
		wantIs(t, "Event", errOf(e.Event(t.Context(), ev.EventID)), nil)
		if v := clusterOf(t, e); len(v.Nodes) != 3 || v.Nodes[0].NodeID != "a" {
			t.Errorf("%+v", v.Nodes)
		}
	}
}

// TestEmptyClusterStandsBack: new nodes bootstrapped a cluster while the node with the data was away. When it is
// back, they report that they give way, and never that an event does not exist. The same holds after they
// restart without it.
func TestEmptyClusterStandsBack(t *testing.T) {
	t.Parallel()
	m := newMembers(t, "a", "b")
	old := m.open(m.config("a", 1, "a"))[0]
	ev := hallEvent(t, old)
	noError(t, old.Close())
	cfg := m.config("b", 1, "b")
	if err := m.open(cfg)[0].Close(); err != nil { // its Join list was wrong
		t.Fatal(err)
	}
	cfg.Cluster.Join = append(cfg.Cluster.Join, m.port("a"))
	b := must(m.start(cfg))(t)
	a := m.open(m.config("a", 1, "a", "b"))[0]
	eventually(t, "b stands back", func() bool { return errors.Is(b.Ready(), engine.ErrOtherCluster) })
	var mine *engine.ClusterView // set once b has applied its own log, which may take longer than finding a
	eventually(t, "b knows its own cluster", func() bool { mine = clusterOf(t, b); return !mine.Cluster.IsZero() })
	other := clusterOf(t, a)
	for call, err := range map[string]error{"Ready": b.Ready(), "Voting": b.Admin().Voting(), "Backup": b.Backup(t.Context(), io.Discard)} {
		var why *engine.OtherClusterError
		if !errors.As(err, &why) || why.Cluster != mine.Cluster || why.Other != other.Cluster || why.NodeID != "a" || !errors.Is(err, engine.ErrStarting) {
			t.Errorf("%s: %v", call, err)
		}
	}
	for _, where := range []string{b.Ready().Error(), mine.Problem} {
		if !strings.Contains(where, mine.Cluster.String()) || !strings.Contains(where, other.Cluster.String()) {
			t.Errorf("the clusters %s and %s are not both named: %s", mine.Cluster, other.Cluster, where)
		}
	}
	wantIs(t, "b says of an event that was sold", errOf(b.Event(t.Context(), ev.EventID)), engine.ErrStarting)
	wantIs(t, "Event", errOf(a.Event(t.Context(), ev.EventID)), nil)
	eventually(t, "a tells of b", func() bool { return strings.Contains(clusterOf(t, a).Problem, `node "b"`) })
	wantIs(t, "a stray node has taken a out", a.Ready(), nil)

	noError(t, errors.Join(b.Close(), a.Close()))
	b = m.restart(b, cfg)
	eventually(t, "b has opened its logs", func() bool { s := b.Admin().Status(); return s[0].Ready && s[1].Ready && s[2].Ready })
	wantIs(t, "b, started again, says of an event that was sold", errOf(b.Event(t.Context(), ev.EventID)), engine.ErrStarting)
}

// TestStrayNodeTakesNobodyOut: a single node with its own data finds a larger cluster in its Join list. The
// cluster keeps working.
func TestStrayNodeTakesNobodyOut(t *testing.T) {
	t.Parallel()
	m := newMembers(t, "a", "b", "s")
	stray := m.open(m.config("s", 1, "s"))[0]
	putHall(t, stray)
	all := m.open(m.config("a", 2, "a", "b"), m.config("b", 2, "a", "b"))
	putHall(t, all[0])
	for i, id := range []string{"a", "b"} {
		all[i] = m.restart(all[i], m.config(id, 2, "a", "b", "s"))
	}
	s := m.restart(stray, m.config("s", 2, "a", "b", "s"))
	eventually(t, "the stray node stands back", func() bool { return errors.Is(s.Ready(), engine.ErrOtherCluster) })
	for _, e := range all {
		eventually(t, "the others tell of it", func() bool { return strings.Contains(clusterOf(t, e).Problem, `node "s"`) })
		wantIs(t, "WaitReady", e.WaitReady(t.Context()), nil)
	}
}

// TestLostFolderComesBackAsAnotherMember: a node starts with its old configuration and an empty data
// directory. It has all sales, and votes under a new name; the old name never votes again. A second node
// that is started under a name in use is refused.
func TestLostFolderComesBackAsAnotherMember(t *testing.T) {
	t.Parallel()
	m := newMembers(t)
	cfgs := m.three(func(c *engine.Config) { c.Cluster.ReplaceLost = true })
	all := m.open(cfgs...)
	ev := hallEvent(t, all[0])
	sold := hold(t, all[2], ev.EventID, "A-1")

	twice := m.config("a", 3, "a", "b", "c")
	twice.Dir = filepath.Join(m.dir, "a again")
	twice.Cluster.ReplaceLost = true
	twice.Cluster.Listen = m.port("a again")
	refused := make(chan error, 1)
	go func() { // it takes 10 s to tell a live node from a lost one, so the rest goes on
		_, err := engine.Open(t.Context(), twice)
		refused <- err
	}()

	cfg := cfgs[2]
	for _, want := range []string{"c.2", "c.3"} {
		again := 2 // index of the first node to restart: first only c, then all together
		if want == "c.3" {
			again = 0
			if err := <-refused; !errors.Is(err, engine.ErrNodeWiped) || !strings.Contains(err.Error(), `"a"`) {
				t.Errorf("another node under the id of one that answers: %v", err)
			}
		}
		for _, e := range all[again:] {
			noError(t, e.Close())
		}
		noError(t, os.RemoveAll(cfg.Dir))
		all = append(all[:again], m.open(cfgs[again:]...)...)
		if got, err := all[2].HoldByID(t.Context(), sold.HoldID); err != nil || got.FencingToken != sold.FencingToken {
			t.Errorf("%s: what was sold: %+v, %v", want, got, err)
		}
		waitVoting(t, all[2], want)
		eventually(t, want+" votes everywhere", func() bool {
			return !slices.ContainsFunc(clusterOf(t, all[0]).Groups, func(g engine.ClusterGroup) bool {
				return !g.Quorum || len(g.Voters) != 3 || !slices.Contains(g.Voters, want)
			})
		})
		for _, n := range clusterOf(t, all[0]).Nodes {
			if gone := strings.HasPrefix(n.NodeID, "c") && n.NodeID != want; gone != (n.State == "removed") {
				t.Errorf("after %s came, %s is %s", want, n.NodeID, n.State)
			}
		}
	}
	all[2] = reopen(t, all[2], cfg)
	if v := clusterOf(t, all[2]); v.SeenBy != "c.3" || len(v.Nodes) != 5 {
		t.Errorf("started again it is %s of %d", v.SeenBy, len(v.Nodes))
	}
}

// restart closes a node and starts it again, without waiting until it is ready.
func (m *members) restart(e *engine.Engine, cfg engine.Config) *engine.Engine {
	m.t.Helper()
	noError(m.t, e.Close())
	return must(m.start(cfg))(m.t)
}

// TestRestoredNodeStopsTheOldCluster knows one address of the old cluster, which is running and knows none of the new one.
func TestRestoredNodeStopsTheOldCluster(t *testing.T) {
	t.Parallel()
	m := newMembers(t)
	old := m.open(m.three()...)
	event := hallEvent(t, old[0]).EventID
	file := backupOf(t, old[0])
	restoreAs := func(id string, o engine.RestoreOptions) *engine.Engine {
		cfg := m.config(id, 1, id, "a")
		must(engine.Restore(t.Context(), bytes.NewReader(file), cfg.Dir, o))(t)
		return must(m.start(cfg))(t)
	}
	staging := restoreAs("staging", engine.RestoreOptions{})
	eventually(t, "the copy yields", func() bool { return errors.Is(staging.Ready(), engine.ErrOtherCluster) })
	hold(t, old[0], event, "A-1")

	restored := restoreAs("restored", engine.RestoreOptions{Replace: true})
	for _, e := range old {
		eventually(t, "an old node stops selling", func() bool { return errors.Is(e.Ready(), engine.ErrOtherCluster) })
	}
	m.open(m.config("empty", 0, "a", "b", "c", "restored"))
	noError(t, restored.WaitReady(t.Context()))
	hold(t, restored, event, "A-1")
}
