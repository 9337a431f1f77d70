package raftfsm

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/backup"
	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/store"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// backupOf makes a backup of a running cluster.
func backupOf(t *testing.T, c *testCluster) []byte {
	t.Helper()
	cut := must(backup.Take(t.Context(), func() (all []backup.Group, _ error) {
		for group := range c.cfgs[0].Groups + 1 {
			all = append(all, c.leader(group).ForBackup())
		}
		return all, nil
	}))(t)
	var b bytes.Buffer
	noError(t, cut.Write(&b, backup.Manifest{Usher: "test"}))
	return b.Bytes()
}

func newFolder(t *testing.T, kind store.Kind) backup.NewFolder {
	return backup.NewFolder{Dir: filepath.Join(t.TempDir(), "new"), NodeID: "phoenix", LogStore: kind, Seed: [32]byte{1}, At: time.Now()}
}

// TestRestoredTimeGoesOn: the time between backup and restore counts for a group's clock, up to 23 h, so holds do
// not last longer.
func TestRestoredTimeGoesOn(t *testing.T) {
	t.Parallel()
	old := newTestCluster(t, 1, 1)
	raw := backupOf(t, old)
	rep := must(backup.Verify(bytes.NewReader(raw)))(t)
	f := newFolder(t, "")
	must(f.Restore(t.Context(), bytes.NewReader(raw)))(t)
	for after, want := range map[time.Duration]time.Duration{-time.Hour: 0, time.Hour: time.Hour, 90 * time.Hour: 23 * time.Hour} {
		wall := testkit.NewClock()
		wall.Now = time.UnixMilli(rep.Manifest.Groups[1].Time).Add(after)
		at := clock.Load(filepath.Join(f.Dir, "groups", "01", clock.FileName), wall)
		if got := time.Duration(at-rep.Manifest.Groups[1].Time) * time.Millisecond; got != want {
			t.Errorf("opened %v after the backup its time is %v on", after, got)
		}
	}
}

// TestUnfinishedRestoreDoesNotOpen: a folder whose restore failed midway cannot be opened as a node, nor restored
// into again.
func TestUnfinishedRestoreDoesNotOpen(t *testing.T) {
	t.Parallel()
	raw := backupOf(t, newTestCluster(t, 1, 2))
	died := errors.New("the machine died")
	f := newFolder(t, "")
	f.Finish = func(int, store.Kind) error { return died }
	if _, err := f.Restore(t.Context(), bytes.NewReader(raw)); !errors.Is(err, died) {
		t.Fatal(err)
	}
	_, err := OpenNode(Config{Dir: f.Dir, NodeID: f.NodeID, Groups: 2, Voters: []string{f.NodeID}})
	if !errors.Is(err, disk.ErrDamaged) {
		t.Errorf("it opens: %v", err)
	}
	f.Finish = nil
	wantIs(t, "restored over half a folder", errOf(f.Restore(t.Context(), bytes.NewReader(raw))), backup.ErrFolderInUse)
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
	if _, err := inside.Recover(t.Context(), dirs[0]); err == nil || errOf(os.Stat(inside.Dir)) == nil {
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
	if _, err := f.Recover(t.Context(), dirs[0]); !errors.Is(err, disk.ErrDamaged) || !strings.Contains(err.Error(), filepath.Join("01", "wal")) {
		t.Errorf("of corrupt data: %v", err)
	}
	wantIs(t, "refused, it left a folder", errOf(os.Stat(f.Dir)), os.ErrNotExist)
}

// flipOne flips one bit of a holder's name in one of the log's files.
func flipOne(t *testing.T, dir string) {
	t.Helper()
	files := must(filepath.Glob(filepath.Join(dir, "*.wal")))(t)
	for _, name := range files {
		raw := must(os.ReadFile(name))(t)
		if i := bytes.Index(raw, []byte("somebody")); i >= 0 {
			raw[i] ^= 1
			noError(t, os.WriteFile(name, raw, 0o600))
			return
		}
	}
	t.Fatalf("nobody's name in %q", files)
}

// TestCutOfNode makes backups of running nodes, and reads the streams with WriteTo and with Read.
func TestCutOfNode(t *testing.T) {
	t.Parallel()
	c := newTestCluster(t, 3, 2)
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
		cut := must(backup.Take(t.Context(), find))(t)
		if res := c.do(1, seatOf(0, 60)); res.Err != nil && !piped {
			t.Fatal(res.Err)
		}
		var b bytes.Buffer
		noError(t, cut.Write(&b, backup.Manifest{Usher: "test"}))
		rep := must(backup.Verify(&b))(t)
		if g := rep.Groups[1]; g.Events != 1 || g.Bookings != 1 || g.Cancelled != 1 || g.Blocked != 1 {
			t.Errorf("%+v", g)
		}
	}
	cut := must(backup.Take(t.Context(), find))(t)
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
