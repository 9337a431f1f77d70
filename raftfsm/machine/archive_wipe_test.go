package machine

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"runtime"
	"testing"
	"weak"

	"github.com/usherhq/usher/shard/frame"
)

// storeText stores a text that is too short to be compressed.
func storeText(t *testing.T, a *diskArchive, n int) frame.Stored {
	t.Helper()
	s, err := a.Store(textOf(n))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func textOf(n int) []byte { return fmt.Appendf(nil, "<text %d>", n) }

// What is wiped leaves the file, and stays readable for a snapshot that still refers to it.
func TestWipe(t *testing.T) {
	a := archiveIn(t.TempDir())
	rng := rand.New(rand.NewPCG(1, 2))
	var all []frame.Stored
	wiped := map[int]bool{}
	for round := range 20 {
		for range 1 + rng.IntN(8) {
			all = append(all, storeText(t, a, len(all)))
		}
		keep := []frame.Stored{nil}
		for _, n := range rng.Perm(len(all)) {
			if rng.IntN(5) == 0 {
				wiped[n] = true
			} else {
				keep = append(keep, all[n]) // also some that an earlier round has wiped
			}
		}
		if err := a.Wipe(keep); err != nil {
			t.Fatal(err)
		}
		file, err := io.ReadAll(io.NewSectionReader(a.file, 0, a.size))
		if err != nil {
			t.Fatal(err)
		}
		for n, s := range all {
			if bytes.Contains(file, textOf(n)) == wiped[n] {
				t.Fatalf("round %d: text %d is wiped: %v, but the file has %q", round, n, wiped[n], file)
			}
			if data, err := s.Load(); err != nil || !bytes.Equal(data, textOf(n)) {
				t.Fatalf("round %d: text %d is %q: %v", round, n, data, err)
			}
		}
	}
}

func TestWipedDataLeavesMemory(t *testing.T) {
	a := archiveIn(t.TempDir())
	storeText(t, a, 0)
	kept := storeText(t, a, 1)
	first := weak.Make(a.current)
	if err := a.Wipe([]frame.Stored{kept}); err != nil {
		t.Fatal(err)
	}
	runtime.GC()
	if first.Value() != nil {
		t.Error("the copy of the wiped data is still referenced")
	}
	runtime.KeepAlive(kept)
}
