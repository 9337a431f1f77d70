package waitroom

// A lane is a queue within a room: lane 0 is the general one, and the others are priority tiers. They share the admissions by one
// clock, which counts those from the general lane: G so far. In a tier "a:b", the j-th waiting ticket is due at
//
//	D(j) = base + ceil((served + j)·a/b)
//
// where base was the clock when tickets began to wait there, and served is the number admitted
// since. So the tier gets b admissions for every a from the general lane, whose m-th ticket is due
// at G + m. The ticket that is due first is admitted first. Of those due at the same time, the
// general lane's comes first, then the tiers' in the order of their names. While nobody waits in
// the general lane, the clock jumps to the next ticket that is due. So the tiers still share by
// their ratios, and no lane saves up admissions for later.
//
// It is start-time fair queueing with the general lane as the clock: Goyal, Vin, Cheng, 1996.

// schedule is the state of a lane that does not follow from its tickets.
type schedule struct {
	base   uint64
	served uint64 // admissions since base
}

// lane is one lane of a room.
type lane struct {
	schedule
	slotTable
	every, share uint64 // of a tier: its General and Lane, see Tier

	waiting        uint32 // bits set in the line
	leftUndrawn    uint32 // bits of tickets that left before the draw reached their place
	filled         uint32 // during the draw: slots below have their tickets
	drawSlots      uint32 // slots below belong to the draw, the others to later tickets
	firstCandidate uint32 // nobody waits at slots below
}

func (l *lane) countPresent() uint32 { return l.waiting - l.leftUndrawn }

// due returns when the j-th waiting ticket of a tier is due, from 1.
func (l *lane) due(j uint64) uint64 { return l.base + ((l.served+j)*l.every+l.share-1)/l.share }

// dueBy returns how many waiting tickets of a tier are due when the clock is at a time.
func (l *lane) dueBy(at uint64) uint64 {
	if at <= l.base {
		return 0
	}
	n := (at - l.base) * l.share / l.every
	return min(max(n, l.served)-l.served, uint64(l.countPresent()))
}

// addToLane gives the next place of a lane to a ticket, which waits there from now on.
func (r *Room) addToLane(lane uint8, ticket uint32, n Nights) (slot uint32) {
	l := &r.lanes[lane]
	r.beginWaiting(l)
	slot = l.slots
	l.extend(1)
	l.put(slot, ticket)
	l.noteNights(slot, n)
	l.markWaiting(slot)
	l.waiting++
	return slot
}

// beginWaiting must be called before tickets are added to a lane. It restarts the schedule of an empty
// one. The clock is never behind the lane's last admission, so an empty lane saves up nothing.
func (r *Room) beginWaiting(l *lane) {
	if l.countPresent() == 0 {
		l.base = r.clock
		l.served = 0
	}
}

// leaveSlot notes that the ticket at a slot no longer waits.
func (r *Room) leaveSlot(l *lane, slot uint32) {
	l.unmarkWaiting(slot)
	l.setQuantity(slot, 0)
	l.waiting--
}

// position returns the place in the order of admissions of the ticket that waits at a slot, from 1.
// It assumes that nobody joins, leaves or is passed over.
func (r *Room) position(lane uint8, slot uint32) uint32 {
	l := &r.lanes[lane]
	rank := l.rank(slot) + 1
	if slot >= l.drawSlots {
		rank -= l.leftUndrawn
	}
	return r.positionOfRank(lane, rank)
}

// positionOfRank is position for the rank-th waiting ticket of a lane, from 1.
func (r *Room) positionOfRank(lane uint8, rank uint32) uint32 {
	l := &r.lanes[lane]
	if lane == 0 {
		at := r.clock + uint64(rank)
		n := uint64(rank)
		for i := 1; i < len(r.lanes); i++ {
			n += r.lanes[i].dueBy(at - 1)
		}
		return uint32(n)
	}
	due := l.due(uint64(rank))
	n := uint64(rank)
	if due > r.clock {
		n += min(due-r.clock, uint64(r.lanes[0].countPresent()))
	}
	for i := 1; i < len(r.lanes); i++ {
		switch {
		case i < int(lane):
			n += r.lanes[i].dueBy(due)
		case i > int(lane):
			n += r.lanes[i].dueBy(due - 1)
		}
	}
	return uint32(n)
}

// advanceClock moves the clock for an admission from a lane.
func (r *Room) advanceClock(lane uint8) {
	if lane == 0 {
		r.clock++
		return
	}
	l := &r.lanes[lane]
	r.clock = max(r.clock, l.due(1))
	l.served++
}

// picker finds the next tickets to admit, one after the other. left, the bit set of the room's events ("nights") that have seats
// left, must stay the same meanwhile.
type picker struct {
	room  *Room
	left  uint64
	lanes [1 + MaxTiers]struct {
		from  uint32 // nobody below can be admitted
		slot  uint32
		found bool // slot is the next one to admit from
	}
}

func (r *Room) pick(left uint64) *picker {
	p := &picker{room: r, left: left}
	for i := range r.lanes {
		p.lanes[i].from = r.lanes[i].firstCandidate
	}
	return p
}

// first returns the next slot to admit from in a lane; false if there is none, or it is not drawn yet.
func (p *picker) first(i int) (slot uint32, ok bool) {
	f := &p.lanes[i]
	l := &p.room.lanes[i]
	if f.found {
		return f.slot, true
	}
	stop := l.slots
	if p.stillDrawing(i) {
		stop = l.filled
	}
	if l.countPresent() == 0 || f.from >= stop {
		return 0, false
	}
	f.slot, f.found = p.room.firstWaiting(&l.slotTable, f.from, stop, p.left)
	if !f.found {
		f.from = stop
		return 0, false
	}
	if p.left == p.room.allNights() {
		l.firstCandidate = f.slot // something is left of all nights, so nobody was passed over
	}
	f.from = f.slot
	return f.slot, true
}

// stillDrawing reports whether places of a lane are still to be drawn. Until then nobody knows whose
// they are.
func (p *picker) stillDrawing(i int) bool {
	l := &p.room.lanes[i]
	return p.room.phase == Drawing && l.filled < l.drawSlots
}

// next returns the lane and slot of the ticket that is due first, which the caller then admits. It
// returns false if nobody is left, or if that place is not drawn yet: nobody is admitted before it.
func (p *picker) next() (lane uint8, slot uint32, ok bool) {
	best := uint64(0)
	haveBest := false
	for i := range p.room.lanes {
		at, found := p.first(i)
		if !found && (!p.stillDrawing(i) || p.room.lanes[i].countPresent() == 0) {
			continue
		}
		due := p.room.clock + 1
		if i > 0 {
			due = p.room.lanes[i].due(1)
		}
		if !haveBest || due < best {
			lane = uint8(i)
			slot = at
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
