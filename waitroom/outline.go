package waitroom

import "math/bits"

// Outline returns the outline of the room's queue at now. last is the zero value, or an earlier outline of this room from any replica.
func (r *Room) Outline(now int64, last Outline) Outline {
	outline := Outline{
		Clock:     r.clock,
		WithSeats: r.eventsWithSeats(now),
		Selling:   r.onSale(now),
		Lanes:     make([]LaneOutline, len(r.lanes)),
		epoch:     r.epoch,
		version:   r.version,
	}
	lastIsEarlier := last.epoch == r.epoch && last.version <= r.version
	for i := range r.lanes {
		l := &r.lanes[i]
		cutter := runCutter{room: r, lane: uint8(i)}
		if l.origin > 0 {
			cutter.runs = []Run{{Slots: l.origin}}
		}
		if l.slots > 0 {
			cutter.cut(cutPoint{}, cutter.pointAt(l.slots))
		}

		var lastFronts []uint64
		if lastIsEarlier && i < len(last.Lanes) {
			lastFronts = last.Lanes[i].Fronts
		}
		fronts := r.findFronts(l, lastFronts)
		outline.Lanes[i] = LaneOutline{Base: l.base, Served: l.served, Waiting: l.countPresent(), Runs: cutter.runs, Fronts: fronts}
	}
	return outline
}

// findFronts continues from the earlier fronts, which may be nil, because no ticket ever gains a night or returns to the queue.
func (r *Room) findFronts(l *lane, earlier []uint64) []uint64 {
	fronts := make([]uint64, len(r.events))
	copy(fronts, earlier)
	for night, ordinal := range fronts {
		fromSlot := uint32(max(ordinal, l.origin+1) - l.origin - 1)
		fronts[night] = l.origin + uint64(r.frontSlot(l, fromSlot, 1<<night)) + 1
	}
	return fronts
}

// Outline summarizes a room's queue, so that gateways and browsers can compute a ticket's position from its ordinal without
// asking a node. Its size grows with the logarithm of the queue's length. A set of nights has bit i for RoomInfo.Events[i].
type Outline struct {
	Clock     uint64 // the virtual time by which the lanes take turns
	WithSeats uint64 // the nights with seats left
	Selling   uint64 // the nights whose sale has not ended
	Lanes     []LaneOutline

	epoch   [16]byte // with version, says whether a later outline can build on this one
	version uint64
}

// LaneOutline is one lane of an Outline.
type LaneOutline struct {
	Base, Served uint64 // the Clock when tickets began to wait in the lane, and its admissions since then
	Waiting      uint32 // how many tickets wait, including those that the draw has yet to reach
	Runs         []Run  // cover all slots, in order
	// Fronts holds, for each night, the lowest ordinal that waits for it, or else the first ordinal not given yet. A buyer who
	// wants the night and has a lower ordinal no longer waits.
	Fronts []uint64
}

// Run is a stretch of a lane in which the waiting tickets may be taken as evenly spread: ⌊k·Waiting/Slots⌋ of them are at its first
// k slots.
type Run struct{ Slots, Waiting uint64 }

// exactPositions is how many positions an outline gives exactly. Later positions are accurate to within 1 %.
const exactPositions = 1000

// runCutter divides a lane into runs. It bounds the error of positions in the whole room, not of ranks in the lane: beside a fast
// priority lane, one rank can be a thousand positions.
type runCutter struct {
	room *Room
	lane uint8
	runs []Run
}

// cutPoint is a slot, and how many tickets wait before it.
type cutPoint struct{ slot, before uint32 }

func (c *runCutter) pointAt(slot uint32) cutPoint {
	l := &c.room.lanes[c.lane]
	before := l.rank(slot)

	// Buyers who left during the draw have no slots yet, so rank still counts them. Subtract them as if they had the draw's last slots.
	if firstVacant := l.drawSlots - l.leftUndrawn; slot > firstVacant {
		before -= min(slot-firstVacant, l.leftUndrawn)
	}
	return cutPoint{slot, before}
}

// cut halves a stretch until each run is accurate enough.
func (c *runCutter) cut(from, to cutPoint) {
	run := Run{Slots: uint64(to.slot - from.slot), Waiting: uint64(to.before - from.before)}
	isFull := run.Waiting == run.Slots
	if !isFull && !c.accurate(from, run, from, to) {
		middle := c.pointAt((from.slot + to.slot) / 2)
		c.cut(from, middle)
		c.cut(middle, to)
		return
	}

	// Merging two empty or two full runs loses no accuracy.
	if n := len(c.runs); n > 0 {
		last := &c.runs[n-1]
		both := Run{Slots: last.Slots + run.Slots, Waiting: last.Waiting + run.Waiting}
		if both.Waiting == 0 || both.Waiting == both.Slots {
			*last = both
			return
		}
	}
	c.runs = append(c.runs, run)
}

// accurate reports whether the run that begins at start is sure to give all tickets between from and to their positions within 1
// %. True and estimated positions both grow with the slot, so the two ends bound all values between them.
func (c *runCutter) accurate(start cutPoint, run Run, from, to cutPoint) bool {
	if from.before == to.before {
		return true
	}

	position := func(rank uint32) uint64 { return uint64(c.room.positionOfRank(c.lane, rank)) }
	estimate := func(slot uint32) uint64 {
		aheadInRun := uint64(slot-start.slot) * run.Waiting / run.Slots
		return position(start.before + uint32(aheadInRun) + 1)
	}
	first := position(from.before + 1)
	last := position(to.before)
	switch {
	case first <= exactPositions: // an estimate is not good enough near the front
		return false
	case 100*estimate(to.slot-1) <= 101*first && 100*estimate(from.slot) >= 99*last: // even the extremes are within 1 %
		return true
	case 1000*last <= 1002*first: // the stretch spans at most 0.2 %, and a closer check would cost more than another run
		return false
	}

	middle := c.pointAt((from.slot + to.slot) / 2)
	return c.accurate(start, run, from, middle) && c.accurate(start, run, middle, to)
}

// frontSlot returns the first slot at or after from whose ticket waits for a wanted night, or else the first slot without a ticket.
func (r *Room) frontSlot(l *lane, from uint32, wanted uint64) uint32 {
	stop := l.slots
	if r.phase == Drawing && l.filled < l.drawSlots {
		stop = l.filled
	}

	slot := max(from, l.firstCandidate)
	for slot < stop {
		switch word := l.waitBits[slot/64] >> (slot % 64); {
		case l.blockNights[slot>>blockShift]&wanted == 0:
			slot = (slot | (blockSlots - 1)) + 1
		case word&1 == 0:
			slot += min(uint32(bits.TrailingZeros64(word)), 64-slot%64)
		case r.wanted(l.ticket(slot)).within(wanted):
			return slot
		default:
			slot++
		}
	}
	return stop
}

// EachUnusedAdmission calls fn for each admission whose session has not begun, in no order.
func (r *Room) EachUnusedAdmission(fn func(lane uint8, ordinal uint64, nights Nights)) {
	r.EachAdmission(func(n uint32, _ int64, started bool) {
		if t := r.ticket(n); !started {
			fn(t.lane, r.lanes[t.lane].ordinal(t), r.wanted(n))
		}
	})
}
