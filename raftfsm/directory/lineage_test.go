package directory

import (
	"slices"
	"testing"
)

type cluster struct {
	Ancestry
	own ClusterNames
}

func named(n int) ClusterNames { return ClusterNames{[][16]byte{{byte(n)}}, [][16]byte{{byte(n), 1}}} }

func (c cluster) public() Lineage { return c.Lineage(c.own) }

func TestWhoReplacesWhom(t *testing.T) {
	all := map[string]cluster{"live": {own: named(0)}, "other": {own: named(1)}}
	replace := func(name, from string, at int64) {
		all[name] = cluster{all[from].Replacement(all[from].own, at), named(len(all))}
	}
	clone := func(name, from string) { all[name] = cluster{all[from].Copy(all[from].own), named(len(all))} }
	replace("first", "live", 100)
	replace("second", "first", 50) // on a machine whose clock is behind
	replace("again", "live", 200)
	clone("staging", "first")
	replace("staging restored", "staging", 300)
	want := map[string][]string{"first": {"live"}, "second": {"live", "first"}, "again": {"live", "first", "second"}, "staging restored": {"staging"}}
	for x, a := range all {
		for y, b := range all {
			got := a.public().Replaces(b.public())
			if got != slices.Contains(want[x], y) || got && !b.Verifies(b.own, a.public()) || a.public().Differs(b.public()) == (x == y) {
				t.Errorf("%s replaces %s: %v", x, y, got)
			}
		}
	}
	if copied := all["staging restored"].public(); !copied.IsCopyOf(all["again"].public()) || copied.IsCopyOf(all["other"].public()) {
		t.Errorf("%+v is not a copy of exactly the live data", copied)
	}

	// All that a gateway has seen does not let it stop the newest cluster.
	forged := all["again"].public()
	newest := all["again"]
	forged.At++
	forged.Proofs = slices.Concat(forged.Proofs, forged.Names, forged.Replaced)
	if !forged.Replaces(newest.public()) || newest.Verifies(newest.own, forged) {
		t.Error("a forged lineage is verified")
	}
}

func TestManyRestores(t *testing.T) {
	original := cluster{own: named(0)}
	for c, n := original, 1; n < 2*MaxAncestors; n++ {
		next := cluster{c.Replacement(c.own, 1), named(n)}
		if !next.public().Replaces(c.public()) || !next.public().Replaces(original.public()) || len(next.Replaced.Secrets) > MaxAncestors {
			t.Fatalf("restore %d: %+v", n, next)
		}
		c = next
	}
}
