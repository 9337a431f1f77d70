package catalog

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/engine/chart"
)

// This file suggests alternatives to a buyer whose seats are taken: groups of adjacent free seats near the wanted ones. Neighbours
// scans the chart row by row, and keeps the nearest groups.

// Neighbours returns the first seats of up to max groups of free seats. Each group has as many seats as were requested,
// adjacent in one row and in the category of the first requested seat. The nearest groups come first, and those on
// other floors last. apart reports for each seat whether it is separated from the previous one.
func Neighbours(x *chart.Index, apart []bool, free func(seat uint32) bool, wanted []uint32, max int) (first []uint32) {
	s := &neighbourSearch{chart: x, free: free, apart: apart, size: uint32(len(wanted)), max: max, category: x.Category(wanted[0]), floor: x.Floor(wanted[0])}

	// Distances are measured from the centre of the wanted seats.
	for _, i := range wanted {
		seatX, seatY := coordinates(s.chart, i)
		s.x += seatX / float64(len(wanted))
		s.y += seatY / float64(len(wanted))
	}

	// Search each row. A table that is sold whole counts only if it has exactly the wanted size.
	for i := uint32(0); i < uint32(x.Len()); {
		from, to := x.RowRange(i)
		if whole := x.SoldWhole(from); !whole || to-from == s.size {
			s.row(from, to, whole)
		}
		i = to
	}
	for _, g := range s.found {
		first = append(first, g.first)
	}
	return first
}

// neighbourSearch finds groups of adjacent free seats near the wanted ones. It keeps the max nearest groups
// that share no seat, and skips candidates that are farther away than all of these.
type neighbourSearch struct {
	chart    *chart.Index
	free     func(seat uint32) bool
	apart    []bool // by seat: not adjacent to the previous seat
	size     uint32 // seats in a group
	max      int
	category string      // the category of the first wanted seat
	floor    string      // the floor of the first wanted seat; empty if the chart has no floors
	x, y     float64     // centre of the wanted seats
	found    []seatGroup // nearest first, at most max
}

// seatGroup is a run of adjacent free seats, from the seat first on.
type seatGroup struct {
	first      uint32
	distance   float64 // squared distance between its centre and that of the wanted seats
	otherFloor bool
}

// compare orders groups from near to far. Another floor is farther than any seat of the wanted one, although it may lie right above.
func (g seatGroup) compare(h seatGroup) int {
	switch {
	case g.otherFloor == h.otherFloor:
		return cmp.Compare(g.distance, h.distance)
	case g.otherFloor:
		return 1
	}
	return -1
}

// row searches seats from…to-1, which are one row in order. The seats of a whole table are adjacent regardless of
// position.
func (s *neighbourSearch) row(from, to uint32, whole bool) {
	together := uint32(0)                                         // the length of the run of suitable seats that ends at i
	otherFloor := s.floor != "" && s.chart.Floor(from) != s.floor // Floor has to search, so it is only called if there are floors
	for i := from; i < to; i++ {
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
		g := s.group(i+1-s.size, otherFloor)
		if len(s.found) == s.max && g.compare(s.found[s.max-1]) >= 0 {
			continue
		}
		s.keep(g)
	}
}

// group returns the group that begins at a seat, with its distance.
func (s *neighbourSearch) group(first uint32, otherFloor bool) seatGroup {
	ax, ay := coordinates(s.chart, first)
	bx, by := coordinates(s.chart, first+s.size-1)
	dx := (ax+bx)/2 - s.x
	dy := (ay+by)/2 - s.y
	return seatGroup{first, float64(dx*dx) + float64(dy*dy), otherFloor} // float64() prevents FMA, so all CPUs round alike
}

// keep adds a group, unless it overlaps one that is at least as near, and drops the farther groups that it
// overlaps.
func (s *neighbourSearch) keep(g seatGroup) {
	overlaps := func(f seatGroup) bool { return g.first < f.first+s.size && f.first < g.first+s.size }
	if slices.ContainsFunc(s.found, func(f seatGroup) bool { return overlaps(f) && f.distance <= g.distance }) {
		return
	}
	s.found = append(slices.DeleteFunc(s.found, overlaps), g)
	slices.SortFunc(s.found, func(a, b seatGroup) int {
		return cmp.Or(a.compare(b), cmp.Compare(a.first, b.first))
	})
	s.found = s.found[:min(len(s.found), s.max)]
}

// coordinates returns a seat's coordinates. Every stored chart has them.
func coordinates(x *chart.Index, i uint32) (float64, float64) {
	seat := x.Seat(i)
	if seat.X == nil || seat.Y == nil {
		return 0, 0
	}
	return *seat.X, *seat.Y
}
