package store

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/usherhq/usher/raftfsm/testkit"
)

// TestWALTornSeal: the last append of a segment, which seals it, is cut off at various places, as by a full
// disk or a power loss. That append was never acknowledged. The log keeps everything before it, and accepts
// entries at every start.
func TestWALTornSeal(t *testing.T) {
	whole := t.TempDir()
	s := mustOpen(t, whole, WAL)
	mustStore(t, s.Log, testkit.Entries(1, 200, 100))
	testkit.Close(t, s)
	meta := filepath.Join(walDirName, walMetaName)
	before, err := os.ReadFile(filepath.Join(whole, meta))
	if err != nil {
		t.Fatal(err)
	}
	tail := filepath.Join(walDirName, fmt.Sprintf("%020d-%016x.wal", 1, 0))
	old, err := os.ReadFile(filepath.Join(whole, tail))
	if err != nil {
		t.Fatal(err)
	}
	s = mustOpen(t, whole, WAL)
	mustStore(t, s.Log, testkit.Entries(201, 100, minSegmentBytes/100))
	testkit.Close(t, s)
	if err := os.WriteFile(filepath.Join(whole, meta), before, 0o600); err != nil { // the rotation never reached the metadata
		t.Fatal(err)
	}
	next := filepath.Join(whole, walDirName, fmt.Sprintf("%020d-%016x.wal", 301, 1))
	if err := os.Remove(next); err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.Fatal(err)
	}
	sealed, err := os.ReadFile(filepath.Join(whole, tail))
	if err != nil {
		t.Fatal(err)
	}
	begin := 0
	end := len(sealed)
	for old[begin] == sealed[begin] {
		begin++
	}
	for sealed[end-1] == 0 {
		end--
	}
	for _, where := range []int{begin + 1, begin + 5000, end - 1300, end - 1215, end - 1000, end - 500, end - 20, end - 8, end - 3, end} {
		t.Run(fmt.Sprintf("%d of %d bytes", where-begin, end-begin), func(t *testing.T) {
			dir := t.TempDir()
			if err := os.CopyFS(dir, os.DirFS(whole)); err != nil {
				t.Fatal(err)
			}
			torn := append([]byte{}, sealed...)
			clear(torn[where:])
			torn = torn[:max(where, minSegmentBytes)] // the file was preallocated only up to minSegmentBytes
			if err := os.WriteFile(filepath.Join(dir, tail), torn, 0o600); err != nil {
				t.Fatal(err)
			}
			last := uint64(200)
			if where == end {
				last = 300
			}
			for range 3 {
				s := mustOpen(t, dir, WAL)
				wantRange(t, s.Log, 1, last)
				mustStore(t, s.Log, testkit.Entries(last+1, 200, minSegmentBytes/300))
				last += 200
				testkit.Close(t, s)
			}
		})
	}
}
