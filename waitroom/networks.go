package waitroom

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/network"
)

// A guest's ticket has the guest's mark until it ends. This file stores the marks, and counts the tickets of each network.

// mark returns the mark of ticket n; 0: it is not a guest's, or has ended.
func (r *Room) mark(n uint32) network.Mark {
	return r.pages[(n-1)>>ticketShift].mark((n - 1) & (ticketsInPage - 1))
}

func (p *ticketPage) mark(i uint32) network.Mark {
	if p.marks == nil {
		return 0
	}
	return p.marks[i]
}

// setMark writes to a page that the room owns.
func (p *ticketPage) setMark(i uint32, m network.Mark) {
	if p.marks == nil {
		p.marks = new([ticketsInPage]network.Mark)
	}
	p.marks[i] = m
}

// markSum returns the digest of the mark of ticket n.
func markSum(n uint32, m network.Mark) uint64 {
	if m == 0 {
		return 0
	}
	return frame.Mix(uint64(n)<<32|uint64(m), frame.K2)
}

// unmark removes the mark of a live ticket that is about to end, and takes the ticket out of its network's counts.
func (r *Room) unmark(n uint32) {
	mark := r.mark(n)
	if mark == 0 {
		return
	}
	if r.ticket(n).current() == Deferred {
		r.deferred.remove(mark, n, r.wanted(n))
	} else {
		r.byNetwork.remove(mark.Network())
	}
	page, i := r.pageForWrite(n)
	page.setMark(i, 0)
	r.sum -= markSum(n, mark)
}

// countMark adds ticket n to counts that are being rebuilt in the order of the tickets.
func (r *Room) countMark(n uint32, entries *networkCounts, deferred *deferredTickets) {
	if r.ticket(n).current() == Deferred {
		deferred.add(r.mark(n), n, r.wanted(n))
	} else {
		entries.add(r.mark(n).Network())
	}
}

// checkNetworks recounts the tickets of each network.
func (r *Room) checkNetworks() error {
	var entries networkCounts
	var deferred deferredTickets
	for n := uint32(1); n <= r.tickets; n++ {
		t := r.ticket(n)
		mark := r.mark(n)
		if mark != 0 && !t.current().live() {
			return fmt.Errorf("ticket %d has ended, and still has a mark", n)
		}
		if t.current() == Deferred && (mark.Network() == 0 || t.slot != noSlot || t.state&^stateMask != wasDeferred) {
			return fmt.Errorf("ticket %d is deferred with mark %x, place %d and state %x", n, mark, t.slot, t.state)
		}
		r.countMark(n, &entries, &deferred)
	}
	if !maps.Equal(entries.tickets, r.byNetwork.tickets) || !maps.Equal(entries.crowded, r.byNetwork.crowded) {
		return errors.New("the tickets of networks are not counted as they have them")
	}
	if !maps.EqualFunc(deferred.byMark, r.deferred.byMark, slices.Equal) {
		return errors.New("the deferred tickets are not listed as they are")
	}
	for night := range r.events {
		if deferred.sets.anyWithin(1<<night) != r.deferred.sets.anyWithin(1<<night) {
			return fmt.Errorf("the deferred tickets for night %d are not counted", night)
		}
	}
	return nil
}

// LeastCrowded is from how many tickets on CrowdedNetworks lists a network.
const LeastCrowded = 5

// networkCounts counts the tickets of each known network that are in the lobby, in line or admitted. It is derived. The zero value is
// empty.
type networkCounts struct {
	tickets map[network.ID]uint32 // no count is 0
	crowded map[network.ID]bool   // the few with at least LeastCrowded, so that a list of the largest need not scan millions
}

func (c *networkCounts) of(id network.ID) uint32 { return c.tickets[id] }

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

// bytes estimates the memory of the counts. A map is between half and seven eighths full.
func (c *networkCounts) bytes() int { return 14 * len(c.tickets) }

// NetworkTickets returns how many tickets of a network are in the lobby, in line or admitted, and how many are deferred. Read-only.
func (r *Room) NetworkTickets(id network.ID) (queued, deferred int) {
	deferred = len(r.deferred.of(network.NewMark(id, true))) + len(r.deferred.of(network.NewMark(id, false)))
	return int(r.byNetwork.of(id)), deferred
}

// CrowdedNetworks returns the networks that have at least LeastCrowded tickets in the lobby, in line or admitted, in no order. A
// network with deferred tickets is among them. Read-only.
func (r *Room) CrowdedNetworks() []network.ID { return slices.Collect(maps.Keys(r.byNetwork.crowded)) }

// TicketsOfNetwork calls each for the live tickets of a network, which must not be 0, beginning with ticket from (1 at first). It scans
// at most limit tickets, and returns the one to continue with; 0: this was the end. Read-only.
func (r *Room) TicketsOfNetwork(id network.ID, from uint32, limit int, each func(n uint32, state TicketState)) (next uint32) {
	for n := from; n <= r.tickets; n++ {
		if int(n-from) == limit {
			return n
		}
		if r.mark(n).Network() == id {
			each(n, r.ticket(n).current())
		}
	}
	return 0
}
