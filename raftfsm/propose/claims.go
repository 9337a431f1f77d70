package propose

import (
	"slices"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard/seating"
)

// isClaimed reports whether an entry in flight claims a seat that this claim needs. The claim has then probably lost, and is
// parked until that entry is decided, instead of taking room in the log.
func (p *Proposer) isClaimed(claim *command.Envelope) bool {
	for item := range claim.ClaimedItems() {
		marked := p.claimed[claim.ClaimedEvent(item)]
		if marked != nil && slices.ContainsFunc(claim.NeededSeats(item), marked.has) {
			return true
		}
	}
	return false
}

// markSeats marks the seats that a claim needs, until raft has completed e. Only the goroutine run uses the marks.
func (p *Proposer) markSeats(e *entry, claim *command.Envelope) {
	for item := range claim.ClaimedItems() {
		p.markInEvent(e, claim.ClaimedEvent(item), claim.NeededSeats(item))
	}
}

// markInEvent lists in e only the marks that are new, so each mark belongs to exactly one entry.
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

// claimsKept is the number of bitmaps up to which empty ones are kept. Allocating one for every claim of a busy event would cost
// more than the memory it saves.
const claimsKept = 64

type seatMark struct{ event, seat uint32 }

type claims struct {
	bits  []uint64
	marks int
}

const bitsPerWord = 64

func (c *claims) has(seat uint32) bool {
	word := int(seat / bitsPerWord)
	return word < len(c.bits) && c.bits[word]>>(seat%bitsPerWord)&1 != 0
}

// mark requires that the seat is not marked, and clear that it is.
func (c *claims) mark(seat uint32) {
	word := int(seat / bitsPerWord)
	if word >= len(c.bits) {
		c.bits = append(c.bits, make([]uint64, word+1-len(c.bits))...)
	}
	c.bits[word] |= 1 << (seat % bitsPerWord)
	c.marks++
}

func (c *claims) clear(seat uint32) {
	c.bits[seat/bitsPerWord] &^= 1 << (seat % bitsPerWord)
	c.marks--
}
