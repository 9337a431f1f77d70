package raftfsm

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/inspect"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
)

func TestJudge(t *testing.T) {
	three := []string{"a", "b", "c"}
	for name, c := range map[string]struct {
		voters  []string
		answers map[string]machine.Digest
		result  string
		right   machine.Digest
		wrong   []string
	}{
		"all equal":                   {three, map[string]machine.Digest{"a": 1, "b": 1, "c": 1, "r": 1}, checksumEqual, 0, nil},
		"equal, one silent":           {three, map[string]machine.Digest{"a": 1, "b": 1}, checksumEqual, 0, nil},
		"nobody answers":              {three, map[string]machine.Digest{"a": 1}, checksumAlone, 0, nil},
		"one voter differs":           {three, map[string]machine.Digest{"a": 1, "b": 2, "c": 1}, checksumDiverged, 1, []string{"b"}},
		"a read replica differs":      {three, map[string]machine.Digest{"a": 1, "b": 1, "r": 2}, checksumDiverged, 1, []string{"r"}},
		"replicas do not outvote":     {three, map[string]machine.Digest{"a": 1, "b": 1, "c": 2, "r": 2, "s": 2}, checksumDiverged, 1, []string{"c", "r", "s"}},
		"one to one, the third mute":  {three, map[string]machine.Digest{"a": 1, "b": 2}, checksumSplit, 0, []string{"a", "b"}},
		"three ways":                  {three, map[string]machine.Digest{"a": 1, "b": 2, "c": 3, "r": 1}, checksumSplit, 0, []string{"a", "b", "c", "r"}},
		"two of five are no majority": {[]string{"a", "b", "c", "d", "e"}, map[string]machine.Digest{"a": 1, "b": 1, "c": 2}, checksumSplit, 0, []string{"a", "b", "c"}},
		"too few voters to tell":      {three, map[string]machine.Digest{"a": 1, "r": 2}, checksumUnclear, 0, nil},
		"one voter, a replica":        {[]string{"a"}, map[string]machine.Digest{"a": 1, "r": 2}, checksumDiverged, 1, []string{"r"}},
	} {
		v := judge(c.voters, c.answers)
		if v.result != c.result || v.right != c.right || !slices.Equal(v.wrong, c.wrong) {
			t.Errorf("%s: %+v", name, v)
		}
	}
}

func TestDigestNotesKeepTheNewest(t *testing.T) {
	var n machine.DigestNotes
	if _, ok := n.Newest(); ok {
		t.Error("a note out of nothing")
	}
	for i := uint64(1); i <= machine.DigestsKept+2; i++ {
		n.Add(10*i, i)
	}
	if d, ok := n.Newest(); !ok || d != (machine.NotedDigest{Index: 60, Digest: 6}) {
		t.Errorf("the newest is %+v", d)
	}
	if _, ok := n.At(20); ok {
		t.Error("kept forever")
	}
	if d, ok := n.At(30); !ok || d != 3 {
		t.Errorf("at 30: %v, %v", d, ok)
	}
	n.Forget()
	if _, ok := n.At(60); ok {
		t.Error("not forgotten")
	}
}

func TestDigestInJSON(t *testing.T) {
	raw, err := json.Marshal(machine.NotedDigest{Index: 7, Digest: 0x00ff00ff00ff00ff})
	if err != nil || string(raw) != `{"index":7,"digest":"00ff00ff00ff00ff"}` {
		t.Errorf("%s, %v", raw, err)
	}
	var back machine.NotedDigest
	if err := json.Unmarshal(raw, &back); err != nil || back.Digest != 0x00ff00ff00ff00ff {
		t.Errorf("%+v, %v", back, err)
	}
	for _, bad := range []string{"", "ff", "zzzzzzzzzzzzzzzz", "00ff00ff00ff00ff0"} {
		if new(machine.Digest).UnmarshalText([]byte(bad)) == nil {
			t.Errorf("%q passes for a digest", bad)
		}
	}
}

// comparedByHand starts three nodes that compare their replicas only when a test calls compare.
func comparedByHand(t *testing.T) (*testCluster, uint32) {
	t.Helper()
	c := newTestCluster(t, 3, 1, func(cfg *Config) { cfg.ChecksumEvery = -1 })
	ev := c.event(1, "a:2026-01-01", 100)
	c.do(1, holdOf(ev, 1))
	return c, ev
}

// corrupt applies a command on one replica only.
func corrupt(g *Group, c command.Envelope) {
	g.fsm.Change(func(m machine.Machine) {
		var out command.Result
		m.Apply(m.Now(), &c, &out)
	})
}

func ended(t *testing.T, n *Node) {
	t.Helper()
	<-n.Done()
	if err := n.Err(); !errors.Is(err, outcome.ErrDiverged) || !errors.Is(err, outcome.ErrHalted) {
		t.Errorf("node %s ended with %v", n.ID(), err)
	}
}

// counted returns the value of a counter.
func counted(t *testing.T, c prometheus.Collector) float64 {
	t.Helper()
	r := prometheus.NewRegistry()
	noError(t, r.Register(c))
	got := must(r.Gather())(t)
	return got[0].Metric[0].GetCounter().GetValue()
}

