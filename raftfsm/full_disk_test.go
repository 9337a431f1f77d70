//go:build slow

package raftfsm

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/raftfsm/testkit"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// TestFullDisk: a single node sells until its log cannot grow. It then stops with an error that says what to do.
// Restarted with free space, it still has every acknowledged hold.
func TestFullDisk(t *testing.T) {
	t.Parallel()
	if !testkit.RunWithOwnMounts(t) {
		return
	}
	dir := testkit.MountSmall(t, 64<<20)
	said := &testkit.Log{}
	c := newTestCluster(t, 1, 1, func(cfg *Config) {
		cfg.Dir = filepath.Join(dir, "node")
		cfg.Logger = slog.New(slog.NewTextHandler(said, nil))
	})
	ev := c.event(1, "a:2026-01-01", 100_000)
	ballast := filepath.Join(dir, "ballast")
	testkit.FillDisk(t, ballast, 0)
	eventually(t, "it says that the disk is full", func() bool { return len(said.Lines("level=ERROR")) > 0 })
	if got := said.Lines("level=ERROR"); len(got) > 2 || !strings.Contains(got[0], dir) { // a second line may report the failed write
		t.Errorf("%q", got)
	}
	granted := uint32(0)
	holder := bytes.Repeat([]byte("h"), 128)
	for ; c.nodes[0].Err() == nil && granted < 100_000; granted++ {
		r := propose.NewRequest()
		r.Envelope = command.Envelope{Cmd: &shard.Hold{Event: ev, Seats: []uint32{granted}, TTL: inventory.MaxTTL, Holder: holder}}
		if err := c.nodes[0].Group(1).Propose(t.Context(), r); err != nil {
			break
		}
	}
	<-c.nodes[0].Done()
	if err := c.nodes[0].Err(); disk.WhyFull(err) != disk.Full {
		t.Errorf("it ended with %v", err)
	}
	if err := c.nodes[0].Close(); err != nil {
		t.Logf("close: %v", err) // time.json could not be written
	}
	c.nodes[0] = nil
	noError(t, os.Remove(ballast))
	c.open(0)
	c.waitReady()
	noError(t, c.nodes[0].Group(1).View(func(s *shard.State) {
		if held := s.Event(ev).Counts().Held; uint32(held) < granted {
			t.Errorf("%d seats were granted, %d are held", granted, held)
		}
	}))
}

// TestFullDiskOfLeader: a leader has sent a claim to the others when its own disk turns out to be full. Its callers get
// a response, the node closes, and the others have every acknowledged hold.
func TestFullDiskOfLeader(t *testing.T) {
	t.Parallel()
	if !testkit.RunWithOwnMounts(t) {
		return
	}
	dir := testkit.MountSmall(t, 64<<20)
	c := newTestCluster(t, 3, 1, func(cfg *Config) {
		if cfg.NodeID == "node-0" {
			cfg.Dir = filepath.Join(dir, "node")
		}
	})
	ev := c.event(1, "a:2026-01-01", 100_000)
	full := c.nodes[0].Group(1)
	eventually(t, "the node with the small disk leads", func() bool {
		if !full.IsLeader() {
			_ = c.leader(1).transfer(t.Context(), c.nodes[0].ID()) // repeated until it works
		}
		return full.IsLeader()
	})
	testkit.FillDisk(t, filepath.Join(dir, "ballast"), 0)
	var next, granted atomic.Uint32
	var callers sync.WaitGroup
	holder := bytes.Repeat([]byte("h"), 128)
	for range 256 {
		callers.Go(func() {
			for {
				r := propose.NewRequest()
				r.Envelope = command.Envelope{Cmd: &shard.Hold{Event: ev, Seats: []uint32{next.Add(1)}, TTL: inventory.MaxTTL, Holder: holder}}
				if err := full.Propose(t.Context(), r); err != nil {
					return
				}
				granted.Add(1)
			}
		})
	}
	callers.Wait()
	<-c.nodes[0].Done()
	if err := c.nodes[0].Err(); disk.WhyFull(err) != disk.Full {
		t.Errorf("it ended with %v", err)
	}
	if err := c.nodes[0].Close(); err != nil {
		t.Logf("close: %v", err) // time.json could not be written
	}
	c.nodes[0] = nil
	if got := c.do(1, command.Envelope{Cmd: &shard.Hold{Event: ev, Seats: []uint32{0}, TTL: inventory.MaxTTL, Holder: holder}}); got.Err != nil {
		t.Error(got.Err)
	}
	noError(t, c.leader(1).View(func(s *shard.State) {
		if held := s.Event(ev).Counts().Held; uint32(held) < granted.Load()+1 {
			t.Errorf("%d seats were granted, %d are held", granted.Load()+1, held)
		}
	}))
}
