package raftfsm

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/inspect"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/store"
	"github.com/usherhq/usher/raftfsm/testkit"
	"github.com/usherhq/usher/shard"
)

// sellSome creates an event of 100 seats in group 1, with a booking, a cancelled booking, holds and a blocked
// seat. With snapshot, each node makes a snapshot in between.
func sellSome(t *testing.T, c *testCluster, snapshot bool) {
	t.Helper()
	ev := c.event(1, "hall:2026-01-01", 100)
	for i := range uint32(20) {
		c.do(1, command.Envelope{Cmd: &shard.Hold{Event: ev, Seats: []uint32{2 * i, 2*i + 1}, TTL: 3_600_000, Holder: []byte("somebody")}})
	}
	c.do(1, command.Envelope{Cmd: &shard.Book{Event: ev, Hold: 1}})
	c.do(1, command.Envelope{Cmd: &shard.Book{Event: ev, Hold: 2}})
	if snapshot {
		for _, n := range c.nodes {
			noError(t, n.Group(1).Snapshot())
		}
	}
	c.do(1, command.Envelope{Cmd: &shard.Cancel{Event: ev, Booking: 1}})
	c.do(1, command.Envelope{Cmd: &shard.Block{Event: ev, Seats: []uint32{99}}})
}

// closed runs sellSome on new nodes, closes them, and returns their folders.
func closed(t *testing.T, nodes int, store store.Kind, snapshot bool) (c *testCluster, dirs []string) {
	t.Helper()
	c = newTestCluster(t, nodes, 2, func(cfg *Config) { cfg.LogStore = store })
	sellSome(t, c, snapshot)
	if nodes > 1 {
		for group := range c.nodes[0].Groups() {
			c.sameEverywhere(group)
		}
	}
	for i := range c.nodes {
		dirs = append(dirs, c.cfgs[i].Dir)
		c.close(i)
	}
	return c, dirs
}

func inspectFolders(t *testing.T, dirs ...string) *inspect.Report {
	t.Helper()
	return must(inspect.Folders(context.Background(), dirs...))(t)
}

// wantProblem checks that one problem of the report contains all the parts.
func wantProblem(t *testing.T, rep *inspect.Report, pieces ...string) {
	t.Helper()
	for _, p := range rep.Problems {
		found := true
		for _, piece := range pieces {
			found = found && strings.Contains(p, piece)
		}
		if found {
			return
		}
	}
	t.Errorf("no problem tells of %q: %q", pieces, rep.Problems)
}

func TestInspectSound(t *testing.T) {
	t.Parallel()
	for _, store := range []store.Kind{store.WAL, store.Bolt} {
		for _, snapshot := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s snapshot %v", store, snapshot), func(t *testing.T) {
				c := newTestCluster(t, 1, 2, func(cfg *Config) { cfg.LogStore = store })
				sellSome(t, c, snapshot)
				index, digest := c.nodes[0].Group(1).Digest()
				c.close(0)
				dir := c.cfgs[0].Dir
				before := testkit.Fingerprint(t, filepath.Join(dir, "groups"))
				rep := inspectFolders(t, dir)
				if len(rep.Problems) > 0 {
					t.Fatalf("problems: %q", rep.Problems)
				}
				g := rep.Replicas[0].Groups[1]
				if g.Applied != index || g.Digest != machine.HexDigest(digest) {
					t.Errorf("replayed to entry %d with digest %s, the node was at %d with %x", g.Applied, g.Digest, index, digest)
				}
				want := machine.Totals{Charts: 1, Events: 1, Seats: 100, Available: 61, Held: 36, Booked: 2, Blocked: 1, Holds: 18, Bookings: 1, Cancelled: 1}
				if g.Totals != want {
					t.Errorf("counted %+v, want %+v", g.Totals, want)
				}
				if (g.Snapshot != nil) != snapshot || g.LogStore != store || g.Term == 0 || len(g.Voters) != 1 {
					t.Errorf("report: %+v", g)
				}
				if after := testkit.Fingerprint(t, filepath.Join(dir, "groups")); after != before {
					t.Error("looking changed the folder")
				}
			})
		}
	}
}

func TestInspectComparesReplicas(t *testing.T) {
	t.Parallel()
	_, dirs := closed(t, 3, store.WAL, true)
	rep := inspectFolders(t, dirs...)
	if len(rep.Problems) > 0 {
		t.Fatalf("problems: %q", rep.Problems)
	}
	if len(rep.Compared) != 3 {
		t.Fatalf("compared %+v, want all 3 groups", rep.Compared)
	}
	for _, c := range rep.Compared {
		if c.Index == 0 || len(c.Digests) != 3 || c.Digests[0] != c.Digests[1] || c.Digests[1] != c.Digests[2] {
			t.Errorf("compared %+v", c)
		}
	}
}

