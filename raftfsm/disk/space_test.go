package disk

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/testkit"
)

// fakeDisk is a file system whose space a test sets.
type fakeDisk struct{ FileSystem }

func (f *fakeDisk) read(string) (FileSystem, error) { return f.FileSystem, nil }

func newTestSpace(reserve int64) (*Space, *fakeDisk, *testkit.Log) {
	disk := &fakeDisk{FileSystem{Free: 10 << 30, Total: 20 << 30}}
	said := &testkit.Log{}
	return NewSpace("/data", reserve, disk.read, slog.New(slog.NewTextHandler(said, nil))), disk, said
}

// TestReserve: one line is logged when less than the reserve is free, and one when there is room again,
// however often the space is read.
func TestReserve(t *testing.T) {
	d, disk, said := newTestSpace(0)
	for _, step := range []struct {
		free  uint64
		short bool
		lines int
	}{
		{600 << 20, false, 0}, {500 << 20, true, 1}, {400 << 20, true, 1},
		{520 << 20, true, 1}, // hardly more than the reserve: still short
		{600 << 20, false, 2}, {513 << 20, false, 2}, {0, true, 3},
	} {
		disk.Free = step.free
		d.refresh()
		d.refresh()
		if s := d.Status(); (s.Problem != "") != step.short || s.Free != step.free || s.Reserve != 512<<20 || len(said.Lines("")) != step.lines {
			t.Errorf("%d MiB: %+v; said: %q", step.free>>20, s, said.Lines(""))
		}
	}
	for _, want := range []string{"level=ERROR", "/data", "500 MiB", "512 MiB", "delete"} {
		if !strings.Contains(said.Lines("")[0], want) {
			t.Errorf("%q says nothing of %q", said.Lines("")[0], want)
		}
	}
	if !strings.Contains(said.Lines("")[1], "level=INFO") {
		t.Errorf("%q", said.Lines("")[1])
	}
}

// TestReserveFitsTheDisk: a small empty disk is not short of room. A reserve that was given is not reduced,
// and a negative one means none.
func TestReserveFitsTheDisk(t *testing.T) {
	for _, c := range []struct {
		reserve     int64
		free, total uint64
		want        uint64
		short       bool
	}{
		{0, 60 << 20, 64 << 20, 64 << 20 / 10, false}, {0, 6 << 20, 64 << 20, 64 << 20 / 10, true},
		{100 << 20, 60 << 20, 64 << 20, 100 << 20, true}, {-1, 0, 64 << 20, 0, false},
	} {
		d, disk, _ := newTestSpace(c.reserve)
		disk.Free, disk.Total = c.free, c.total
		d.refresh()
		if s := d.Status(); s.Reserve != c.want || (s.Problem != "") != c.short {
			t.Errorf("%+v: %+v", c, s)
		}
	}
}

// TestNoInodes: free bytes are of no use if no more files can be created.
func TestNoInodes(t *testing.T) {
	d, disk, _ := newTestSpace(0)
	disk.Inodes = 1_000_000
	disk.FreeInodes = 12
	d.refresh()
	if s := d.Status(); !strings.Contains(s.Problem, "12 more files") {
		t.Errorf("%+v", s)
	}
	disk.Inodes = 0
	disk.FreeInodes = 0 // as btrfs reports them
	d.refresh()
	if s := d.Status(); s.Problem != "" {
		t.Errorf("%+v", s)
	}
}

// TestFailedWriteCounts: a failed write is a problem whatever space the file system reports, until a write of
// the same kind succeeds or its time is over.
func TestFailedWriteCounts(t *testing.T) {
	for _, c := range []struct {
		err  error
		want string
	}{
		{fmt.Errorf("write: %w", syscall.ENOSPC), "free some space"},
		{errors.New("file resize error: no space left on device"), "free some space"}, // as bbolt reports it
		{&os.PathError{Op: "open", Path: "x", Err: syscall.EDQUOT}, "quota"},
		{&os.PathError{Op: "open", Path: "x", Err: syscall.EROFS}, "is not writable"},
	} {
		d, _, said := newTestSpace(-1)
		for range 3 {
			if !d.NoteWrite("a snapshot", c.err, time.Hour) {
				t.Errorf("%v is not seen for what it is", c.err)
			}
			d.NoteWrite("the time", nil, time.Hour)
			d.refresh()
		}
		if s := d.Status(); !strings.Contains(s.Problem, c.want) || !strings.Contains(s.Problem, "a snapshot") || len(said.Lines("")) != 1 || !strings.Contains(said.Lines("")[0], "level=ERROR") {
			t.Errorf("%v: %q; said %q", c.err, s.Problem, said.Lines(""))
		}
		d.NoteWrite("a snapshot", nil, time.Hour)
		if s := d.Status(); s.Problem != "" || len(said.Lines("")) != 2 {
			t.Errorf("it is written, and still: %q; said %q", s.Problem, said.Lines(""))
		}
		d.NoteWrite("a snapshot", c.err, -1)
		d.refresh()
		if s := d.Status(); s.Problem != "" {
			t.Errorf("its time is over: %q", s.Problem)
		}
	}
	d, _, said := newTestSpace(0)
	if d.NoteWrite("a snapshot", syscall.EIO, time.Hour) || d.Status().Problem != "" || len(said.Lines("")) > 0 {
		t.Errorf("a broken disk is not a full one: %q", said.Lines(""))
	}
}
