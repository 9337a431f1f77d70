package group

import (
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/waitroom"
)

// seatsView gives the waiting rooms read access to the seats. It never loads an archived event, which counts as over, with no
// seats and no holds.
type seatsView struct{ state *shard.State }

var _ waitroom.Inventory = seatsView{}

func (g *Group) seats() seatsView { return seatsView{g.State} }

// Left reports whether a claim could get seats, now or once the sale begins.
func (v seatsView) Left(event uint32, now int64) bool {
	if v.state.Archived(event) {
		return false
	}
	e := v.state.Event(event)
	if e == nil || e.SaleOver(now) {
		return false
	}

	return e.HasSeatsLeft() && !tooFewToPromise(e, now)
}

// saleBegins returns a time in unix ms.
func (v seatsView) saleBegins(event uint32) int64 {
	if e := v.state.Live(event); e != nil {
		return e.OnsaleAt()
	}
	return 0
}

func (v seatsView) Over(event uint32, now int64) bool {
	if v.state.Archived(event) {
		return true
	}
	e := v.state.Event(event)
	return e != nil && e.SaleOver(now)
}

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

func (v seatsView) guestRules(event uint32) network.Rules {
	if e := v.state.Event(event); e != nil {
		return e.HoldLimits().Guests
	}
	return network.Rules{}
}
