package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/router"
)

// This file chooses a claim's Mode, which says how the claim competes for seats: for example, whether it takes substitutes for
// seats that are gone. With ModeAuto, package router chooses from the shape of the request and the load on its events.

// chooseMode sets the claim's mode to the request's, or else to the default of its first event. If that is ModeAuto, it asks
// the router.
func (c *claim) chooseMode(r *HoldRequest) error {
	mode := cmp.Or(r.Mode, c.parts[0].ref.Settings.Strategy)
	if mode == ModeAuto {
		return c.route(r)
	}
	if settings.ModeNumber(mode) < 0 { // The mode is unknown, and CheckMode builds the error.
		return settings.CheckMode("mode", mode)
	}
	c.mode = mode
	return nil
}

// route lets the router choose the claim's mode, and records the reason for the response.
func (c *claim) route(r *HoldRequest) error {
	// events iterates over the claim's events, of which it has one in each part.
	events := func(yield func(*catalog.Event) bool) {
		for i := range c.parts {
			if !yield(c.parts[i].ref) {
				return
			}
		}
	}

	// Describe the request to the router. A claim takes no substitutes by default. It never takes them if it requires unchanged
	// seats, or is for the same seats on several nights, as in a season package or a hotel stay.
	request := router.Inputs{Tier: r.Tier, Accept: string(r.Accept)}
	if request.Accept == "" || r.hasVersions() || r.hasNights() {
		request.Accept = string(AcceptExact)
	}
	request.Nights, request.Party, request.NamedSeats = r.shape()

	decision, err := c.e.router.Choose(events, request)
	if err != nil {
		return err
	}

	// Keep the decision. The time serves to measure how long the claim takes from here.
	c.mode = Mode(decision.Pattern)
	c.memory().routedAt = time.Now()
	c.routing = &Routing{Pattern: c.mode, Because: decision.Because}
	return nil
}

// hasVersions reports whether the request is valid only if its seats have not changed since the caller read them.
func (r *HoldRequest) hasVersions() bool {
	return r.Expected != nil || r.IfVersion != nil ||
		slices.ContainsFunc(r.Items, func(it ItemRequest) bool { return it.Expected != nil || it.IfVersion != nil })
}

// shape describes the request to the router: the number of events that it would hold, the most people in one event, and whether it
// names all its seats instead of searching for the best.
func (r *HoldRequest) shape() (nights, party int, named bool) {
	countSeats := func(seats []string, areas []AreaRequest, best *BestRequest) int {
		n := len(seats)
		for _, a := range areas {
			n += a.Quantity
		}
		if best != nil {
			n += best.Quantity
		}
		return n
	}
	if len(r.Items) == 0 {
		return 1, countSeats(r.SeatIDs, r.Areas, r.Best), r.Best == nil
	}
	named = true
	for i := range r.Items {
		it := &r.Items[i]
		party = max(party, countSeats(it.SeatIDs, it.Areas, it.Best))
		named = named && it.Best == nil
	}
	if r.AnyOf { // The items are alternatives, of which only one is held.
		return 1, party, named
	}
	return len(r.Items), party, named
}
