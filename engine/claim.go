package engine

import (
	"errors"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
)

// A claim has one part for each event that it asks for; most have a single one. The request uses names, such as seat "A-10", and the log
// uses numbers. So a claim takes these steps:
//
//  1. findEvents (claim_prepare.go) looks up the events, and creates the parts.
//  2. prepare checks the request, and converts its names to numbers.
//  3. Command (claim_command.go) builds the command.
//  4. The event's group grants or refuses the seats. Only it can tell whether a seat is free.
//  5. respond (claim_result.go) converts the result to a Hold or an error.
//
// Engine.Hold takes one claim through these steps, and Engine.HoldMany a batch. Claims are reused, so that a rush causes few allocations.

// claim is the state of one request for seats, from the request to the response.
//
// Thousands of claims are in flight at once, and each has left the CPU cache by the time its result arrives. So the struct is
// kept small, and contains all the memory that a simple claim needs.
type claim struct {
	e    *instance  // the engine that runs the claim
	slab *claimSlab // the memory that a batched claim shares with its neighbors; nil if the claim is not batched

	// These fields describe what is claimed.
	holder       string           // who will own the hold, in Unicode normal form C
	mode         Mode             // how the claim competes for seats, such as whether it takes substitutes
	routing      *Routing         // why the engine chose the mode; nil if the request or the event named it
	pkg          *catalog.Package // the nights of a season package or a stay, which are then the parts; otherwise nil
	ttl          time.Duration    // how long the hold will last
	parts        []claimPart      // one for each event; the group of the first event decides the claim
	seatsAsAsked []string         // the seat ids in the request's order; nil if the response lists them in the chart's order

	// These fields identify the request and its sender.
	admission    claimAdmission // the holder's permission from a waiting room
	key          inventory.Key  // the hashed idempotency key; zero if the request has none
	formerKey    *[16]byte      // the key's other hash, if the request may first have been sent without an API key
	mark         network.Mark   // the network from which a guest claims; zero for all other callers
	requestIndex int32          // the index of a batched claim among the requests of its call

	claimOptions
	claimProgress
	claimBuffers // inline memory, which saves allocations
}

// claimPart is what a claim asks of one event.
type claimPart struct {
	ref       *catalog.Event        // this node's copy of the event's settings and chart
	item      inventory.Item        // the seats or the search, in the log's numbers
	terms     *boxoffice.EventTerms // the ticket types and the voucher; nil if the list prices apply
	people    int32                 // the number of seats and standing places
	repeats   bool                  // the part is a copy of the one before it, for a night of a span that sells alike
	byChannel bool                  // the key to a presale channel comes from the caller's channels, and not from the request
}

// claimOptions are the switches that change how a claim is decided. The simplest claim has none of them.
type claimOptions struct {
	anyOf         bool // the parts are alternatives, and the first that is available is granted
	sameSeats     bool // the claim searches for seats that are free in all its events
	seatsSearched bool // this node has done that search, and the parts name the seats that it found
	buyer         bool // the caller has a buyer's token, so the limits for buyers apply
	override      bool // staff may take places that a waiting room has promised to others
	renewal       bool // the claim changes the hold that keeps a subscriber's seats for the next season
}

// claimProgress records how far a claim has come. A claim starts over if it was checked against outdated settings, and only
// approved and caughtUp survive that.
type claimProgress struct {
	stage          claimStage
	approved       bool // an earlier attempt was admitted, so Config.Admission, which may accept a token only once, is not asked again
	caughtUp       bool // this node has caught up with the leader since the request arrived
	hasSpanCommand bool // extra.command is the command for this plain span
	memoryShared   bool // other code may still read the claim's memory, so the claim must not be reused
}

// claimStage is the last milestone that prepare has reached.
type claimStage uint8

const (
	claimUnchecked   claimStage = iota // The holder, the mode and the TTL have not been accepted yet.
	claimChecked                       // They are valid. The next checks depend on this node's copy of the events.
	claimNotAdmitted                   // The check of the admission has failed.
	claimAdmitted                      // The holder is admitted to all events, or needs no admission.
)

// group returns the number of the group that decides the claim, which is the group of its first event.
func (c *claim) group() int { return c.parts[0].ref.Group }

// isBatched reports whether the claim is one of many in a call such as HoldMany. Preparing a batched claim must never block.
func (c *claim) isBatched() bool { return c.slab != nil }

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
	settings   []uint32                // backs command.Settings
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

// errMustWait means that a batched claim cannot be prepared without blocking its batch. It is then run again on its own.
var errMustWait = errors.New("usher: the claim must wait")
