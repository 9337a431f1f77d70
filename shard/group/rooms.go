package group

import (
	"math"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/waitroom"
)

// seatsView gives the waiting rooms read access to the seats of their group.
type seatsView struct{ state *shard.State }

var _ waitroom.Inventory = seatsView{}

// Left reports whether an event has seats left that a claim could get. Before the sale begins,
// the seats that will then be on sale count.
func (v seatsView) Left(event uint32, now int64) bool {
	if v.state.Archived(event) {
		return false
	}
	e := v.state.Event(event)
	return e != nil && !e.SaleOver(now) && e.HasSeatsLeft() && !tooFewToPromise(e, now)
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
	st, _, ok := e.HoldState(hold)
	return ok && st == inventory.HoldHeld
}

// guestRules returns the rules for the guests of an event whose sale has not ended.
func (v seatsView) guestRules(event uint32) network.Rules {
	if e := v.state.Event(event); e != nil {
		return e.HoldLimits().Guests
	}
	return network.Rules{}
}

// applyToRooms applies a command of the waiting rooms. They do not know which events exist, so it checks that for them.
func (g *Group) applyToRooms(now int64, c waitroom.Command, out *Result) {
	out.Reset(now)
	if open, ok := c.(*waitroom.OpenRoom); ok {
		if g.State.Live(open.Event) == nil {
			out.Err = shard.ErrUnknownEvent
			return
		}
		out.Event = open.Event
		g.Rooms.ReuseNight(now, open, g.State.Deleted)
		defer g.followEvent(now, open.Event)
	}
	if _, ok := c.(*waitroom.Admit); ok && g.State.Version() >= shard.RequestsVersion {
		g.Rooms.DropOutdated(now, true)
	}
	r := g.Rooms.Apply(now, c)
	out.Err = r.Err
	out.Number = r.Room
	out.Count = r.Count
	out.More = r.More
	out.Expires = r.Expires
	out.Joined = r.Joined
}

// applyToSeats applies a command other than a claim to the seats, and notifies the rooms of the bookings that it makes.
func (g *Group) applyToSeats(now int64, c shard.Command, out *shard.Result) {
	if g.Rooms.Len() == 0 {
		g.State.Apply(now, c, out)
		return
	}
	switch c := c.(type) {
	case *shard.Book:
		g.State.Apply(now, c, out)
		if isNew(out) {
			g.noteBooking(now, c.Event, c.Hold)
		}
	case *shard.Settle:
		unsold := g.mayStillSell(c.Checkout)
		g.State.Apply(now, c, out)
		if unsold && isNew(out) && sold(out.Checkout) {
			p, _ := g.State.Checkout(c.Checkout)
			g.noteBooking(now, p.Event, p.Hold)
		}
	case *shard.Resolve:
		undecided := g.partIsOpen(c.Txn)
		g.State.Apply(now, c, out)
		if undecided && isNew(out) && out.Bundle == shard.BundleBooked {
			joined, _ := g.State.JoinedBundle(c.Txn)
			g.noteBookedParts(now, joined.Parts)
		}
	default:
		g.State.Apply(now, c, out)
	}
}

// applyToOffice applies a command of the box office, and updates the waiting rooms. A room opens with the earliest sale of its
// events, so changing or deleting an event may move the opening. An archived room is reloaded, in case its sale resumes.
func (g *Group) applyToOffice(now int64, c boxoffice.Command, out *shard.Result) {
	if _, ok := c.(*boxoffice.DeleteEvent); ok {
		g.Office.Apply(now, c, out)
		if isNew(out) {
			g.Rooms.EventDeleted(now, out.Event, g.State.Deleted)
			g.Rooms.MoveOpening(now, out.Event, g.firstSale(g.Rooms.EventsWith(out.Event)))
			g.Rooms.FollowChannels(now, out.Event)
		}
		return
	}
	change, ok := c.(*boxoffice.ChangeEvent)
	if !ok || g.State.Live(change.Event) == nil {
		g.Office.Apply(now, c, out)
		return
	}
	g.Rooms.Reload(change.Event)
	if change.Room != nil {
		g.changeWithRoom(now, change, out)
		return
	}
	before := g.State.Event(change.Event).OnsaleAt()
	g.Office.Apply(now, c, out)
	if g.State.Event(change.Event).OnsaleAt() != before {
		g.Rooms.MoveOpening(now, change.Event, g.firstSale(g.Rooms.EventsWith(change.Event)))
	}
	g.followEvent(now, change.Event)
}

