package waitroom

import "github.com/usherhq/usher/shard/frame"

// finishRestore rebuilds the state that a snapshot leaves out. It verifies only what it needs, and Check does the rest.
func (r *Room) finishRestore(f *frame.Reader) {
	if r.forgotten == 0 {
		r.sizeWholeLanes()
	} else {
		r.sizeTrimmedLanes(f)
	}

	for n := range r.kept() {
		if f.Err != nil {
			return
		}
		r.restoreTicket(f, n)
	}
	for _, page := range r.active.pages {
		for i := range page.recs {
			if page.recs[i].ticket != 0 {
				r.sum += page.recs[i].sum()
			}
		}
	}

	if f.Err == nil && r.phase == Drawing {
		r.resumeDraw(f)
	}
}

// sizeWholeLanes gives each lane all slots that it has ever given. The slots that the draw has yet to fill count as waiting.
func (r *Room) sizeWholeLanes() {
	for i, counts := range r.countSlots() {
		l := &r.lanes[i]
		l.filled = counts.drawn
		l.drawSlots = counts.drawn + counts.undrawn
		l.extend(max(counts.given, l.drawSlots))
		if counts.undrawn > 0 {
			l.markAllWaiting(l.filled, l.drawSlots)
			l.waiting = counts.undrawn
		}
	}
}

// sizeTrimmedLanes gives each lane the slots from its first waiting ticket on.
func (r *Room) sizeTrimmedLanes(f *frame.Reader) {
	spans := make([]uint64, len(r.lanes))
	for n := range r.kept() {
		if t := r.ticket(n); t.current() == Waiting {
			later := (uint32(r.lanes[t.lane].ordinals) - 1 - t.slot) & slotMask
			spans[t.lane] = max(spans[t.lane], uint64(later)+1)
		}
	}
	for i, span := range spans {
		l := &r.lanes[i]
		if span > min(l.ordinals, 2*maxLaneSpan) {
			f.Fail("lane %d of room %s has %d places, but a ticket waits %d before its end", i, r.id, l.ordinals, span)
			return
		}
		l.origin = l.ordinals - span
		l.extend(uint32(span))
	}
}

type slotCounts struct {
	given   uint32 // the slots up to the last one that has a ticket
	drawn   uint32 // the slots that the draw has filled
	undrawn uint32 // the slots that the draw has yet to fill
}

func (r *Room) countSlots() []slotCounts {
	list := make([]slotCounts, len(r.lanes))
	for n := range r.kept() {
		t := r.ticket(n)
		counts := &list[t.lane]
		switch {
		case t.slot != noSlot:
			counts.given = max(counts.given, t.slot+1)
			if t.isInDraw() {
				counts.drawn++
			}
		case r.phase == Drawing:
			// The draw owes a slot to every ticket in the lobby, and to those that have left since it began.
			if t.current() == InLobby || t.isInDraw() {
				counts.undrawn++
			}
		}
	}
	return list
}

func (r *Room) restoreTicket(f *frame.Reader, n uint32) {
	t := r.ticket(n)
	l := &r.lanes[t.lane]

	r.sum += r.pages[(n-1)>>ticketShift].sum(n)
	if t.current().waits() {
		r.demand.add(r.wanted(n), new(r.request(n)), 1)
	}
	r.inState[t.current()]++
	r.countMark(n, &r.byNetwork, &r.deferred, &r.parked)
	if more := r.ownPins(n) - 1; more != 0 { // the page began with one pin for each number
		r.pin(n, more)
	}

	slot := r.slotInLane(t)
	if slot != noSlot {
		if earlier := l.ticket(slot); earlier != 0 && r.ticket(earlier).current() != GaveUp { // else this ticket is its successor
			f.Fail("tickets %d and %d of room %s have one place", l.ticket(slot), n, r.id)
			return
		}
		l.put(slot, n)
	}
	switch t.current() {
	case InLobby:
		if r.phase == Before {
			r.lobby[t.lane]++
		}
	case Waiting:
		if slot == noSlot || l.waits(slot) {
			f.Fail("ticket %d of room %s waits without a place", n, r.id)
			return
		}
		r.recordWants(l, slot, n)
		l.markWaiting(slot)
		l.waiting++
	case GaveUp:
		if r.phase == Drawing && slot == noSlot && t.isInDraw() {
			l.leftUndrawn++
		}
	}

	// Tickets are restored oldest first, so the entrant's previous ticket must have ended.
	newest := r.index.entry(r, &t.id, nil)
	if old := newest.ticket(); old != 0 && r.ticket(old).current().live() {
		f.Fail("tickets %d and %d of room %s are one entrant's", old, n, r.id)
		return
	}
	newest.set(n)
}

func (r *Room) resumeDraw(f *frame.Reader) {
	draw := &r.draw
	r.beginListing()
	for n := uint32(1); n <= r.scanned; n++ {
		switch t := r.ticket(n); {
		case t.isInDraw():
			r.addEntrant(n)
		case t.current() == InLobby:
			f.Fail("the draw of room %s has missed ticket %d", r.id, n)
			return
		}
	}
	if uint32(len(draw.list)) != r.listed {
		f.Fail("%d are listed for the draw of room %s, which says %d", len(draw.list), r.id, r.listed)
		return
	}
	if r.listed < r.entrants {
		return
	}

	if [32]byte(draw.hash.Sum(nil)) != r.drawDigest {
		f.Fail("the entrants in the draw of room %s do not match", r.id)
		return
	}
	r.seedDraw()
	r.repeatDraw(f)
}

// repeatDraw repeats the finished steps of the shuffle, which brings the generator to where it was, and checks the tickets' slots
// against them.
func (r *Room) repeatDraw(f *frame.Reader) {
	given := make([]uint32, len(r.lanes))
	r.draw.sink += shuffle(r.draw.rng, r.draw.list, 0, r.drawn) // sink only keeps the shuffle's prefetching reads alive
	for _, n := range r.draw.list[:r.drawn] {
		t := r.ticket(n)
		if t.slot != given[t.lane] {
			f.Fail("ticket %d of room %s has another place than was drawn", n, r.id)
			return
		}
		given[t.lane]++
	}
}
