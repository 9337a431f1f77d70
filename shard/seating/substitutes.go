package seating

import "slices"

// Substitute finds seats for a claim that accepts other seats if the wanted seats are not free. wanted must be ascending, without
// duplicates, and of this plan. The result is ascending, and belongs to the caller. It returns false if no seats are found.
//
// If all wanted seats are free, they are the result, whatever the policy on orphans (free seats without a free neighbour).
//
// Otherwise the party first keeps its free seats. For each missing seat, in ascending order, it gets the nearest free seat that is
// next to the party without an aisle between, and has the same category, accessible and companion traits. The lowest number breaks
// ties. This succeeds if all missing seats are replaced and no orphan is left against the policy.
//
// Otherwise the whole party moves to the best adjacent seats near the middle of the wanted seats. That requires wanted seats of one
// category, without accessible or companion seats.
func (p *Plan) Substitute(wanted []uint32, free SeatSet, o Orphans, s *Buffers) ([]uint32, bool) {
	return p.substituteByPosition(wanted, p.positionSet(free), o, s)
}

func (p *Plan) substitute(wanted []uint32, free SeatSet, o Orphans, s *Buffers) ([]uint32, bool) {
	if seats, ok := p.replaceTaken(wanted, free, o, s); ok {
		return seats, true
	}
	q, ok := p.requestNearby(wanted)
	if !ok {
		return nil, false
	}
	return p.findBest(&q, free, o, s)
}

// replaceTaken keeps the wanted seats that are free, and replaces the others with seats next to them.
func (p *Plan) replaceTaken(wanted []uint32, free SeatSet, o Orphans, s *Buffers) ([]uint32, bool) {
	// Keep the wanted seats that are free.
	d := party{plan: p, Buffers: s}
	s.taken = s.taken[:0]
	s.border = s.border[:0]
	s.free = append(s.free[:0], free...)
	for _, seat := range wanted {
		if free.Has(seat) {
			s.free.Remove(seat)
			s.taken = append(s.taken, seat)
		}
	}
	switch len(s.taken) {
	case len(wanted):
		return slices.Clone(wanted), true
	case 0:
		return nil, false
	}
	if slices.ContainsFunc(wanted, func(seat uint32) bool { _, whole := p.wholeWith(seat); return whole }) {
		return nil, false // the rest of a table cannot be sold
	}

	// Replace each missing seat by a neighbour of the party.
	p.removeWhole(s.free)
	d.findBorder()
	for _, seat := range wanted {
		if !free.Has(seat) && !d.replace(seat) {
			return nil, false
		}
	}

	// The result must leave no orphan against the policy.
	slices.Sort(s.taken)
	s.border = p.newOrphans(free.Has, s.taken, o, s.border)
	if len(s.border) > 0 {
		return nil, false
	}
	return slices.Clone(s.taken), true
}

// requestNearby returns a request for as many seats near the middle of the wanted seats. It returns false if the party cannot move.
func (p *Plan) requestNearby(wanted []uint32) (Best, bool) {
	if len(wanted) == 0 || len(wanted) > MaxSeatsPerHold {
		return Best{}, false
	}
	category := p.category[wanted[0]]
	var x, y int64
	for _, seat := range wanted {
		if p.category[seat] != category || !p.plain.Has(seat) {
			return Best{}, false
		}
		x += int64(p.positions[seat].x)
		y += int64(p.positions[seat].y)
	}
	n := int64(len(wanted))
	return Best{
		Quantity: uint16(n), Category: category + 1,
		NearPoint: true, X: int32(x / n), Y: int32(y / n),
	}, true
}

// party is a group of seats under construction. Its seats are in taken, and no longer in free. border lists the free seats next to
// them; some may appear twice.
type party struct {
	*Buffers
	plan *Plan
}

func (d *party) findBorder() {
	for _, seat := range d.taken {
		d.addNeighbours(seat)
	}
}

func (d *party) addNeighbours(seat uint32) {
	if d.plan.besidePrevious(seat) && d.free.Has(seat-1) {
		d.border = append(d.border, seat-1)
	}
	if d.plan.besidePrevious(seat+1) && d.free.Has(seat+1) {
		d.border = append(d.border, seat+1)
	}
}

// replace takes the nearest suitable seat of the border in place of the seat gone. It returns false if there is none.
func (d *party) replace(gone uint32) bool {
	var b closest
	found := false
	for _, seat := range d.border {
		if !d.free.Has(seat) || !d.plan.canReplace(seat, gone) {
			continue
		}
		away := d.plan.positions[seat].doubled().distance(d.plan.positions[gone].doubled())
		if !found || away < b.distance || away == b.distance && seat < b.first {
			b = closest{seat, away}
			found = true
		}
	}
	if found {
		d.free.Remove(b.first)
		d.taken = append(d.taken, b.first)
		d.addNeighbours(b.first)
	}
	return found
}

// canReplace reports whether seat a may replace seat b.
func (p *Plan) canReplace(a, b uint32) bool {
	const same = isAccessible | isCompanion
	return p.category[a] == p.category[b] && p.traits[a]&same == p.traits[b]&same
}
