package engine

import (
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
)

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
	claimBuffers // inline memory, which saves allocations (claim_memory.go)
}

// claimPart is what a claim asks of one event.
type claimPart struct {
	ref       *catalog.Event        // this node's copy of the event's settings and chart
	item      inventory.Item        // the seats or the search, in the log's numbers
	terms     *boxoffice.EventTerms // the ticket types and the voucher; nil if the list prices apply
	people    int32                 // the number of seats and standing places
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
	stage        claimStage
	approved     bool // an earlier attempt was admitted, so Config.Admission, which may accept a token only once, is not asked again
	caughtUp     bool // this node has caught up with the leader since the request arrived
	memoryShared bool // other code may still read the claim's memory, so the claim must not be reused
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
