package propose

import (
	"slices"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard/seating"
)

// This file tracks the seats that are claimed by log entries in flight, which raft has not completed yet. A later claim of such a
// seat has probably lost, so the proposer parks it: the claim waits until the entry is decided, instead of taking room in the
// log.
//
// A claimed seat is marked in its event's bitmap, in Proposer.claimed. Only run, the goroutine that builds the entries, uses the
// marks.

// isClaimed reports whether an entry in flight claims a seat that this claim needs. A claim has one or more items, each of which
// asks for seats of one event. An item's needed seats are those without which the claim is rejected.
func (p *Proposer) isClaimed(claim *command.Envelope) bool {
	for item := range claim.ClaimedItems() {
		marked := p.claimed[claim.ClaimedEvent(item)]
		if marked != nil && slices.ContainsFunc(claim.NeededSeats(item), marked.has) {
			return true
		}
	}
	return false
}

// markSeats marks the seats that a claim needs, until raft has completed the claim's entry e.
func (p *Proposer) markSeats(e *entry, claim *command.Envelope) {
	for item := range claim.ClaimedItems() {
		p.markInEvent(e, claim.ClaimedEvent(item), claim.NeededSeats(item))
	}
}

// markInEvent marks seats of one event, and lists in e the marks that are new. So each mark belongs to exactly one entry.
func (p *Proposer) markInEvent(e *entry, event uint32, seats []uint32) {
	marked := p.claimed[event]
	if marked == nil {
		marked = &claims{}
		p.claimed[event] = marked
	}
	for _, seat := range seats {
		if seat < seating.MaxSeats && !marked.has(seat) { // higher numbers stand for places in standing areas
			marked.mark(seat)
			e.marks = append(e.marks, seatMark{event, seat})
		}
	}
}

// unmarkSeats removes the marks of an entry that raft has completed.
func (p *Proposer) unmarkSeats(e *entry) {
	for _, mark := range e.marks {
		marked := p.claimed[mark.event]
		marked.clear(mark.seat)
		if marked.marks == 0 && len(p.claimed) > claimsKept {
			delete(p.claimed, mark.event)
		}
	}
	e.marks = e.marks[:0]
}

// claimsKept decides what happens to an event's bitmap once it is empty. If the proposer has at most this many bitmaps, it keeps the
// empty one for reuse, and otherwise deletes it. Allocating a new bitmap for every claim of a busy event would cost more than the
// memory it saves.
const claimsKept = 64

// seatMark names a seat that an entry has marked.
type seatMark struct{ event, seat uint32 }

// claims is a bitmap of the marked seats of one event.
type claims struct {
	bits  []uint64 // one bit for each seat number
	marks int      // the number of bits that are set
}

const bitsPerWord = 64

func (c *claims) has(seat uint32) bool {
	word := int(seat / bitsPerWord)
	return word < len(c.bits) && c.bits[word]>>(seat%bitsPerWord)&1 != 0
}

// mark sets the bit of a seat that is not marked, and grows the bitmap if necessary.
func (c *claims) mark(seat uint32) {
	word := int(seat / bitsPerWord)
	if word >= len(c.bits) {
		c.bits = append(c.bits, make([]uint64, word+1-len(c.bits))...)
	}
	c.bits[word] |= 1 << (seat % bitsPerWord)
	c.marks++
}

// clear clears the bit of a seat that is marked.
func (c *claims) clear(seat uint32) {
	c.bits[seat/bitsPerWord] &^= 1 << (seat % bitsPerWord)
	c.marks--
}
