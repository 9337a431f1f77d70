package raftfsm

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/backup"
	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/clock/clocktest"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/store"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// backupOf makes a backup of a running cluster.
func backupOf(t *testing.T, c *testCluster) []byte {
	t.Helper()
	cut, err := backup.Take(t.Context(), func() (all []backup.Group, _ error) {
		for group := range c.cfgs[0].Groups + 1 {
			all = append(all, c.leader(group).ForBackup())
		}
		return all, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	if err := cut.Write(&b, backup.Manifest{Usher: "test"}); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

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

func newFolder(t *testing.T, kind store.Kind) backup.NewFolder {
	return backup.NewFolder{Dir: filepath.Join(t.TempDir(), "new"), NodeID: "phoenix", LogStore: kind, Seed: [32]byte{1}, At: time.Now()}
}

// TestRestoreFolder: a single node starts from the backup of three voters. Holds granted before the backup are
// still valid. New holds get higher tokens than any that were granted after the backup. The folder can be stopped,
// checked and started like any other.
func TestRestoreFolder(t *testing.T) {
	t.Parallel()
	for _, kind := range []store.Kind{store.WAL, store.Bolt} {
		old := newTestCluster(t, 3, 2, store.WAL)
		sellSome(t, old, false)
		raw := backupOf(t, old)
		lost := old.do(1, seatOf(0, 70))
		f := newFolder(t, kind)
		rep, err := f.Restore(t.Context(), bytes.NewReader(raw))
		if err != nil {
			t.Fatal(err)
		}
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

// TestRestoredTimeGoesOn: the time between backup and restore counts for a group's clock, up to 24 h, so holds do
// not last longer.
func TestRestoredTimeGoesOn(t *testing.T) {
	t.Parallel()
	old := newTestCluster(t, 1, 1, store.WAL)
	raw := backupOf(t, old)
	rep, err := backup.Verify(bytes.NewReader(raw))
	if err != nil {
		t.Fatal(err)
	}
	f := newFolder(t, "")
	if _, err := f.Restore(t.Context(), bytes.NewReader(raw)); err != nil {
		t.Fatal(err)
	}
	for after, want := range map[time.Duration]time.Duration{-time.Hour: 0, time.Hour: time.Hour, 90 * time.Hour: 24 * time.Hour} {
		wall := clocktest.New()
		wall.Now = time.UnixMilli(rep.Manifest.Groups[1].Time).Add(after)
		at := clock.Load(filepath.Join(f.Dir, "groups", "01", clock.FileName), wall, 0)
		if got := time.Duration(at-rep.Manifest.Groups[1].Time) * time.Millisecond; got != want {
			t.Errorf("opened %v after the backup its time is %v on", after, got)
		}
	}
}

// TestUnfinishedRestoreDoesNotOpen: a folder whose restore failed midway cannot be opened as a node, nor restored
// into again.
func TestUnfinishedRestoreDoesNotOpen(t *testing.T) {
	t.Parallel()
	raw := backupOf(t, newTestCluster(t, 1, 2, store.WAL))
	died := errors.New("the machine died")
	f := newFolder(t, "")
	f.Finish = func(int, store.Kind) error { return died }
	if _, err := f.Restore(t.Context(), bytes.NewReader(raw)); !errors.Is(err, died) {
		t.Fatal(err)
	}
	_, err := OpenNode(Config{Dir: f.Dir, NodeID: f.NodeID, Groups: 2, Voters: []string{f.NodeID}})
	if !errors.Is(err, disk.ErrDamaged) || !strings.Contains(err.Error(), "was not finished") {
		t.Errorf("it opens: %v", err)
	}
	f.Finish = nil
	if _, err := f.Restore(t.Context(), bytes.NewReader(raw)); !errors.Is(err, backup.ErrFolderInUse) {
		t.Errorf("restored over half a folder: %v", err)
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
		rep, err := f.Recover(t.Context(), dirs[1])
		if err != nil {
			t.Fatal(err)
		}
		if after := fileTree(t, dirs[1]); after != before {
			t.Errorf("the old folder was\n%sand is\n%s", before, after)
		}
		if g := rep.Groups[1]; g.Bookings != 1 || g.Cancelled != 1 || g.Holds != 18 || g.Blocked != 1 || g.Index == 0 {
			t.Errorf("%+v", g)
		}
		if text := strings.Join(rep.Warnings, "\n"); !strings.Contains(text, "group 1 had 3 voters") || rep.LogStore != kind || len(rep.Voters) != 3 {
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
	err := filepath.Walk(dir, func(path string, info os.FileInfo, err error) error {
		if err != nil || info.IsDir() || info.Name() == disk.LockFile {
			return err
		}
		raw, err := os.ReadFile(path)
		out.WriteString(path + " " + fmt.Sprintf("%x", sha256.Sum256(raw)) + "\n")
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestRecoverFolderRefuses(t *testing.T) {
	t.Parallel()
	c, dirs := closed(t, 1, store.WAL, false)
	for name, bad := range map[string]string{"no data": t.TempDir(), "nothing": filepath.Join(t.TempDir(), "x")} {
		if _, err := newFolder(t, "").Recover(t.Context(), bad); err == nil {
			t.Errorf("%s: recovered", name)
		}
	}
	inside := newFolder(t, "")
	inside.Dir = filepath.Join(dirs[0], "new")
	if _, err := inside.Recover(t.Context(), dirs[0]); err == nil || !strings.Contains(err.Error(), "inside") {
		t.Errorf("into itself: %v", err)
	}
	c.open(0)
	var in *disk.DirInUseError
	if _, err := newFolder(t, "").Recover(t.Context(), dirs[0]); !errors.As(err, &in) {
		t.Errorf("of a node that runs: %v", err)
	}
	c.close(0)
	flipOne(t, filepath.Join(dirs[0], "groups", "01", "wal"))
	f := newFolder(t, "")
	if _, err := f.Recover(t.Context(), dirs[0]); !errors.Is(err, disk.ErrDamaged) || !strings.Contains(err.Error(), "group 1: entry") {
		t.Errorf("of damaged data: %v", err)
	}
	if _, err := os.Stat(f.Dir); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("refused, it left a folder: %v", err)
	}
}

// flipOne flips one bit of a holder's name in one of the log's files.
func flipOne(t *testing.T, dir string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*.wal"))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range files {
		raw, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if i := bytes.Index(raw, []byte("somebody")); i >= 0 {
			raw[i] ^= 1
			if err := os.WriteFile(name, raw, 0o600); err != nil {
				t.Fatal(err)
			}
			return
		}
	}
	t.Fatalf("nobody's name in %q", files)
}

// TestCutOfNode makes backups of running nodes, and reads the streams with WriteTo and with Read.
func TestCutOfNode(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 3, 2, store.WAL)
	sellSome(t, c, false)
	var opened []*openedGroup
	piped := false
	find := func() (all []backup.Group, _ error) {
		opened = nil
		for group := range 3 {
			g := &openedGroup{Group: c.leader(group).ForBackup(), piped: piped}
			opened, all = append(opened, g), append(all, g)
		}
		return all, nil
	}
	for _, piped = range []bool{false, true} {
		cut, err := backup.Take(t.Context(), find)
		if err != nil {
			t.Fatal(err)
		}
		if res := c.do(1, seatOf(0, 60)); res.Err != nil && !piped {
			t.Fatal(res.Err)
		}
		var b bytes.Buffer
		if err := cut.Write(&b, backup.Manifest{Usher: "test"}); err != nil {
			t.Fatal(err)
		}
		rep, err := backup.Verify(&b)
		if err != nil {
			t.Fatal(err)
		}
		if g := rep.Groups[1]; g.Events != 1 || g.Bookings != 1 || g.Cancelled != 1 || g.Blocked != 1 {
			t.Errorf("%+v", g)
		}
	}
	cut, err := backup.Take(t.Context(), find)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := opened[1].stream.Read(make([]byte, 5)); err != nil {
		t.Error(err)
	}
	if err := cut.Close(); err != nil { // before the stream was read to its end
		t.Error(err)
	}
}

// openedGroup keeps the stream that a backup reads.
type openedGroup struct {
	backup.Group
	piped  bool // hide the stream's WriteTo
	stream io.ReadCloser
}

func (g *openedGroup) Open(ctx context.Context) (_ io.ReadCloser, m machine.GroupManifest, err error) {
	g.stream, m, err = g.Group.Open(ctx)
	if g.piped && err == nil {
		g.stream = struct{ io.ReadCloser }{g.stream}
	}
	return g.stream, m, err
}
