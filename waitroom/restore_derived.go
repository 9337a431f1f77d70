package waitroom

import (
	"crypto/sha256"

	"github.com/usherhq/usher/shard/frame"
)

// finishRestore rebuilds what a snapshot leaves out, from the room's tickets: the lanes, counts, index and any draw in progress.
// It verifies only what it needs; Check does the rest.
func (r *Room) finishRestore(f *frame.Reader) {
	for i, c := range r.countSlots() {
		l := &r.lanes[i]
		l.filled = c.drawn
		l.drawSlots = c.drawn + c.undrawn
		l.extend(max(c.given, l.drawSlots))
		if c.undrawn > 0 {
			l.markAllWaiting(l.filled, l.drawSlots)
			l.waiting = c.undrawn
		}
	}
	for n := uint32(1); n <= r.tickets && f.Err == nil; n++ {
		r.restoreTicket(f, n)
	}
	for _, p := range r.active.pages {
		for i := range p.recs {
			if p.recs[i].ticket != 0 {
				r.sum += p.recs[i].sum()
			}
		}
	}
	if f.Err == nil && r.phase == Drawing {
		r.resumeDraw(f)
	}
}

// places counts the places of a lane: up to the last one with a ticket, those that the draw has filled,
// and those that it has yet to fill.
type slotCounts struct{ given, drawn, undrawn uint32 }

func (r *Room) countSlots() []slotCounts {
	list := make([]slotCounts, len(r.lanes))
	for n := uint32(1); n <= r.tickets; n++ {
		t := r.ticket(n)
		c := &list[t.lane]
		switch {
		case t.slot != noSlot:
			c.given = max(c.given, t.slot+1)
			if t.state&inDraw != 0 {
				c.drawn++
			}
		case r.phase == Drawing && (t.current() == InLobby || t.state&inDraw != 0):
			c.undrawn++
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
	r.countMark(n, &r.byNetwork, &r.deferred)
	slot := t.slot
	if slot != noSlot {
		if l.ticket(slot) != 0 {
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
		l.noteNights(slot, r.wanted(n))
		l.setQuantity(slot, t.quantity())
		l.markWaiting(slot)
		l.waiting++
		r.countSet(r.wanted(n).Set(), 1)
	case GaveUp:
		if r.phase == Drawing && slot == noSlot && t.state&inDraw != 0 {
			l.leftUndrawn++
		}
	}
	newest := r.index.entry(r, &t.id, nil)
	if old := newest.ticket(); old != 0 && r.ticket(old).current().live() {
		f.Fail("tickets %d and %d of room %s are one entrant's", old, n, r.id)
		return
	}
	newest.set(n)
}

// resumeDraw continues the draw from where it was, and fails if the tickets do not agree with that.
func (r *Room) resumeDraw(f *frame.Reader) {
	d := &r.draw
	d.hash = sha256.New()
	d.list = make([]uint32, 0, r.entrants)
	for n := uint32(1); n <= r.scanned; n++ {
		switch t := r.ticket(n); {
		case t.state&inDraw != 0:
			r.addEntrant(t, n)
		case t.current() == InLobby:
			f.Fail("the draw of room %s has missed ticket %d", r.id, n)
			return
		}
	}
	if uint32(len(d.list)) != r.listed {
		f.Fail("%d are listed for the draw of room %s, which says %d", len(d.list), r.id, r.listed)
		return
	}
	if r.listed < r.entrants {
		return
	}
	if [32]byte(d.hash.Sum(nil)) != r.drawDigest {
		f.Fail("the entrants in the draw of room %s do not match", r.id)
		return
	}
	r.seedDraw()
	r.repeatDraw(f)
}

// repeatDraw repeats the finished part of the draw, and fails if a ticket has another place.
func (r *Room) repeatDraw(f *frame.Reader) {
	given := make([]uint32, len(r.lanes))
	r.draw.sink += shuffle(r.draw.rng, r.draw.list, 0, r.drawn)
	for _, n := range r.draw.list[:r.drawn] {
		t := r.ticket(n)
		if t.slot != given[t.lane] {
			f.Fail("ticket %d of room %s has another place than was drawn", n, r.id)
			return
		}
		given[t.lane]++
	}
}
