package shard

import (
	"bytes"
	"encoding/binary"
	"errors"
	"testing"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
)

// snapshotWithBundles returns a small snapshot with the frames and fields of versions 2 and 3.
func snapshotWithBundles(tb testing.TB) []byte {
	w := theatre(tb, inventory.Rules{PerHolder: 9}, 2, "......")
	w.ok(w.allot("fans", fans, 5))
	w.ok(w.claim(items(night(0, 0), night(1, 0, inventory.AreaCode(0, 2)))))
	w.ok(w.claim(items(night(1, 1), night(0, 1))))
	var out Result
	w.s.Apply(w.now, &Book{Event: 1, Hold: 2}, &out)
	w.ok(out)
	participant := items(night(0, 2))
	participant.Txn = Txn{Home: 3, Bundle: 1}
	w.ok(w.claim(participant))
	w.s.Apply(w.now, &Begin{Groups: []uint16{2}, Wait: 1_000, Key: key(1, 1)}, &out)
	w.ok(out)
	w.restoredAt(1, 1)
	return snapshotOf(tb, w.s)
}

// lastFrame returns the index of the last frame of this kind, or -1.
func lastFrame(fs []snapFrame, k frame.Kind) int {
	for i := len(fs) - 1; i >= 0; i-- {
		if fs[i].kind == k {
			return i
		}
	}
	return -1
}

// bundleAt returns the offset of record n (from 0) in the frame of bundles, given the number of parts and of
// pending groups of each record.
func bundleAt(n int, parts, pending []int) int {
	at := 8
	for i := range n {
		at += 79 + 22*parts[i] + 2*pending[i]
	}
	return at
}

// A snapshot with forged bundles and correct checksums is refused, without a panic and without much memory.
func TestForgedBundlesAreRefused(t *testing.T) {
	good := snapshotWithBundles(t)
	parts := []int{2, 2, 1, 0}
	pending := []int{0, 0, 0, 1}
	part := func(n, k int) int { return bundleAt(n, parts, pending) + 75 + 22*k }
	put32 := func(b []byte, at int, v uint32) { binary.LittleEndian.PutUint32(b[at:], v) }
	for name, change := range map[string]func(count, recs []byte){
		"more than there can be":    func(count, _ []byte) { put32(count, 0, ^uint32(0)) },
		"fewer than there are":      func(count, _ []byte) { put32(count, 0, 3) },
		"none":                      func(count, _ []byte) { put32(count, 0, 0) },
		"a page that wraps around":  func(_, recs []byte) { put32(recs, 0, 1<<26) },
		"in no state":               func(_, recs []byte) { recs[8] = 9 },
		"in another state":          func(_, recs []byte) { recs[8] = byte(BundleEnded) },
		"of no such group":          func(_, recs []byte) { recs[9] = MaxGroups + 1 },
		"led by another group":      func(_, recs []byte) { recs[part(0, 0)] = 5; put32(recs, part(0, 0)+2, 1<<30) },
		"of no such event":          func(_, recs []byte) { put32(recs, part(0, 1)+2, 77) },
		"of no such hold":           func(_, recs []byte) { put32(recs, part(0, 1)+6, 77) },
		"the same hold twice":       func(_, recs []byte) { copy(recs[part(0, 1):part(0, 1)+22], recs[part(0, 0):part(0, 0)+22]) },
		"of no such booking":        func(_, recs []byte) { put32(recs, part(1, 0)+10, 77) },
		"a guest's of other groups": func(_, recs []byte) { recs[part(2, 0)] = 4 },
	} {
		t.Run(name, func(t *testing.T) {
			fs := splitFrames(t, good)
			at := lastFrame(fs, frameBundles)
			change(fs[at-1].body, fs[at].body)
			if s, err := Restore(bytes.NewReader(forge(fs)), nil, 0); !errors.Is(err, ErrBadSnapshot) || s != nil {
				t.Fatalf("accepted, or another error: %v", err)
			}
		})
	}
}
