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

// A claim has one part for each event that it asks for; most have a single one. The request uses names, such as seat "A-10", and
// the log uses numbers. So a claim takes these steps:
//
//  1. findEvents (claim_prepare.go) looks up the events, and creates the parts.
//  2. prepare checks the request, and converts its names to numbers.
//  3. Command (claim_command.go) builds the command.
//  4. The event's group grants or refuses the seats. Only it can tell whether a seat is free.
//  5. respond (claim_result.go) converts the result to a Hold or an error.
//
// Engine.Hold takes one claim through these steps, and Engine.HoldMany a batch. Claims are reused, to save allocations in a rush.

// claim is one request for seats. Thousands are in flight at once, and each has left the CPU cache by the time its result
// arrives. So the struct is kept small, and contains all the memory that a simple claim needs.
type claim struct {
	e    *instance
	slab *claimSlab // shared with its neighbors in a batch; nil if not batched

	holder       string // in Unicode normal form C
	mode         Mode
	routing      *Routing         // why the engine chose the mode; nil if the request or the event named it
	pkg          *catalog.Package // the package or span whose nights are the parts, or nil
	ttl          time.Duration
	parts        []claimPart // the first event's group decides the claim
	seatsAsAsked []string    // in the request's order; nil if the response has the chart's order

	admission    claimAdmission
	key          inventory.Key // zero if the request has none
	formerKey    *[16]byte     // the key's other hash, if the request may first have been sent without an API key
	mark         network.Mark  // zero unless the caller is a guest
	requestIndex int32         // in its batch

	claimOptions
	claimProgress
	claimBuffers
}

type claimPart struct {
	ref       *catalog.Event
	item      inventory.Item        // the seats or the search; its Channel is the hash of a channel's key, or zeros
	terms     *boxoffice.EventTerms // the version of the settings, the ticket types and the voucher; nil if the log needs none
	people    int32                 // seats and standing places
	ownPrices bool                  // the price depends on the terms, and not only on the places
	repeats   bool                  // the part is a copy of the one before it, for a night of a span that sells alike
	byChannel bool                  // the channel's key comes from the caller's channels, not from the request
}

// claimOptions are all false in the simplest claim.
type claimOptions struct {
	anyOf         bool // the parts are alternatives, and the first that is available is granted
	sameSeats     bool // the claim searches for seats that are free in all its events
	seatsSearched bool // this node has done that search, and the parts name the seats that it found
	buyer         bool // the caller has a buyer's token, so the limits for buyers apply
	override      bool // staff may take places that a waiting room has promised to others
	renewal       bool // the claim changes a renewal's hold
}

// claimProgress is cleared when a claim starts over because of outdated settings. Only approved and caughtUp survive that.
type claimProgress struct {
	stage          claimStage
	approved       bool // an earlier attempt was admitted; Config.Admission may accept a token only once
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

func (c *claim) group() int { return c.parts[0].ref.Group }

// isBatched reports whether the claim is part of a call such as HoldMany. Preparing a batched claim must never block.
func (c *claim) isBatched() bool { return c.slab != nil }

// claimBuffers back a claim's slices, to save allocations. A request that does not fit uses the heap.
type claimBuffers struct {
	firstPart   [1]claimPart // backs claim.parts
	fewSeats    [4]uint32    // backs the seat numbers of firstPart
	fewIDs      [2]string    // backs claim.seatsAsAsked
	holderBuf   [36]byte     // holds the command's holder, for which a UUID fits, and later the id of the new hold
	prefetchSum uint8        // never read; the store keeps the compiler from dropping the loads in prefetch
	extra       *claimExtra  // nil until claim.memory allocates it
}

// claimExtra is the memory that only some claims need. It is kept when the claim is reused.
type claimExtra struct {
	terms      boxoffice.EventTerms    // of the first part
	fewTypes   [2]boxoffice.TicketType // backs terms.Types
	allTerms   boxoffice.Terms         // the result of claim.termsIn
	fewTerms   [1]boxoffice.EventTerms // backs allTerms.Events until that grows
	command    shard.Claim             // the result of claim.claimOf
	nights     []claimPart             // backs claim.parts for a package or a span
	laterTerms []boxoffice.EventTerms  // of the parts after the first
	settings   []uint32                // backs command.Settings
	adjacent   []uint32                // the events just before and after a span, which its search for seats considers
	routedAt   time.Time               // when the router chose the mode, to measure the claim's latency
}

func (c *claim) memory() *claimExtra {
	if c.extra == nil {
		c.extra = new(claimExtra)
	}
	return c.extra
}

func (c *claim) reset(e *instance) {
	extra := c.extra
	*c = claim{}
	c.e = e
	c.extra = extra
}

func (c *claim) holderBytes() []byte { return append(c.holderBuf[:0], c.holder...) }

func (c *claim) rememberSeatOrder(ids []string) {
	c.seatsAsAsked = ids
	if len(ids) <= len(c.fewIDs) {
		n := copy(c.fewIDs[:], ids)
		c.seatsAsAsked = c.fewIDs[:n]
	}
}

// prefetch reads fields from all over the struct once the result has arrived, so that the cache misses overlap.
func (c *claim) prefetch() {
	first := &c.firstPart[0]
	c.prefetchSum = uint8(len(c.holder)+len(c.parts)+int(c.admission.ticket)+int(c.requestIndex)+
		len(first.item.Seats)+int(first.people)+len(c.fewIDs[0])) + c.holderBuf[publicid.Len-1]
}

// errMustWait means that a batched claim cannot be prepared without blocking its batch. It is then run again on its own.
var errMustWait = errors.New("usher: the claim must wait")
