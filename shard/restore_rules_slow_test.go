//go:build slow

package shard

import (
	"testing"
)

// Restore either refuses forged bits in what versions 2 and 3 added, or returns a sound state; see
// TestForgedBits.
func TestForgedBitsOfBundlesAndRules(t *testing.T) {
	good := snapshotWithBundles(t)
	accepted := 0
	for i, f := range splitFrames(t, good) {
		if f.kind != frameBundles && f.kind != frameEvent && f.kind != frameHolds {
			continue
		}
		for at := range f.body {
			if f.kind == frameBundles && len(f.body) == 4 && at > 1 {
				continue // a forged count of millions of bundles would take that much memory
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
