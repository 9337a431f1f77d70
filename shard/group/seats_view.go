package group

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/waitroom"
)

// This file is the waiting rooms' view of the seats. An archived event is one whose sale has ended, and that was evicted from
// memory.

// seatsView gives the waiting rooms read access to the seats of their group, so that a room can stop admitting buyers when nothing
// is left. It never loads an archived event: such an event counts as over, with no seats and no holds.
type seatsView struct{ state *shard.State }

var _ waitroom.Inventory = seatsView{}

// seats returns the view of the group's seats that its waiting rooms have.
func (g *Group) seats() seatsView { return seatsView{g.State} }

// Left reports whether an event has seats left that a claim could get. Before the sale begins,
// the seats that will then be on sale count.
func (v seatsView) Left(event uint32, now int64) bool {
	if v.state.Archived(event) {
		return false
	}
	e := v.state.Event(event)
	if e == nil || e.SaleOver(now) {
		return false
	}

	// A room that guarantees places also needs enough of them for the smallest claim.
	return e.HasSeatsLeft() && !tooFewToPromise(e, now)
}

// saleBegins returns when an event's sale begins, in unix ms.
func (v seatsView) saleBegins(event uint32) int64 {
	if e := v.state.Live(event); e != nil {
		return e.OnsaleAt()
	}
	return 0
}

// Over reports whether an event's sale has ended.
func (v seatsView) Over(event uint32, now int64) bool {
	if v.state.Archived(event) {
		return true
	}
	e := v.state.Event(event)
	return e != nil && e.SaleOver(now)
}

// Held reports whether a hold is neither booked nor ended.
func (v seatsView) Held(event, hold uint32) bool {
	if v.state.Archived(event) {
		return false
	}
	e := v.state.Event(event)
	if e == nil {
		return false
	}
	state, _, known := e.HoldState(hold)
	return known && state == inventory.HoldHeld
}

// guestRules returns the rules for guests, who buy without an account, of an event whose sale has not ended.
func (v seatsView) guestRules(event uint32) network.Rules {
	if e := v.state.Event(event); e != nil {
		return e.HoldLimits().Guests
	}
	return network.Rules{}
}