// TestLeaderComparesByItself: the leader compares regularly, but only if something was applied since the last
// time.
func TestLeaderComparesByItself(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 3, 1, func(cfg *Config) { cfg.ChecksumEvery = 20 * time.Millisecond })
	c.event(1, "a:2026-01-01", 100)
	g := c.leader(1)
	equal := func() float64 { return counted(t, g.metrics.checksums[checksumEqual]) }
	eventually(t, "a comparison", func() bool { return equal() > 0 })
	if _, err := g.compare(t.Context()); err != nil { // so that the last applied entry is a checksum
		t.Fatal(err)
	}
	eventually(t, "what has not changed is not compared again", func() bool { // retried, because a regular comparison may be in flight
		at, _ := g.fsm.Notes.Newest()
		return !g.shouldCompare(at.Index)
	})
}

func TestFollowerDiverged(t *testing.T) {
	t.Parallel()
	c, ev := comparedByHand(t)
	leader := c.leader(1)
	c.sameEverywhere(1)
	victim := c.nodes[(c.nodeOf(leader)+1)%3].Group(1)
	corrupt(victim, holdOf(ev, 50))
	must(leader.compare(t.Context()))(t)
	ended(t, victim.node)
	wantIs(t, "View", victim.View(func(*shard.State) { t.Error("it shows its state") }), outcome.ErrDiverged)
	if got := counted(t, leader.metrics.checksums[checksumDiverged]); got != 1 {
		t.Errorf("%v comparisons found it", got)
	}
	i := c.nodeOf(victim)
	raw, err := os.ReadFile(filepath.Join(c.cfgs[i].Dir, inspect.QuarantineFile))
	var q inspect.Quarantine
	if err != nil || json.Unmarshal(raw, &q) != nil || q.Group != 1 || q.NodeID != victim.node.ID() || q.Digest == q.Majority || q.Time.IsZero() {
		t.Errorf("the folder is marked: %s, %v", raw, err)
	}
	if at, _ := leader.fsm.Notes.Newest(); q.Index != at.Index || q.Majority != at.Digest {
		t.Errorf("marked with %+v, the leader has %+v", q, at)
	}
	c.do(1, holdOf(ev, 2)) // the other two nodes go on
	c.close(i)
	cfg := c.cfgs[i]
	wantNoStart(t, cfg, "remove the node")
	lock, err := disk.LockDir(cfg.Dir) // the failed OpenNode has released the lock
	if err != nil {
		t.Fatal(err)
	}
	wantIs(t, "Close", lock.Close(), nil)
}

func TestLeaderDiverged(t *testing.T) {
	t.Parallel()
	c, ev := comparedByHand(t)
	leader := c.leader(1)
	c.sameEverywhere(1)
	corrupt(leader, holdOf(ev, 50))
	must(leader.compare(t.Context()))(t)
	ended(t, leader.node)
	r := request(holdOf(ev, 2))
	if err := leader.Propose(context.Background(), r); !errors.Is(err, outcome.ErrDiverged) || outcome.Of(err) != outcome.NotApplied {
		t.Errorf("it proposes: %v", err)
	}
	wantIs(t, "Stat", errOf(os.Stat(filepath.Join(leader.node.cfg.Dir, inspect.QuarantineFile))), nil)
	c.close(c.nodeOf(leader))
	if res := c.do(1, holdOf(ev, 50)); res.Err != nil { // only the diverged replica had held this seat
		t.Errorf("the others: %v", res.Err)
	}
	c.sameEverywhere(1)
}

// TestNoMajority: if no majority agrees, all replicas stop and stay stopped. An operator can still check each
// folder, and recover from any of them.
func TestNoMajority(t *testing.T) {
	t.Parallel()
	c, ev := comparedByHand(t)
	leader := c.leader(1)
	c.sameEverywhere(1)
	for i, n := range c.nodes {
		if n != leader.node {
			corrupt(n.Group(1), holdOf(ev, uint32(50+i)))
		}
	}
	must(leader.compare(t.Context()))(t)
	for i, n := range c.nodes {
		ended(t, n) // with a fixed list of nodes the node stops; in a cluster only the group would
		if err := n.Group(1).View(func(*shard.State) {}); !errors.Is(err, outcome.ErrDiverged) {
			t.Errorf("%s: %v", n.ID(), err)
		}
		c.close(i)
		wantNoStart(t, c.cfgs[i], "usher cluster recover")
	}

	dir := c.cfgs[0].Dir
	if rep := must(inspect.Folders(t.Context(), dir))(t); len(rep.Problems) > 0 {
		t.Errorf("the folder counts as wrong: %v", rep.Problems)
	}
	recovered := newFolder(t, "")
	if rep := must(recovered.Recover(t.Context(), dir))(t); rep.Groups[1].Held != 1 {
		t.Errorf("recovered %+v", rep.Groups[1])
	}
	n := must(OpenNode(Config{Dir: recovered.Dir, NodeID: recovered.NodeID, Groups: 1, Voters: []string{recovered.NodeID}}))(t)
	noError(t, n.Close())
}

// wantNoStart expects a stopped node's folder to be refused as diverged, with the given advice.
func wantNoStart(t *testing.T, cfg Config, advice string) {
	t.Helper()
	n, err := OpenNode(withListener(t, cfg))
	if err == nil {
		noError(t, n.Close())
		t.Errorf("%s starts again", cfg.NodeID)
	} else if !errors.Is(err, outcome.ErrDiverged) || !strings.Contains(err.Error(), advice) {
		t.Errorf("%s: %v", cfg.NodeID, err)
	}
}