// TestInspectDivergence: inspection reports different logs when the folders come from nodes that were never
// connected.
func TestInspectDivergence(t *testing.T) {
	t.Parallel()
	_, a := closed(t, 1, store.WAL, false)
	_, b := closed(t, 1, store.WAL, false)
	wantProblem(t, inspectFolders(t, a[0], b[0]), "group 1", "different entries")
}

func TestInspectDamagedSnapshot(t *testing.T) {
	t.Parallel()
	for name, harm := range map[string]func([]byte) []byte{
		"truncated": func(b []byte) []byte { return b[:len(b)/2] },
		"flipped":   func(b []byte) []byte { b[len(b)/2] ^= 4; return b },
		"empty":     func([]byte) []byte { return nil },
	} {
		t.Run(name, func(t *testing.T) {
			_, dirs := closed(t, 1, store.WAL, true)
			files, err := filepath.Glob(filepath.Join(dirs[0], "groups", "01", "snapshots", "*", "state.bin"))
			if err != nil || len(files) != 1 {
				t.Fatalf("snapshots %q, %v", files, err)
			}
			raw := must(os.ReadFile(files[0]))(t)
			noError(t, os.WriteFile(files[0], harm(raw), 0o600))
			rep := inspectFolders(t, dirs[0])
			wantProblem(t, rep, "group 1: snapshot ", "state.bin")
			// The log is complete, so the state is reported nevertheless.
			if g := rep.Replicas[0].Groups[1]; g.Booked != 2 || g.Snapshot != nil {
				t.Errorf("replayed without the snapshot: %+v", g)
			}
		})
	}
}

// TestInspectShortLog: a log that ends before the last applied entry is reported, because acknowledged entries are
// lost.
func TestInspectShortLog(t *testing.T) {
	t.Parallel()
	_, dirs := closed(t, 1, store.Bolt, false)
	path := filepath.Join(dirs[0], "groups", "01", clock.FileName)
	tf := must(clock.ReadFile(path))(t)
	tf.Index = 10_000
	writeTestTime(t, path, tf)
	wantProblem(t, inspectFolders(t, dirs[0]), "group 1: ", "10000")
}

func writeTestTime(t *testing.T, path string, tf clock.File) {
	t.Helper()
	raw, err := tf.Encode()
	if err == nil {
		err = os.WriteFile(path, raw, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestInspectRefuses(t *testing.T) {
	t.Parallel()
	ctx := context.Background()
	missing := filepath.Join(t.TempDir(), "nothing")
	if _, err := inspect.Folders(ctx, missing); err == nil || !strings.Contains(err.Error(), missing) {
		t.Errorf("a missing folder: %v", err)
	}
	wantIs(t, "it was made", errOf(os.Stat(missing)), os.ErrNotExist)
	c := newTestCluster(t, 1, 1)
	var inUse *disk.DirInUseError
	if _, err := inspect.Folders(ctx, c.cfgs[0].Dir); !errors.As(err, &inUse) || inUse.PID != os.Getpid() {
		t.Errorf("a folder in use: %v", err)
	}
	c.close(0)
	ended, cancel := context.WithCancel(ctx)
	cancel()
	wantIs(t, "after its context ended", errOf(inspect.Folders(ended, c.cfgs[0].Dir)), context.Canceled)
	noError(t, os.RemoveAll(filepath.Join(c.cfgs[0].Dir, "groups", "00")))
	wantProblem(t, inspectFolders(t, c.cfgs[0].Dir), "group 0")
}

// inspected closes the cluster's only node and returns the offline report of a group. It checks that there is a
// snapshot and that the digest has not changed.
func (c *testCluster) inspected(t *testing.T, g *Group) inspect.GroupReport {
	t.Helper()
	_, digest := g.Digest()
	c.close(0)
	rep := inspectFolders(t, c.cfgs[0].Dir)
	if len(rep.Problems) > 0 {
		t.Fatalf("%q", rep.Problems)
	}
	got := rep.Replicas[0].Groups[g.no]
	if got.Digest != machine.HexDigest(digest) || got.Snapshot == nil {
		t.Errorf("digest %s, was %s; snapshot %+v", got.Digest, machine.HexDigest(digest), got.Snapshot)
	}
	return got
}

// TestCheckTellsOfQuarantine: inspection reports a quarantined folder.
func TestCheckTellsOfQuarantine(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 1, 1)
	dir := c.cfgs[0].Dir
	c.close(0)
	rep, err := inspect.Folders(t.Context(), dir)
	if err != nil || len(rep.Problems) != 0 {
		t.Fatal(err, rep.Problems)
	}
	noError(t, (inspect.Quarantine{NodeID: "node-0", Group: 1, Index: 2}).Write(dir))
	rep, err = inspect.Folders(t.Context(), dir)
	if err != nil || len(rep.Problems) != 1 || !strings.Contains(rep.Problems[0], inspect.QuarantineFile) {
		t.Error(err, rep.Problems)
	}
}
