package store

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/usherhq/usher/raftfsm/testkit"
)

// These tests rename and remove files that were open, which Windows refuses as long as they are.

func TestPurgeThenAppend(t *testing.T) {
	eachKind(t, func(t *testing.T, kind Kind) {
		dir := t.TempDir()
		s := mustOpen(t, dir, kind)
		files := s.Log.(Purger)
		mustStore(t, s.Log, testkit.Entries(1, 3, 10))
		files.Boundary(3)
		mustStore(t, s.Log, testkit.Entries(4, 1, 10))
		mustStore(t, s.Log, testkit.Entries(5, 1, 10))
		end, known := files.Boundary(3)
		if err := s.Log.DeleteRange(1, end); err != nil || !known {
			t.Fatal(end, known, err)
		}
		if err := files.Purge(3); err != nil {
			t.Fatal(err)
		}
		mustStore(t, s.Log, testkit.Entries(6, 1, 10))
		testkit.Close(t, s)

		s = mustOpen(t, dir, kind)
		defer testkit.Close(t, s)
		first, _ := s.Log.FirstIndex()
		if last, err := s.Log.LastIndex(); first != end+1 || last != 6 {
			t.Errorf("the log has entries %d to %d (%v), want %d to 6", first, last, err, end+1)
		}
	})
}

// TestReplaceClosed takes the path of Windows on every system.
func TestReplaceClosed(t *testing.T) {
	s := mustOpen(t, t.TempDir(), Bolt)
	defer testkit.Close(t, s)
	mustStore(t, s.Log, testkit.Entries(1, 3, 10))
	l := s.Log.(*boltLog)
	next, err := raftboltdb.NewBoltStore(l.path + ".new")
	if err != nil {
		t.Fatal(err)
	}
	mustStore(t, next, testkit.Entries(3, 1, 10))
	if err := l.replaceClosed(next, l.path+".new"); err != nil {
		t.Fatal(err)
	}
	mustStore(t, l, testkit.Entries(4, 1, 10))
	first, _ := l.FirstIndex()
	if last, err := l.LastIndex(); first != 3 || last != 4 {
		t.Errorf("the log has entries %d to %d (%v), want 3 to 4", first, last, err)
	}
}

func TestDamagedLogCanBeMovedAway(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "group")
	s := mustOpen(t, dir, WAL)
	mustStore(t, s.Log, testkit.Entries(1, 1, 10))
	s.Log.(Purger).Boundary(1)
	mustStore(t, s.Log, testkit.Entries(2, 1, 10))
	mustStore(t, s.Log, testkit.Entries(3, 1, 10))
	testkit.Close(t, s)
	segments, _ := filepath.Glob(filepath.Join(dir, walDirName, "*.wal"))
	if err := os.Truncate(segments[0], 1); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(dir, WAL, 0, false); err == nil {
		t.Fatal("a log without its first segment was opened")
	}
	if err := os.Rename(segments[0], filepath.Join(dir, "damaged")); err != nil {
		t.Error(err)
	}
}

func TestSnapshotsBesideAReader(t *testing.T) {
	s, err := OpenSnapshots(t.TempDir(), hclog.NewNullLogger(), func(error) {})
	if err != nil {
		t.Fatal(err)
	}
	_, trans := raft.NewInmemTransport("")
	take := func(index uint64) string {
		sink, err := s.Create(raft.SnapshotVersionMax, index, 1, raft.Configuration{}, 1, trans)
		if err == nil {
			_, err = io.WriteString(sink, "state")
		}
		if err != nil {
			t.Fatal(err)
		}
		testkit.Close(t, sink)
		return sink.ID()
	}
	_, reader, err := s.Open(take(1))
	if err != nil {
		t.Fatal(err)
	}
	second := take(2)
	third := take(3)
	if got, err := io.ReadAll(reader); string(got) != "state" {
		t.Errorf("the reader got %q, %v", got, err)
	}
	testkit.Close(t, reader)
	if err := os.Remove(filepath.Join(s.dir, second, "meta.json")); err != nil { // what Windows leaves of an open snapshot
		t.Fatal(err)
	}
	want := []string{filepath.Join(s.dir, third), filepath.Join(s.dir, take(4))}
	if got, _ := filepath.Glob(filepath.Join(s.dir, "*")); !slices.Equal(got, want) {
		t.Errorf("the snapshots are %v, want %v", got, want)
	}
}
