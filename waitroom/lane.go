package waitroom

// Lane 0 is the general lane, and the others are priority tiers. A tier's ratio is two numbers, every and share. With every = 3
// and share = 1, the tier gets one admission for each three from the general lane.
//
// The lanes share a virtual clock, Room.clock, which ticks once for each admission from the general lane. So that lane's m-th
// waiting ticket is due at clock + m. A tier's j-th waiting ticket is due at
//
//	base + ceil((served + j)·every/share)
//
// where base was the clock when tickets began to wait in the tier, and served counts the tier's admissions since then. The ticket
// that is due first is admitted first. In a tie the lower lane wins: the general one, and then the tiers in the order of their
// names. While nobody waits in the general lane, the clock jumps to the next ticket that is due. So the tiers still share by
// their ratios, and no lane saves up admissions for later.
//
// This is start-time fair queueing with the general lane as the clock (Goyal, Vin and Cheng, 1996).

// lane is one queue of a room. If the room has a draw, the first slots are reserved for its entrants.
type lane struct {
	schedule
	slotTable
	every, share uint64 // a tier's ratio: Tier.General and Tier.Lane

	waiting        uint32 // slots marked as waiting, including reserved ones that the draw has yet to fill
	leftUndrawn    uint32 // reserved slots of buyers who have left
	filled         uint32 // during the draw, the reserved slots that have their tickets
	drawSlots      uint32 // slots reserved for the draw
	firstCandidate uint32 // nobody waits at a lower slot
}

// schedule is the only state of a lane that cannot be derived from its tickets.
type schedule struct {
	base     uint64 // the clock when tickets began to wait in the lane
	served   uint64 // admissions since base
	ordinals uint64 // slotTable.given; set only while a snapshot is written or read
}

func (l *lane) countPresent() uint32 { return l.waiting - l.leftUndrawn }

// due returns the clock time at which a tier's j-th waiting ticket is due. j counts from 1.
func (l *lane) due(j uint64) uint64 { return l.base + ((l.served+j)*l.every+l.share-1)/l.share }

// dueBy returns how many waiting tickets of a tier are due at or before a clock time.
func (l *lane) dueBy(at uint64) uint64 {
	if at <= l.base {
		return 0
	}

	sinceBase := (at - l.base) * l.share / l.every
	return min(max(sinceBase, l.served)-l.served, uint64(l.countPresent()))
}

func (r *Room) addToLane(lane uint8, ticket uint32, wanted Nights) (slot uint32) {
	l := &r.lanes[lane]
	r.beginWaiting(l)
	slot = l.slots
	l.extend(1)
	l.put(slot, ticket)
	l.noteNights(slot, wanted)
	l.markWaiting(slot)
	l.waiting++
	return slot
}

func (r *Room) reserveForDraw(l *lane, count uint32) {
	r.beginWaiting(l)
	l.extend(count)
	l.markAllWaiting(0, count)
	l.waiting = count
	l.drawSlots = count
}

// recordWants lets admissions pass over a slot whose buyer wants only sold-out events.
func (r *Room) recordWants(l *lane, slot, number uint32) {
	wanted := r.wanted(number)
	l.noteNights(slot, wanted)
	l.setQuantity(slot, r.ticket(number).quantity())
	r.countSet(wanted.Set(), 1)
}

// beginWaiting must be called before tickets are added to a lane. It restarts an empty lane's schedule, so that the lane earns no
// admissions while it is empty.
func (r *Room) beginWaiting(l *lane) {
	if l.countPresent() == 0 {
		l.base = r.clock
		l.served = 0
	}
}

func (r *Room) leaveSlot(l *lane, slot uint32) {
	l.unmarkWaiting(slot)
	l.setQuantity(slot, 0)
	l.waiting--
}

func (r *Room) advanceClock(lane uint8) {
	if lane == 0 {
		r.clock++
		return
	}
	l := &r.lanes[lane]
	r.clock = max(r.clock, l.due(1))
	l.served++
}

// slotInLane returns the slot at which a ticket's lane must have it, or noSlot. In a room that has forgotten tickets, the lanes need
// have only those that wait.
func (r *Room) slotInLane(t *ticket) uint32 {
	if t.slot == noSlot || (r.forgotten > 0 && t.current() != Waiting) {
		return noSlot
	}
	return r.lanes[t.lane].slotOf(t)
}

func (r *Room) positionOf(t *ticket) uint32 { return r.position(t.lane, r.lanes[t.lane].slotOf(t)) }

// position returns 1 for the ticket that is next in the whole room. It assumes that nobody joins, leaves or is passed over.
func (r *Room) position(lane uint8, slot uint32) uint32 {
	l := &r.lanes[lane]
	rank := l.rank(slot) + 1

	// A ticket behind the draw's slots need not wait for the buyers who have left during the draw.
	if slot >= l.drawSlots {
		rank -= l.leftUndrawn
	}
	return r.positionOfRank(lane, rank)
}

// positionOfRank returns the position of a lane's rank-th waiting ticket. Both count from 1.
func (r *Room) positionOfRank(lane uint8, rank uint32) uint32 {
	position := uint64(rank)

	// The general lane wins every tie.
	if lane == 0 {
		due := r.clock + uint64(rank)
		for i := 1; i < len(r.lanes); i++ {
			position += r.lanes[i].dueBy(due - 1)
		}
		return uint32(position)
	}

	// A tier loses ties to the general lane and to lower tiers, and wins them against higher tiers.
	due := r.lanes[lane].due(uint64(rank))
	if due > r.clock {
		position += min(due-r.clock, uint64(r.lanes[0].countPresent()))
	}
	for i := 1; i < len(r.lanes); i++ {
		switch {
		case i < int(lane):
			position += r.lanes[i].dueBy(due)
		case i > int(lane):
			position += r.lanes[i].dueBy(due - 1)
		}
	}
	return uint32(position)
}
