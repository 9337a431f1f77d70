package waitroom

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/network"
)

// networkCounts counts the guests' tickets that are in the lobby, waiting, parked or admitted. Snapshots leave it out.
type networkCounts struct {
	tickets map[network.ID]uint32 // no count is 0
	crowded map[network.ID]bool   // those with at least LeastCrowded tickets, so that listing them need not scan millions

	inside      map[network.ID]insiders // none is the zero value
	aboveShares uint32                  // how many tickets inside have the flag aboveShare
}

// insiders counts the admissions of one network, and the places that are kept for them.
type insiders struct{ tickets, promised uint32 }

// LeastCrowded is the number of tickets from which CrowdedNetworks lists a network.
const LeastCrowded = 5

func (c *networkCounts) of(id network.ID) uint32 { return c.tickets[id] }

// add counts a ticket, unless id is 0, an unknown network.
func (c *networkCounts) add(id network.ID) {
	if id == 0 {
		return
	}
	if c.tickets == nil {
		c.tickets = make(map[network.ID]uint32)
		c.crowded = make(map[network.ID]bool)
	}
	c.tickets[id]++
	if c.tickets[id] == LeastCrowded {
		c.crowded[id] = true
	}
}

func (c *networkCounts) remove(id network.ID) {
	if id == 0 {
		return
	}
	c.tickets[id]--
	switch c.tickets[id] {
	case 0:
		delete(c.tickets, id)
	case LeastCrowded - 1:
		delete(c.crowded, id)
	}
}

func (c *networkCounts) countAdmission(id network.ID, t *ticket, by int32) {
	if id == 0 {
		return
	}
	if t.state&aboveShare != 0 {
		c.aboveShares += uint32(by)
	}
	if c.inside == nil {
		c.inside = make(map[network.ID]insiders)
	}
	counts := c.inside[id]
	counts.tickets += uint32(by)
	if counts.tickets == 0 {
		delete(c.inside, id)
	} else {
		c.inside[id] = counts
	}
}

func (c *networkCounts) countPromise(id network.ID, before, after uint32) {
	if counts, ok := c.inside[id]; ok {
		counts.promised += after - before
		c.inside[id] = counts
	}
}

// bytes assumes that a map is between half and seven eighths full.
func (c *networkCounts) bytes() int { return 14*len(c.tickets) + 20*len(c.inside) }

// NetworkTickets returns how many tickets of a network are in the lobby or in line, how many are inside, and how many are deferred.
// Read-only.
func (r *Room) NetworkTickets(id network.ID) (queued, inside, deferred int) {
	inside = int(r.byNetwork.inside[id].tickets)
	parked := r.parked.countOfNetwork(id)
	return int(r.byNetwork.of(id)) - inside - parked, inside, r.deferred.countOfNetwork(id) + parked
}

// CrowdedNetworks returns the networks that have deferred tickets, or at least LeastCrowded live ones, in no order and maybe more
// than once. Read-only.
//
// It need not scan r.deferred: a network with tickets there has at least network.LeastEntries/2 others, and so is crowded.
func (r *Room) CrowdedNetworks() []network.ID {
	ids := slices.Collect(maps.Keys(r.byNetwork.crowded))
	for mark := range r.parked {
		if mark != 0 {
			ids = append(ids, mark.Network())
		}
	}
	return ids
}

// TicketsOfNetwork calls each for the live tickets of a network, whose id must not be 0. It begins at ticket from, which is 1 in the
// first call, and scans at most limit tickets. It returns the ticket to continue with, or 0 at the end. Read-only.
func (r *Room) TicketsOfNetwork(id network.ID, from uint32, limit int, each func(n uint32, state TicketState)) (next uint32) {
	for n := from; n <= r.highestNumber(); n++ {
		if limit == 0 {
			return n
		}
		limit--
		if r.pages[pageOf(n)].marks == nil { // the page has no guests, or is forgotten
			n = (pageOf(n) + 1) << ticketShift
		} else if r.mark(n).Network() == id {
			each(n, r.ticket(n).current())
		}
	}
	return 0
}

