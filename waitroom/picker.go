package waitroom

import "math/bits"

// picker returns the tickets to admit, one after the other. It is valid only while the same events have seats left.
type picker struct {
	room  *Room
	left  uint64 // the nights with seats left
	lanes [1 + MaxTiers]laneCursor

	noneParked bool // no parked ticket can be admitted, which further admissions do not change
}

type laneCursor struct {
	from  uint32 // nobody at a lower slot can be admitted
	slot  uint32 // the lane's candidate, if found is set
	found bool
}

func (r *Room) pick(left uint64) *picker {
	p := &picker{room: r, left: left}
	for i := range r.lanes {
		p.lanes[i].from = r.lanes[i].firstCandidate
	}
	return p
}

// nextTicket prefers a parked ticket whose network has room.
func (p *picker) nextTicket(now int64) (number uint32, ok bool) {
	if !p.noneParked {
		if parked, found := p.room.nextParked(now, p.left); found {
			return parked, true
		}
		p.noneParked = true
	}
	lane, slot, ok := p.next()
	if !ok {
		return 0, false
	}
	return p.room.lanes[lane].ticket(slot), true
}

// next returns the slot that is due first, whose ticket the caller must admit or end. It returns false if nobody is left, or if
// the draw has yet to fill that slot, which nobody may overtake.
func (p *picker) next() (lane uint8, slot uint32, ok bool) {
	// A tie goes to the lower lane. A lane competes even if the draw has yet to reveal its candidate.
	best := uint64(0)
	haveBest := false
	for i := range p.room.lanes {
		candidate, found := p.first(i)
		if !found && !p.awaitsDraw(i) {
			continue
		}
		due := p.room.clock + 1
		if i > 0 {
			due = p.room.lanes[i].due(1)
		}
		if !haveBest || due < best {
			lane = uint8(i)
			slot = candidate
			ok = found
			best = due
			haveBest = true
		}
	}

	if ok {
		p.lanes[lane].found = false
		p.lanes[lane].from = slot + 1
	}
	return lane, slot, ok
}

// first returns false if lane i has no candidate, or the draw has not reached it yet.
func (p *picker) first(i int) (slot uint32, ok bool) {
	cursor := &p.lanes[i]
	l := &p.room.lanes[i]
	if cursor.found {
		return cursor.slot, true
	}

	stop := l.slots
	if p.stillDrawing(i) {
		stop = l.filled
	}
	if l.countPresent() == 0 || cursor.from >= stop {
		return 0, false
	}
	cursor.slot, cursor.found = p.room.firstWaiting(&l.slotTable, cursor.from, stop, p.left)
	if !cursor.found {
		cursor.from = stop
		return 0, false
	}

	// If every event has seats, nobody was passed over, and later searches can begin here.
	if p.left == p.room.allNights() {
		l.firstCandidate = cursor.slot
	}
	cursor.from = cursor.slot
	return cursor.slot, true
}

func (p *picker) awaitsDraw(i int) bool {
	return p.stillDrawing(i) && p.room.lanes[i].countPresent() > 0
}

func (p *picker) stillDrawing(i int) bool {
	l := &p.room.lanes[i]
	return p.room.phase == Drawing && l.filled < l.drawSlots
}

// firstWaiting returns the lowest of the slots from…stop-1 whose ticket waits for a night in left. It narrows table.blockNights,
// so only commands may call it.
func (r *Room) firstWaiting(table *slotTable, from, stop uint32, left uint64) (slot uint32, ok bool) {
	everyEventHasSeats := left == r.allNights()
	for from < stop {
		block := from >> blockShift
		end := min(stop, (block+1)<<blockShift)
		if table.blockNights[block]&left == 0 {
			from = end
			continue
		}

		wantedInBlock := uint64(0)
		for slot := table.nextWaiting(from, end); slot < end; slot = table.nextWaiting(slot+1, end) {
			if everyEventHasSeats {
				return slot, true
			}
			nights := r.wanted(table.ticket(slot))
			if nights.within(left) {
				return slot, true
			}
			wantedInBlock |= nights.explicitSet()
		}

		// After a scan of the whole block, its summary is exact.
		if end-from == blockSlots {
			table.blockNights[block] = wantedInBlock
		}
		from = end
	}
	return 0, false
}

// nextWaiting returns at least end if nobody waits at the slots from…end-1.
func (l *slotTable) nextWaiting(from, end uint32) uint32 {
	for from < end {
		if word := l.waitBits[from/64] >> (from % 64); word != 0 {
			return from + uint32(bits.TrailingZeros64(word))
		}
		from += 64 - from%64
	}
	return end
}
