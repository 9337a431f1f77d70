package propose

import (
	"slices"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard/seating"
)

// claimsKept is how many events keep their bitmap while none of their seats is marked. A new
// bitmap for every claim of a busy event would cost more than the memory it saves.
const claimsKept = 64

// claims is a bitmap of the seats of one event that log entries in flight claim. A seat is marked only once: the proposer holds
// further claims of it back (parks them) until that entry is decided.
type claims struct {
	bits  []uint64 // by seat number
	marks int      // bits that are set
}

type seatMark struct{ event, seat uint32 }

func (c *claims) has(seat uint32) bool {
	w := int(seat >> 6)
	return w < len(c.bits) && c.bits[w]>>(seat&63)&1 != 0
}

func (c *claims) mark(seat uint32) {
	if w := int(seat >> 6); w >= len(c.bits) {
		c.bits = append(c.bits, make([]uint64, w+1-len(c.bits))...)
	}
	c.bits[seat>>6] |= 1 << (seat & 63)
	c.marks++
}

func (c *claims) clear(seat uint32) {
	c.bits[seat>>6] &^= 1 << (seat & 63)
	c.marks--
}

// isClaimed reports whether a claim has probably lost, because an undecided entry claims a seat that it needs.
func (p *Proposer) isClaimed(c *command.Envelope) bool {
	for i := range c.ClaimedItems() {
		if marks := p.claimed[c.ClaimedEvent(i)]; marks != nil && slices.ContainsFunc(c.NeededSeats(i), marks.has) {
			return true
		}
	}
	return false
}

// claim marks the seats that a claim needs, until raft has completed its entry.
func (p *Proposer) claim(e *entry, c *command.Envelope) {
	for i := range c.ClaimedItems() {
		p.mark(e, c.ClaimedEvent(i), c.NeededSeats(i))
	}
}

func (p *Proposer) mark(e *entry, event uint32, seats []uint32) {
	c := p.claimed[event]
	if c == nil {
		c = &claims{}
		p.claimed[event] = c
	}
	for _, seat := range seats {
		if seat < seating.MaxSeats && !c.has(seat) {
			c.mark(seat)
			e.marks = append(e.marks, seatMark{event, seat})
		}
	}
}

// unclaim removes the marks of an entry that raft has completed.
func (p *Proposer) unclaim(e *entry) {
	for _, m := range e.marks {
		c := p.claimed[m.event]
		c.clear(m.seat)
		if c.marks == 0 && len(p.claimed) > claimsKept {
			delete(p.claimed, m.event)
		}
	}
	e.marks = e.marks[:0]
}
