//go:build slow

package store

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// TestNoHalfSnapshotStays: if a snapshot fills the disk, its space is free again at once. What a crash left
// of one is removed at the next start.
func TestNoHalfSnapshotStays(t *testing.T) {
	if !testkit.RunWithOwnMounts(t) {
		return
	}
	dir := testkit.MountSmall(t, 8<<20)
	left := filepath.Join(dir, "snapshots", "2-7-1700000000000.tmp")
	if err := os.MkdirAll(left, 0o700); err != nil {
		t.Fatal(err)
	}
	testkit.FillDisk(t, filepath.Join(left, "state.bin"), 0)
	var told []error
	s, err := OpenSnapshots(dir, hclog.NewNullLogger(), func(err error) { told = append(told, err) })
	if err != nil {
		t.Fatal(err)
	}
	_, trans := raft.NewInmemTransport("")
	free := func() uint64 {
		fs, err := disk.ReadFileSystem(dir)
		if err != nil {
			t.Fatal(err)
		}
		return fs.Free
	}
	before := free()
	for range 3 {
		sink, err := s.Create(raft.SnapshotVersionMax, 9, 2, raft.Configuration{}, 1, trans)
		if err != nil {
			t.Fatal(err)
		}
		for err == nil {
			_, err = sink.Write(make([]byte, 1<<20))
		}
		if err := sink.Cancel(); err != nil {
			t.Error(err)
		}
		if now := free(); now < before {
			t.Fatalf("%d bytes were free, and now %d", before, now)
		}
	}
	if len(told) != 3 || disk.WhyFull(told[0]) != disk.Full {
		t.Errorf("told: %v", told)
	}
	sink, err := s.Create(raft.SnapshotVersionMax, 9, 2, raft.Configuration{}, 1, trans)
	if err != nil {
		t.Fatal(err)
	}
	if err := sink.Close(); err != nil || len(told) != 4 || told[3] != nil {
		t.Errorf("%v, told: %v", err, told)
	}
	if all, err := s.List(); err != nil || len(all) != 1 {
		t.Errorf("%v, %v", all, err)
	}
}

// TestFullDiskLosesNothing: the disk is full for an entry, the next segment or the list of segments. The
// store returns that error, and once there is room again it has all entries that it accepted.
func TestFullDiskLosesNothing(t *testing.T) {
	if !testkit.RunWithOwnMounts(t) {
		return
	}
	eachKind(t, func(t *testing.T, kind Kind) {
		for left := 0; left < 3*minSegmentBytes; left += minSegmentBytes / 8 {
			full := testkit.MountSmall(t, 2<<20)
			dir, ballast := filepath.Join(full, "group"), filepath.Join(full, "ballast")
			s := mustOpen(t, dir, kind)
			mustStore(t, s.Log, testkit.Entries(1, 10, 1000))
			testkit.FillDisk(t, ballast, left)
			last := uint64(10)
			var err error
			for ; err == nil; last += 3 {
				err = NewSealedLog(s.Log, nil, nil).StoreLogs(testkit.Entries(last+1, 3, 1500))
			}
			last -= 3
			if disk.WhyFull(err) != disk.Full {
				t.Errorf("with %d bytes left it took up to %d: %v", left, last, err)
			}
			if err := s.Close(); err != nil {
				t.Logf("with %d bytes left: close: %v", left, err)
			}
			if err := os.Remove(ballast); err != nil {
				t.Fatal(err)
			}
			for range 2 {
				s = mustOpen(t, dir, kind)
				got, err := s.Log.LastIndex()
				if err != nil || got < last {
					t.Fatalf("with %d bytes left: the log ends at %d, %d were stored: %v", left, got, last, err)
				}
				wantRange(t, s.Log, 1, got)
				mustStore(t, s.Log, testkit.Entries(got+1, 30, 1500))
				last = got + 30
				testkit.Close(t, s)
			}
		}
	})
}
