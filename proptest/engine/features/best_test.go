package features

import (
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
)

// The model's search for the best seats tries every group. It follows the comment of seating.Best.

// The geometry of the hall, in which no two groups of one size are equally near to the stage.
const seatWidth, stageX = 10, 21

var rowY = map[string]int{"F": 12, "A": 20, "B": 26, "T": 33, "U": 41, lateRow: 50}

const companionSeat, wheelchairSpace = "A-6", "A-7"

// survey adds the geometry and the special seats to a chart.
func survey(c *chart.Chart) {
	c.FocalPoints = []chart.Point{{X: stageX}}
	for _, section := range c.Sections {
		for _, row := range section.Rows {
			for i := range row.Seats {
				s := &row.Seats[i]
				name := row.Name + "-" + row.Seats[i].Number
				s.X = new(float64(i * seatWidth))
				s.Y = new(float64(rowY[row.Name]))
				s.Accessible = name == wheelchairSpace
				s.Companion = name == companionSeat
			}
		}
	}
}

// search looks among the places that a buyer may have.
type search struct {
	*night
	open    []*place // with room for somebody
	orphans engine.Orphans
}

// find returns a place for each person of a party, or nil. Each choice is a set of categories, whose seats come before its areas.
func (s search) find(r *engine.SeatRequest, choices [][]string) []*place {
	for _, among := range choices {
		if found := s.seats(r, among); found != nil {
			return found
		}
		for _, p := range s.open {
			if p.isArea() && slices.Contains(among, p.category) && s.free(p) >= r.Quantity && r.Accessible+r.Companion == 0 {
				return slices.Repeat([]*place{p}, r.Quantity)
			}
		}
	}
	return nil
}

func (s search) seats(r *engine.SeatRequest, among []string) (found []*place) {
	found = s.group(r.Quantity, r.Accessible, r.Companion, among)
	if found != nil || !r.Apart {
		return found
	}
	s.open = where(s.open, func(p *place) bool { return !p.whole })
	if special := r.Accessible + r.Companion; special > 0 {
		found = s.group(special, r.Accessible, r.Companion, among)
		if found == nil {
			return nil
		}
	}
	for len(found) < r.Quantity {
		s.open = without(s.open, found)
		var piece []*place
		for size := r.Quantity - len(found); size > 0 && piece == nil; size-- {
			piece = s.group(size, 0, 0, among)
		}
		if piece == nil {
			return nil
		}
		found = slices.Concat(found, piece)
	}
	return found
}

// group returns the best seats side by side, or nil.
func (s search) group(size, accessible, companion int, among []string) (best []*place) {
	lowest := 0
	for _, first := range where(s.open, func(p *place) bool { return !p.isArea() && slices.Contains(among, p.category) }) {
		row := where(s.layout.places(), func(p *place) bool { return p.row == first.row })
		at := slices.Index(row, first)
		group := row[at:min(at+size, len(row))]
		count := func(name string) int { return len(where(group, func(p *place) bool { return p.name == name })) }
		if len(group) < size || without(group, s.open) != nil || first.whole && size < len(row) ||
			count(wheelchairSpace) != accessible || count(companionSeat) != companion {
			continue
		}
		x := (2*at+size-1)*seatWidth/2 - stageX
		y := rowY[first.row]
		score := x*x + y*y
		free := func(i int) bool { return i >= 0 && i < len(row) && slices.Contains(s.open, row[i]) }
		switch orphan := free(at-1) && !free(at-2) || free(at+size) && !free(at+size+1); {
		case orphan && s.orphans == engine.OrphansForbid:
			continue
		case orphan && s.orphans == engine.OrphansAvoid:
			score += million
		}
		if best == nil || score < lowest {
			best = group
			lowest = score
		}
	}
	return best
}
