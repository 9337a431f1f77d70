//go:build slow

package shard

import (
	"testing"
)

// Restore either refuses a snapshot with forged checkouts or a forged feed, or returns a sound state. The
// test flips each bit, and recomputes the checksums and the digest, like TestForgedBits.
func TestForgedBitsOfSales(t *testing.T) {
	good := snapshotOf(t, fourCheckouts(t).s)
	if good[5+8] != 4 {
		t.Fatalf("it is of version %d", good[5+8])
	}
	accepted := 0
	for i, f := range splitFrames(t, good) {
		if f.kind != frameCheckouts && f.kind != frameFeed && f.kind != frameBooks && f.kind != frameHolds {
			continue
		}
		for at := range f.body {
			if f.kind == frameFeed && at >= len(f.body)-2 {
				continue // a forged count of millions of checkouts would take that much memory
			}
			for bit := range 8 {
				fs := splitFrames(t, good)
				fs[i].body[at] ^= 1 << bit
				if soundOrRefused(t, forge(fs)) {
					accepted++
				}
			}
		}
	}
	t.Logf("%d accepted: names, keys, times and prices that nothing contradicts", accepted)
}
