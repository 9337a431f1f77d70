package catalog

import (
	"cmp"
	"slices"
	"sort"

	"github.com/usherhq/usher/engine/chart"
)

// Neighbours suggests alternatives to seats that are taken. It returns the first seats of up to max disjoint groups of adjacent
// free seats, each as large as wanted and in the category of wanted[0]. The nearest groups come first, and those on other floors
// last. apart is from [ChartStore.Apart].
func Neighbours(x *chart.Index, apart []bool, free func(seat uint32) bool, wanted []uint32, max int) (first []uint32) {
	s := &neighbourSearch{chart: x, free: free, apart: apart, size: uint32(len(wanted)), max: max, category: x.Category(wanted[0]), floor: x.Floor(wanted[0])}

	for _, i := range wanted {
		seatX, seatY := s.chart.Coordinates(i)
		s.x += seatX / float64(len(wanted))
		s.y += seatY / float64(len(wanted))
	}

	// The order of the rows does not change the result, but beginning at the wanted row lets the search skip most others.
	rows := x.RowExtents()
	own := sort.Search(len(rows), func(i int) bool { return rows[i].To > wanted[0] })
	for step := 0; own+step < len(rows) || step < own; step++ {
		if own+step < len(rows) {
			s.row(&rows[own+step])
		}
		if step < own {
			s.row(&rows[own-1-step])
		}
	}
	for _, g := range s.found {
		first = append(first, g.first)
	}
	return first
}

type neighbourSearch struct {
	chart    *chart.Index
	free     func(seat uint32) bool
	apart    []bool
	size     uint32
	max      int
	category string
	floor    string // empty if the chart has no floors
	x, y     float64
	found    []seatGroup // nearest first, at most max
}

type seatGroup struct {
	first      uint32
	distance   float64 // squared, from its centre to that of the wanted seats
	otherFloor bool
}

// compare orders groups from near to far. Another floor is farther than any seat of the wanted one, although it may lie right above.
func (g seatGroup) compare(h seatGroup) int {
	switch {
	case g.otherFloor == h.otherFloor:
		return cmp.Or(cmp.Compare(g.distance, h.distance), cmp.Compare(g.first, h.first))
	case g.otherFloor:
		return 1
	}
	return -1
}

// row searches one row. The seats of a table that is sold whole are adjacent regardless of position.
func (s *neighbourSearch) row(row *chart.RowExtent) {
	otherFloor := s.floor != "" && s.chart.Floor(row.From) != s.floor // Floor has to search
	nearestX := min(max(s.x, row.MinX), row.MaxX)
	nearestY := min(max(s.y, row.MinY), row.MaxY)
	if s.isTooFar(seatGroup{row.From, s.distanceTo(nearestX, nearestY), otherFloor}) {
		return
	}
	whole := s.chart.SoldWhole(row.From)
	if whole && row.To-row.From != s.size {
		return
	}

	together := uint32(0)
	for i := row.From; i < row.To; i++ {
		if !s.free(i) || s.chart.Category(i) != s.category {
			together = 0
			continue
		}
		if s.apart[i] && !whole {
			together = 0
		}
		together++
		if together < s.size {
			continue
		}
		if g := s.group(i+1-s.size, otherFloor); !s.isTooFar(g) {
			s.keep(g)
		}
	}
}

func (s *neighbourSearch) isTooFar(g seatGroup) bool {
	return len(s.found) == s.max && g.compare(s.found[s.max-1]) > 0
}

func (s *neighbourSearch) group(first uint32, otherFloor bool) seatGroup {
	ax, ay := s.chart.Coordinates(first)
	bx, by := s.chart.Coordinates(first + s.size - 1)
	return seatGroup{first, s.distanceTo((ax+bx)/2, (ay+by)/2), otherFloor}
}

func (s *neighbourSearch) distanceTo(x, y float64) float64 {
	dx := x - s.x
	dy := y - s.y
	return float64(dx*dx) + float64(dy*dy) // float64() prevents FMA, so all CPUs round alike
}

// keep adds a group, unless it overlaps one that is at least as near, and drops the farther groups that it
// overlaps.
func (s *neighbourSearch) keep(g seatGroup) {
	overlaps := func(f seatGroup) bool { return g.first < f.first+s.size && f.first < g.first+s.size }
	if slices.ContainsFunc(s.found, func(f seatGroup) bool { return overlaps(f) && f.distance <= g.distance }) {
		return
	}
	s.found = append(slices.DeleteFunc(s.found, overlaps), g)
	slices.SortFunc(s.found, seatGroup.compare)
	s.found = s.found[:min(len(s.found), s.max)]
}
