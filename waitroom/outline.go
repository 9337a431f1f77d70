package waitroom

import "math/bits"

// exactPositions is how many positions an outline gives exactly. Behind them it is within 1 %.
const exactPositions = 1000

// Outline summarizes a room's queue, so that another process can compute a ticket's current position from its place, the fixed
// number that it has in its lane. Its size grows with the logarithm of the queue's length.
type Outline struct {
	Clock     uint64 // see lane.go
	WithSeats uint64 // bit set of the room's events ("nights") with seats left
	Selling   uint64 // the set of nights whose sale has not ended
	Lanes     []LaneOutline

	epoch   [16]byte
	version uint64
}

// LaneOutline is one lane of an Outline.
type LaneOutline struct {
	Base, Served uint64 // the schedule, see lane.go
	Waiting      uint32 // including those whose place is being drawn
	Runs         []Run  // cover all places, in order
	// Fronts has, for each night, the first place that waits for it, or else the first one not given yet. Whoever is
	// admitted for a night is ahead of its front, and whoever still waits for it is not.
	Fronts []uint32
}

// Run is a stretch of a lane in which the waiting tickets may be taken as evenly spread: ⌊k·Waiting/Places⌋ of them are at
// its first k places.
type Run struct{ Slots, Waiting uint32 }

// Outline returns the outline of the line at now. last is zero, or an outline of this room from any replica. No ticket ever
// gains a night or returns to the line, so the search for the fronts continues from there.
func (r *Room) Outline(now int64, last Outline) Outline {
	o := Outline{Clock: r.clock, WithSeats: r.eventsWithSeats(now), Selling: r.onSale(now), Lanes: make([]LaneOutline, len(r.lanes))}
	o.epoch, o.version = r.epoch, r.version
	for i := range r.lanes {
		l := &r.lanes[i]
		c := runCutter{room: r, lane: uint8(i)}
		if l.slots > 0 {
			c.cut(cutPoint{}, c.pointAt(l.slots))
		}
		fronts := make([]uint32, len(r.events))
		if last.epoch == r.epoch && last.version <= r.version && i < len(last.Lanes) {
			copy(fronts, last.Lanes[i].Fronts)
		}
		for night, front := range fronts {
			fronts[night] = r.frontSlot(l, max(front, 1)-1, 1<<night) + 1
		}
		o.Lanes[i] = LaneOutline{l.base, l.served, l.countPresent(), c.runs, fronts}
	}
	return o
}

// runCutter divides a lane into runs. It bounds the error of positions, not of ranks: next to a fast tier, one rank can be
// a thousand positions.
type runCutter struct {
	room *Room
	lane uint8
	runs []Run
}

// mark is a slot, and how many tickets wait below it.
type cutPoint struct{ slot, before uint32 }

func (c *runCutter) pointAt(slot uint32) cutPoint {
	l := &c.room.lanes[c.lane]
	before := l.rank(slot)
	// Those who left during the draw count as if they had its last places.
	if gone := l.drawSlots - l.leftUndrawn; slot > gone {
		before -= min(slot-gone, l.leftUndrawn)
	}
	return cutPoint{slot, before}
}

// cut adds the runs between two marks, halving them until each is accurate enough.
func (c *runCutter) cut(from, to cutPoint) {
	run := Run{to.slot - from.slot, to.before - from.before}
	if run.Waiting != run.Slots && !c.accurate(from, run, from, to) {
		middle := c.pointAt((from.slot + to.slot) / 2)
		c.cut(from, middle)
		c.cut(middle, to)
		return
	}
	if n := len(c.runs); n > 0 {
		last := &c.runs[n-1]
		if both := (Run{last.Slots + run.Slots, last.Waiting + run.Waiting}); both.Waiting == 0 || both.Waiting == both.Slots {
			*last = both
			return
		}
	}
	c.runs = append(c.runs, run)
}

// accurate reports whether a run that begins at start is sure to give all tickets between two marks their positions within
// 1 %. Both true and estimated positions grow with the slot, so the values at the marks bound all those between them.
func (c *runCutter) accurate(start cutPoint, run Run, from, to cutPoint) bool {
	if from.before == to.before {
		return true
	}
	position := func(rank uint32) uint64 { return uint64(c.room.positionOfRank(c.lane, rank)) }
	estimate := func(slot uint32) uint64 {
		return position(start.before + uint32(uint64(slot-start.slot)*uint64(run.Waiting)/uint64(run.Slots)) + 1)
	}
	first, last := position(from.before+1), position(to.before)
	switch {
	case first <= exactPositions:
		return false
	case 100*estimate(to.slot-1) <= 101*first && 100*estimate(from.slot) >= 99*last:
		return true
	case 1000*last <= 1002*first: // a closer look would cost more than another run
		return false
	}
	middle := c.pointAt((from.slot + to.slot) / 2)
	return c.accurate(start, run, from, middle) && c.accurate(start, run, middle, to)
}

// frontSlot returns the first slot, beginning at from, that waits for a wanted night, or else the first one without a ticket.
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
func (r *Room) EachUnusedAdmission(fn func(lane uint8, place uint32, nights Nights)) {
	r.EachAdmission(func(n uint32, _ int64, started bool) {
		if t := r.ticket(n); !started {
			fn(t.lane, t.slot+1, r.wanted(n))
		}
	})
}