// followEvent updates the rooms of a new or changed event. Each presale gets its room at once, so that
// the draw's commitment is public before anybody joins.
func (g *Group) followEvent(now int64, event uint32) {
	for _, p := range g.State.Event(event).Presales() {
		g.Rooms.Apply(now, &waitroom.OpenChannel{Event: event, Channel: p.Channel}) // if it fails, the first join reports why
	}
	g.Rooms.FollowChannels(now, event)
	for _, no := range g.Rooms.Family(event) {
		g.followRoom(no)
		g.keepIndexed(no)
	}
}

// firstSale returns when the first sale of some events begins, in unix ms; 0: it has begun when the event was created.
func (g *Group) firstSale(events []uint32) int64 {
	first := int64(math.MaxInt64)
	for _, no := range events {
		if e := g.State.Live(no); e != nil {
			first = min(first, e.OnsaleAt())
		}
	}
	return first
}

// enter begins the session of a claim's admission, or checks that the session is valid, for each event of the claim. If it
// returns false, out has the reason and the claim must not be applied.
func (g *Group) enter(now int64, e *Envelope, out *shard.Result) bool {
	for i := range e.ClaimedItems() {
		event := e.ClaimedEvent(i)
		if e.claimedBefore(i, event) {
			continue
		}
		if _, err := g.Rooms.Enter(now, e.Admission, event); err != nil {
			out.Reset(now)
			out.Event = event
			out.Err = err
			return false
		}
	}
	if o, pending := g.Rooms.PendingOffer(e.Admission); pending && e.ClaimedItems() > 0 { // otherwise the session was not checked
		g.acceptWithClaim(now, e, o)
	}
	return true
}

// noteGrant notifies the room of the holds that a visitor's claim was granted.
func (g *Group) noteGrant(e *Envelope, out *shard.Result) {
	if h, ok := e.Cmd.(*shard.Hold); ok {
		g.Rooms.NoteHold(e.Admission, h.Event, out.Number)
		return
	}
	for i := range out.Granted {
		g.Rooms.NoteHold(e.Admission, out.Granted[i].Event, out.Granted[i].Hold)
	}
}

// partIsOpen reports whether this group's part of a bundle (a reservation over several events) may still be booked.
func (g *Group) partIsOpen(t shard.Txn) bool {
	b, ok := g.State.JoinedBundle(t)
	return ok && (b.State == shard.BundleOpen || b.State == shard.BundleHeld)
}

// mayStillSell reports whether a checkout has not led to a booking, but still may.
func (g *Group) mayStillSell(checkout uint32) bool {
	p, ok := g.State.Checkout(checkout)
	return ok && (p.State == shard.CheckoutPaying || p.State == shard.CheckoutLapsed || p.State == shard.CheckoutDeclined)
}

// sold reports whether a checkout that had no booking before has one in state st.
func sold(st shard.CheckoutState) bool {
	return st == shard.CheckoutBooked || st == shard.CheckoutCaptured
}

// noteBooking notifies the rooms of a hold that has been booked, and of the other holds of its bundle in this group.
func (g *Group) noteBooking(now int64, event, hold uint32) {
	_, n, _ := g.State.Event(event).HoldState(hold)
	if b, ok := g.State.Bundle(n); ok {
		g.noteBookedParts(now, b.Parts)
		return
	}
	g.Rooms.NoteBooking(now, event, hold)
}

func (g *Group) noteBookedParts(now int64, parts []shard.Part) {
	for _, p := range parts {
		if p.Group == 0 { // a hold of this group
			g.Rooms.NoteBooking(now, p.Event, p.Hold)
		}
	}
}
