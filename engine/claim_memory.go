package engine

import (
	"time"

	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// This file manages the memory of a claim, which is a request for seats (see claim.go). Claims are reused, and have room for the
// usual request inside their struct, so that a rush causes few allocations and cache misses.
//
// A claim has one part for each event, and a part's terms are its ticket types and voucher. A package or a span is a claim for the
// same seats on several nights. A field that backs a slice is the array that the slice points into.

// claimBuffers is the memory inside a claim to which its slices point. A request that does not fit gets its memory from the heap.
type claimBuffers struct {
	firstPart   [1]claimPart // backs claim.parts
	fewSeats    [4]uint32    // backs the seat numbers of firstPart
	fewIDs      [2]string    // backs claim.seatsAsAsked
	holderBuf   [36]byte     // holds the command's holder, for which a UUID fits, and later the id of the new hold
	prefetchSum uint8        // written but never read; the store keeps the compiler from dropping the loads in prefetch
	extra       *claimExtra  // nil until claim.memory allocates it
}

// claimExtra is the memory that only some claims need. Once allocated, it is kept when the claim is reused.
type claimExtra struct {
	terms      boxoffice.EventTerms    // the terms of the first part
	fewTypes   [2]boxoffice.TicketType // backs terms.Types
	allTerms   boxoffice.Terms         // the result of claim.termsIn
	fewTerms   [1]boxoffice.EventTerms // backs allTerms.Events until that grows
	command    shard.Claim             // the result of claim.claimOf
	nights     []claimPart             // backs claim.parts for a package or a span
	laterTerms []boxoffice.EventTerms  // the terms of the parts after the first
	adjacent   []uint32                // the numbers of the events just before and after a span, which its search for seats considers
	routedAt   time.Time               // when the router chose the mode of a ModeAuto claim, to measure the claim's latency
}

// memory returns the claim's extra memory, which it allocates on first use.
func (c *claim) memory() *claimExtra {
	if c.extra == nil {
		c.extra = new(claimExtra)
	}
	return c.extra
}

// reset empties the claim for another request, but keeps its extra memory.
func (c *claim) reset(e *instance) {
	extra := c.extra
	*c = claim{}
	c.e = e
	c.extra = extra
}

// holderBytes copies the holder's id into the claim's buffer, and returns the copy.
func (c *claim) holderBytes() []byte { return append(c.holderBuf[:0], c.holder...) }

// rememberSeatOrder makes the response list the seats in the order of ids. It copies a short list into the claim.
func (c *claim) rememberSeatOrder(ids []string) {
	c.seatsAsAsked = ids
	if len(ids) <= len(c.fewIDs) {
		n := copy(c.fewIDs[:], ids)
		c.seatsAsAsked = c.fewIDs[:n]
	}
}

// prefetch loads a claim into the CPU cache once its result has arrived. It reads fields from all over the struct at once, so that
// the cache misses overlap. The sum of the fields means nothing.
func (c *claim) prefetch() {
	first := &c.firstPart[0]
	c.prefetchSum = uint8(len(c.holder)+len(c.parts)+int(c.admission.ticket)+int(c.requestIndex)+
		len(first.item.Seats)+int(first.people)+len(c.fewIDs[0])) + c.holderBuf[publicid.Len-1]
}
