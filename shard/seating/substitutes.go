package seating

import "slices"

// Substitute finds seats for a claim that accepts other seats if the wanted seats are not free. wanted must be ascending, without
// duplicates, and of this plan. The result is ascending, and belongs to the caller. It returns false if no seats are found.
//
// If all wanted seats are free, they are the result, whatever the policy on orphans.
//
// Otherwise the party first keeps its free seats. For each missing seat, in ascending order, it gets the nearest free seat that
// is next to the party without an aisle between, and has the same category, accessible and companion traits. The lowest number
// breaks ties. This succeeds if all missing seats are replaced and no orphan is left against the policy.
//
// Otherwise the whole party moves to the best adjacent seats near the middle of the wanted seats. That requires wanted seats of
// one category, without accessible or companion seats.
func (p *Plan) Substitute(wanted []uint32, free SeatSet, orphans Orphans, buffers *Buffers) ([]uint32, bool) {
	return p.substituteByPosition(wanted, p.positionSet(free), orphans, buffers)
}

// substitute works on positions.
func (p *Plan) substitute(wanted []uint32, free SeatSet, orphans Orphans, buffers *Buffers) ([]uint32, bool) {
	if seats, ok := p.replaceTaken(wanted, free, orphans, buffers); ok {
		return seats, true
	}
	request, ok := p.requestNearby(wanted)
	if !ok {
		return nil, false
	}
	return p.findBest(&request, free, orphans, buffers)
}

func (p *Plan) replaceTaken(wanted []uint32, free SeatSet, orphans Orphans, buffers *Buffers) ([]uint32, bool) {
	seated := party{plan: p, Buffers: buffers}
	buffers.taken = buffers.taken[:0]
	buffers.border = buffers.border[:0]
	buffers.free = append(buffers.free[:0], free...)
	for _, seat := range wanted {
		if free.Has(seat) {
			buffers.free.Remove(seat)
			buffers.taken = append(buffers.taken, seat)
		}
	}
	switch len(buffers.taken) {
	case len(wanted):
		return slices.Clone(wanted), true
	case 0:
		return nil, false
	}

	// A row that is sold whole can neither be kept in part nor supply a replacement.
	inWholeRow := func(seat uint32) bool {
		_, whole := p.wholeWith(seat)
		return whole
	}
	if slices.ContainsFunc(wanted, inWholeRow) {
		return nil, false
	}
	p.removeWhole(buffers.free)

	seated.findBorder()
	for _, seat := range wanted {
		if !free.Has(seat) && !seated.replace(seat) {
			return nil, false
		}
	}

	// The border is no longer needed, so its memory takes the orphans.
	slices.Sort(buffers.taken)
	buffers.border = p.newOrphans(free.Has, buffers.taken, orphans, buffers.border)
	if len(buffers.border) > 0 {
		return nil, false
	}
	return slices.Clone(buffers.taken), true
}

// requestNearby returns false if the party cannot move.
func (p *Plan) requestNearby(wanted []uint32) (Best, bool) {
	if len(wanted) == 0 || len(wanted) > MaxSeatsPerHold {
		return Best{}, false
	}
	category := p.category[wanted[0]]
	var sumX, sumY int64
	for _, seat := range wanted {
		if p.category[seat] != category || !p.plain.Has(seat) {
			return Best{}, false
		}
		sumX += int64(p.positions[seat].x)
		sumY += int64(p.positions[seat].y)
	}
	n := int64(len(wanted))
	return Best{
		Quantity: uint16(n), Category: category + 1,
		NearPoint: true, X: int32(sumX / n), Y: int32(sumY / n),
	}, true
}

// party is a set of seats under construction. taken lists them, and border lists the free seats next to them, possibly twice.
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

func (d *party) replace(gone uint32) bool {
	var best closest
	found := false
	for _, seat := range d.border {
		if !d.free.Has(seat) || !d.plan.canReplace(seat, gone) {
			continue
		}
		away := d.plan.positions[seat].doubled().distance(d.plan.positions[gone].doubled())
		if !found || best.mayLoseTo(away, seat) {
			best = closest{seat, away}
			found = true
		}
	}
	if found {
		d.free.Remove(best.first)
		d.taken = append(d.taken, best.first)
		d.addNeighbours(best.first)
	}
	return found
}

func (p *Plan) canReplace(a, b uint32) bool {
	const same = isAccessible | isCompanion
	return p.category[a] == p.category[b] && p.traits[a]&same == p.traits[b]&same
}
