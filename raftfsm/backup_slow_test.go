//go:build slow

package raftfsm

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/usherhq/usher/raftfsm/backup"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/store"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// folderCluster starts a single node on an existing folder.
func folderCluster(t *testing.T, f backup.NewFolder, groups int) *testCluster {
	t.Helper()
	c := &testCluster{tb: t, addrs: map[string]string{}, nodes: []*Node{nil}}
	c.cfgs = []Config{{Dir: f.Dir, NodeID: f.NodeID, Groups: groups, LogStore: f.LogStore, Voters: []string{f.NodeID}}}
	c.open(0)
	t.Cleanup(func() { c.close(0) })
	c.waitReady()
	return c
}

// TestRestoreFolder: a single node starts from the backup of three voters. Holds granted before the backup are
// still valid. New holds get higher tokens than any that were granted after the backup. The folder can be stopped,
// checked and started like any other.
func TestRestoreFolder(t *testing.T) {
	t.Parallel()
	for _, kind := range []store.Kind{store.WAL, store.Bolt} {
		old := newTestCluster(t, 3, 2)
		sellSome(t, old, false)
		raw := backupOf(t, old)
		lost := old.do(1, seatOf(0, 70))
		f := newFolder(t, kind)
		rep := must(f.Restore(t.Context(), bytes.NewReader(raw)))(t)
		if g := rep.Groups[1]; g.Events != 1 || g.Bookings != 1 {
			t.Errorf("%+v", g)
		}
		c := folderCluster(t, f, 2)
		if s := c.nodes[0].Group(1).Status(); s.Applied < rep.Groups[1].Index || s.Leader != "phoenix" {
			t.Errorf("%+v, the backup had entry %d", s, rep.Groups[1].Index)
		}
		if res := c.do(1, command.Envelope{Cmd: &shard.Extend{Hold: 5, Token: 5, TTL: 60_000}}); res.Err != nil || res.Token != 5 {
			t.Errorf("an old hold: %+v", res)
		}
		if res := c.do(1, seatOf(0, 71)); res.Err != nil || res.Token <= 1<<32 || res.Number != lost.Number {
			t.Errorf("a new hold: %+v", res)
		}
		if err := c.nodes[0].Group(1).Snapshot(); err != nil {
			t.Error(err)
		}
		c.close(0)
		if rep := inspectFolders(t, f.Dir); len(rep.Problems) > 0 || rep.Replicas[0].Groups[1].Holds != 19 {
			t.Errorf("%v, %+v", rep.Problems, rep.Replicas[0].Groups[1])
		}
		c.open(0)
		c.waitReady()
		if res := c.do(1, seatOf(0, 71)); !errors.Is(res.Err, inventory.ErrSeatsUnavailable) {
			t.Errorf("started again it has forgotten: %+v", res)
		}
	}
}

// TestRecoverFolder: from the folder of one of three nodes, a new folder is made that goes on with its data. The
// old folder does not change.
func TestRecoverFolder(t *testing.T) {
	t.Parallel()
	for _, kind := range []store.Kind{store.WAL, store.Bolt} {
		old, dirs := closed(t, 3, kind, true)
		before := fileTree(t, dirs[1])
		f := newFolder(t, "")
		rep := must(f.Recover(t.Context(), dirs[1]))(t)
		if after := fileTree(t, dirs[1]); after != before {
			t.Errorf("the old folder was\n%sand is\n%s", before, after)
		}
		if g := rep.Groups[1]; g.Bookings != 1 || g.Cancelled != 1 || g.Holds != 18 || g.Blocked != 1 || g.Index == 0 {
			t.Errorf("%+v", g)
		}
		if !strings.Contains(strings.Join(rep.Warnings, "\n"), "group 1") || rep.LogStore != kind || len(rep.Voters) != 3 {
			t.Errorf("%+v", rep)
		}
		f.LogStore = kind // Recover keeps the old folder's kind unless told otherwise
		c := folderCluster(t, f, old.cfgs[0].Groups)
		if res := c.do(1, command.Envelope{Cmd: &shard.Extend{Hold: 5, Token: 5, TTL: 60_000}}); res.Err != nil {
			t.Errorf("an old hold: %+v", res)
		}
		if res := c.do(1, seatOf(0, 71)); res.Err != nil || res.Token <= 1<<32 {
			t.Errorf("a new hold: %+v", res)
		}
	}
}

// fileTree returns the hashes of all files in dir, except the lock file, which the reader itself writes.
func fileTree(t *testing.T, dir string) string {
	t.Helper()
	var out strings.Builder
	noError(t, filepath.Walk(dir, func(path string, info os.FileInfo, err error) error {
		if err != nil || info.IsDir() || info.Name() == disk.LockFile {
			return err
		}
		raw, err := os.ReadFile(path)
		out.WriteString(path + " " + fmt.Sprintf("%x", sha256.Sum256(raw)) + "\n")
		return err
	}))
	return out.String()
}

// TestInspectFlippedByte flips single bits all over the log. Each one that would change the state is reported,
// with its group.
func TestInspectFlippedByte(t *testing.T) {
	t.Parallel()
	_, dirs := closed(t, 1, store.WAL, false)
	segments, err := filepath.Glob(filepath.Join(dirs[0], "groups", "01", "wal", "*.wal"))
	if err != nil || len(segments) != 1 {
		t.Fatalf("segments %q, %v", segments, err)
	}
	sound := must(os.ReadFile(segments[0]))(t)
	end := len(bytes.TrimRight(sound, "\x00"))
	clean := inspectFolders(t, dirs[0]).Replicas[0].Groups[1]
	for at := 40; at < end; at += 23 {
		bad := bytes.Clone(sound)
		bad[at] ^= 0x10
		noError(t, os.WriteFile(segments[0], bad, 0o600))
		rep := inspectFolders(t, dirs[0])
		if len(rep.Problems) > 0 {
			wantProblem(t, rep, "group 1: ")
		} else if g := rep.Replicas[0].Groups[1]; g.Digest != clean.Digest || g.Applied != clean.Applied {
			t.Fatalf("byte %d of %d flipped: entry %d, digest %s, and no problem told; it was %d, %s",
				at, end, g.Applied, g.Digest, clean.Applied, clean.Digest)
		}
	}
	at := bytes.Index(sound, []byte("somebody"))
	bad := bytes.Clone(sound)
	bad[at] ^= 1
	noError(t, os.WriteFile(segments[0], bad, 0o600))
	wantProblem(t, inspectFolders(t, dirs[0]), "group 1: ", "entry ", segments[0])
}
