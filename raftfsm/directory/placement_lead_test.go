package directory

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// led returns groups with the given leaders. All nodes can lead each of them.
func led(nodes []PlacedNode, leaders ...string) []GroupLead {
	var all []string
	for _, n := range nodes {
		all = append(all, n.ID)
	}
	out := make([]GroupLead, len(leaders))
	for g, l := range leaders {
		out[g] = GroupLead{Leader: l, Able: all}
	}
	return out
}

// spreadAll carries out moves until there are none, and returns the groups that were moved.
func spreadAll(t interface{ Fatalf(string, ...any) }, ns []PlacedNode, gs []GroupLead, duringSales bool) (moved []int) {
	for {
		g, to, ok := NextLead(zonesOf(ns), gs, duringSales)
		if !ok {
			return moved
		}
		if !slices.Contains(gs[g].Able, to) || gs[g].Leader == to {
			t.Fatalf("group %d is to go from %s to %s: %+v", g, gs[g].Leader, to, gs)
		}
		gs[g].Leader = to
		moved = append(moved, g)
		if len(moved) > 1000 {
			t.Fatalf("it never ends: %+v", gs)
		}
	}
}

func zonesOf(ns []PlacedNode) map[string]string {
	out := map[string]string{}
	for _, n := range ns {
		out[n.ID] = n.Zone
	}
	return out
}

func leadsOf(gs []GroupLead) map[string]int {
	out := map[string]int{}
	for _, g := range gs {
		out[g.Leader]++
	}
	return out
}

// TestLeadsAreSpread: if one node leads all groups after the others were restarted, all nodes get their
// share.
func TestLeadsAreSpread(t *testing.T) {
	ns := nodes("", "", "")
	gs := led(ns, "n1", "n1", "n1", "n1", "n1", "n1", "n1", "n1", "n1")
	moved := spreadAll(t, ns, gs, false)
	if got := leadsOf(gs); got["n1"] != 3 || got["n2"] != 3 || got["n3"] != 3 || len(moved) != 6 {
		t.Errorf("after %d moves they lead %v", len(moved), got)
	}
	if slices.Contains(moved, 0) {
		t.Errorf("the directory was moved though there were others: %v", moved)
	}
}

// TestEvenLeadsStay: if the groups are spread as evenly as possible, none is moved.
func TestEvenLeadsStay(t *testing.T) {
	ns := nodes("", "", "")
	for _, leaders := range [][]string{{"n3", "n2", "n1"}, {"n1", "n1", "n2", "n3"}, {"n2", "n1", "n2", "n1", "n3"}, {"n1"}, {""}} {
		if g, to, ok := NextLead(zonesOf(ns), led(ns, leaders...), true); ok {
			t.Errorf("of %v group %d is to go to %s", leaders, g, to)
		}
	}
}

// TestSellingLeadsStay: groups that are selling are counted, and other groups are moved instead. They move
// only if an operator asks for it.
func TestSellingLeadsStay(t *testing.T) {
	ns := nodes("", "", "")
	gs := led(ns, "n1", "n1", "n1", "n1", "n1", "n1")
	for g := range 5 {
		gs[g].Selling = true
	}
	if moved := spreadAll(t, ns, gs, false); !slices.Equal(moved, []int{5}) {
		t.Errorf("moved by itself: %v", moved)
	}
	if moved := spreadAll(t, ns, gs, true); len(moved) != 3 {
		t.Errorf("moved by an operator's word: %v", moved)
	}
	if got := leadsOf(gs); got["n1"] != 2 || got["n2"] != 2 || got["n3"] != 2 {
		t.Errorf("they lead %v", got)
	}
}

// TestWhoIsNotAbleLeadsNothing: a node that is drained, or has no disk space, leads nothing in the end.
func TestWhoIsNotAbleLeadsNothing(t *testing.T) {
	ns := nodes("", "", "")
	gs := led(ns, "n1", "n2", "n3", "n1", "n2", "n3")
	for g := range gs {
		gs[g].Able = []string{"n2", "n3"}
	}
	gs[5].Able = nil // no other node can lead it: it stays
	if moved := spreadAll(t, ns, gs, false); !slices.Equal(moved, []int{3, 0}) {
		t.Errorf("moved %v", moved)
	}
	if got := leadsOf(gs); got["n1"] != 0 || got["n2"] != 3 || got["n3"] != 3 {
		t.Errorf("they lead %v", got)
	}
}

// TestLeadsGoByWayOfOthers: no group of the node that leads most can go to the one that leads least, but a
// third node can take one and hand on another.
func TestLeadsGoByWayOfOthers(t *testing.T) {
	ns := nodes("", "", "")
	ab := []string{"n1", "n2"}
	bc := []string{"n2", "n3"}
	gs := []GroupLead{{Leader: "n1", Able: ab}, {Leader: "n1", Able: ab}, {Leader: "n1", Able: ab}, {Leader: "n2", Able: bc}, {Leader: "n2", Able: bc}, {Leader: "n3", Able: bc}}
	spreadAll(t, ns, gs, false)
	if got := leadsOf(gs); got["n1"] != 2 || got["n2"] != 2 || got["n3"] != 2 {
		t.Errorf("they lead %v", got)
	}
}

// TestZonesShareTheLeads: between nodes that lead equally many groups, the one whose zone leads fewer gets
// the next.
func TestZonesShareTheLeads(t *testing.T) {
	ns := nodes("a", "a", "b", "b")
	gs := led(ns, "n1", "n1", "n1", "n1", "n1", "n1")
	spreadAll(t, ns, gs, false)
	got := leadsOf(gs)
	if a, b := got["n1"]+got["n2"], got["n3"]+got["n4"]; a != 3 || b != 3 {
		t.Errorf("zone a leads %d, zone b %d: %v", a, b, got)
	}
}

// TestSpreadingEnds: whichever nodes can lead, the moves come to an end. Then no other choice of leaders has
// fewer groups at the node that leads most.
func TestSpreadingEnds(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		ns := nodes(rapid.SliceOfN(rapid.SampledFrom([]string{"", "a", "b"}), 2, 4).Draw(t, "zones")...)
		gs := make([]GroupLead, rapid.IntRange(1, 7).Draw(t, "groups"))
		for g := range gs {
			for _, n := range ns {
				if rapid.Bool().Draw(t, "able") {
					gs[g].Able = append(gs[g].Able, n.ID)
				}
			}
			gs[g].Leader = rapid.SampledFrom(ns).Draw(t, "leader").ID
			if len(gs[g].Able) == 0 {
				gs[g].Able = []string{gs[g].Leader}
			}
		}
		spreadAll(t, ns, gs, false)
		most := 0
		for _, n := range leadsOf(gs) {
			most = max(most, n)
		}
		if best := fewest(gs, 0, map[string]int{}); most != best {
			t.Fatalf("one leads %d groups, %d would do: %s", most, best, fmt.Sprint(gs))
		}
	})
}

// fewest returns how many groups the busiest node must lead, by trying all leaders for the groups from g on.
func fewest(gs []GroupLead, g int, leads map[string]int) int {
	most := 0
	if g == len(gs) {
		for _, n := range leads {
			most = max(most, n)
		}
		return most
	}
	most = len(gs)
	for _, id := range gs[g].Able {
		leads[id]++
		most = min(most, fewest(gs, g+1, leads))
		leads[id]--
	}
	return most
}
