package shard

import (
	"bytes"
	"errors"
	"runtime"
	"testing"
	"testing/iotest"

	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/table"
)

// smallSnapshot returns a small snapshot with every kind of frame that an event has.
func smallSnapshot(tb testing.TB) []byte {
	w := newWorld(tb, 5)
	w.ok(w.block("camera", 4))
	w.ok(w.book(w.ok(w.hold(0, 1)).Number, 0))
	w.ok(w.hold(2))
	var out Result
	w.s.Apply(w.now, &Hold{Seats: []uint32{3}, TTL: inventory.MinTTL, Holder: []byte("bob"), Key: key(1, 1)}, &out)
	w.ok(out)
	return snapshotOf(tb, w.s)
}

func wantDamaged(t *testing.T, b []byte, what string, at int) {
	t.Helper()
	if s, err := Restore(bytes.NewReader(b), nil, 0); !errors.Is(err, ErrBadSnapshot) || s != nil {
		t.Fatalf("%s %d: accepted, or another error: %v", what, at, err)
	}
}

func TestEveryFlippedBitIsFound(t *testing.T) {
	b := smallSnapshot(t)
	for at := range b {
		for bit := range 8 {
			b[at] ^= 1 << bit
			wantDamaged(t, b, "flipped bit of byte", at)
			b[at] ^= 1 << bit
		}
		b[at] = ^b[at]
		wantDamaged(t, b, "inverted byte", at)
		b[at] = ^b[at]
	}
	restored(t, b)
}

func TestEveryTruncationIsFound(t *testing.T) {
	b := smallSnapshot(t)
	for n := range b {
		wantDamaged(t, b[:n], "cut after byte", n)
	}
}

func TestFramesLostOrDoubled(t *testing.T) {
	fs := splitFrames(t, smallSnapshot(t))
	for i := range fs {
		wantDamaged(t, joinFrames(append(fs[:i:i], fs[i+1:]...)), "lost frame", i)
		if i < len(fs)-1 { // Restore does not read beyond the trailer
			wantDamaged(t, joinFrames(append(fs[:i+1:i+1], fs[i:]...)), "doubled frame", i)
			swapped := append([]snapFrame(nil), fs...)
			swapped[i], swapped[i+1] = swapped[i+1], swapped[i]
			wantDamaged(t, joinFrames(swapped), "swapped frame", i)
		}
	}
}

// Restore works with a reader that returns single bytes, and reports the error of one that fails.
func TestRestoreFromSlowAndFailingReaders(t *testing.T) {
	b := smallSnapshot(t)
	s, err := Restore(iotest.OneByteReader(bytes.NewReader(b)), nil, 0)
	if err != nil || !bytes.Equal(snapshotOf(t, s), b) {
		t.Fatalf("byte by byte: %v", err)
	}
	if _, err = Restore(iotest.TimeoutReader(bytes.NewReader(b)), nil, 0); !errors.Is(err, ErrBadSnapshot) {
		t.Fatalf("a reader that fails: %v", err)
	}
}

// Restore reads nothing after its trailer: the rest of the stream is the caller's.
func TestRestoreStopsAtItsEnd(t *testing.T) {
	r := bytes.NewReader(append(smallSnapshot(t), "the waiting rooms"...))
	if _, err := Restore(r, nil, 0); err != nil || r.Len() != len("the waiting rooms") {
		t.Fatalf("%v, %d bytes left", err, r.Len())
	}
}

// A header with a large length must not cost memory before the data arrives.
func TestLyingLengthCostsNoMemory(t *testing.T) {
	b := []byte{byte(frameHeader), 0, 0, 0, 4} // announces 64 MiB, then ends
	if n := testing.AllocsPerRun(3, func() { wantDamaged(t, b, "lie", 0) }); n > 50 {
		t.Fatalf("%v allocations", n)
	}
}

// A large number of records costs no memory either, whether their pages were dropped or one of them is there.
func TestHugeTablesCostNoMemory(t *testing.T) {
	const most = 1<<32 - table.RecordsInPage
	empty := newWorld(t, 5).s.Freeze()
	empty.bundles.Last = most
	one := bundleOf(t).Freeze()
	one.bundles.Last = most + 1
	one.bundles.Pages.Set(most/table.RecordsInPage, one.bundles.Pages.At(0))
	one.bundles.Pages.Drop(0)
	for what, z := range map[string]*Frozen{"no page": empty, "the last page": one} {
		b := frozenBytes(t, z)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := Restore(bytes.NewReader(b), nil, 0)
		runtime.ReadMemStats(&after)
		if n := (after.TotalAlloc - before.TotalAlloc) >> 20; n > 8 {
			t.Errorf("%s: %d MiB were allocated; read as %v", what, n, err)
		}
	}
}

// bundleOf returns a state with one bundle.
func bundleOf(t *testing.T) *State {
	t.Helper()
	w := theatre(t, inventory.Rules{}, 2, "....")
	w.ok(w.claim(items(night(0, 0), night(1, 0))))
	return w.s
}
