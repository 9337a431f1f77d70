package waitroom

import "math/bits"

// This file finds the next queue ticket to admit. A room has several lanes (the general queue and priority queues), whose tickets wait at
// numbered slots. Each lane proposes its first ticket that wants an event with seats left, and the lane that is due first wins.
//
// The first slots of each lane go to the buyers who came before the opening, in the random order of a draw, which may still be running.

// picker returns the tickets to admit, one after the other. It is valid only while the same events have seats left.
type picker struct {
	room  *Room
	left  uint64 // the room's events with seats left, as a bit set
	lanes [1 + MaxTiers]laneCursor

	noneParked bool // no parked ticket can be admitted, which further admissions do not change
}

// laneCursor remembers how far a picker has searched one lane.
type laneCursor struct {
	from  uint32 // nobody at a lower slot can be admitted
	slot  uint32 // the lane's candidate, if found is set
	found bool
}

// pick returns a picker for the tickets that want one of the events in left.
func (r *Room) pick(left uint64) *picker {
	p := &picker{room: r, left: left}
	for i := range r.lanes {
		p.lanes[i].from = r.lanes[i].firstCandidate
	}
	return p
}

// nextTicket returns the ticket whose turn it is: a parked one whose network has room, or else that of next.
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

// next returns the lane and slot of the ticket that is due first, which the caller must then admit or end. It returns false if nobody
// is left, or if the draw has yet to fill the slot that is due first: nobody may overtake that slot's ticket.
func (p *picker) next() (lane uint8, slot uint32, ok bool) {
	// Find the lane that is due first on the room's virtual clock. The general lane, lane 0, is due at the next tick, and a priority lane
	// according to its ratio of admissions. The strict comparison gives a tie to the lower lane. A lane competes even if the draw has yet
	// to reveal its candidate, and if that lane wins, ok stays false.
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

	// The winning lane needs a new candidate.
	if ok {
		p.lanes[lane].found = false
		p.lanes[lane].from = slot + 1
	}
	return lane, slot, ok
}

// first returns the slot of lane i's candidate. It returns false if the lane has none, or the draw has not reached it yet.
func (p *picker) first(i int) (slot uint32, ok bool) {
	cursor := &p.lanes[i]
	l := &p.room.lanes[i]
	if cursor.found {
		return cursor.slot, true
	}

	// Search the slots whose tickets are known.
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

// awaitsDraw reports whether buyers wait in lane i while the draw is still filling its slots.
func (p *picker) awaitsDraw(i int) bool {
	return p.stillDrawing(i) && p.room.lanes[i].countPresent() > 0
}

// stillDrawing reports whether lane i has reserved slots that the draw has yet to fill. Nobody knows yet whose they are.
func (p *picker) stillDrawing(i int) bool {
	l := &p.room.lanes[i]
	return p.room.phase == Drawing && l.filled < l.drawSlots
}

// firstWaiting returns the lowest of the slots from…stop-1 whose ticket waits for one of the events in left. It returns false if there is
// none. table.waitBits has a bit for each slot whose ticket waits. table.blockNights has a summary for each block of slots: a superset of
// the events that are wanted there. The search narrows those summaries, so only commands, and no reads, may call it.
func (r *Room) firstWaiting(table *slotTable, from, stop uint32, left uint64) (slot uint32, ok bool) {
	everyEventHasSeats := left == r.allNights()
	for from < stop {
		// Skip a block in which nobody wants any of the events.
		block := from >> blockShift
		end := min(stop, (block+1)<<blockShift)
		if table.blockNights[block]&left == 0 {
			from = end
			continue
		}

		// Visit the block's waiting tickets, and collect the events that the unsuitable ones want.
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

		// After a scan of the whole block its summary is exact, and the next search can skip the block.
		if end-from == blockSlots {
			table.blockNights[block] = wantedInBlock
		}
		from = end
	}
	return 0, false
}

// nextWaiting returns the lowest of the slots from…end-1 whose ticket waits. If there is none, the result is at least end.
func (l *slotTable) nextWaiting(from, end uint32) uint32 {
	for from < end {
		if word := l.waitBits[from/64] >> (from % 64); word != 0 {
			return from + uint32(bits.TrailingZeros64(word))
		}
		from += 64 - from%64 // nobody waits in the rest of this word
	}
	return end
}