// mark returns 0 if the ticket is not a guest's, or has ended.
func (r *Room) mark(n uint32) network.Mark {
	return r.pages[(n-1)>>ticketShift].mark((n - 1) & (ticketsInPage - 1))
}

func (p *ticketPage) mark(offset uint32) network.Mark {
	if p.marks == nil {
		return 0
	}
	return p.marks[offset]
}

// setMark requires a writable page.
func (p *ticketPage) setMark(offset uint32, mark network.Mark) {
	if p.marks == nil {
		p.marks = new([ticketsInPage]network.Mark)
	}
	p.marks[offset] = mark
}

func markSum(n uint32, m network.Mark) uint64 {
	if m == 0 {
		return 0
	}
	return frame.Mix(uint64(n)<<32|uint64(m), frame.K2)
}

// unmark takes a live ticket that is about to end out of its network's counts.
func (r *Room) unmark(n uint32) {
	mark := r.mark(n)
	if mark == 0 && !r.ticket(n).isParked() {
		return
	}
	switch t := r.ticket(n); {
	case t.isParked():
		unlist(r.parked, mark, n, r.compareOrdinals)
		r.byNetwork.remove(mark.Network())
	case t.current() == Deferred:
		r.deferred.remove(mark, n, r.wanted(n), r.compareArrivals)
	case t.current().isInside():
		r.byNetwork.countAdmission(mark.Network(), t, -1)
		r.byNetwork.remove(mark.Network())
	default:
		r.byNetwork.remove(mark.Network())
	}
	page, offset := r.pageForWrite(n)
	page.setMark(offset, 0)
	r.sum -= markSum(n, mark)
}

// countMark must be called in the order of the tickets.
func (r *Room) countMark(n uint32, counts *networkCounts, deferred *deferredTickets, parked *parkedTickets) {
	t := r.ticket(n)
	mark := r.mark(n)
	if t.isParked() {
		parked.add(mark, n, r.compareOrdinals)
	} else if t.current() == Deferred {
		deferred.add(mark, n, r.wanted(n))
		return
	}
	counts.add(mark.Network())
	if mark == 0 || !t.current().isInside() {
		return
	}
	counts.countAdmission(mark.Network(), t, 1)
	if admission := r.active.get(n); admission != nil { // a corrupt snapshot may lack it
		counts.countPromise(mark.Network(), 0, admission.promise.left)
	}
}

func (r *Room) checkNetworks() error {
	var counts networkCounts
	var deferred deferredTickets
	var parked parkedTickets
	for n := range r.kept() {
		t := r.ticket(n)
		mark := r.mark(n)
		if mark != 0 && !t.current().live() {
			return fmt.Errorf("ticket %d has ended, and still has a mark", n)
		}
		// A deferred ticket has a known network, unless a guarantee has parked it. Only then does it have a slot or further flags.
		neverQueued := t.slot == noSlot && t.state&^stateMask == wasDeferred
		mayBeParked := t.slot != noSlot && t.state&wasDeferred != 0 && r.Guarantees()
		mayBeDeferred := mayBeParked || (neverQueued && mark.Network() != 0)
		if t.current() == Deferred && !mayBeDeferred {
			return fmt.Errorf("ticket %d is deferred with mark %x, place %d and state %x", n, mark, t.slot, t.state)
		}
		r.countMark(n, &counts, &deferred, &parked)
	}

	if !maps.Equal(counts.tickets, r.byNetwork.tickets) || !maps.Equal(counts.crowded, r.byNetwork.crowded) {
		return errors.New("the tickets of networks are not counted as they have them")
	}
	if !maps.Equal(counts.inside, r.byNetwork.inside) || counts.aboveShares != r.byNetwork.aboveShares {
		return errors.New("the admissions of networks are not counted as they have them")
	}
	if !maps.EqualFunc(deferred.byMark, r.deferred.byMark, slices.Equal) || !maps.EqualFunc(parked, r.parked, slices.Equal) {
		return errors.New("the deferred tickets are not listed as they are")
	}
	for night := range r.events {
		if deferred.sets.anyWithin(1<<night) != r.deferred.sets.anyWithin(1<<night) {
			return fmt.Errorf("the deferred tickets for night %d are not counted", night)
		}
	}
	return nil
}
