package seating

import (
	"strings"
	"testing"
)

func TestStranded(t *testing.T) {
	for _, c := range []struct {
		house, taken  string
		avoid, forbid string // the orphans against the policy
	}{
		{".....", "##...", ".....", "....."},
		{".....", ".#...", "#....", "#...."},
		{".....", ".#.#.", "#.#.#", "#.#.#"},
		{"...", ".##", "...", "#.."}, // all but one are taken, so the orphan is unavoidable
		{"...", ".#.", "#.#", "#.#"},
		{"..", "#.", "..", ".#"},
		{".x..", "..#.", ".x..", "...#"},     // seat 0 was an orphan before, so it does not count
		{".x...", "..#..", ".....", "....."}, // the same
		{"..|...", "..|##.", "..|...", "..|..#"},
		{"..|..", ".#|#.", "..|..", "#.|.#"}, // in each of two runs all but one are taken
		{"...:", "#.#.", ".#.#", ".#.#"},     // the category does not matter
		{"x.x", ".#.", "...", "..."},
		{"a..", ".#.", "#.#", "#.#"},
	} {
		h := draw(t, c.house)
		for o, want := range map[Orphans]string{OrphansAllow: "", OrphansAvoid: c.avoid, OrphansForbid: c.forbid} {
			got := h.shown(h.plan.NewOrphans(h.free.Has, h.at(c.taken), o, nil))
			if got != h.shown(h.at(want)) {
				t.Errorf("%s with %s taken, policy %d: got %s, want %s", c.house, c.taken, o, got, want)
			}
		}
	}
}

func TestStrandedOfTwoRows(t *testing.T) {
	h := draw(t, "...", "...")
	got := h.shown(h.plan.NewOrphans(h.free.Has, h.at("..#", "#.."), OrphansForbid, nil))
	if strings.Contains(got, "#") {
		t.Errorf("the end of a row is no neighbour of the next: %s", got)
	}
}
