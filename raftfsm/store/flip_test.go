package store

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"

	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/testkit"
)

func noError(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// eachFlip flips one bit at a time, in every byte of a file that is not deep in a run of zeros.
func eachFlip(t *testing.T, path string, check func(at int)) {
	data, err := os.ReadFile(path)
	noError(t, err)
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	noError(t, err)
	defer testkit.Close(t, f)
	for at, b := range data {
		if isZero(data[max(at-16, 0):min(at+16, len(data))]) {
			continue
		}
		_, err = f.WriteAt([]byte{b ^ 1<<((at+at/8)%8)}, int64(at))
		noError(t, err)
		check(at)
		_, err = f.WriteAt([]byte{b}, int64(at))
		noError(t, err)
	}
}

// logAndVote returns all that raft would read from the stores.
func logAndVote(t *testing.T, dir string, kind Kind) (string, error) {
	s, err := Open(dir, kind, 0, true)
	if err != nil {
		return "", err
	}
	defer testkit.Close(t, s)
	if err := NewSealedLog(s.Log, nil, nil).VerifyAll(t.Context()); err != nil {
		return "", fmt.Errorf("%s: %w", s.LogPath, err)
	}
	text := fmt.Sprint(s.Stable.GetUint64([]byte(TermKey))) + fmt.Sprint(s.Stable.GetUint64([]byte(voteTermKey)))
	last, err := s.Log.LastIndex()
	for i := range last + 1 {
		var l raft.Log
		err := s.Log.GetLog(i, &l)
		text += fmt.Sprintf("\n%d: %x %v", i, l.Extensions, err)
	}
	return text, err
}

func TestFlippedBitInLogOrVote(t *testing.T) { flipLogAndVote(t, 11) }

// flipLogAndVote tries one byte in stride. As after a crash, no time.json tells that the last entries are missing.
func flipLogAndVote(t *testing.T, stride int) {
	eachKind(t, func(t *testing.T, kind Kind) {
		t.Parallel()
		dir := t.TempDir()
		s := mustOpen(t, dir, kind)
		log := NewSealedLog(s.Log, nil, nil)
		size := map[Kind]int{WAL: 10, Bolt: 1000}[kind] // bbolt needs several pages for a branch
		for i := range uint64(6) {
			mustStore(t, log, testkit.Entries(i+1, 1, size))
		}
		noError(t, log.DeleteRange(6, 6), log.DeleteRange(1, 1))
		mustStore(t, log, testkit.Entries(6, 1, 10))
		mustStore(t, log, testkit.Entries(7, 2, 10))
		noError(t, s.Stable.SetUint64([]byte(TermKey), 2), s.Stable.SetUint64([]byte(voteTermKey), 2), s.Close())
		want, err := logAndVote(t, dir, kind)
		noError(t, err)
		top, _ := filepath.Glob(filepath.Join(dir, "*.db"))
		below, _ := filepath.Glob(filepath.Join(dir, walDirName, "*"))
		for _, path := range append(top, below...) {
			eachFlip(t, path, func(at int) {
				if at%stride != 0 {
					return
				}
				got, err := logAndVote(t, dir, kind)
				if refused := errors.Is(err, disk.ErrDamaged) && strings.Contains(err.Error(), path); !refused && got != want {
					t.Fatalf("byte %d of %s: %v\n%s\nwant %s", at, path, err, got, want)
				}
			})
		}
	})
}

// TestBoltRootOnAnotherPage: a flipped bit can make one leaf the root of the log's bucket. That is a valid tree, but only part of the log.
func TestBoltRootOnAnotherPage(t *testing.T) {
	dir := t.TempDir()
	s := mustOpen(t, dir, Bolt)
	mustStore(t, NewSealedLog(s.Log, nil, nil), testkit.Entries(1, 8, 1000))
	noError(t, s.Close())
	want, err := logAndVote(t, dir, Bolt)
	noError(t, err)
	data, err := os.ReadFile(s.LogPath)
	noError(t, err)

	refusals := 0
	for _, name := range regexp.MustCompile("logs").FindAllIndex(data, -1) { // the bucket's value, which begins with its root, follows
		for page := range len(data) / os.Getpagesize() {
			changed := bytes.Clone(data)
			changed[name[1]] = byte(page)
			noError(t, os.WriteFile(s.LogPath, changed, 0o600))
			got, err := logAndVote(t, dir, Bolt)
			if errors.Is(err, disk.ErrDamaged) {
				refusals++
			} else if got != want {
				t.Errorf("with the root on page %d: %v\n%s\nwant %s", page, err, got, want)
			}
		}
	}
	if refusals == 0 {
		t.Error("no change has reached the root")
	}
}

// TestTornAppendIsDropped loses each subset of the sectors of the last append.
func TestTornAppendIsDropped(t *testing.T) {
	dir := t.TempDir()
	s := mustOpen(t, dir, WAL)
	log := NewSealedLog(s.Log, nil, nil)
	path := filepath.Join(dir, walDirName, fmt.Sprintf("%020d-%016x.wal", 1, 0))
	mustStore(t, log, testkit.Entries(1, 2, 10))
	before, err := os.ReadFile(path)
	noError(t, err)
	mustStore(t, log, testkit.Entries(3, 6, 240))
	after, err := os.ReadFile(path)
	noError(t, err, s.Close())
	loseMark(t, dir)
	const sectors = 4
	for lost := 1; lost < 1<<sectors; lost++ {
		torn := bytes.Clone(after)
		for i := range sectors {
			if lost>>i&1 == 1 {
				copy(torn[i*sectorBytes:], before[i*sectorBytes:][:sectorBytes])
			}
		}
		noError(t, os.WriteFile(path, torn, 0o600))
		s := mustOpen(t, dir, WAL)
		wantRange(t, s.Log, 1, 2)
		testkit.Close(t, s)
		if now, _ := os.ReadFile(path); !bytes.Equal(now, before) {
			t.Errorf("without the sectors %04b, parts of the append remain", lost)
		}
	}
}

func TestFlippedBitBeforeATornAppend(t *testing.T) {
	dir := t.TempDir()
	s := mustOpen(t, dir, WAL)
	log := NewSealedLog(s.Log, nil, nil)
	noError(t, log.StoreLog(testkit.Entry(1, "sold")), log.StoreLogs(testkit.Entries(2, 6, 240)), s.Close())
	path := filepath.Join(dir, walDirName, fmt.Sprintf("%020d-%016x.wal", 1, 0))
	data, err := os.ReadFile(path)
	noError(t, err)
	data[bytes.Index(data, []byte("sold"))] ^= 1
	clear(data[sectorBytes:])
	loseMark(t, dir)
	noError(t, os.WriteFile(path, data, 0o600))
	if _, err := Open(dir, WAL, 0, false); !errors.Is(err, disk.ErrDamaged) {
		t.Errorf("Open returns %v", err)
	}
}

// TestOldListOfSegmentsGainsAChecksum alternates with raft-wal's own metadata store, as upgrades and rollbacks do.
func TestOldListOfSegmentsGainsAChecksum(t *testing.T) {
	dir := t.TempDir()
	testkit.Close(t, mustOpen(t, dir, WAL))
	for round := range uint64(2) {
		old, err := wal.Open(filepath.Join(dir, walDirName), wal.WithSegmentSize(minSegmentBytes))
		noError(t, err)
		mustStore(t, old, testkit.Entries(round+1, 2, 10))
		noError(t, old.DeleteRange(round+2, round+2), old.Close())
		s := mustOpen(t, dir, WAL)
		wantRange(t, s.Log, 1, round+1)
		if _, hasChecksum, err := s.Log.(*walLog).meta.read(); !hasChecksum || err != nil {
			t.Errorf("the list has no valid checksum: %v", err)
		}
		testkit.Close(t, s)
	}
}

// TestFlippedBitInASnapshot begins with a snapshot of raft's own store, which earlier releases use.
func TestFlippedBitInASnapshot(t *testing.T) {
	group := t.TempDir()
	old, err := raft.NewFileSnapshotStoreWithLogger(group, SnapshotsKept, hclog.NewNullLogger())
	noError(t, err)
	members := raft.Configuration{Servers: []raft.Server{{ID: "n1", Address: "n1"}, {ID: "n2", Address: "n2", Suffrage: raft.Nonvoter}}}
	take := func(s raft.SnapshotStore, index uint64) string {
		sink, err := s.Create(raft.SnapshotVersionMax, index, 2, members, 1, new(raft.InmemTransport))
		noError(t, err)
		_, err = io.WriteString(sink, "state")
		noError(t, err, sink.Close())
		return filepath.Join(group, snapshotsDirName, sink.ID())
	}
	open := func() (*SnapshotStore, error) { return OpenSnapshots(group, hclog.NewNullLogger(), func(error) {}) }
	wantProtected := func(dir string) {
		for _, name := range []string{snapshotMetaName, snapshotDataName} {
			path := filepath.Join(dir, name)
			eachFlip(t, path, func(at int) {
				if _, err := open(); !errors.Is(err, disk.ErrDamaged) || !strings.Contains(err.Error(), path) {
					t.Fatalf("byte %d of %s: %v", at, path, err)
				}
			})
		}
		_, state, err := old.Open(filepath.Base(dir)) // a rollback
		noError(t, err)
		testkit.Close(t, state)
	}
	dir := take(old, 23)
	eachFlip(t, filepath.Join(dir, snapshotMetaName), func(at int) {
		if s, err := ReadSnapshot(dir); err == nil && fmt.Sprint(s.Index, s.Term, s.Configuration) != fmt.Sprint(23, 2, members) {
			t.Errorf("byte %d of the old meta.json: %+v", at, s)
		}
	})
	s, err := open()
	noError(t, err)
	wantProtected(dir)
	wantProtected(take(s, 24))
}

// TestFailedRotationIsFinal blocks the name of the next segment for a moment.
func TestFailedRotationIsFinal(t *testing.T) {
	dir := t.TempDir()
	s := mustOpen(t, dir, WAL)
	next := filepath.Join(dir, walDirName, fmt.Sprintf("%020d-%016x.wal", 3, 1))
	noError(t, os.WriteFile(next, nil, 0o600))
	_ = s.Log.StoreLogs(testkit.Entries(1, 2, minSegmentBytes)) // it may already see the failure of its rotation
	appendErr := s.Log.StoreLogs(testkit.Entries(3, 1, 10))
	noError(t, os.Remove(next))
	for i, err := range []error{appendErr, s.Log.DeleteRange(1, 1), s.Log.DeleteRange(2, 2)} {
		if !errors.Is(err, os.ErrExist) {
			t.Errorf("change %d: %v", i, err)
		}
	}
	testkit.Close(t, s)
	s = mustOpen(t, dir, WAL)
	defer testkit.Close(t, s)
	mustStore(t, s.Log, testkit.Entries(3, 1, 10))
	wantRange(t, s.Log, 1, 3)
}
